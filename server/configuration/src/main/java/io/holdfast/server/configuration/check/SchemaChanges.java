package io.holdfast.server.configuration.check;

import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.schema.SchemaKey;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.apply.Command;
import io.holdfast.server.configuration.check.rule.Finding;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.reserved.CompanionKey;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Checks a write to the keys that hold schemas. Each schema must be valid and be for profiles that
 * the caller may read, and an application's schemas must stay within the limits on number and size.
 */
final class SchemaChanges {
  private static final long ACTIVE_BYTES_MAX = 8 << 20;
  private static final int SCHEMAS_MAX = 10_000;
  private static final int DETAIL_CHARS_MAX = 500;

  private record Environment(String target, List<String> profiles) {}

  private final FullCheck check;
  private final Map<String, Catalog> catalogs = new HashMap<>();

  /**
   * The size in bytes of each application schema that the checked write puts into effect, grouped
   * by application and profiles. The limits on the number and size of schemas apply to each group.
   */
  private final Map<Environment, Map<SchemaKey, Integer>> sizes = new HashMap<>();

  SchemaChanges(FullCheck check) {
    this.check = check;
  }

  /** Checks a write, and throws INVALID_SCHEMA if it is refused. */
  void check(Write write) {
    for (Command.Put put : write.puts()) {
      if (Catalog.KEYS.contains(put.key())
          && !put.ignoreValue()
          && CompanionKey.owner(put.key().bytes()).isEmpty()) {
        check(new String(put.key().bytes(), StandardCharsets.UTF_8), put.value());
      }
    }
    write
        .puts()
        .forEach(
            put ->
                Catalog.nameOf(put.key().bytes())
                    .flatMap(this::guarded)
                    .ifPresent(this::checkProfiles));
    for (KeyRange deleted : write.deletes()) {
      if (Catalog.KEYS.containsAll(deleted)) {
        // Deleting a schema requires permission on its profiles only if the schema is in effect.
        // An outdated one protects nothing, so any instance may delete it.
        Catalog.forEachName(
            check.store(),
            deleted,
            (name, revision) ->
                guarded(name).filter(StoredSchema::isActive).ifPresent(this::checkProfiles));
      }
    }
    sizes.forEach(this::checkLimits);
  }

  /**
   * Whether the caller may set the enforcement mode of a key or prefix. Such a caller may change
   * the schemas of all its profiles.
   */
  private boolean isOwner(String target) {
    return check
        .viewer()
        .mayWrite(KeyRange.single(Key.of(new SchemaKey(target, SchemaKey.Kind.MODE, "").key())));
  }

  /**
   * Returns the stored schema that a write of this key affects. The caller must be allowed to read
   * the layers of that schema's profiles. Returns empty if there is no such schema, or if {@link
   * #isOwner} exempts the caller.
   */
  private Optional<StoredSchema> guarded(SchemaKey name) {
    return isOwner(name.target())
        ? Optional.empty()
        : catalogOf(name.target()).find(Catalog.schemaOf(name));
  }

  /**
   * Requires read permission on the layers of a schema's profiles. A schema's key does not contain
   * its profiles, so key permissions alone cannot protect the schema of {@code prod} from a user of
   * {@code dev}.
   */
  private void checkProfiles(StoredSchema schema) {
    String target = schema.name().target();
    for (String profile : schema.profiles()) {
      String layer = ApplicationKeys.of(target).layer(profile);
      if (!isOwner(target) && !check.viewer().mayRead(KeyRange.prefix(layer))) {
        throw invalid("changing the schemas of that profile requires read permission on " + layer);
      }
    }
  }

  private void checkLimits(Environment environment, Map<SchemaKey, Integer> written) {
    Collection<StoredSchema> all = catalogOf(environment.target).schemas();
    WorkMeter.spend(all.size());
    long before = 0;
    long after = written.values().stream().mapToLong(Integer::longValue).sum();
    int count = written.size();
    for (StoredSchema schema : all) {
      if (schema.about().isPresent() && schema.profiles().equals(environment.profiles)) {
        int bytes = schema.isActive() ? schema.sizeBytes() : 0;
        before += bytes;
        if (!written.containsKey(schema.name())) {
          after += bytes;
          count++;
        }
      }
    }
    if (after > before && (after > ACTIVE_BYTES_MAX || count > SCHEMAS_MAX)) {
      throw invalid(
          "an application can have 10,000 schemas for one list of profiles, and 8 MiB of those"
              + " in effect; stop old versions, or delete their schemas");
    }
  }

  private void check(String key, byte[] value) {
    SchemaKey name =
        SchemaKey.parse(key)
            .orElseThrow(
                () ->
                    invalid(
                        "the keys under "
                            + SchemaKey.PREFIX
                            + " are reserved for schemas; use holdfast schema set"));
    Optional<String> problem =
        switch (name.kind()) {
          case MODE ->
              Mode.of(new String(value, StandardCharsets.UTF_8)).isPresent()
                  ? Optional.empty()
                  : Optional.of("the mode must be enforce, warn or off");
          case DIALECT ->
              Dialect.named(new String(value, StandardCharsets.UTF_8)).isPresent()
                  ? Optional.empty()
                  : Optional.of("the dialect must be spring or smallrye");
          case SECRET, ORDINARY -> TeamSecrets.problemWith(name);
          case RUNNING -> {
            catalogOf(name.target()).find(Catalog.schemaOf(name)).ifPresent(this::count);
            yield Optional.empty();
          }
          case JSON, APPLICATION -> {
            StoredSchema schema = ParsedSchema.of(name, value, 0).stored();
            checkProfiles(schema);
            count(schema);
            yield schema.problem();
          }
        };
    if (problem.isPresent()) {
      throw invalid(problem.get());
    }
  }

  private Catalog catalogOf(String target) {
    return catalogs.computeIfAbsent(target, check::catalog);
  }

  private void count(StoredSchema schema) {
    if (schema.about().isPresent()) {
      sizes
          .computeIfAbsent(
              new Environment(schema.name().target(), schema.profiles()), first -> new HashMap<>())
          .merge(schema.name(), schema.sizeBytes(), Math::max);
    }
  }

  static StoreException invalid(String detail) {
    return new StoreException(
        EtcdError.INVALID_SCHEMA, Finding.shortened(detail, DETAIL_CHARS_MAX));
  }
}
