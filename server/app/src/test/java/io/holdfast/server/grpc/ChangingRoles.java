package io.holdfast.server.grpc;

import io.holdfast.server.apply.Command;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.member.config.AuthOptions;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.service.AuthService;
import io.holdfast.server.token.SigningMethod;
import io.holdfast.server.token.TestKeys;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A member with authentication whose roles change as they do while applications are created back to
 * back: many changes without a pause, then one write of a key, and so on.
 */
public final class ChangingRoles implements AutoCloseable {
  /** The password of the user root. */
  public static final String PASSWORD = "secret";

  private static final int CHANGES_IN_A_ROW = 30;

  private final LiveMember member;
  private final AuthService auth;
  private final CompletableFuture<Void> changes;
  private final AtomicLong roundsLeft = new AtomicLong(Long.MAX_VALUE);

  public ChangingRoles(Path directory, boolean jwt) throws Exception {
    member =
        LiveMember.start(
            directory.resolve("data"),
            new AuthOptions(
                300,
                4,
                0,
                jwt
                    ? Optional.of(TestKeys.options(directory, SigningMethod.ES256))
                    : Optional.empty(),
                List.of()));
    auth = member.served().useCases().auth();
    auth.userAdd(Caller.CLUSTER, "root", PASSWORD, false)
        .thenCompose(done -> auth.userGrantRole(Caller.CLUSTER, "root", "root"))
        .thenCompose(done -> auth.enable(Caller.CLUSTER))
        .toCompletableFuture()
        .get();
    changes = CompletableFuture.runAsync(this::change, task -> new Thread(task).start());
  }

  private void change() {
    while (roundsLeft.getAndDecrement() > 0) {
      CompletionStage<?> steps =
          member
              .served()
              .useCases()
              .keyValues()
              .as(Caller.CLUSTER)
              .put(Command.Put.of(Key.of("layer"), new byte[0]));
      for (int i = 0; i < CHANGES_IN_A_ROW; i += 2) {
        steps =
            steps
                .thenCompose(done -> auth.roleAdd(Caller.CLUSTER, "shop"))
                .thenCompose(done -> auth.roleDelete(Caller.CLUSTER, "shop"));
      }
      steps.toCompletableFuture().join();
    }
  }

  void stopAfter(int rounds) {
    roundsLeft.set(rounds);
  }

  public InetSocketAddress address() {
    return member.address();
  }

  String endpoint() {
    return "127.0.0.1:" + address().getPort();
  }

  @Override
  public void close() throws Exception {
    stopAfter(0);
    try {
      changes.get();
    } finally {
      member.close();
    }
  }
}
