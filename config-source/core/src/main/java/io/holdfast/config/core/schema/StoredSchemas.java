package io.holdfast.config.core.schema;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Compare;
import io.holdfast.driver.Connection;
import io.holdfast.driver.DeleteRequest;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.RangeRequest;
import io.holdfast.driver.TxnRequest;
import io.holdfast.formats.schema.ApplicationSchema;
import io.holdfast.formats.schema.SchemaJson;
import io.holdfast.formats.schema.SchemaKey;
import io.holdfast.formats.schema.SchemaKey.Kind;
import io.holdfast.formats.text.InvalidFileException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The schemas of one application in the store, as one instance sees them. Not thread-safe. */
public final class StoredSchemas {
  private static final int KEPT = 10;

  private final Connection connection;
  private final String target;
  private final String id;
  private final Optional<List<String>> profiles;
  private final PutRequest put;

  /**
   * Caches the profiles of each stored schema, by schema ID. An entry never becomes stale, because
   * the ID contains a hash of the schema. The Optional is empty if the schema cannot be read.
   */
  private final Map<String, Optional<List<String>>> knownProfiles = new HashMap<>();

  /**
   * The newer schema with the same profiles and no running instance, if the last call of {@link
   * #supersedeAbandoned} found one.
   */
  private Optional<Version> lastRival = Optional.empty();

  private record Version(String id, long revision, boolean running) {}

  public StoredSchemas(
      Connection connection, String target, String id, List<String> profiles, String json) {
    this.connection = connection;
    this.target = target;
    this.id = id;
    this.profiles = Optional.of(profiles);
    this.put = PutRequest.of(key(Kind.APPLICATION, id), json);
    knownProfiles.put(id, this.profiles);
  }

  private String key(Kind kind, String schemaId) {
    return new SchemaKey(target, kind, schemaId).key();
  }

  /**
   * Writes this instance's schema to the store unless it is already there. Also writes a key that
   * shows that a running instance uses the schema; that key is deleted when the lease ends.
   */
  void register(long lease) {
    PutRequest running =
        PutRequest.of(key(Kind.RUNNING, id) + Long.toHexString(lease), "").withLease(lease);
    connection.txn(
        TxnRequest.when(Compare.missing(put.key())).then(put, running).otherwise(running));
  }

  /**
   * Writes this instance's schema again if a newer one exists for the same profiles, so that it
   * becomes the most recent one. That is needed after a deployment was rolled back.
   *
   * @return false if nothing was written because another version with these profiles is still
   *     running
   */
  boolean supersedeOthers() {
    List<Version> versions = versions();
    Optional<Version> own = versions.stream().filter(one -> one.id().equals(id)).findAny();
    if (own.isEmpty()
        || versions.stream()
            .filter(one -> one.revision() > own.get().revision())
            .noneMatch(this::isRival)) {
      return true;
    }
    if (versions.stream().filter(Version::running).anyMatch(this::isRival)) {
      return false;
    }
    connection.txn(
        TxnRequest.when(Compare.unchangedSince(put.key(), own.get().revision())).then(put));
    return true;
  }

  /**
   * Makes this instance's schema the most recent one again if a newer version of the application
   * was deployed and then removed. Called periodically. It acts only if two calls in a row find the
   * newer schema without a running instance, because at the first call, those instances may be
   * about to start.
   */
  public void supersedeAbandoned() {
    Optional<Version> rival =
        versions().stream()
            .takeWhile(one -> !one.id().equals(id))
            .filter(this::isRival)
            .findFirst()
            .filter(one -> !one.running());
    if (rival.isPresent() && rival.equals(lastRival)) {
      supersedeOthers();
    }
    lastRival = rival;
  }

  private boolean isRival(Version other) {
    return !other.id().equals(id) && profilesOf(other).equals(profiles);
  }

  /** Deletes the old schemas for this instance's profiles, except those that the store enforces. */
  void prune() {
    List<Version> versions = versions();
    if (versions.size() <= KEPT) {
      return;
    }
    int rank = 0;
    for (Version version : versions) {
      if (profilesOf(version).equals(profiles) && rank++ >= KEPT && !version.running()) {
        Bytes key = Bytes.utf8(key(Kind.APPLICATION, version.id()));
        KeyRange instances = KeyRange.prefix(key(Kind.RUNNING, version.id()));
        connection.txn(
            TxnRequest.when(
                    Compare.unchangedSince(key, version.revision()),
                    Compare.number(instances, Compare.Target.VERSION, Compare.Relation.EQUAL, 0))
                .then(DeleteRequest.of(KeyRange.single(key))));
      }
    }
  }

  /**
   * Returns the stored schema versions, most recently written first. Those registered with {@code
   * schema set --next} are omitted, because they replace no other and expire by themselves.
   */
  private List<Version> versions() {
    Map<String, Long> revisions = new HashMap<>();
    Set<String> running = new HashSet<>();
    RangeRequest keys = RangeRequest.of(KeyRange.prefix(SchemaKey.prefixOf(target))).keysOnly();
    for (KeyValue stored : connection.range(keys).keyValues()) {
      SchemaKey.parse(stored.key().asUtf8())
          .filter(key -> key.target().equals(target) && !key.isNext())
          .ifPresent(
              key -> {
                if (key.kind() == Kind.APPLICATION) {
                  revisions.put(key.id(), stored.modRevision());
                } else if (key.kind() == Kind.RUNNING) {
                  running.add(key.id());
                }
              });
    }
    List<Version> versions = new ArrayList<>();
    revisions.forEach(
        (one, revision) -> versions.add(new Version(one, revision, running.contains(one))));
    versions.sort(Comparator.comparingLong(Version::revision).reversed());
    return versions;
  }

  private Optional<List<String>> profilesOf(Version version) {
    return knownProfiles.computeIfAbsent(version.id(), this::readProfiles);
  }

  private Optional<List<String>> readProfiles(String schemaId) {
    try {
      return connection
          .get(key(Kind.APPLICATION, schemaId))
          .flatMap(stored -> SchemaJson.read(stored.value().asUtf8()))
          .map(ApplicationSchema::profiles);
    } catch (InvalidFileException ofLaterRelease) {
      return Optional.empty();
    }
  }
}
