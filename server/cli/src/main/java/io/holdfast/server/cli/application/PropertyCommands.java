package io.holdfast.server.cli.application;

import io.holdfast.api.holdfastpb.EffectiveProperty;
import io.holdfast.api.holdfastpb.PropertiesResponse;
import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.shared.internal.JsonText;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.text.Octets;
import io.holdfast.server.cli.access.Access;
import io.holdfast.server.cli.access.Action;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.access.ExitCodes;
import io.holdfast.server.cli.access.OverrideOption;
import io.holdfast.server.cli.admin.CommandOutput;
import io.holdfast.server.cli.admin.StoreOptions;
import io.holdfast.server.cli.content.Folder;
import io.holdfast.server.cli.content.ValueInput;
import io.holdfast.server.cli.plan.Plans;
import io.holdfast.server.property.PropertyUpdate;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code holdfast config get}, {@code set} and {@code unset}: one property, by its name. */
public final class PropertyCommands {
  private static final String APPROVAL =
      "If the change needs approval, it becomes a draft, and the exit code is "
          + ExitCodes.AWAITS_APPROVAL
          + ".";

  private PropertyCommands() {}

  @Command(
      name = "get",
      description = "Print the stored value that a property has under a profile.",
      footer = {
        "",
        "Examples:",
        "  holdfast config get shop pool.size --profile prod",
        "  holdfast config get shop db.password --profile prod --reveal",
        "",
        "A list has one line for each element. The exit code is 1 if no layer sets the property,",
        "or if it is a secret and --reveal is missing."
      })
  public static final class Get implements Callable<Integer> {
    @Mixin private StoreOptions store;
    @Mixin private NamedProperty property;

    @Option(names = "--reveal", description = "Print the value of a secret.")
    private boolean reveal;

    @Override
    public Integer call() {
      Action action = Folder.of(property.application().target()).action("read", "read");
      return store.use(action, this::read);
    }

    private CommandOutput read(Connection connection) {
      Plans.requireProfiles(connection, property.application(), property.profiles());
      PropertiesResponse table = property.table(connection, reveal, true);
      List<EffectiveProperty> found =
          PropertyUpdate.named(property.name(), table).stream()
              .filter(EffectiveProperty::hasSource)
              .toList();
      // The application's own layers win over all shared ones.
      boolean ownWins =
          !found.isEmpty()
              && found.stream()
                  .allMatch(one -> property.application().isOwn(one.getSource().getLayer()));
      for (String layer : table.getUnreadableLayersList()) {
        if (!ownWins || property.application().isOwn(layer)) {
          throw new CommandFailure(
              ExitCodes.REFUSED,
              "the value is not known: no permission to read " + layer,
              "Use a role that may read this layer.");
        }
      }
      if (found.isEmpty()) {
        throw CommandFailure.failed(
            property.name() + " is not stored in " + String.join(", ", table.getLayersList()),
            "holdfast config show lists the properties, with the application's own defaults.");
      }
      if (!reveal && found.stream().anyMatch(EffectiveProperty::getSecret)) {
        throw CommandFailure.failed(
            property.name() + " is masked, because it is secret or encrypted",
            "Add --reveal to print it.");
      }
      return new CommandOutput(
          found.stream()
              .map(one -> one.getSource().getValue() + "\n")
              .collect(Collectors.joining()),
          Map.of("properties", found.stream().map(this::json).toList()));
    }

    private Map<String, Object> json(EffectiveProperty one) {
      return JsonText.object(
          "name", one.getName(),
          "value", one.getSource().getValue(),
          "secret", one.getSecret(),
          "key", one.getSource().getKey(),
          "layer", one.getSource().getLayer(),
          "mod_revision", one.getSource().getModRevision());
    }
  }

  @Command(
      name = "set",
      description = "Set a property, and say what the running instances did with the value.",
      footer = {
        "",
        "Examples:",
        "  holdfast config set shop pool.size 20 --profile prod -m 'for the sale'",
        "  holdfast config set shop db.password --literal --profile prod < password",
        "",
        "It waits for the instances' reports up to --command-timeout. The exit code is 1 if an instance"
            + " rejects the value, or if none can use it.",
        APPROVAL
      })
  public static final class Set implements Callable<Integer> {
    @Spec private CommandSpec spec;
    @Mixin private StoreOptions store;
    @Mixin private NamedProperty property;
    @Mixin private OverrideOption override;

    @Parameters(
        index = "2",
        arity = "0..1",
        paramLabel = "VALUE",
        description = "If omitted, it is read from standard input, without a final line break.")
    private String value;

    @Option(
        names = "--literal",
        description =
            "Give applications exactly this text, without expanding references or escapes. Use it"
                + " for passwords.")
    private boolean literal;

    @Override
    public Integer call() throws IOException {
      Action action = Folder.of(property.layer()).action("write", "readwrite");
      // Read the credentials before the value, because standard input may begin with the password.
      Access access = store.access();
      String text = value == null ? textOf(ValueInput.read(spec)) : value;
      return access.use(
          action,
          override,
          connection ->
              new PropertyEdit(connection, store, property, override)
                  .set(text, literal, access.commandTimeout()));
    }

    private static String textOf(Bytes input) {
      return StoredValue.of(Octets.of(input.toByteArray()), Optional.empty())
          .plainText()
          .orElseThrow(
              () ->
                  CommandFailure.usage(
                      "the value on standard input is not text in UTF-8",
                      "Store binary data with holdfast put."));
    }
  }

  @Command(
      name = "unset",
      description = "Remove a property from a layer, so that the value below it applies again.",
      footer = {
        "",
        "Examples:",
        "  holdfast config unset shop pool.size --profile prod",
        "",
        "It deletes every key of the layer that sets the property, or an element of the list.",
        APPROVAL
      })
  public static final class Unset implements Callable<Integer> {
    @Mixin private StoreOptions store;
    @Mixin private NamedProperty property;
    @Mixin private OverrideOption override;

    @Override
    public Integer call() {
      Action action = Folder.of(property.layer()).action("write", "readwrite");
      Access access = store.access();
      return access.use(
          action,
          override,
          connection ->
              new PropertyEdit(connection, store, property, override)
                  .unset(access.commandTimeout()));
    }
  }
}
