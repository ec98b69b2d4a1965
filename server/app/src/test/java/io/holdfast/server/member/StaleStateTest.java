package io.holdfast.server.member;

import static io.holdfast.server.member.TestCluster.await;
import static io.holdfast.server.member.TestCluster.awaitTrue;
import static io.holdfast.server.member.TestCluster.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.holdfast.server.apply.Command;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.auth.Tenant;
import io.holdfast.server.auth.TenantQuotas;
import io.holdfast.server.crypto.KeyRing;
import io.holdfast.server.crypto.KeySource;
import io.holdfast.server.encryption.EncryptionUseCases;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.IndeterminateException;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.member.config.MemberConfig;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.RangeQuery;
import io.holdfast.server.tenant.TenantUseCases;
import io.holdfast.server.watch.WatchMessage;
import io.holdfast.server.watch.WatchRequest;
import io.holdfast.server.watch.WatchSink;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** No request is judged by a state that has not caught up. */
@Tag("unit")
@Tag("slow")
@Timeout(120)
class StaleStateTest {
  private static final Caller NOBODY = Caller.ANONYMOUS;
  private static final String SECRET = "the canary";
  private static final Command.Put PUT = Command.Put.of(Key.of("s/k"), bytes(SECRET));

  @TempDir Path directory;

  private final AtomicBoolean deaf = new AtomicBoolean();

  @Test
  void aNewMemberEncryptsItsFirstWriteAndGivesItTheDefaultTtl() throws Exception {
    try (GrowingCluster cluster = start(31_540)) {
      encrypt(cluster.member(0));
      setDefaultTtl(cluster.member(0));
      deaf.set(true);
      CompletionStage<?> put = join(cluster).keyValues().put(PUT);
      deaf.set(false);
      await(put);
      assertNotEquals(0, leaseId(cluster.member(0)));
    }
    assertEquals(List.of(), filesWithSecret());
  }

  @Test
  void aMemberThatWasCutOffLearnsTheDefaultTtlBeforeItWrites() throws Exception {
    try (GrowingCluster cluster = start(31_545)) {
      Member other = join(cluster);
      await(other.keyValues().put(PUT));
      deaf.set(true);
      setDefaultTtl(cluster.member(0));
      awaitTrue("no leader", () -> other.health().leaderId() == 0);
      CompletionStage<?> put = other.keyValues().put(PUT);
      deaf.set(false);
      await(put);
      assertNotEquals(0, leaseId(cluster.member(0)));
    }
  }

  @Test
  void aMemberThatLagsButKeepsItsLeaderLearnsTheDefaultTtlBeforeItWrites() throws Exception {
    try (GrowingCluster cluster = start(31_580)) {
      cluster.add(1, true);
      MemberConfig patient = cluster.joiningConfig(1).electionTimeoutMillis(20_000).build();
      Member other = cluster.start(1, patient, Environments.losingMessagesWhile(deaf));
      await(other.joined());
      await(other.keyValues().put(PUT));
      deaf.set(true);
      setDefaultTtl(cluster.member(0));

      CompletionStage<?> put = other.keyValues().put(PUT);
      deaf.set(false);
      await(put);

      assertNotEquals(0, leaseId(cluster.member(0)));
    }
  }

  @Test
  void encryptionIsAddedOnlyWhenEveryMemberHasAppliedIt() throws Exception {
    try (GrowingCluster cluster = start(31_550)) {
      Member other = join(cluster);
      await(other.joined());
      deaf.set(true);
      assertEquals(
          EtcdError.ENCRYPTION_IS_NOT_CONFIRMED,
          assertThrows(IndeterminateException.class, () -> encrypt(cluster.member(0))).error());
      deaf.set(false);
      encrypt(cluster.member(0));
      await(other.keyValues().put(PUT));
    }
    assertEquals(List.of(), filesWithSecret());
  }

  @Test
  void encryptionIsAddedOnlyAfterTheWritesThatWereEncodedWithoutIt() throws Exception {
    try (GrowingCluster cluster = start(31_570)) {
      AtomicReference<CompletableFuture<Void>> forwarding =
          new AtomicReference<>(CompletableFuture.completedFuture(null));
      cluster.add(1, true);
      Member other =
          cluster.start(
              1, cluster.joiningConfig(1).build(), Environments.forwardingAfter(forwarding));
      await(other.joined());
      await(other.keyValues().put(Command.Put.of(Key.of("caught up"), bytes(""))));
      CompletableFuture<Void> held = new CompletableFuture<>();
      forwarding.set(held);
      CompletionStage<?> put = other.keyValues().put(PUT);
      awaitTrue("the write is encoded and held", () -> held.getNumberOfDependents() > 0);
      forwarding.set(held.completeOnTimeout(null, 1, TimeUnit.SECONDS));

      encrypt(cluster.member(0));

      // Serializable reads wait for nothing. The writer's response may leave a moment later.
      RangeQuery written = RangeQuery.of(KeyRange.single(PUT.key()));
      for (Member member : List.of(other, cluster.member(0))) {
        assertEquals(
            1,
            await(member.keyValues().range(written, true)).body().keyValues().size(),
            "a write in the clear is still on its way to the log");
      }
      await(put);
    }
  }

  @Test
  void aNewMemberShowsNothingFromBeforeAuthenticationWasEnabled() throws Exception {
    try (GrowingCluster cluster = start(31_555)) {
      Member first = cluster.member(0);
      await(first.keyValues().put(PUT));
      cluster.add(1, true);
      MemberConfig joining = cluster.joiningConfig(1).build();
      await(first.auth().userAdd(NOBODY, "root", "", true));
      await(first.auth().userGrantRole(NOBODY, "root", "root"));
      await(first.auth().enable(NOBODY));
      deaf.set(true);
      Member other = cluster.start(1, joining, Environments.losingMessagesWhile(deaf));
      CompletionStage<?> read = other.keyValues().range(RangeQuery.of(KeyRange.all()), true);
      CompletableFuture<WatchMessage> told = new CompletableFuture<>();
      other.watches().open(new FirstMessage(told)).create(WatchRequest.of(KeyRange.all(), 1));
      await(other.keyValues().as(Caller.CLUSTER).range(RangeQuery.of(KeyRange.all()), true));
      deaf.set(false);
      assertEquals(
          EtcdError.USER_NAME_IS_EMPTY,
          assertThrows(StoreException.class, () -> await(read)).error());
      assertInstanceOf(WatchMessage.Forbidden.class, await(told));
    }
  }

  private record FirstMessage(CompletableFuture<WatchMessage> told) implements WatchSink {
    @Override
    public boolean isReady() {
      return true;
    }

    @Override
    public void deliver(WatchMessage message) {
      told.complete(message);
    }
  }

  private GrowingCluster start(int firstPort) throws Exception {
    Path keys = Files.writeString(directory.resolve("keys"), "ab".repeat(32));
    return GrowingCluster.start(
        directory,
        firstPort,
        config -> config.encryptionKeys(KeyRing.open(new KeySource.KeyFile(keys))));
  }

  /** A learner, so that the first member commits alone. */
  private Member join(GrowingCluster cluster) throws Exception {
    cluster.add(1, true);
    return cluster.start(
        1, cluster.joiningConfig(1).build(), Environments.losingMessagesWhile(deaf));
  }

  private static void encrypt(Member member) throws Exception {
    await(
        member
            .extensions()
            .get(EncryptionUseCases.class)
            .change(NOBODY, List.of(Key.of("s/")), List.of()));
  }

  private static void setDefaultTtl(Member member) throws Exception {
    await(member.auth().roleAdd(NOBODY, "owner"));
    await(
        member
            .extensions()
            .get(TenantUseCases.class)
            .set(NOBODY, new Tenant("t", Key.of("s/"), "owner", TenantQuotas.NONE, 600)));
  }

  private static long leaseId(Member member) throws Exception {
    RangeQuery query = RangeQuery.of(KeyRange.single(PUT.key()));
    return await(member.keyValues().range(query, false)).body().keyValues().get(0).leaseId();
  }

  private List<Path> filesWithSecret() throws IOException {
    List<Path> found = new ArrayList<>();
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(SECRET)) {
          found.add(file);
        }
      }
    }
    return found;
  }
}
