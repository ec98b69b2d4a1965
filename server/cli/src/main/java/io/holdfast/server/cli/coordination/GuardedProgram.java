package io.holdfast.server.cli.coordination;

import io.holdfast.driver.lock.Hold;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.platform.ChildProcesses;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** A program that runs while a lock is held, and no longer. */
record GuardedProgram(List<String> words, Hold hold) {
  /** What shells say of a program that they cannot find. */
  private static final int NOT_FOUND = 127;

  /**
   * Runs it to its end.
   *
   * @param belongings ends it too, and before the lock is given up
   * @return its exit code
   */
  int run(CleanupStack belongings) {
    Process process = start();
    belongings.add(() -> end(process));
    CompletableFuture<String> lost = new CompletableFuture<>();
    hold.onLost(
        (reason, deadline) -> {
          lost.complete(LostLock.why(reason));
          ChildProcesses.terminate(process);
        });
    int code = process.onExit().join().exitValue();
    if (lost.isDone()) {
      throw CommandFailure.failed(lost.join() + "; " + words.get(0) + " was sent SIGTERM", "");
    }
    return code;
  }

  private Process start() {
    ProcessBuilder builder = new ProcessBuilder(words).inheritIO();
    builder
        .environment()
        .putAll(
            Map.of(
                "ETCD_LOCK_KEY", hold.guard().range().key().asUtf8(),
                "ETCD_LOCK_REV", Long.toString(hold.fencingToken())));
    try {
      return builder.start();
    } catch (IOException unusable) {
      throw new CommandFailure(NOT_FOUND, unusable.getMessage(), "");
    }
  }

  /** However long it takes: the next holder must not meet it. */
  private static void end(Process process) {
    ChildProcesses.terminate(process);
    process.onExit().join();
  }
}
