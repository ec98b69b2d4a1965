package io.holdfast.server.apply;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.apply.codec.CommandCodec;
import io.holdfast.server.auth.TokenBook;
import io.holdfast.server.backend.Backend;
import io.holdfast.server.backend.BackendOptions;
import io.holdfast.server.crypto.KeyRing;
import io.holdfast.server.crypto.KeySource;
import io.holdfast.server.crypto.SealedValues;
import io.holdfast.server.lease.Lessor;
import io.holdfast.server.lease.LessorOptions;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.MvccOptions;
import io.holdfast.server.mvcc.MvccStore;
import io.holdfast.server.raft.log.Entry;
import io.holdfast.server.raft.log.EntryType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Counts the work of a change of the encrypted prefixes, during which a member applies nothing. */
@Tag("unit")
class UndoEncryptionTest {
  private static final int CHANGES = 50;

  private final AtomicInteger steps = new AtomicInteger();
  private CommandCodec codec;
  private Applier applier;

  @Test
  void theHistoryIsEncryptedAgainOnlyIfThatChangesIt(@TempDir Path directory) throws IOException {
    Path file =
        Files.writeString(directory.resolve("keys"), "11".repeat(32) + "\n" + "22".repeat(32));
    KeyRing keys = KeyRing.open(new KeySource.KeyFile(file));
    List<String> ids = List.copyOf(keys.ids());
    try (Backend backend = Backend.open(directory.resolve("db"), BackendOptions.defaults())) {
      start(backend, new SealedValues(keys));
      for (int change = 0; change < CHANGES; change++) {
        apply(Command.Put.of(Key.of("config/orders/size"), new byte[] {(byte) change}));
      }
      List<Key> both = List.of(Key.of("a/"), Key.of("b/"));

      assertTrue(encrypt(both.subList(0, 1), List.of(), ids.get(0)) > CHANGES, "the first prefix");
      assertTrue(encrypt(both, List.of(), ids.get(0)) < CHANGES, "a further prefix");
      assertTrue(encrypt(List.of(), List.of(), ids.get(1)) > CHANGES, "another key");
      encrypt(List.of(), both, ids.get(1));
      assertTrue(encrypt(both, List.of(), ids.get(1)) > CHANGES, "after a time without any");
    }
  }

  private void start(Backend backend, SealedValues seal) {
    codec = new CommandCodec(seal);
    applier =
        new Applier(
            backend,
            MvccStore.open(backend, new MvccOptions(1 << 20).withSeal(seal)),
            new Lessor(
                backend.bucket(Applier.LEASE_BUCKET), LessorOptions.forElectionTimeout(1_000)),
            new TokenBook(1),
            codec,
            new PendingRequests(codec, 1, 0, 1),
            () -> 0,
            snapshot -> {
              throw new IOException("this test sends no snapshot");
            });
    applier.encrypt(seal::follow);
    applier.onProgress(steps::incrementAndGet);
    apply(new Command.SetClusterLevel(new ClusterLevel(FeatureLevel.LATEST, "3.6.0")));
  }

  private int encrypt(List<Key> marked, List<Key> unmarked, String keyId) {
    steps.set(0);
    apply(new Command.EncryptionChange(marked, unmarked, keyId));
    return steps.get();
  }

  private void apply(Command command) {
    long index = applier.appliedIndex() + 1;
    applier.apply(List.of(new Entry(index, 1, EntryType.NORMAL, codec.encode(index, command))));
  }
}
