package io.holdfast.server.member.usecase;

import static io.holdfast.server.member.TestCluster.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.member.config.AuthOptions;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.bouncycastle.crypto.generators.OpenBSDBCrypt;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.wildfly.security.password.PasswordFactory;
import org.wildfly.security.password.WildFlyElytronPasswordProvider;
import org.wildfly.security.password.interfaces.BCryptPassword;
import org.wildfly.security.password.spec.EncryptablePasswordSpec;
import org.wildfly.security.password.spec.IteratedSaltedPasswordAlgorithmSpec;
import org.wildfly.security.password.util.ModularCrypt;

@Tag("unit")
class PasswordHasherTest {
  private static final int WAITING_MAX = 3;

  private final ThreadPoolExecutor worker =
      new ThreadPoolExecutor(1, 1, 0, TimeUnit.SECONDS, new ArrayBlockingQueue<>(WAITING_MAX));
  private final PasswordHasher hasher =
      new PasswordHasher(AuthOptions.BCRYPT_COST_MIN, new SecureRandom(), worker);

  @AfterEach
  void stop() {
    worker.shutdownNow();
  }

  @Test
  void onlyThePasswordThatWasHashedMatches() throws Exception {
    String hash = await(hasher.hash("correct horse"));
    assertTrue(hash.startsWith("$2a$04$"), "cost and kind stand in front");
    assertNotEquals(hash, await(hasher.hash("correct horse")), "each has a salt of its own");
    assertTrue(await(hasher.matches("correct horse", hash)));
    assertFalse(await(hasher.matches("correct horsf", hash)));
    assertFalse(await(hasher.matches("", hash)));
  }

  /** What other programs have hashed stays usable; the values are bcrypt's well-known ones. */
  @Test
  void hashesOfOtherProgramsAreUnderstood() throws Exception {
    String hash = "$2a$05$CCCCCCCCCCCCCCCCCCCCC.E5YPO9kmyuRGyh0XouQYb4YMJKvyOeW";
    assertTrue(await(hasher.matches("U*U", hash)));
    assertFalse(await(hasher.matches("U*V", hash)));
  }

  /** Earlier releases stored Elytron's hashes, and check ours with it during an upgrade. */
  @Test
  void hashesEqualThoseOfElytron() throws Exception {
    PasswordFactory elytron =
        PasswordFactory.getInstance(
            BCryptPassword.ALGORITHM_BCRYPT, new WildFlyElytronPasswordProvider());
    List<String> pieces = List.of("a", " ", "\0", "ä", "a\u0308", "ﬁ", "㌀", "ÿ", "🔑", "\ud800");
    Random random = new Random(1);
    for (int round = 0; round < 300; round++) {
      StringBuilder text = new StringBuilder("x".repeat(round % 75));
      random.ints(round / 75, 0, pieces.size()).mapToObj(pieces::get).forEach(text::append);
      String password = text.toString();
      byte[] salt = new byte[BCryptPassword.BCRYPT_SALT_SIZE];
      random.nextBytes(salt);
      EncryptablePasswordSpec input =
          new EncryptablePasswordSpec(
              password.toCharArray(), new IteratedSaltedPasswordAlgorithmSpec(4, salt));
      String earlier = ModularCrypt.encodeAsString(elytron.generatePassword(input));
      assertEquals(
          AuthOptions.fitsBcrypt(password), await(hasher.matches(password, earlier)), password);
      if (PasswordHasher.isNormalized(password)) {
        assertEquals(
            earlier,
            ModularCrypt.encodeAsString(PasswordHasher.hashed(password, 4, salt)),
            password);
      }
    }
  }

  /** CVE-2026-19611. */
  @Test
  void theAsciiFormOfAPasswordDoesNotMatch() throws Exception {
    String hash = await(hasher.hash("ｓｅｃｒｅｔ²"));
    assertTrue(await(hasher.matches("ｓｅｃｒｅｔ²", hash)));
    assertFalse(await(hasher.matches("secret2", hash)));
  }

  /** etcd hashes the bytes of a password as they are. */
  @Test
  void aHashOfTheExactBytesMatches() throws Exception {
    byte[] password = "ｓｅｃｒｅｔ²".getBytes(StandardCharsets.UTF_8);
    assertTrue(
        await(hasher.matches("ｓｅｃｒｅｔ²", OpenBSDBCrypt.generate("2a", password, new byte[16], 4))));
  }

  @Test
  void nothingMatchesWhereThereIsNoHash() throws Exception {
    assertFalse(await(hasher.matches("", "")));
    assertFalse(await(hasher.matches("nobody", "")));
  }

  @Test
  void anUnknownUserCostsWhatAWrongPasswordCosts() throws Exception {
    List<Integer> costs = new CopyOnWriteArrayList<>();
    PasswordHasher counting =
        new PasswordHasher(
            5,
            new SecureRandom(),
            worker,
            (password, cost, salt) -> {
              costs.add(cost);
              return PasswordHasher.hashed(password, cost, salt);
            });
    String hash = await(counting.hash("correct horse"));
    for (String stored : List.of("", hash, "")) {
      costs.clear();
      assertFalse(await(counting.matches("a guess", stored)));
      assertEquals(List.of(5), costs);
      costs.clear();
      assertFalse(await(counting.matches("a ｇuess", stored)));
      assertEquals(List.of(5, 5), costs);
    }
  }

  /** bcrypt looks at 72 bytes: who knows these must not get in with a longer password. */
  @Test
  void passwordsThatWouldBeCutAreRefused() throws Exception {
    String longest = "x".repeat(72);
    String hash = await(hasher.hash(longest));
    assertTrue(await(hasher.matches(longest, hash)));
    assertFalse(await(hasher.matches(longest + "y", hash)));
    assertEquals(EtcdError.PASSWORD_TOO_LONG, refusal(hasher.hash(longest + "y")));
    assertEquals(EtcdError.PASSWORD_TOO_LONG, refusal(hasher.hash("ä".repeat(37))));
  }

  @Test
  void aFloodIsRefusedBeyondABound() throws Exception {
    CountDownLatch release = new CountDownLatch(1);
    worker.execute(() -> awaitQuietly(release));
    List<CompletionStage<Boolean>> waiting = new ArrayList<>();
    for (int i = 0; i < WAITING_MAX; i++) {
      waiting.add(hasher.matches("a password", ""));
    }
    assertEquals(EtcdError.TOO_MANY_REQUESTS, refusal(hasher.matches("a password", "")));
    assertEquals(EtcdError.TOO_MANY_REQUESTS, refusal(hasher.hash("a password")));
    release.countDown();
    for (CompletionStage<Boolean> one : waiting) {
      assertFalse(await(one));
    }
  }

  private static void awaitQuietly(CountDownLatch release) {
    try {
      release.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static EtcdError refusal(CompletionStage<?> stage) {
    return assertThrows(StoreException.class, () -> await(stage)).error();
  }
}
