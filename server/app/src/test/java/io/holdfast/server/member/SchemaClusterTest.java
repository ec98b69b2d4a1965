package io.holdfast.server.member;

import static io.holdfast.server.member.TestCluster.await;
import static io.holdfast.server.member.TestCluster.awaitTrue;
import static io.holdfast.server.member.TestCluster.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.FeatureLevel;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.configuration.check.SchemaStore;
import io.holdfast.server.configuration.check.usecase.SchemaUseCases;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.member.config.MemberConfig;
import io.holdfast.server.mvcc.Key;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Schemas in a cluster whose members are upgraded, stopped and brought up to date. */
@Tag("unit")
@Tag("slow")
@Timeout(120)
class SchemaClusterTest {
  private static final Caller NOBODY = Caller.ANONYMOUS;
  private static final String SIZE = "config/shop/size";

  @TempDir Path directory;

  private static void publish(Member member) throws Exception {
    byte[] schema = bytes(SchemaStore.shop("", "'name':'size','type':'int'"));
    await(
        member
            .extensions()
            .get(SchemaUseCases.class)
            .set(NOBODY, "config/shop/", Optional.of(schema), Optional.empty()));
  }

  private static StoreException refusal(EtcdError error, Executable call) {
    StoreException refusal = assertThrows(StoreException.class, call);
    assertEquals(error, refusal.error());
    return refusal;
  }

  @Test
  void aSchemaHoldsOnEveryMemberAlsoIfOneStartsLater() throws Exception {
    try (TestCluster cluster = TestCluster.prepare(directory, 31_610)) {
      cluster.startMember(0);
      cluster.startMember(1);
      cluster.awaitJoined();
      publish(cluster.member(0));
      cluster.startMember(2);
      cluster.awaitJoined();
      for (int i = 0; i < TestCluster.SIZE; i++) {
        cluster.put(i, SIZE, "1");
        int member = i;
        refusal(EtcdError.SCHEMA_VIOLATION, () -> cluster.put(member, SIZE, "ten"));
      }
    }
  }

  @Test
  void aMemberThatWasDownChecksItsFirstWrite() throws Exception {
    try (TestCluster cluster =
        TestCluster.start(
            directory, 31_620, config -> config.snapshotCount(50).snapshotCatchupEntries(10))) {
      cluster.stopMember(2);
      cluster.awaitLeader();
      publish(cluster.member(0));
      cluster.putMany(0, 300, 10);
      cluster.startMember(2);
      refusal(EtcdError.SCHEMA_VIOLATION, () -> cluster.put(2, SIZE, "ten"));
    }
  }

  @Test
  void aSchemaThatCanBeReadIsInEffect() throws Exception {
    MemberConfig config =
        MemberConfig.builder("default", directory).electionTimeoutMillis(20_000).build();
    try (Member member = Member.start(config)) {
      await(member.joined());
      awaitTrue("the level", () -> FeatureLevelTest.level(member) == FeatureLevel.LATEST);
      await(member.keyValues().put(Command.Put.of(Key.of(SIZE), bytes("1"))));
      Key key = Key.of("holdfast/schemas/config/shop/@application/1");
      byte[] schema = bytes(SchemaStore.shop("", "'name':'size','type':'int'"));
      CompletionStage<?> invalid =
          PausedBatch.after(
              member,
              () -> member.keyValues().put(Command.Put.of(key, schema)),
              () -> member.keyValues().put(Command.Put.of(Key.of(SIZE), bytes("ten"))));
      refusal(EtcdError.SCHEMA_VIOLATION, () -> await(invalid));
    }
  }

  /** Each instance that starts or stops changes a key under the prefix of schemas. */
  @Test
  void writesThatWaitForChangedSchemasAreNotRefused() throws Exception {
    // The request timeout follows from it, and must suffice on a busy machine.
    MemberConfig config =
        MemberConfig.builder("default", directory).electionTimeoutMillis(20_000).build();
    try (Member member = Member.start(config)) {
      await(member.joined());
      String[] properties =
          IntStream.range(0, 5_000).mapToObj(i -> "'name':'p" + i + "'").toArray(String[]::new);
      Key schema = Key.of("holdfast/schemas/config/shop/@application/1");
      await(
          member.keyValues().put(Command.Put.of(schema, bytes(SchemaStore.shop("", properties)))));
      List<CompletionStage<?>> puts = new ArrayList<>();
      for (int i = 0; i < 4_500; i++) {
        puts.add(member.keyValues().put(Command.Put.of(Key.of("other/" + i), bytes("v"))));
      }
      for (CompletionStage<?> put : puts) {
        await(put);
      }
      assertEquals(
          4_503,
          await(member.keyValues().put(Command.Put.of(Key.of("k"), bytes("v"))))
              .header()
              .revision());
    }
  }
}
