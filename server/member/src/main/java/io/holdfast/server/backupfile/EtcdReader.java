package io.holdfast.server.backupfile;

import io.holdfast.server.apply.StateSnapshot;
import io.holdfast.server.backupfile.etcd.EtcdLog;
import io.holdfast.server.backupfile.etcd.EtcdStore;
import io.holdfast.server.disk.Disk;
import io.holdfast.server.disk.DiskFile;
import io.holdfast.server.disk.EtcdFiles;
import io.holdfast.server.raft.log.SnapshotMetadata;
import io.holdfast.server.raft.membership.ConfState;
import io.holdfast.server.snapshot.Sha256;
import io.holdfast.server.snapshot.SnapshotDamagedException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.LongConsumer;

/**
 * Reads an etcd database: a snapshot from {@code etcdctl snapshot save}, which ends with a SHA-256,
 * or the file from the data directory of a stopped member.
 */
public final class EtcdReader implements SavedState {
  private static final int BUFFER_BYTES = 1 << 20;
  private static final int RECORDS_PER_STEP = 1 << 12;

  /** The remedy for an etcd data directory that cannot be used. */
  public static final String ADVICE =
      "start that etcd again and run `etcdctl snapshot save FILE`, which includes all" + " changes";

  private final Disk disk;
  private final Path file;
  private final boolean hashSkipped;
  private final LongConsumer progress;

  EtcdReader(Disk disk, Path file, boolean hashSkipped, LongConsumer progress) {
    this.disk = disk;
    this.file = file;
    this.hashSkipped = hashSkipped;
    this.progress = progress;
  }

  /** Whether a file is an etcd database, even if it is corrupt. */
  static boolean isFor(Disk disk, Path file) throws IOException {
    if (!disk.exists(file) || EtcdFiles.isStore(disk, file)) {
      return disk.exists(file);
    }
    try (DiskFile opened = disk.open(file, Disk.Mode.READ)) {
      return EtcdStore.isWithoutHead(opened);
    }
  }

  @Override
  public long sizeBytes() throws IOException {
    try (DiskFile opened = disk.open(file, Disk.Mode.READ)) {
      return opened.size();
    }
  }

  @Override
  public BackupReader.Contents read(StateSnapshot.StoredRecordConsumer consumer)
      throws IOException {
    try (DiskFile opened = disk.open(file, Disk.Mode.READ)) {
      long size = opened.size();
      boolean hasHash = hasHash(size);
      if (!hasHash && size % BackupFormat.BLOCK_BYTES != 0) {
        throw new SnapshotDamagedException(
            "length", "invalid size for an etcd file, " + size + " bytes: it is truncated");
      }
      if (!hasHash) {
        return readBare(opened, size, consumer);
      }
      long storeBytes = size - BackupFormat.DIGEST_BYTES;
      return hashSkipped
          ? read(new EtcdStore(opened, storeBytes), size, consumer)
          : readBesideHash(opened, storeBytes, size, consumer);
    }
  }

  /**
   * Reads the records and checks the hash in parallel, as each reads the whole file. If both fail,
   * the hash failure is reported.
   */
  private BackupReader.Contents readBesideHash(
      DiskFile opened, long storeBytes, long size, StateSnapshot.StoredRecordConsumer consumer)
      throws IOException {
    FutureTask<Void> check =
        new FutureTask<>(
            () -> {
              checkHash(opened, storeBytes);
              return null;
            });
    new Thread(check, "holdfast-hash").start();
    BackupReader.Contents contents = null;
    Exception failure = null;
    try {
      contents = read(new EtcdStore(opened, storeBytes), size, consumer);
    } catch (IOException | RuntimeException e) {
      failure = e;
    }
    awaitHash(check);
    if (failure instanceof IOException unreadable) {
      throw unreadable;
    }
    if (failure instanceof RuntimeException refused) {
      throw refused;
    }
    return contents;
  }

  private static void awaitHash(FutureTask<Void> check) throws IOException {
    try {
      check.get();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof IOException failure) {
        throw failure;
      }
      throw new IOException(e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    }
  }

  /**
   * Reads an etcd database file that has no trailing SHA-256, such as one copied from a data
   * directory. If etcd was writing during the copy, the file looks corrupt.
   */
  private BackupReader.Contents readBare(
      DiskFile opened, long size, StateSnapshot.StoredRecordConsumer consumer) throws IOException {
    try {
      EtcdStore store = new EtcdStore(opened, size);
      BackupReader.Contents contents = read(store, size, consumer);
      if (store.hasChanged()) {
        throw new IOException("a running etcd is using it: " + ADVICE);
      }
      return contents;
    } catch (SnapshotDamagedException e) {
      throw new IOException(
          e.getMessage()
              + "; if it was copied while etcd was running, stop etcd and copy it again, or use"
              + " `etcdctl snapshot save FILE`",
          e);
    }
  }

  /**
   * Returns whether this database file is in an etcd data directory that has no WAL at the default
   * location, so that later changes may be missing. It is false for a snapshot, and for a file
   * outside a data directory.
   */
  public boolean isWithoutItsLog() throws IOException {
    Optional<Path> expected = EtcdLog.placeBeside(file);
    return !hasHash(sizeBytes()) && expected.isPresent() && !EtcdFiles.hasLog(disk, expected.get());
  }

  /**
   * Returns etcd's WAL if it has changes that the database file lacks. That can happen because etcd
   * writes to the WAL first.
   *
   * @param known the result of {@link #read}; a running etcd may have written since
   * @param elsewhere the WAL directory, if it is not at the default location
   * @throws IOException if the WAL cannot be read to its end
   */
  public Optional<EtcdLog> laterChanges(BackupReader.Contents known, Optional<Path> elsewhere)
      throws IOException {
    Optional<Path> directory = elsewhere.or(() -> EtcdLog.placeBeside(file));
    if (elsewhere.isPresent() && !EtcdFiles.hasLog(disk, elsewhere.get())) {
      throw new IOException("no etcd WAL found in " + elsewhere.get());
    }
    if (hasHash(known.fileBytes())
        || directory.isEmpty()
        || !EtcdFiles.hasLog(disk, directory.get())) {
      return Optional.empty();
    }
    try {
      return Optional.of(EtcdLog.read(disk, directory.get(), known.metadata().index()))
          .filter(log -> log.changes() > 0);
    } catch (SnapshotDamagedException e) {
      throw new IOException("etcd's WAL: " + e.getMessage() + "; " + ADVICE, e);
    }
  }

  private static boolean hasHash(long size) {
    return size % BackupFormat.BLOCK_BYTES == BackupFormat.DIGEST_BYTES;
  }

  private BackupReader.Contents read(
      EtcdStore store, long size, StateSnapshot.StoredRecordConsumer consumer) throws IOException {
    long[] seen = {0, 0};
    store.forEach(
        record -> {
          consumer.accept(record);
          seen[0]++;
          seen[1] += record.key().length + record.value().length;
          if (seen[0] % RECORDS_PER_STEP == 0) {
            progress.accept(Math.min(seen[1], size));
          }
        });
    progress.accept(size);
    SnapshotMetadata metadata =
        new SnapshotMetadata(
            store.appliedIndex(), store.appliedTerm(), ConfState.ofVoters(Set.of()));
    BackupAbout about = new BackupAbout(("etcd " + store.version()).trim(), 0, 0, 0);
    return new BackupReader.Contents(metadata, about, seen[0], size);
  }

  private void checkHash(DiskFile opened, long storeBytes) throws IOException {
    MessageDigest digest = Sha256.newDigest();
    ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
    for (long at = 0; at < storeBytes; at += buffer.limit()) {
      buffer.clear().limit((int) Math.min(BUFFER_BYTES, storeBytes - at));
      if (opened.read(buffer, at) == 0) {
        throw new SnapshotDamagedException("length", "it was truncated while being read");
      }
      digest.update(buffer.flip());
    }
    byte[] stored = new byte[BackupFormat.DIGEST_BYTES];
    opened.read(ByteBuffer.wrap(stored), storeBytes);
    if (!MessageDigest.isEqual(stored, digest.digest())) {
      throw new SnapshotDamagedException(
          BackupReader.SHA256, "the checksum does not match the content");
    }
  }
}
