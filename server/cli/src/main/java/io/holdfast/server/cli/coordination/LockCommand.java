package io.holdfast.server.cli.coordination;

import io.holdfast.driver.lock.Hold;
import io.holdfast.driver.lock.Locks;
import io.holdfast.driver.lock.StoreLock;
import io.holdfast.server.cli.access.Action;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.access.ConnectionOptions;
import io.holdfast.server.cli.access.Output;
import io.holdfast.server.input.Quantity;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code holdfast lock}: one at a time, on any number of machines. */
@Command(
    name = "lock",
    description = "Hold a distributed lock while a program runs, or until Ctrl-C.",
    footer = {
      "",
      "Examples:",
      "  holdfast lock nightly ./report.sh --all        # one run at a time across"
          + " all machines",
      "  holdfast lock --wait 0s nightly ./report.sh    # exit code 1 if the lock is held",
      "  holdfast lock nightly                          # print the lock's key and"
          + " hold the lock",
      "",
      "The program receives ETCD_LOCK_KEY and ETCD_LOCK_REV, and the command exits"
          + " with the program's exit code. If the lock is lost, the program is sent"
          + " SIGTERM. Locks are compatible with etcdctl lock and the Java driver."
    })
public final class LockCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;

  @Option(
      names = "--ttl",
      paramLabel = "seconds",
      defaultValue = "10",
      description =
          "Lease TTL: how long the lock stays held if this command crashes (default:"
              + " ${DEFAULT-VALUE}).")
  private long ttl;

  @Option(
      names = "--wait",
      paramLabel = "duration",
      description =
          "Maximum time to wait for the lock, such as 30s; 0s to fail at once. Default:"
              + " no limit.")
  private String patience;

  @Parameters(index = "0", paramLabel = "NAME", description = "The lock name.")
  private String name;

  @Parameters(
      index = "1..*",
      arity = "0..*",
      paramLabel = "PROGRAM",
      description = "The program to run while the lock is held, with its arguments.")
  private List<String> program = List.of();

  private LockCommand() {}

  /** Whatever stands behind the lock's name belongs to the program. */
  public static CommandLine commandLine() {
    return new CommandLine(new LockCommand()).setStopAtPositional(true);
  }

  @Override
  public Integer call() {
    if (name.isEmpty()) {
      throw new ParameterException(spec.commandLine(), "NAME cannot be empty");
    }
    List<String> words =
        program.stream().limit(1).anyMatch("--"::equals)
            ? program.subList(1, program.size())
            : program;
    if (!words.isEmpty() && words.get(0).startsWith("-")) {
      throw new ParameterException(
          spec.commandLine(), words.get(0) + " follows NAME: put options before NAME");
    }
    Optional<Duration> wait = Optional.ofNullable(patience).map(this::time);
    return connection
        .access()
        .use(
            new Action("acquire", "the lock " + name, "--prefix readwrite " + name + "/"),
            store -> {
              try (CleanupStack belongings = new CleanupStack()) {
                Locks locks = Locks.of(store, Duration.ofSeconds(ttl));
                belongings.add(locks::close);
                Hold hold = acquire(locks.lock(name), wait);
                return words.isEmpty()
                    ? show(hold)
                    : new GuardedProgram(words, hold).run(belongings);
              }
            });
  }

  private Duration time(String text) {
    try {
      return Quantity.time(text);
    } catch (IllegalArgumentException none) {
      throw new ParameterException(spec.commandLine(), "--wait: " + none.getMessage());
    }
  }

  private Hold acquire(StoreLock lock, Optional<Duration> wait) {
    try {
      if (wait.isEmpty()) {
        return lock.acquire();
      }
      Optional<Hold> hold = wait.get().isZero() ? lock.tryAcquire() : lock.tryAcquire(wait.get());
      return hold.orElseThrow(
          () ->
              CommandFailure.failed(
                  "another client holds the lock " + name,
                  "Increase --wait, or omit it to wait indefinitely."));
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw CommandFailure.failed("interrupted while waiting for the lock", "");
    }
  }

  /** Shows the key and its value, which is empty, as {@code get} would. */
  private static int show(Hold hold) {
    CompletableFuture<String> lost = new CompletableFuture<>();
    hold.onLost((reason, deadline) -> lost.complete(LostLock.why(reason)));
    Output.print(hold.guard().range().key().asUtf8() + "\n\n");
    throw CommandFailure.failed(lost.join(), "");
  }
}
