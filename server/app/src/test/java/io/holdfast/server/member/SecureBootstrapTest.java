package io.holdfast.server.member;

import static io.holdfast.server.member.TestCluster.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.apply.Command;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.configuration.model.Masking;
import io.holdfast.server.crypto.KeyRing;
import io.holdfast.server.crypto.KeySource;
import io.holdfast.server.encryption.EncryptionUseCases;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StartupException;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.member.config.AuthOptions;
import io.holdfast.server.member.config.BootstrapOptions;
import io.holdfast.server.member.config.MemberConfig;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("unit")
@Tag("slow")
@Timeout(180)
class SecureBootstrapTest {
  private static final int FIRST_PORT = 25_410;

  @TempDir Path directory;

  private MemberConfig.Builder secured(MemberConfig.Builder config, int key) {
    String name = config.build().name();
    Path keys = directory.resolve(name + ".keys");
    writeKey(keys, key);
    return config
        .encryptionKeys(KeyRing.open(new KeySource.KeyFile(keys)))
        .auth(new AuthOptions(300, AuthOptions.BCRYPT_COST_MIN, Optional.empty()))
        .option(
            BootstrapOptions.class,
            new BootstrapOptions(
                Optional.of("first"), true, Optional.of(directory.resolve("markers/" + name))));
  }

  private static void writeKey(Path file, int digit) {
    try {
      Files.writeString(file, String.valueOf(digit).repeat(64));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private MemberConfig.Builder alone(String data) {
    return MemberConfig.builder("m", directory.resolve(data))
        .listenPeerUrls(List.of("http://127.0.0.1:" + (FIRST_PORT + TestCluster.SIZE)));
  }

  private static Caller signIn(Member member, String password) throws Exception {
    return member.auth().recognize(await(member.auth().authenticate("root", password)).body());
  }

  private static boolean encrypts(Member member) {
    return member.context().config().encryption().rules().cover(KeyRange.prefix("any"));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3})
  void continuesAfterEachStep(int steps) throws Exception {
    BootstrapOptions off = new BootstrapOptions(Optional.empty(), false, Optional.empty());
    try (Member member =
        Member.start(secured(alone("data"), 1).option(BootstrapOptions.class, off).build())) {
      await(member.joined());
      if (steps > 0) {
        await(
            member
                .extensions()
                .get(EncryptionUseCases.class)
                .change(Caller.ANONYMOUS, List.of(Key.of("")), List.of()));
      }
      if (steps > 1) {
        await(member.auth().userAdd(Caller.ANONYMOUS, "root", "first", false));
      }
      if (steps > 2) {
        await(member.auth().userGrantRole(Caller.ANONYMOUS, "root", "root"));
      }
    }
    try (Member member = Member.start(secured(alone("data"), 1).build())) {
      assertTrue(
          await(
              member
                  .secured()
                  .<Boolean>thenApply(now -> member.auth().isEnabled() && encrypts(member))));
      member.auth().checkRoot(signIn(member, "first"));
    }
  }

  @Test
  void aRestartUndoesNoLaterChange() throws Exception {
    try (Member member = Member.start(secured(alone("data"), 1).build())) {
      await(member.secured());
      Caller root = signIn(member, "first");
      assertEquals(
          EtcdError.AUTHENTICATION_IS_REQUIRED,
          assertThrows(StoreException.class, () -> await(member.auth().disable(root))).error());
      await(
          member
              .extensions()
              .get(EncryptionUseCases.class)
              .change(root, List.of(), List.of(Key.of(""))));
      await(member.auth().userChangePassword(root, "root", "second"));
    }
    try (Member member = Member.start(secured(alone("data"), 1).build())) {
      await(member.secured());
      await(member.joined());
      member.auth().checkRoot(signIn(member, "second"));
      assertThrows(StoreException.class, () -> signIn(member, "first"));
      assertFalse(encrypts(member));
    }
  }

  @Test
  void waitsUntilAllMembersHaveTheSameKey() throws Exception {
    AtomicInteger keys = new AtomicInteger();
    try (TestCluster cluster =
        TestCluster.start(
            directory, FIRST_PORT, config -> secured(config, keys.incrementAndGet()))) {
      Member leader = cluster.member(cluster.awaitLeader());
      long turns = TestCluster.turns(leader, "bootstrap");
      TestCluster.awaitTrue(
          "an attempt", () -> TestCluster.turns(leader, "bootstrap") > turns + 15);
      assertFalse(leader.secured().toCompletableFuture().isDone());
      for (int i = 0; i < TestCluster.SIZE; i++) {
        writeKey(directory.resolve("m" + i + ".keys"), 9);
      }
      for (int i = 0; i < TestCluster.SIZE; i++) {
        await(cluster.member(i).secured());
        assertTrue(cluster.member(i).auth().isEnabled() && encrypts(cluster.member(i)));
      }
    }
  }

  @Test
  void bootstrapsAgainOnlyWithoutTheMarker() throws Exception {
    Member.start(secured(alone("data"), 1).build()).close();
    MemberConfig empty = secured(alone("empty"), 1).build();

    String refusal = assertThrows(StartupException.class, () -> Member.start(empty)).getMessage();

    assertTrue(refusal.contains("holdfast snapshot restore BACKUP --name m"), refusal);
    assertFalse(Files.exists(empty.dataDirectory()));
    Files.delete(directory.resolve("markers/m"));
    Member.start(empty).close();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void onlyAnEmptyStoreIsUnmasked(boolean hasData) throws Exception {
    Key key = Key.of("config/shop/pool.size");
    if (hasData) {
      try (Member member = Member.start(alone("data").build())) {
        await(member.joined());
        await(member.keyValues().put(Command.Put.of(key, new byte[1])));
      }
    }
    try (Member member = Member.start(secured(alone("data"), 1).build())) {
      await(member.secured());
      assertEquals(hasData, new Masking(member.context()).covers(key));
      assertTrue(new Masking(member.context()).covers(Key.of("holdfast/instances/shop/1")));
    }
  }
}
