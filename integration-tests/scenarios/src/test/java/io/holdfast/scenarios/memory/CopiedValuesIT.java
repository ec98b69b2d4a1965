package io.holdfast.scenarios.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.api.etcdserverpb.MaintenanceGrpc;
import io.holdfast.api.etcdserverpb.StatusRequest;
import io.holdfast.api.etcdserverpb.TxnRequest;
import io.holdfast.api.mvccpb.KeyValue;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Puts with {@code ignore_value} are small requests that copy large values when applied. */
@Tag("process")
@Tag("overload")
@Isolated("it needs the processors and the disk for itself")
class CopiedValuesIT {
  private static final DataSet SECRETS = new DataSet("secrets/", 64, DataSet.LARGEST_VALUE);

  /** Just below and just above the 32 MiB that a transaction may copy. */
  private static final DataSet WITHIN_LIMIT = SECRETS.first(23);

  private static final DataSet ABOVE_LIMIT = SECRETS.first(25);

  @TempDir static Path directory;

  @RegisterExtension
  static final SmallMember MEMBER =
      new SmallMember(() -> directory, () -> List.of("--encryption-key-file=" + keyFile()))
          .withFullJit();

  @BeforeEach
  void fill() {
    MEMBER.fill(SECRETS);
  }

  @Test
  void encryptionRewriteFinishesAndTheMemberRestarts() {
    long before = MEMBER.grpc().revision();
    MEMBER.run("encryption", "add", SECRETS.prefix());
    MEMBER.run("encryption", "rewrite", SECRETS.prefix());
    MEMBER.restart();
    assertRewritten(SECRETS, before);
  }

  @Test
  void grpcRefusesATransactionThatCopiesTooMuch() {
    assertRefusedBeforeItIsLogged(
        txn -> GrpcClient.assertRefused(() -> MEMBER.grpc().kv().txn(txn)));
  }

  @Test
  void gatewayRefusesATransactionThatCopiesTooMuch() {
    assertRefusedBeforeItIsLogged(txn -> MEMBER.web().post("/v3/kv/txn", txn).assertRefused());
  }

  @Test
  void appliesATransactionWithinTheLimit() {
    long before = MEMBER.grpc().revision();
    assertTrue(MEMBER.grpc().kv().txn(copying(WITHIN_LIMIT)).getSucceeded());
    assertRewritten(WITHIN_LIMIT, before);
    assertTrue(
        MEMBER
            .web()
            .post("/v3/kv/txn", copying(WITHIN_LIMIT))
            .json()
            .path("succeeded")
            .asBoolean());
    assertRewritten(WITHIN_LIMIT, before + 1);
  }

  private static void assertRefusedBeforeItIsLogged(Consumer<TxnRequest> assertRefused) {
    long revision = MEMBER.grpc().revision();
    long index = raftIndex();
    TxnRequest.Builder nested = TxnRequest.newBuilder();
    nested.addSuccessBuilder().setRequestTxn(copying(SECRETS));
    for (TxnRequest txn : List.of(copying(SECRETS), nested.build(), copying(ABOVE_LIMIT))) {
      assertRefused.accept(txn);
    }
    assertEquals(revision, MEMBER.grpc().revision());
    assertEquals(index, raftIndex(), "the Raft index");
  }

  private static long raftIndex() {
    return GrpcClient.withDeadline(MaintenanceGrpc.newBlockingStub(MEMBER.grpc().channel()))
        .status(StatusRequest.getDefaultInstance())
        .getRaftIndex();
  }

  private static void assertRewritten(DataSet data, long after) {
    for (KeyValue pair : MEMBER.grpc().keysOf(data)) {
      assertTrue(pair.getModRevision() > after, pair.toString());
    }
    MEMBER.grpc().assertStored(data);
  }

  private static TxnRequest copying(DataSet data) {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    for (int i = 0; i < data.count(); i++) {
      txn.addSuccessBuilder()
          .setRequestPut(data.put(i).toBuilder().clearValue().setIgnoreValue(true));
    }
    return txn.build();
  }

  private static Path keyFile() {
    byte[] key = new byte[32];
    new Random(1).nextBytes(key);
    try {
      // Only the owner can read a temporary file, as the member requires.
      Path file = Files.createTempFile(directory, "encryption", ".keys");
      return Files.writeString(file, Base64.getEncoder().encodeToString(key) + "\n");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
