package io.holdfast.server.member.opening;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.apply.FeatureLevel;
import io.holdfast.server.apply.MemberDirectory;
import io.holdfast.server.apply.codec.log.LogEntry;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.backend.Backend;
import io.holdfast.server.backend.BackendOptions;
import io.holdfast.server.configuration.check.Mode;
import io.holdfast.server.configuration.check.usecase.SchemaUseCases;
import io.holdfast.server.disk.RealDisk;
import io.holdfast.server.error.StartupException;
import io.holdfast.server.member.Member;
import io.holdfast.server.member.config.MemberConfig;
import io.holdfast.server.mvcc.MvccOptions;
import io.holdfast.server.mvcc.MvccStore;
import io.holdfast.server.raft.log.Entry;
import io.holdfast.server.raft.log.EntryType;
import io.holdfast.server.service.Backup;
import io.holdfast.server.snapshot.SnapshotReader;
import io.holdfast.server.snapshot.SnapshotWriter;
import io.holdfast.server.wal.Wal;
import io.holdfast.server.wal.WalIdentity;
import io.holdfast.server.wal.WalOptions;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** What a later release has written is refused, and what this one restores keeps its level. */
@Tag("unit")
@Timeout(120)
class LaterLevelTest {
  private static final byte[] LEVEL = {'f'};
  private static final int LATER = FeatureLevel.LATEST.number() + 1;

  @TempDir Path directory;
  private final RealDisk disk = new RealDisk();
  private WalIdentity identity;

  @BeforeEach
  void write() throws Exception {
    try (Member member = Member.start(config("old"));
        OutputStream out = Files.newOutputStream(backup())) {
      member.joined().toCompletableFuture().get();
      member
          .extensions()
          .get(SchemaUseCases.class)
          .set(Caller.ANONYMOUS, "a/", Optional.empty(), Optional.of(Mode.WARN))
          .toCompletableFuture()
          .get();
      identity = new WalIdentity(member.memberId(), member.clusterId());
      try (Backup backup = member.maintenance().backup().toCompletableFuture().get()) {
        backup.writeTo(out);
      }
    }
  }

  @Test
  void aStoreFileIsRefused() {
    try (Backend store = store("old")) {
      // Counts the revisions, which a commit records.
      MvccStore.open(store, MvccOptions.defaults());
      store.bucket(MemberDirectory.BUCKET).put(LEVEL, laterLevel());
      store.commit(store.appliedIndex(), store.appliedTerm());
      store.sync();
    }
    assertRefused(StartupException.class, () -> Member.start(config("old")).close());
  }

  @Test
  void aWalIsRefused() {
    LogEntry.Builder command = LogEntry.newBuilder();
    command.getHeaderBuilder().setId(1);
    command.getMemberAttributesBuilder().getClusterLevelBuilder().setFeatures(LATER);
    Wal.Opened log = Wal.open(directory.resolve("old/member/wal"), WalOptions.defaults(), identity);
    try (Wal wal = log.wal()) {
      wal.append(
          Optional.empty(),
          List.of(
              new Entry(
                  log.recovered().lastIndex() + 1,
                  log.recovered().hardState().term(),
                  EntryType.NORMAL,
                  command.build().toByteArray())));
      wal.sync();
    }
    assertRefused(StartupException.class, () -> Member.start(config("old")).close());
  }

  /** Snapshots from peers and the WAL archive are read by the same code. */
  @Test
  void aBackupIsRefused() throws Exception {
    byte[] file = Files.readAllBytes(backup());
    SnapshotReader reader =
        new SnapshotReader(new ByteArrayInputStream(file, 0, file.length - 32), 511);
    try (OutputStream out = Files.newOutputStream(backup())) {
      SnapshotWriter writer = new SnapshotWriter(out, reader.clusterId());
      reader.forEach(
          (kind, key, value) ->
              writer.accept(kind, key, Arrays.equals(key, LEVEL) ? laterLevel() : value));
      writer.finish(reader.metadata());
    }
    assertRefused(IOException.class, this::restore);
    assertFalse(Files.exists(directory.resolve("new")));
  }

  @Test
  void aRestoreKeepsTheLevel() throws Exception {
    restore();
    try (Backend store = store("new")) {
      assertEquals(
          Optional.of(FeatureLevel.LATEST.number()),
          store
              .bucket(MemberDirectory.BUCKET)
              .get(LEVEL)
              .map(value -> ByteBuffer.wrap(value).getInt()));
    }
  }

  private static byte[] laterLevel() {
    return ByteBuffer.allocate(Integer.BYTES + Short.BYTES).putInt(LATER).array();
  }

  private static void assertRefused(Class<? extends Exception> type, Executable opening) {
    String message = assertThrows(type, opening).getMessage();
    assertTrue(message.contains("the data is at feature level " + LATER), message);
  }

  private void restore() throws IOException {
    new Restore(disk, new Restore.Plan(backup(), config("new"), 0, true), bytes -> {}).run();
  }

  private Backend store(String name) {
    return Backend.open(
        disk, directory.resolve(name + "/member/snap/db"), BackendOptions.defaults());
  }

  private Path backup() {
    return directory.resolve("backup.db");
  }

  private MemberConfig config(String name) {
    return MemberConfig.builder(name, directory.resolve(name)).build();
  }
}
