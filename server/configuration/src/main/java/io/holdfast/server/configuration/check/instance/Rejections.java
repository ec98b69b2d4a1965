package io.holdfast.server.configuration.check.instance;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.hash.Hashing;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.rollout.Evidence.State;
import io.holdfast.formats.rollout.ReportKey;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.configuration.check.FullCheck;
import io.holdfast.server.configuration.check.Viewer;
import io.holdfast.server.configuration.check.application.PropertyTable;
import io.holdfast.server.configuration.check.rule.Finding;
import io.holdfast.server.configuration.model.KeySearch;
import io.holdfast.server.member.replica.StoreView;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The stored values that instances of one application have rejected. A report is deleted with its
 * instance, but the value can still make the next start fail, so the store keeps this record.
 */
public record Rejections(List<Entry> entries) {
  /** Below the values of drafts, so that the records are reserved, hidden and encrypted. */
  public static final String PREFIX = "holdfast/rollouts/data/rejections/";

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final int FORMAT = 1;
  private static final int ENVIRONMENTS_MAX = 16;
  private static final int ENTRIES_PER_ENVIRONMENT_MAX = 20;
  private static final int TEXT_CHARS_MAX = 300;
  private static final int DIGEST_CHARS = 16;
  private static final int HEAP_BYTES_PER_BYTE = 8;

  /**
   * An application under some profiles.
   *
   * @param target the application's prefix, such as {@code config/shop/}
   * @param profiles highest precedence first
   */
  record Environment(String target, List<String> profiles) {
    static Optional<Environment> of(List<String> layers) {
      return ApplicationKeys.ofLayers(layers)
          .map(
              place ->
                  new Environment(
                      place.target(),
                      layers.stream().flatMap(one -> place.profileOf(one).stream()).toList()));
    }

    ApplicationKeys place() {
      return ApplicationKeys.of(target);
    }

    KeyRange reports() {
      return KeyRange.prefix(ReportKey.prefixOf(place().application(), profiles));
    }
  }

  /**
   * One rejected value.
   *
   * @param layer the layer that has the value
   * @param version a digest of the value. For a secret it is the revision of its key, because a
   *     weak secret could be guessed from its digest
   * @param detail the instance's name and its reason
   */
  record Entry(
      Environment environment, String property, String layer, String version, String detail) {
    boolean isShownIn(Environment shown) {
      return shown.profiles.isEmpty()
          ? shown.target.equals(environment.target)
          : shown.equals(environment);
    }

    boolean isAbout(PropertyTable.Source source) {
      return version.equals(versionOf(source, true)) || version.equals(versionOf(source, false));
    }
  }

  private static String versionOf(PropertyTable.Source source, boolean secret) {
    WorkMeter.spend(source.value().length());
    return secret
        ? "revision " + source.modRevision()
        : Hashing.sha256()
            .hashString(source.value(), StandardCharsets.UTF_8)
            .toString()
            .substring(0, DIGEST_CHARS);
  }

  public static Key keyOf(String application) {
    return Key.of(PREFIX + application);
  }

  /** Reads an application's record, which is empty if it has none. Checks no permission. */
  public static Rejections read(StoreView store, String application) {
    return KeySearch.first(store, KeyRange.single(keyOf(application)), true, any -> true)
        .map(pair -> parse(pair.value()))
        .orElse(new Rejections(List.of()));
  }

  /** Parses a record. One that is malformed is empty, and the next rejection replaces it. */
  public static Rejections parse(byte[] value) {
    WorkMeter.hold((long) HEAP_BYTES_PER_BYTE * value.length);
    JsonNode json;
    try {
      json = JSON.readTree(value);
    } catch (IOException malformed) {
      return new Rejections(List.of());
    }
    return new Rejections(
        json.path("rejections")
            .valueStream()
            .filter(any -> json.path("format").asInt() == FORMAT)
            .filter(one -> ApplicationKeys.ofTarget(one.path("target").asText()).isPresent())
            .map(
                one ->
                    new Entry(
                        new Environment(
                            one.path("target").asText(),
                            one.path("profiles").valueStream().map(JsonNode::asText).toList()),
                        one.path("property").asText(),
                        one.path("layer").asText(),
                        one.path("version").asText(),
                        one.path("detail").asText()))
            .toList());
  }

  /** Returns the value of the record's key; empty if the key is to be deleted. */
  public Optional<byte[]> value() {
    ObjectNode json = JSON.createObjectNode().put("format", FORMAT);
    ArrayNode all = json.putArray("rejections");
    for (Entry entry : entries) {
      ObjectNode one = all.addObject().put("target", entry.environment.target);
      entry.environment.profiles.forEach(one.putArray("profiles")::add);
      one.put("property", entry.property).put("layer", entry.layer);
      one.put("version", entry.version).put("detail", entry.detail);
    }
    return Optional.of(json.toString().getBytes(StandardCharsets.UTF_8))
        .filter(any -> !entries.isEmpty());
  }

  /** Whether an entry is about an application's instances, or about a value in its layers. */
  public boolean concern(ApplicationKeys owner) {
    return entries.stream()
        .anyMatch(one -> owner.isOwn(one.environment.target) || owner.isOwn(one.layer));
  }

  /**
   * Returns, by property, the entries for the profiles of a table. A table without profiles also
   * gets those of all profiles for its own layers. A caller gets only those that it could have read
   * in the reports.
   */
  Map<String, Entry> shownIn(PropertyTable table, Viewer viewer) {
    return byProperty(
        Environment.of(table.layers()).stream()
            .flatMap(shown -> entries.stream().filter(one -> one.isShownIn(shown)))
            .filter(one -> table.layers().contains(one.layer))
            .filter(one -> viewer.mayRead(one.environment.reports()))
            .filter(one -> viewer.mayRead(KeyRange.prefix(one.layer))));
  }

  private static Map<String, Entry> byProperty(Stream<Entry> entries) {
    return entries.collect(Collectors.toMap(Entry::property, one -> one, (first, second) -> first));
  }

  /**
   * Returns this record with what the application's instances reject now. An entry is dropped if
   * its value has changed, or if an instance has applied it and none rejects it.
   *
   * @param check must be allowed to read all keys
   */
  public Rejections updated(FullCheck check, String application) {
    Set<Environment> environments = new LinkedHashSet<>();
    entries.forEach(one -> environments.add(one.environment));
    InstanceTable.ofReportsWithStates(check, application, Optional.empty()).instances().stream()
        .sorted(Comparator.comparing(one -> one.rejected().isEmpty()))
        .flatMap(one -> Environment.of(one.layers()).stream())
        .filter(one -> one.place().application().equals(application))
        .forEach(environments::add);
    List<Entry> next = new ArrayList<>();
    environments.stream()
        .limit(ENVIRONMENTS_MAX)
        .forEach(one -> next.addAll(WorkMeter.part(() -> updated(check, one))));
    return new Rejections(next);
  }

  private List<Entry> updated(FullCheck check, Environment environment) {
    ApplicationKeys place = check.resolve(environment.place());
    PropertyTable table =
        check.table(place, environment.profiles, Optional.empty(), true, false, none -> Map.of());
    InstanceTable running =
        InstanceTable.ofReportsWithStates(check, place.application(), Optional.of(table));
    Map<String, String> rejected = new HashMap<>();
    Set<String> applied = new LinkedHashSet<>();
    for (InstanceTable.PropertyState one : running.states()) {
      if (one.verdict().state().equals(State.APPLIED.label())) {
        applied.add(one.property());
      } else if (one.verdict().state().equals(State.REJECTED.label())) {
        String name = running.instances().get(running.sets().get(one.set()).nextSetBit(0)).name();
        String reason = one.verdict().detail();
        rejected.putIfAbsent(one.property(), reason.isEmpty() ? name : name + ": " + reason);
      }
    }
    Map<String, Entry> known =
        byProperty(entries.stream().filter(one -> one.environment.equals(environment)));
    List<Entry> next = new ArrayList<>();
    for (PropertyTable.Row row : table.rows()) {
      String name = row.name();
      if (row.source().isEmpty() || (applied.contains(name) && !rejected.containsKey(name))) {
        continue;
      }
      PropertyTable.Source source = row.source().get();
      Stream.concat(
              Stream.ofNullable(known.get(name)).filter(one -> one.isAbout(source)),
              Stream.ofNullable(rejected.get(name))
                  .filter(any -> name.length() <= TEXT_CHARS_MAX)
                  .map(detail -> Finding.shortened(detail, TEXT_CHARS_MAX))
                  .map(
                      detail ->
                          new Entry(
                              environment,
                              name,
                              source.layer(),
                              versionOf(source, row.secret()),
                              detail)))
          .findFirst()
          .filter(any -> next.size() < ENTRIES_PER_ENVIRONMENT_MAX)
          .ifPresent(next::add);
    }
    return next;
  }
}
