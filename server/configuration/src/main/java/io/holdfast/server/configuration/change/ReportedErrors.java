package io.holdfast.server.configuration.change;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.formats.rollout.ErrorCounts;
import io.holdfast.formats.rollout.ErrorRequest;
import io.holdfast.server.configuration.change.machine.Instance;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Parses the field {@code errors} of an instance's report, and limits its size. */
final class ReportedErrors {
  private static final int RUNS_MAX = 64;

  private ReportedErrors() {}

  /** Returns empty for the report of a library that counts no errors. */
  static Optional<Instance.Errors> parse(JsonNode errors) {
    if (!errors.isObject()) {
      return Optional.empty();
    }
    Set<String> rising =
        errors
            .path("rising")
            .valueStream()
            .limit(RUNS_MAX)
            .map(JsonNode::asText)
            .collect(Collectors.toSet());
    Map<String, ErrorRequest.Answer> answers = new HashMap<>();
    errors
        .path("counts")
        .valueStream()
        .limit(RUNS_MAX)
        .forEach(
            one ->
                answers.put(
                    one.path("run").asText(),
                    new ErrorRequest.Answer(
                        one.path("check").asInt(),
                        counts(one.path("before")),
                        counts(one.path("recent")))));
    return Optional.of(new Instance.Errors(rising, answers));
  }

  private static ErrorCounts counts(JsonNode counts) {
    int intervals = counts.path("logged").size();
    return new ErrorCounts(
        latest(counts.path("logged"), intervals),
        latest(counts.path("failed"), intervals),
        latest(counts.path("requests"), intervals));
  }

  /** A missing or invalid number counts as 0. */
  private static List<Integer> latest(JsonNode numbers, int intervals) {
    return IntStream.range(Math.max(0, intervals - ErrorCounts.INTERVALS_MAX), intervals)
        .mapToObj(at -> Math.max(0, numbers.path(at).asInt()))
        .toList();
  }
}
