package io.holdfast.server.app;

import io.holdfast.api.internal.PlatformFiles;
import io.holdfast.api.internal.SecretFile;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.auth.Origin;
import io.holdfast.server.auth.User;
import io.holdfast.server.error.Causes;
import io.holdfast.server.member.Member;
import io.holdfast.server.service.AuthService;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletionException;

/**
 * Resets root's password when a member starts, if the file {@code member/reset-root-password}
 * exists in its data directory; see ADR 94. No API request can create that file. The change goes
 * through Raft, so every member's audit log records it.
 */
final class RootReset {
  private static final System.Logger LOG = System.getLogger(RootReset.class.getName());

  private RootReset() {}

  /** Resets the password if the reset file exists, waiting for a quorum. A failure is logged. */
  static void run(Member member, Path dataDirectory) {
    Path file = dataDirectory.resolve("member").resolve("reset-root-password");
    if (!Files.exists(file)) {
      return;
    }
    try {
      byte[] content = Files.readAllBytes(file);
      // Delete the file before resetting the password. If it stayed, the member's next start would
      // reset the password again, and undo any change made since.
      Files.delete(file);
      PlatformFiles.syncDirectory(file.getParent());
      reset(member, SecretFile.firstLine(new ByteArrayInputStream(content)));
      LOG.log(Level.WARNING, "the password of root was reset from " + file);
    } catch (IOException | IllegalArgumentException | CompletionException failure) {
      LOG.log(
          Level.ERROR,
          "cannot reset the password of root ("
              + Causes.unwrap(failure)
              + "): create "
              + file
              + " again as the member's user, and restart the member");
    }
  }

  private static void reset(Member member, String password) {
    if (password.isBlank()) {
      throw new IllegalArgumentException("the first line is empty");
    }
    member.joined().toCompletableFuture().join();
    member.secured().toCompletableFuture().join();
    AuthService auth = member.auth();
    Caller root =
        auth.certified(User.ROOT)
            .from(new Origin("", "ResetRootPassword", System.currentTimeMillis()));
    auth.userChangePassword(root, User.ROOT, password).toCompletableFuture().join();
    // Sign in to verify that the new password works. If root was created as a user without a
    // password, the password change above has no effect.
    auth.authenticate(User.ROOT, password).toCompletableFuture().join();
  }
}
