package io.holdfast.server.backupfile.archive;

import io.holdfast.server.apply.Applier;
import io.holdfast.server.apply.PendingRequests;
import io.holdfast.server.apply.codec.CommandCodec;
import io.holdfast.server.auth.TokenBook;
import io.holdfast.server.backend.Backend;
import io.holdfast.server.backend.BackendFailure;
import io.holdfast.server.backend.BackendLoader;
import io.holdfast.server.backend.BackendOptions;
import io.holdfast.server.backend.CorruptRecordException;
import io.holdfast.server.backupfile.BackupAbout;
import io.holdfast.server.backupfile.BackupReader;
import io.holdfast.server.crypto.KeyRing;
import io.holdfast.server.crypto.SealedValues;
import io.holdfast.server.disk.Disk;
import io.holdfast.server.disk.DiskFile;
import io.holdfast.server.error.InvariantViolation;
import io.holdfast.server.error.StartupException;
import io.holdfast.server.error.StorageFailure;
import io.holdfast.server.lease.Lessor;
import io.holdfast.server.lease.LessorOptions;
import io.holdfast.server.mvcc.MvccOptions;
import io.holdfast.server.mvcc.MvccStore;
import io.holdfast.server.snapshot.SnapshotDamagedException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;

/**
 * Restores the state at a log index: loads a base snapshot from the WAL archive into a scratch
 * store, and applies the archived entries after it with the same code as a member.
 *
 * @param scratch a dedicated directory, which is emptied before and removed afterwards; its parent
 *     must exist
 * @param keys needed if values are encrypted, because transactions compare them
 */
public record ChainReplay(Disk disk, Path scratch, KeyRing keys, Interlude between) {
  private static final long VALUE_CACHE_BYTES = 1 << 20;
  private static final int ENTRIES_PER_COMMIT = 1_000;

  /**
   * A callback that computes a result from the state that was restored from the WAL archive. The
   * state is in a temporary store, which is deleted when the callback returns.
   */
  @FunctionalInterface
  public interface Use<T> {
    T of(Applier state, BackupAbout base) throws IOException;
  }

  /**
   * Restores the store's state at a Raft log index into a temporary store, and returns what the
   * callback {@code use} computes from that state.
   *
   * @param chain the archived base snapshot and the log entries to replay on it
   * @throws IOException if an archive file is missing or corrupt, or an entry has a different
   *     effect than it originally had
   */
  public <T> T run(Chain chain, long index, Use<T> use) throws IOException {
    clear();
    disk.createDirectory(scratch);
    try {
      Path file = scratch.resolve("db");
      BackupAbout base = load(chain, file);
      try (Backend backend = Backend.open(disk, file, BackendOptions.defaults())) {
        SealedValues seal = new SealedValues(keys);
        MvccStore store =
            MvccStore.open(backend, new MvccOptions(VALUE_CACHE_BYTES).withSeal(seal));
        Applier state = applier(backend, store, seal);
        apply(chain, index, state);
        return use.of(state, base);
      }
    } catch (StartupException
        | BackendFailure
        | CorruptRecordException
        | IllegalArgumentException
        | InvariantViolation
        | StorageFailure e) {
      throw new IOException(e.getMessage(), e);
    } finally {
      clear();
    }
  }

  private BackupAbout load(Chain chain, Path file) throws IOException {
    Path base = scratch.resolve("base");
    try (DiskFile joined = disk.open(base, Disk.Mode.CREATE)) {
      for (String part : chain.baseParts()) {
        joined.write(ByteBuffer.wrap(chain.read(part)), joined.size());
        between.run();
      }
    }
    try (BackendLoader loader = BackendLoader.create(disk, file, BackendOptions.defaults())) {
      BackupReader.Contents contents =
          new BackupReader(disk, base, false, bytes -> {}).read(loader::add);
      if (contents.metadata().index() != chain.start().index()
          || contents.about().createdAtMillis() != chain.start().millis()) {
        throw new IOException("its base snapshot belongs to another chain");
      }
      loader.finish(contents.metadata().index(), contents.metadata().term());
      disk.delete(base);
      return contents.about();
    } catch (SnapshotDamagedException e) {
      throw new IOException("its base snapshot is corrupt: " + e.getMessage(), e);
    }
  }

  /**
   * Creates a state machine that applies log entries without a Raft node. Its clock stands still,
   * so a lease ends only where a log entry revokes it.
   */
  public static Applier applier(Backend backend, MvccStore store, SealedValues seal) {
    CommandCodec codec = new CommandCodec(seal);
    Applier applier =
        new Applier(
            backend,
            store,
            new Lessor(
                backend.bucket(Applier.LEASE_BUCKET), LessorOptions.forElectionTimeout(1_000)),
            new TokenBook(1),
            codec,
            new PendingRequests(codec, 1, 0, 1),
            () -> 0,
            snapshot -> {
              throw new IOException("a replay takes no snapshots");
            });
    applier.encrypt(seal::follow);
    return applier;
  }

  private void apply(Chain chain, long index, Applier state) throws IOException {
    for (int place = 1; state.appliedIndex() < index; place++) {
      if (place == chain.pieces().size()) {
        throw new IOException("archive files are missing after " + chain.end());
      }
      for (ArchivedEntry archived : chain.entries(place)) {
        if (archived.entry().index() <= index) {
          apply(archived, state);
        }
      }
      if (state.backend().hasUncommittedWrites()) {
        state.commit();
        // Sync so that the temporary store's file stays small: it reuses freed space only after a
        // sync.
        state.sync();
      }
      between.run();
    }
  }

  private static void apply(ArchivedEntry archived, Applier state) throws IOException {
    state.apply(List.of(archived.entry()));
    if (state.store().currentRevision() != archived.revision()) {
      throw new IOException(
          "entry "
              + state.appliedIndex()
              + " produced revision "
              + archived.revision()
              + " in the cluster, but "
              + state.store().currentRevision()
              + " in the replay");
    }
    if (state.appliedIndex() % ENTRIES_PER_COMMIT == 0) {
      state.commit();
    }
  }

  /** Removes the scratch directory, also one that a killed process has left. */
  public void clear() throws IOException {
    if (disk.exists(scratch)) {
      for (String name : disk.list(scratch)) {
        disk.delete(scratch.resolve(name));
      }
      disk.delete(scratch);
    }
  }
}
