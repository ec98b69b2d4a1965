package io.holdfast.server.backupfile.etcd;

import com.google.protobuf.Empty;
import io.holdfast.server.backupfile.etcd.wire.WalEntry;
import io.holdfast.server.backupfile.etcd.wire.WalRecord;
import io.holdfast.server.disk.Disk;
import io.holdfast.server.disk.DiskFile;
import io.holdfast.server.disk.EtcdFiles;
import io.holdfast.server.snapshot.FileInput;
import io.holdfast.server.snapshot.SnapshotDamagedException;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Reads the WAL in an etcd data directory, for the changes that the database file lacks: etcd
 * writes them to the WAL at once, and to the database later. It is read twice, first to find which
 * entries were overwritten, then for their content. It holds one entry in memory, plus a few bytes
 * per change. Not thread-safe.
 */
public final class EtcdLog {
  private static final Path STORES = Path.of("member", "snap");
  private static final int BUFFER_BYTES = 256 << 10;
  private static final int RECORD_BYTES_MAX = 256 << 20;
  private static final long LENGTH = (1L << 56) - 1;
  private static final int PADDING_SHIFT = 56;
  private static final int INDEX_AT = 17;
  private static final int HEXADECIMAL = 16;
  private static final int ENTRY = 2;
  private static final int CHECKSUM = 4;
  private static final int LAST_TYPE = 5;
  private static final int OLD_REQUEST = 2;

  /**
   * The field numbers of requests that change no imported data: v2 requests, reads, logins, member
   * attributes and versions, and the header that every request has.
   */
  private static final Set<Integer> HARMLESS =
      Set.of(1, 2, 3, 100, 1012, 1013, 1102, 1106, 1107, 1202, 1300, 1301, 1302, 9900);

  private final Disk disk;
  private final Path directory;
  private final List<Change> changes = new ArrayList<>();
  private long lastIndex;
  private int checksum;

  /** Receives the requests in the WAL. */
  @FunctionalInterface
  interface RequestConsumer {
    void accept(byte[] request) throws IOException;
  }

  /** The location of a WAL entry that changes data. */
  private record Change(long index, String segment, long position, int length) {}

  private EtcdLog(Disk disk, Path directory, long storedIndex) {
    this.disk = disk;
    this.directory = directory;
    this.lastIndex = storedIndex;
  }

  /**
   * Returns the default WAL directory for a database file, or empty if the file is not in a data
   * directory.
   */
  public static Optional<Path> placeBeside(Path store) {
    return Optional.ofNullable(store.toAbsolutePath().normalize().getParent())
        .filter(folder -> folder.endsWith(STORES))
        .map(folder -> folder.resolveSibling("wal"));
  }

  /**
   * Finds the changes that a database file lacks.
   *
   * @param directory the WAL directory
   * @param storedIndex the index of the last entry in the database
   * @throws SnapshotDamagedException if the WAL cannot be read to its end
   */
  public static EtcdLog read(Disk disk, Path directory, long storedIndex) throws IOException {
    EtcdLog log = new EtcdLog(disk, directory, storedIndex);
    log.read(storedIndex);
    return log;
  }

  /** Returns the number of changes that the database file lacks. */
  public int changes() {
    return changes.size();
  }

  /** Passes the requests of the missing changes to the consumer, in log order. */
  void forEach(RequestConsumer consumer) throws IOException {
    for (int i = 0; i < changes.size(); ) {
      String segment = changes.get(i).segment;
      try (DiskFile opened = disk.open(directory.resolve(segment), Disk.Mode.READ)) {
        for (; i < changes.size() && changes.get(i).segment.equals(segment); i++) {
          Change change = changes.get(i);
          ByteBuffer record = ByteBuffer.allocate(change.length);
          opened.read(record, change.position);
          consumer.accept(
              entry(record(record.array(), segment), segment).getRequest().toByteArray());
        }
      }
    }
  }

  private void read(long storedIndex) throws IOException {
    List<String> segments =
        disk.list(directory).stream().filter(EtcdFiles::isLogSegment).sorted().toList();
    for (int i = 0; i < segments.size(); i++) {
      boolean isLast = i + 1 == segments.size();
      if (isLast || firstIndex(segments.get(i + 1)) > storedIndex) {
        read(segments.get(i), storedIndex);
      }
    }
  }

  private static long firstIndex(String segment) {
    return Long.parseUnsignedLong(segment, INDEX_AT, INDEX_AT + HEXADECIMAL, HEXADECIMAL);
  }

  private void read(String segment, long storedIndex) throws IOException {
    try (DiskFile opened = disk.open(directory.resolve(segment), Disk.Mode.READ)) {
      InputStream in = new BufferedInputStream(new FileInput(opened, opened.size()), BUFFER_BYTES);
      byte[] head = new byte[Long.BYTES];
      long position = 0;
      while (in.readNBytes(head, 0, head.length) == head.length) {
        long frame = ByteBuffer.wrap(head).order(ByteOrder.LITTLE_ENDIAN).getLong();
        if (frame == 0) {
          return;
        }
        long length = frame & LENGTH;
        int padding = frame < 0 ? (int) (frame >>> PADDING_SHIFT) & 7 : 0;
        if (length > RECORD_BYTES_MAX) {
          throw new SnapshotDamagedException(segment, "a record of " + length + " bytes");
        }
        byte[] record = in.readNBytes((int) length);
        if (record.length < length || in.readNBytes(padding).length < padding) {
          throw new SnapshotDamagedException(segment, "its last record is truncated");
        }
        position += head.length;
        WalRecord checked = checked(record, segment);
        if (checked.getType() == ENTRY) {
          learn(entry(checked, segment), storedIndex, segment, position, record.length);
        }
        position += length + padding;
      }
    }
  }

  /**
   * Parses a record and verifies its checksum, which continues from the previous record, even
   * across segments.
   */
  private WalRecord checked(byte[] bytes, String segment) throws IOException {
    WalRecord record = record(bytes, segment);
    if (record.getType() == CHECKSUM) {
      checksum = record.getChecksum();
    }
    checksum = Castagnoli.update(checksum, record.getData().toByteArray());
    if (checksum != record.getChecksum()) {
      throw new SnapshotDamagedException(segment, "a record fails its checksum");
    }
    return record;
  }

  private static WalRecord record(byte[] bytes, String segment) throws IOException {
    WalRecord record = EtcdMessages.parse(WalRecord.parser(), bytes, segment);
    if (record.getType() < 1 || record.getType() > LAST_TYPE) {
      throw new SnapshotDamagedException(
          segment, "a record of the unknown type " + record.getType());
    }
    return record;
  }

  private static WalEntry entry(WalRecord record, String segment) throws IOException {
    return EtcdMessages.parse(WalEntry.parser(), record.getData().toByteArray(), segment);
  }

  /**
   * Returns whether a request in etcd's WAL changes data that is imported: keys, leases, users,
   * roles or alarms.
   */
  private static boolean changes(WalEntry entry, String segment) throws IOException {
    // A request of the v2 API uses the same field numbers for other types, so none is parsed yet.
    Set<Integer> fields =
        EtcdMessages.parse(Empty.parser(), entry.getRequest().toByteArray(), segment)
            .getUnknownFields()
            .asMap()
            .keySet();
    return !fields.contains(OLD_REQUEST) && !HARMLESS.containsAll(fields);
  }

  private void learn(WalEntry entry, long storedIndex, String segment, long position, int length)
      throws IOException {
    if (entry.getIndex() > Math.max(storedIndex, lastIndex) + 1) {
      throw new SnapshotDamagedException(
          segment, "entry " + entry.getIndex() + " follows " + lastIndex + ": some are missing");
    }
    lastIndex = entry.getIndex();
    // An entry overwrites all earlier entries from its index on.
    while (!changes.isEmpty() && changes.get(changes.size() - 1).index >= entry.getIndex()) {
      changes.remove(changes.size() - 1);
    }
    boolean isRequest = entry.getType() == 0;
    if (entry.getIndex() > storedIndex && isRequest && changes(entry, segment)) {
      changes.add(new Change(entry.getIndex(), segment, position, length));
    }
  }
}
