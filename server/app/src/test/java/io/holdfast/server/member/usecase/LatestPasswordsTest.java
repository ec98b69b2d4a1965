package io.holdfast.server.member.usecase;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.error.EtcdError;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Which sign-ins cost a bcrypt check. */
@Tag("unit")
class LatestPasswordsTest {
  private final List<CompletableFuture<Boolean>> checks = new ArrayList<>();
  private final LatestPasswords passwords =
      new LatestPasswords(
          (password, hash) -> {
            checks.add(new CompletableFuture<>());
            return latest();
          });

  private CompletableFuture<Boolean> latest() {
    return checks.get(checks.size() - 1);
  }

  private CompletableFuture<Boolean> signIn(String user, String password, String hash) {
    return passwords.matches(user, password, hash).toCompletableFuture();
  }

  @Test
  void theInstancesOfAnApplicationShareOneCheck() {
    signIn("shop", "right", "hash");
    CompletableFuture<Boolean> meanwhile = signIn("shop", "right", "hash");
    assertFalse(meanwhile.isDone());
    latest().complete(true);
    assertTrue(meanwhile.join());
    assertTrue(signIn("shop", "right", "hash").getNow(false));
    assertEquals(1, checks.size());
  }

  @Test
  void theOldPasswordIsCheckedAgainAfterAChange() {
    signIn("shop", "old", "hash");
    latest().complete(true);
    assertFalse(signIn("shop", "old", "new hash").isDone());
  }

  @Test
  void eachWrongPasswordCostsACheck() {
    for (int attempt = 1; attempt <= 2; attempt++) {
      CompletableFuture<Boolean> result = signIn("shop", "wrong", "hash");
      latest().complete(false);
      assertFalse(result.join());
      assertEquals(attempt, checks.size());
    }
  }

  @Test
  void aFullQueueDoesNotLetGuessesBeTriedForFree() {
    signIn("shop", "right", "hash");
    latest().complete(true);
    CompletableFuture<Boolean> guess = signIn("shop", "a guess", "hash");
    latest().completeExceptionally(EtcdError.TOO_MANY_REQUESTS.asException());
    assertTrue(guess.isCompletedExceptionally());
    assertFalse(signIn("shop", "right", "hash").isDone());
  }

  @Test
  void unknownUsersShareNoCheckThatWouldGiveThemAway() {
    signIn("nobody", "a guess", "");
    signIn("nobody else", "a guess", "");
    assertEquals(2, checks.size());
  }
}
