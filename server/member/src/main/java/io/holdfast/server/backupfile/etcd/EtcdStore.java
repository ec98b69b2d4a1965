package io.holdfast.server.backupfile.etcd;

import io.holdfast.server.apply.Applier;
import io.holdfast.server.apply.StateSnapshot.StoredRecordConsumer;
import io.holdfast.server.backupfile.etcd.wire.LeaseRecord;
import io.holdfast.server.disk.DiskFile;
import io.holdfast.server.lease.StoredLease;
import io.holdfast.server.mvcc.KeyValue;
import io.holdfast.server.mvcc.StoredHistory;
import io.holdfast.server.snapshot.SnapshotDamagedException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Converts an etcd database to Holdfast's records: the history with its revisions, leases, users,
 * roles and alarms. Members are left out, as they belong to the old cluster. It holds one record in
 * memory, plus all users and roles. Not thread-safe.
 */
public final class EtcdStore {
  private static final String HISTORY = "key";
  private static final String META = "meta";
  private static final String CLUSTER = "cluster";

  /**
   * The length of a revision key: two 64-bit numbers and a separator. A tombstone has one more
   * byte.
   */
  private static final int REVISION_BYTES = 17;

  private static final int SUB_AT = 9;
  private static final byte DELETION = 't';

  private static final Pattern VERSION = Pattern.compile("(\\d{1,4})\\.(\\d{1,4})(\\..*)?");
  private static final int MAJOR = 3;
  private static final int MINOR_MAX = 7;

  private final BoltFile file;
  private final Map<String, byte[]> facts = new HashMap<>();
  private final String version;

  /**
   * Reads the file's metadata.
   *
   * @param fileBytes how many bytes of the file are the database
   * @throws SnapshotDamagedException if it is corrupt
   * @throws IOException also if another program or an unsupported later etcd version wrote it
   */
  public EtcdStore(DiskFile opened, long fileBytes) throws IOException {
    file = new BoltFile(opened, fileBytes);
    if (!file.buckets().contains(HISTORY) || !file.buckets().contains(META)) {
      throw new IOException(
          "this bbolt file was not written by etcd; its buckets are "
              + file.buckets().stream().limit(5).toList());
    }
    file.forEach(META, (key, value) -> facts.put(text(key), value));
    file.forEach(CLUSTER, (key, value) -> facts.put(text(key), value));
    version = text(facts.getOrDefault("storageVersion", fact("clusterVersion")));
    Matcher numbers = VERSION.matcher(version);
    if (numbers.matches()
        && (Integer.parseInt(numbers.group(1)) != MAJOR
            || Integer.parseInt(numbers.group(2)) > MINOR_MAX)) {
      throw new IOException(
          "it was written by etcd "
              + version
              + ", and this release reads files up to etcd "
              + MAJOR
              + "."
              + MINOR_MAX
              + ": use a newer release of Holdfast");
    }
  }

  /** Whether a file is a bbolt database whose first meta page is unrecognizable. */
  public static boolean isWithoutHead(DiskFile opened) throws IOException {
    return BoltMeta.isSecondThere(opened);
  }

  /** Returns the version of the cluster that wrote the file, or an empty string if it has none. */
  public String version() {
    return version;
  }

  /** Returns the index of the last log entry in the database. */
  public long appliedIndex() throws IOException {
    return number("consistent_index");
  }

  /** Returns the term of the last applied entry, or 0 if the file has none. */
  public long appliedTerm() throws IOException {
    return number("term");
  }

  /** Whether the database was written to since it was opened here. */
  public boolean hasChanged() throws IOException {
    return file.hasChanged();
  }

  /**
   * Passes all records to the consumer. Call it only once.
   *
   * @throws SnapshotDamagedException if the file is corrupt, naming the page or the record
   * @throws IOException also if the consumer throws it
   */
  public void forEach(StoredRecordConsumer consumer) throws IOException {
    long compacted = Math.max(compaction("scheduledCompactRev"), compaction("finishedCompactRev"));
    if (compacted > 0) {
      consumer.accept(StoredHistory.compacted(compacted));
    }
    file.forEach("lease", (key, value) -> lease(key, value, consumer));
    new EtcdUsers(file).forEach(consumer);
    file.forEach(HISTORY, (key, value) -> version(key, value, consumer));
  }

  private static void lease(byte[] key, byte[] value, StoredRecordConsumer consumer)
      throws IOException {
    LeaseRecord lease = EtcdMessages.parse(LeaseRecord.parser(), value, "a lease");
    long id = lease.getId();
    long ttl = lease.getTtlSeconds();
    long remaining = lease.getRemainingSeconds();
    if (key.length != Long.BYTES
        || ByteBuffer.wrap(key).getLong() != id
        || id == 0
        || ttl < 0
        || remaining < 0) {
      throw new SnapshotDamagedException("lease " + Long.toHexString(id), "it is malformed");
    }
    consumer.accept(new StoredLease(id, Math.max(1, ttl), remaining).in(Applier.LEASE_BUCKET));
  }

  private static void version(byte[] revision, byte[] value, StoredRecordConsumer consumer)
      throws IOException {
    boolean deletion =
        revision.length == REVISION_BYTES + 1 && revision[REVISION_BYTES] == DELETION;
    if (!deletion && revision.length != REVISION_BYTES) {
      throw new SnapshotDamagedException("history", "a revision has " + revision.length + " bytes");
    }
    long main = ByteBuffer.wrap(revision).getLong();
    long sub = ByteBuffer.wrap(revision).getLong(SUB_AT);
    String name = "revision " + main;
    var stored = EtcdMessages.parse(io.holdfast.api.mvccpb.KeyValue.parser(), value, name);
    byte[] key = stored.getKey().toByteArray();
    long created = stored.getCreateRevision();
    long modified = stored.getModRevision();
    long count = stored.getVersion();
    if (main < 1 || sub < 0 || sub > Integer.MAX_VALUE || key.length == 0) {
      throw new SnapshotDamagedException(name, "it is malformed or has no key");
    }
    if (deletion) {
      consumer.accept(StoredHistory.deletion(key, main, (int) sub));
      return;
    }
    if (modified != main || created < 1 || created > main || count < 1) {
      throw new SnapshotDamagedException(
          name,
          "it holds version " + count + " of " + modified + ", of a key created at " + created);
    }
    byte[] content = stored.getValue().toByteArray();
    KeyValue version = new KeyValue(key, created, main, count, content, stored.getLease());
    consumer.accept(StoredHistory.put(version, (int) sub));
  }

  private long compaction(String name) throws IOException {
    byte[] revision = fact(name);
    if (revision.length != 0 && revision.length != REVISION_BYTES) {
      throw new SnapshotDamagedException(name, "it has " + revision.length + " bytes");
    }
    return revision.length == 0 ? 0 : ByteBuffer.wrap(revision).getLong();
  }

  private long number(String name) throws IOException {
    byte[] bytes = fact(name);
    long number = bytes.length == Long.BYTES ? ByteBuffer.wrap(bytes).getLong() : 0;
    if (bytes.length != 0 && bytes.length != Long.BYTES || number < 0) {
      throw new SnapshotDamagedException(name, "it is not a number");
    }
    return number;
  }

  private byte[] fact(String name) {
    return facts.getOrDefault(name, new byte[0]);
  }

  private static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.UTF_8);
  }
}
