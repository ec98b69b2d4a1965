package io.holdfast.server.cli.application;

import io.holdfast.api.holdfastpb.EffectiveProperty;
import io.holdfast.api.holdfastpb.PropertiesResponse;
import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.ErrorReason;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.Plan;
import io.holdfast.driver.admin.Preview;
import io.holdfast.driver.rollout.Draft;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.driver.rollout.Rollout;
import io.holdfast.driver.shared.internal.JsonText;
import io.holdfast.formats.importing.LocalProperties;
import io.holdfast.formats.keys.ListNames;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.access.OverrideOption;
import io.holdfast.server.cli.admin.CommandOutput;
import io.holdfast.server.cli.admin.PropertyOutcome;
import io.holdfast.server.cli.admin.RolloutCommand;
import io.holdfast.server.cli.admin.StoreOptions;
import io.holdfast.server.cli.content.Change;
import io.holdfast.server.cli.content.Changes;
import io.holdfast.server.cli.content.ExpandedSecrets;
import io.holdfast.server.cli.content.Folder;
import io.holdfast.server.cli.content.LastingValues;
import io.holdfast.server.cli.content.StoredExpressions;
import io.holdfast.server.cli.content.WriteAdvice;
import io.holdfast.server.cli.plan.Findings;
import io.holdfast.server.cli.plan.PlanText;
import io.holdfast.server.cli.plan.Previewer;
import io.holdfast.server.cli.plan.RestartAdvice;
import io.holdfast.server.cli.rpc.KeyContent;
import io.holdfast.server.property.PropertyUpdate;
import io.holdfast.server.property.PropertyUpdate.Write;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Sets or removes one property in one layer, with the writes that the console makes for that. */
final class PropertyEdit {
  private static final int DRAFT_STEM_CHARS_MAX = 60;

  private final Connection store;
  private final StoreOptions output;
  private final NamedProperty property;
  private final OverrideOption override;
  private final ApplicationKeys application;
  private final String layer;
  private final PropertiesResponse table;
  private final List<EffectiveProperty> found;
  private final Map<Bytes, KeyContent> stored;

  PropertyEdit(
      Connection store, StoreOptions output, NamedProperty property, OverrideOption override) {
    this.store = store;
    this.output = output;
    this.property = property;
    this.override = override;
    application = property.application();
    layer = property.layer();
    // Values are needed only for an element of a list, whose other elements are copied.
    table = property.table(store, property.name().contains("["), true);
    found = PropertyUpdate.named(property.name(), table);
    // Reading at the table's revision makes a write fail if its key has changed since then.
    stored = Folder.of(layer).read(store, table.getHeader().getRevision());
  }

  int set(String text, boolean literal, Duration wait) {
    requireUsableName();
    List<String> names = found.stream().map(EffectiveProperty::getName).toList();
    String name =
        names.stream()
            .filter(one -> depth(one) == depth(property.name()))
            .findFirst()
            .orElse(property.name());
    List<String> elements = names.stream().filter(one -> !one.equals(name)).toList();
    List<Write> writes = new PropertyUpdate(table, layer, table).editing(List.of(name), elements);
    Write own = writes.stream().filter(one -> one.action().equals("set")).findFirst().orElseThrow();
    StoredExpressions.check(own.key(), text, literal, output::complain);
    if (!literal) {
      ExpandedSecrets.refuseEscapes(
          store, own.key(), Bytes.utf8(text), "--literal", output::complain);
      ExpandedSecrets.check(store, own.key(), Bytes.utf8(text), "--literal", output::complain);
    }
    if (own.hiddenBy() != null) {
      output.complain("warning: " + own.hiddenBy() + " overrides this value");
    }
    List<Change> changes =
        writes.stream()
            .map(one -> one.equals(own) ? put(one, text, literal) : change(one))
            .filter(one -> !one.keepsContent())
            .toList();
    PropertyOutcome outcome = outcome(name, wait);
    if (changes.isEmpty()) {
      LastingValues.forWriting(store, List.of(own.key()), output::complain)
          .requireNotTemporary(Bytes.utf8(own.key()));
      output.complain("nothing to change");
      return outcome.ofValue(
          own.key(),
          null,
          this::meant,
          "Set another value, or remove it with holdfast config unset.");
    }
    long revision = write("set", changes, outcome);
    return outcome.ofValue(
        own.key(),
        revision,
        this::meant,
        "It stays in the store; to undo that, run " + undoCommand(revision));
  }

  private void requireUsableName() {
    String name = property.name();
    // Some of Spring's early settings have an effect on a client of Config Server, which publishes
    // no schema.
    if (LocalProperties.isSetting(name)
        || (table.getVersionsCount() > 0 && LocalProperties.isReadEarly(name))) {
      throw CommandFailure.usage(name + LocalProperties.READ_BEFORE_STORE, "");
    }
    for (ListNames.Element element : ListNames.elements(name)) {
      List<EffectiveProperty> parts = PropertyUpdate.named(element.list(), table);
      if (parts.stream()
          .anyMatch(one -> one.hasSource() && depth(one.getName()) == depth(element.list()))) {
        throw CommandFailure.usage(
            element.list() + " is stored as one value, which has no separate elements",
            "Set " + element.list() + " to the whole list, with commas.");
      }
    }
  }

  /** Returns the property that the application's schema has in place of this one. */
  private Optional<String> meant() {
    return PropertyUpdate.named(property.name(), property.table(store, false, true)).stream()
        .filter(EffectiveProperty::getUnknown)
        .map(EffectiveProperty::getSuggestion)
        .filter(name -> !name.isEmpty())
        .findFirst();
  }

  private PropertyOutcome outcome(String name, Duration wait) {
    return new PropertyOutcome(
        store, output, name, wait, () -> PropertyReaders.of(store, application, layer, name));
  }

  /** Returns how many indexes a name has, which tells a list from its elements. */
  private static long depth(String name) {
    return name.chars().filter(one -> one == '[').count();
  }

  private String undoCommand(long revision) {
    return "holdfast config rollback %s %d --undo%s%s"
        .formatted(
            application.application(),
            revision,
            application.profileOf(layer).map(profile -> " --profile " + profile).orElse(""),
            application.root().equals("config/") ? "" : " --prefix " + application.root());
  }

  int unset(Duration wait) {
    List<String> names = found.stream().map(EffectiveProperty::getName).toList();
    List<Write> writes = new PropertyUpdate(table, layer, table).editing(List.of(), names);
    if (writes.isEmpty()) {
      throw CommandFailure.failed(
          layer + " has no key for " + property.name(),
          found.stream()
              .filter(EffectiveProperty::hasSource)
              .findFirst()
              .map(one -> one.getSource().getKey() + " sets it; change it there.")
              .orElse("Check the name and --profile with holdfast config show."));
    }
    PropertyOutcome outcome = outcome(property.name(), wait);
    long revision = write("unset", writes.stream().map(this::change).toList(), outcome);
    return outcome.ofRemoval(layer, revision, "To undo the removal, run " + undoCommand(revision));
  }

  private Optional<KeyContent> before(Write write) {
    return Optional.ofNullable(stored.get(Bytes.utf8(write.key().substring(layer.length()))));
  }

  /** Returns the change for the removal of a key, or for the copy of a list's element. */
  private Change change(Write write) {
    if (write.action().equals("remove")) {
      return new Change(Bytes.utf8(write.key()), before(write), Optional.empty());
    }
    boolean literal =
        store
            .get(Folder.typeKey(Bytes.utf8(write.source())))
            .filter(type -> type.value().asUtf8().equals(StoredValue.LITERAL))
            .flatMap(
                type ->
                    store
                        .get(write.source())
                        .filter(one -> one.modRevision() == type.modRevision()))
            .isPresent();
    return put(write, write.value(), literal);
  }

  private Change put(Write write, String text, boolean literal) {
    Optional<KeyContent> before = before(write);
    Optional<String> type =
        PropertyUpdate.contentType(
            text, literal, before.flatMap(KeyContent::contentType).map(Bytes::asUtf8));
    KeyContent after = KeyContent.of(Bytes.utf8(text)).withContentType(type.map(Bytes::utf8));
    return new Change(Bytes.utf8(write.key()), before, Optional.of(after));
  }

  /** Prints the plan, and writes the changes unless the store would refuse them. */
  private long write(String verb, List<Change> changes, PropertyOutcome outcome) {
    List<KeyChange> keys = changes.stream().map(Change::conditional).toList();
    Preview preview =
        Previewer.of(
            store,
            List.of(keys),
            Previewer.optionsUnder(Optional.of(application.root()))
                .withSchemaOverride(override.isGiven()));
    for (Plan.Application one : preview.plan().applications()) {
      if (one.suggestion().isPresent()) {
        throw CommandFailure.usage(
            "the store does not know the application %s; did you mean %s?"
                .formatted(one.application(), one.suggestion().get()),
            "If it is a new one, first create it, start it or import its file.");
      }
    }
    output.explain(PlanText.of(preview.plan()));
    List<Preview.Finding> findings =
        preview.findings().stream().filter(one -> one.kind() != Preview.Kind.APPROVAL).toList();
    if (findings.stream().anyMatch(Preview.Finding::refusal)) {
      new Findings(Optional.of(application.root()), Map.of())
          .report(findings, false, output::complain);
    }
    WriteAdvice advice = new WriteAdvice(store, output::complain);
    long revision;
    try {
      revision = advice.write(() -> new Changes(changes, List.of()).makeAtOnce(store));
    } catch (HoldfastException refused) {
      if (refused.reason() != ErrorReason.APPROVAL_REQUIRED || override.isEmergency()) {
        throw refused;
      }
      Rollout draft = advice.write(() -> propose(verb, keys));
      advice.warnOf(preview);
      throw awaitingApproval(draft);
    }
    advice.warnOf(preview);
    output.explain("holdfast: stored at revision " + revision + "\n");
    outcome.adviseRestart(RestartAdvice.afterWrite(preview.plan(), layer));
    return revision;
  }

  private Rollout propose(String verb, List<KeyChange> keys) {
    String stem = verb + "-" + property.name().replaceAll("[^A-Za-z0-9._-]+", "-");
    String name =
        stem.substring(0, Math.min(stem.length(), DRAFT_STEM_CHARS_MAX))
            + "-"
            + table.getHeader().getRevision();
    return Administration.of(store)
        .rollouts()
        .create(new Draft(name, application.target(), override.message(), keys, false));
  }

  private CommandFailure awaitingApproval(Rollout draft) {
    output.print(
        CommandOutput.line(
            property.name() + ": waits for approval in the draft " + draft.name(),
            JsonText.object("name", property.name(), "draft", draft.name())));
    return RolloutCommand.awaitsApproval("not changed", draft, ".");
  }
}
