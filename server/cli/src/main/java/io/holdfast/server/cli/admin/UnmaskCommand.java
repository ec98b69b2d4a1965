package io.holdfast.server.cli.admin;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.DeleteRequest;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.RangeRequest;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.ApplicationProperties.Property;
import io.holdfast.driver.shared.internal.JsonText;
import io.holdfast.formats.keys.Secrets;
import io.holdfast.formats.keys.StoredKey;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.Layer;
import io.holdfast.formats.text.Octets;
import io.holdfast.server.cli.access.Action;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.content.Folder;
import io.holdfast.server.reserved.CompanionKey;
import io.holdfast.server.reserved.RecordKeys;
import io.holdfast.server.reserved.UnmaskedKeys;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code holdfast encryption unmask}: masks only secrets, instead of every encrypted value. */
@Command(
    name = "unmask",
    description = "Mask only secrets, instead of every encrypted value.",
    footer = {
      "",
      "Examples:",
      "  holdfast encryption unmask --application shop   # lists the names that would show",
      "  holdfast encryption unmask --application shop --yes",
      "",
      "Without --application, it applies to the whole store. The values stay encrypted."
    })
final class UnmaskCommand implements Callable<Integer> {
  @Mixin private StoreOptions store;
  @Mixin private ApplicationOptions application;

  @Option(names = "--yes", description = "Switch over, instead of only listing the names.")
  private boolean confirmed;

  @Option(names = "--undo", description = "Mask every encrypted value again.")
  private boolean undo;

  @Override
  public Integer call() {
    String target = application.target();
    store.use(
        Action.ofRoot("change", "the masking"),
        connection -> undo ? mask(connection, target) : unmask(connection, target));
    if (!undo && !confirmed) {
      throw CommandFailure.usage(
              "the switch is not confirmed",
              "Declare any secret among these names with holdfast schema secrets, then add --yes.")
          .unchanged();
    }
    return 0;
  }

  private static CommandOutput mask(Connection connection, String target) {
    if (!target.isEmpty() && connection.get(UnmaskedKeys.ALL).isPresent()) {
      throw CommandFailure.failed(
          "the whole store is unmasked",
          "Omit --application, or declare names with holdfast schema secrets.");
    }
    connection.delete(
        DeleteRequest.of(
            target.isEmpty()
                ? KeyRange.prefix(UnmaskedKeys.PREFIX)
                : KeyRange.single(UnmaskedKeys.of(target))));
    return CommandOutput.line("Encrypted values are masked", Map.of("unmasked", false));
  }

  private CommandOutput unmask(Connection connection, String target) {
    List<KeyRange> encrypted = Administration.of(connection).encryption().status().keys();
    Set<String> unmasked =
        connection.range(KeyRange.prefix(UnmaskedKeys.PREFIX)).keyValues().stream()
            .map(pair -> pair.key().asUtf8())
            .collect(Collectors.toSet());
    Predicate<Bytes> masked =
        key ->
            encrypted.stream().anyMatch(range -> range.contains(key))
                && !RecordKeys.contains(key.toByteArray())
                && !UnmaskedKeys.cover(key.asUtf8(), unmasked::contains);
    Map<Layer, Map<String, Boolean>> secrets = new HashMap<>();
    Set<String> names = new TreeSet<>();
    for (String prefix :
        target.isEmpty() ? List.of("") : ApplicationKeys.of(target).ownPrefixes()) {
      try (Stream<KeyValue> all = connection.stream(RangeRequest.of(KeyRange.prefix(prefix)))) {
        all.filter(
                pair ->
                    masked.test(pair.key())
                        && CompanionKey.owner(pair.key().toByteArray()).isEmpty())
            .forEach(
                pair -> {
                  String key = pair.key().asUtf8();
                  Optional<Layer> layer =
                      (target.isEmpty()
                              ? Layer.of(key)
                              : Layer.of(key, ApplicationKeys.of(target).root()))
                          .filter(one -> one.profile().map(Layer::isName).orElse(true));
                  if (layer.isPresent()) {
                    Map<String, Boolean> known =
                        secrets.computeIfAbsent(layer.get(), first -> secretsIn(connection, first));
                    namesIn(connection, layer.get(), pair)
                        .filter(name -> !known.getOrDefault(name, Secrets.isName(name)))
                        .forEach(name -> names.add(layer.get().prefix() + name));
                  } else if (!Secrets.isKey(key, Stream.of(pair.value().asUtf8()))) {
                    names.add(key);
                  }
                });
      }
    }
    application.misspelling(connection).ifPresent(store::complain);
    if (confirmed) {
      connection.put(target.isEmpty() ? UnmaskedKeys.ALL : UnmaskedKeys.of(target), "");
    }
    store.explain(
        confirmed
            ? "Only secrets are masked now. Names that show in addition: " + names.size() + "\n"
            : "Names whose present and earlier values would show: " + names.size() + "\n");
    return CommandOutput.lines(names, JsonText.object("names", names, "unmasked", confirmed));
  }

  /**
   * Returns the property names that a key sets, including a document's entries for all profiles.
   */
  private static Stream<String> namesIn(Connection connection, Layer layer, KeyValue pair) {
    Optional<String> type =
        connection
            .get(Folder.typeKey(pair.key()))
            .filter(one -> one.modRevision() == pair.modRevision())
            .map(one -> one.value().asUtf8());
    StoredKey key =
        new StoredKey(
            Octets.of(pair.key().toByteArray()),
            Octets.utf8(layer.prefix()).length(),
            StoredValue.of(Octets.of(pair.value().toByteArray()), type),
            true);
    return key.validSections().isEmpty()
        ? key.name().stream()
        : key.entries().map(entry -> entry.name());
  }

  private static Map<String, Boolean> secretsIn(Connection connection, Layer layer) {
    return Administration.of(connection)
        .schemas()
        .properties(layer.root(), layer.application(), layer.profile().stream().toList(), false)
        .properties()
        .stream()
        .collect(Collectors.toMap(Property::name, Property::secret));
  }
}
