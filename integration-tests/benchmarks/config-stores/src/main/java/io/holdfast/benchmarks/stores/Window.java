package io.holdfast.benchmarks.stores;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The result of one measurement window.
 *
 * @param latencies in microseconds, for each change until its last listener had it
 */
record Window(long operations, long micros, List<Long> latencies) {
  /** Parses the output of {@link #line}. */
  static Window parse(String line) {
    List<Long> numbers = Stream.of(line.split(" ", -1)).map(Long::valueOf).toList();
    return new Window(numbers.get(0), numbers.get(1), numbers.subList(2, numbers.size()));
  }

  String line() {
    return Stream.concat(Stream.of(operations, micros), latencies.stream())
        .map(String::valueOf)
        .collect(Collectors.joining(" "));
  }
}
