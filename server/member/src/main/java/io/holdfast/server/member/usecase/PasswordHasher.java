package io.holdfast.server.member.usecase;

import io.holdfast.server.error.EtcdError;
import io.holdfast.server.member.config.AuthOptions;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.text.Normalizer;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.random.RandomGenerator;
import org.bouncycastle.crypto.generators.BCrypt;
import org.wildfly.security.password.interfaces.BCryptPassword;
import org.wildfly.security.password.util.ModularCrypt;

/**
 * Hashes passwords with bcrypt, which is made to take long: on a thread of its own, with a bounded
 * queue, so that a flood of sign-ins delays sign-ins only. Thread-safe.
 */
public final class PasswordHasher {

  private final int cost;
  private final RandomGenerator random;
  private final ExecutorService worker;
  private final Bcrypt bcrypt;

  /** What takes the time. */
  interface Bcrypt {
    BCryptPassword hashed(String password, int cost, byte[] salt);
  }

  /**
   * @param cost the work, as a power of two
   * @param random unpredictable from outside
   * @param worker bounded; shut down by the caller
   */
  public PasswordHasher(int cost, RandomGenerator random, ExecutorService worker) {
    this(cost, random, worker, PasswordHasher::hashed);
  }

  PasswordHasher(int cost, RandomGenerator random, ExecutorService worker, Bcrypt bcrypt) {
    this.bcrypt = bcrypt;
    this.cost = cost;
    this.random = random;
    this.worker = worker;
  }

  /** The hash in its usual text form. PASSWORD_TOO_LONG, TOO_MANY_REQUESTS. */
  CompletionStage<String> hash(String password) {
    return AuthOptions.fitsBcrypt(password)
        ? submit(() -> newHash(password))
        : CompletableFuture.failedStage(EtcdError.PASSWORD_TOO_LONG.asException());
  }

  /**
   * Whether a password is the one that was hashed. TOO_MANY_REQUESTS.
   *
   * @param hash empty when there is none: then no password is, which takes as long to say
   */
  CompletionStage<Boolean> matches(String password, String hash) {
    return submit(
        () -> {
          if (hash.isEmpty()) {
            for (String form : formsOf(password)) {
              bcrypt.hashed(form, cost, new byte[BCryptPassword.BCRYPT_SALT_SIZE]);
            }
            return false;
          }
          return verify(bcrypt, password, hash);
        });
  }

  /** Like {@link #matches}, on the caller's thread. False if the hash is empty or invalid. */
  public static boolean isHashOf(String password, String hash) {
    try {
      return !hash.isEmpty() && verify(PasswordHasher::hashed, password, hash);
    } catch (GeneralSecurityException | IllegalArgumentException invalid) {
      return false;
    }
  }

  private static boolean verify(Bcrypt bcrypt, String password, String hash)
      throws GeneralSecurityException {
    BCryptPassword expected = (BCryptPassword) ModularCrypt.decode(hash);
    boolean matches = false;
    for (String form : formsOf(password)) {
      BCryptPassword given = bcrypt.hashed(form, expected.getIterationCount(), expected.getSalt());
      matches |= MessageDigest.isEqual(expected.getHash(), given.getHash());
    }
    return matches && AuthOptions.fitsBcrypt(password);
  }

  /** Whether a password is in Unicode form NFKC, which some stored hashes were made from. */
  static boolean isNormalized(String password) {
    return Normalizer.isNormalized(password, Normalizer.Form.NFKC);
  }

  /**
   * The texts whose hash may be stored for a password. A new hash is that of the exact text, as in
   * etcd, because NFKC maps many characters to ASCII (CVE-2026-19611).
   */
  private static List<String> formsOf(String password) {
    return isNormalized(password)
        ? List.of(password)
        : List.of(password, Normalizer.normalize(password, Normalizer.Form.NFKC));
  }

  private String newHash(String password) throws GeneralSecurityException {
    byte[] salt = new byte[BCryptPassword.BCRYPT_SALT_SIZE];
    random.nextBytes(salt);
    return ModularCrypt.encodeAsString(bcrypt.hashed(password, cost, salt));
  }

  /**
   * Computes what Elytron's provider does for a normalized password, in half its time. Stored
   * hashes depend on how that prepares a password: one terminating NUL, and at most 72 bytes.
   */
  static BCryptPassword hashed(String password, int cost, byte[] salt) {
    String terminated = password.endsWith("\0") ? password : password + '\0';
    byte[] bytes = terminated.getBytes(StandardCharsets.UTF_8);
    byte[] key = Arrays.copyOf(bytes, Math.min(bytes.length, AuthOptions.PASSWORD_BYTES_MAX));
    byte[] hash = BCrypt.generate(key, salt, cost, /* addTerminator= */ false);
    return BCryptPassword.createRaw(
        BCryptPassword.ALGORITHM_BCRYPT,
        Arrays.copyOf(hash, BCryptPassword.BCRYPT_HASH_SIZE),
        salt,
        cost);
  }

  private <T> CompletionStage<T> submit(Callable<T> work) {
    CompletableFuture<T> result = new CompletableFuture<>();
    try {
      worker.execute(
          () -> {
            try {
              result.complete(work.call());
            } catch (Exception e) {
              result.completeExceptionally(e);
            }
          });
    } catch (RejectedExecutionException e) {
      result.completeExceptionally(EtcdError.TOO_MANY_REQUESTS.asException());
    }
    return result;
  }
}
