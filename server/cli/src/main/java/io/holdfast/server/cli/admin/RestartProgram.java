package io.holdfast.server.cli.admin;

import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.text.ShellWords;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** The external program, given with {@code --restart-with}, that restarts one instance. */
record RestartProgram(List<String> words) {
  static RestartProgram parse(String line) {
    String remedy = "For example, use --restart-with 'kubectl delete pod'.";
    if (line.isBlank()) {
      throw CommandFailure.usage("--restart-with has no command", remedy);
    }
    try {
      return new RestartProgram(ShellWords.of(line));
    } catch (IllegalArgumentException invalid) {
      throw CommandFailure.usage("--restart-with: " + invalid.getMessage(), remedy);
    }
  }

  /**
   * Starts the program for a host, and returns its future exit code. Cancelling that kills the
   * program and its descendants.
   */
  @SuppressWarnings("FutureReturnValueIgnored") // The ignored future belongs to a callback that has
  // no result.
  CompletableFuture<Integer> start(String host) {
    // Standard output is reserved for the result of the rollout, which may be JSON.
    ProcessBuilder builder =
        new ProcessBuilder(Stream.concat(words.stream(), Stream.of(host)).toList())
            .inheritIO()
            .redirectOutput(ProcessBuilder.Redirect.DISCARD);
    try {
      Process process = builder.start();
      CompletableFuture<Integer> exit = process.onExit().thenApply(Process::exitValue);
      exit.whenComplete(
          (code, cancelled) -> {
            if (cancelled != null) {
              List<ProcessHandle> descendants = process.descendants().toList();
              process.destroyForcibly();
              descendants.forEach(ProcessHandle::destroyForcibly);
            }
          });
      return exit;
    } catch (IOException unusable) {
      throw CommandFailure.failed(unusable.getMessage(), "Check --restart-with.");
    }
  }
}
