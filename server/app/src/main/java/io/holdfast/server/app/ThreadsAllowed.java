package io.holdfast.server.app;

import io.holdfast.server.admission.ThreadLimit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/** How many threads the system allows this process, as far as Linux tells it. */
final class ThreadsAllowed {
  /** A member runs some 40 threads; others of its user or container count as well. */
  private static final long THREADS_WANTED = 256;

  private static final String USERS_LIMIT = "Max processes";

  private ThreadsAllowed() {}

  /** What to say at the start if the process may have few threads. */
  static Optional<String> warning() {
    return warning(Path.of("/proc/self"), Path.of("/sys/fs/cgroup"));
  }

  static Optional<String> warning(Path process, Path groups) {
    return Stream.of(ofUser(process), ofGroup(process, groups))
        .flatMapToLong(OptionalLong::stream)
        .min()
        .stream()
        .filter(limit -> limit < THREADS_WANTED)
        .mapToObj(
            limit ->
                "the thread limit of this user or container is only "
                    + limit
                    + ": requests are refused when it is reached; raise it to 4096"
                    + ThreadLimit.HOW_TO_RAISE)
        .findFirst();
  }

  private static OptionalLong ofUser(Path process) {
    return linesOf(process.resolve("limits")).stream()
        .filter(line -> line.startsWith(USERS_LIMIT))
        .map(line -> line.substring(USERS_LIMIT.length()).trim().split(" +", -1)[0])
        .flatMapToLong(soft -> number(soft).stream())
        .findFirst();
  }

  private static OptionalLong ofGroup(Path process, Path groups) {
    return linesOf(process.resolve("cgroup")).stream()
        .filter(line -> line.startsWith("0::/"))
        .map(line -> groups.resolve(line.substring("0::/".length())).resolve("pids.max"))
        .flatMap(file -> linesOf(file).stream())
        .flatMapToLong(most -> number(most).stream())
        .findFirst();
  }

  /** Empty for the words that mean no limit. */
  private static OptionalLong number(String text) {
    return text.matches("\\d{1,18}") ? OptionalLong.of(Long.parseLong(text)) : OptionalLong.empty();
  }

  /** Without any where the system has no such file. */
  private static List<String> linesOf(Path file) {
    try {
      return Files.readAllLines(file);
    } catch (IOException notThere) {
      return List.of();
    }
  }
}
