package io.holdfast.server.member;

import static io.holdfast.server.member.TestCluster.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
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
import io.holdfast.server.error.StoreException;
import io.holdfast.server.member.config.MemberConfig;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.tenant.TenantUseCases;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("unit")
@Timeout(120)
class EncryptedClusterTest {
  private static final int FIRST_PORT = 31_430;

  @TempDir Path directory;
  private final AtomicInteger started = new AtomicInteger();

  private Path file(int number) {
    return directory.resolve("keys" + number);
  }

  private static String key(int seed) {
    byte[] secret = new byte[32];
    secret[0] = (byte) seed;
    return Base64.getEncoder().encodeToString(secret) + "\n";
  }

  private static void encrypt(Member member, String... prefixes) throws Exception {
    List<Key> marked = List.of(prefixes).stream().map(Key::of).toList();
    await(
        member
            .extensions()
            .get(EncryptionUseCases.class)
            .change(Caller.ANONYMOUS, marked, List.of()));
  }

  /** Members have files of their own, and what they store does not differ. */
  @Test
  void aKeyIsUsedOnceAllMembersHaveIt() throws Exception {
    for (int i = 0; i < TestCluster.SIZE; i++) {
      Files.writeString(file(i), key(i));
    }
    try (TestCluster cluster =
        TestCluster.start(
            directory,
            FIRST_PORT,
            config ->
                config.encryptionKeys(
                    KeyRing.open(new KeySource.KeyFile(file(started.getAndIncrement())))))) {
      Member asked = cluster.member(1);
      assertEquals(
          EtcdError.ENCRYPTION_KEY_IS_MISSING,
          assertThrows(StoreException.class, () -> encrypt(asked, "s/")).error());
      for (int i = 0; i < TestCluster.SIZE; i++) {
        Files.writeString(file(i), key(1) + key(i));
      }
      encrypt(asked, "s/");
      Set<Integer> hashes = new HashSet<>();
      for (int i = 0; i < TestCluster.SIZE; i++) {
        cluster.put(i, "s/" + i, "value" + i);
        cluster.put(i, "plain/" + i, "value" + i);
      }
      for (int i = 0; i < TestCluster.SIZE; i++) {
        assertEquals("value2", cluster.get(i, "s/2"));
        hashes.add(await(cluster.member(i).maintenance().hashKv(0)).body().hash());
      }
      assertEquals(1, hashes.size(), "members store different bytes");
    }
  }

  /** The key changes; then a member that was away gets the state instead of the log. */
  @Test
  void aSnapshotBringsValuesOfBothKeysAndShowsNone() throws Exception {
    Path keys = Files.writeString(file(0), key(1));
    try (TestCluster cluster =
        TestCluster.start(
            directory,
            FIRST_PORT + TestCluster.SIZE,
            config ->
                config
                    .snapshotCount(100)
                    .snapshotCatchupEntries(10)
                    .encryptionKeys(KeyRing.open(new KeySource.KeyFile(keys))))) {
      int leader = cluster.awaitLeader();
      int away = (leader + 1) % TestCluster.SIZE;
      encrypt(cluster.member(leader), "s/");
      String first = keyId(cluster.member(leader));
      cluster.put(leader, "s/old", "the old canary");
      Files.writeString(keys, key(2) + key(1));
      encrypt(cluster.member(away));
      long installed = 0;
      // How far the log is cut when the member returns is up to the disk.
      for (int absence = 0; absence < 10 && installed == 0; absence++) {
        cluster.stopMember(away);
        cluster.put(leader, "s/new", "the new canary");
        cluster.putMany(leader, 1000, 10);
        cluster.startMember(away);
        cluster.awaitJoined();
        assertEquals("the new canary", cluster.get(away, "s/new"));
        installed = cluster.member(away).counters().snapshotsInstalledTotal();
      }
      assertEquals(1, installed);
      Set<Integer> hashes = new HashSet<>();
      for (int i = 0; i < TestCluster.SIZE; i++) {
        assertEquals("the old canary", cluster.get(i, "s/old"));
        assertNotEquals(first, keyId(cluster.member(i)));
        hashes.add(await(cluster.member(i).maintenance().hashKv(0)).body().hash());
      }
      assertEquals(1, hashes.size(), "members store different bytes");
    }
    assertEquals(List.of(), filesWith("canary"));
    assertNotEquals(List.of(), filesWith("value999"), "the files are looked through");
  }

  /** What is replaced is measured without decrypting it. */
  @Test
  void aTenantsBytesAreThoseOfThePlainValues() throws Exception {
    KeyRing keys = KeyRing.open(new KeySource.KeyFile(Files.writeString(file(0), key(1))));
    MemberConfig config =
        MemberConfig.builder("m", directory.resolve("m")).encryptionKeys(keys).build();
    try (Member member = Member.start(config)) {
      await(member.joined());
      encrypt(member, "s/");
      await(member.auth().roleAdd(Caller.ANONYMOUS, "owner"));
      await(
          member
              .extensions()
              .get(TenantUseCases.class)
              .set(Caller.ANONYMOUS, new Tenant("t", Key.of("s/"), "owner", TenantQuotas.NONE, 0)));
      for (String key : List.of("s/a", "s/b", "s/c")) {
        await(member.keyValues().put(Command.Put.of(Key.of(key), new byte[100_000])));
      }
    }
    try (Member member = Member.start(config)) {
      TestCluster.awaitTrue("the count", () -> tenantBytes(member) == 300_009);
      await(member.keyValues().put(Command.Put.of(Key.of("s/a"), new byte[1])));
      await(
          member
              .keyValues()
              .deleteRange(new Command.DeleteRange(KeyRange.single(Key.of("s/b")), false)));
      assertEquals(100_007, tenantBytes(member));
    }
  }

  private static long tenantBytes(Member member) {
    return member
        .extensions()
        .get(TenantUseCases.class)
        .list(Caller.ANONYMOUS)
        .toCompletableFuture()
        .join()
        .body()
        .get(0)
        .bytes();
  }

  private static String keyId(Member member) throws Exception {
    return await(member.extensions().get(EncryptionUseCases.class).status(Caller.ANONYMOUS))
        .body()
        .keyId();
  }

  private List<Path> filesWith(String text) throws IOException {
    List<Path> found = new ArrayList<>();
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(text)) {
          found.add(file);
        }
      }
    }
    return found;
  }
}
