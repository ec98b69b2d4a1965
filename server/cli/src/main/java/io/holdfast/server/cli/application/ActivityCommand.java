package io.holdfast.server.cli.application;

import io.holdfast.api.holdfastpb.ActivityEntry;
import io.holdfast.api.holdfastpb.ActivityGrpc;
import io.holdfast.api.holdfastpb.ActivityRequest;
import io.holdfast.api.holdfastpb.ActivityResponse;
import io.holdfast.driver.Connection;
import io.holdfast.driver.shared.internal.JsonText;
import io.holdfast.server.cli.access.Action;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.admin.CommandOutput;
import io.holdfast.server.cli.admin.StoreOptions;
import io.holdfast.server.cli.plan.RevealHint;
import io.holdfast.server.cli.rpc.ApplicationCalls;
import io.holdfast.server.input.Quantity;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code holdfast activity}: what happened in all applications, and how to undo it. */
@Command(
    name = "activity",
    description = "List the changes, rollouts and restarts of all applications.",
    footer = {
      "",
      "Examples:",
      "  holdfast activity --since 1h",
      "  holdfast activity --since 2026-03-01T02:00+01:00 --until 2026-03-01T03:00+01:00",
      "",
      "Lists what you may read, the newest first, each with the command that undoes it.",
      "Times are printed in UTC, or with the offset that you give in --since or --until."
    })
public final class ActivityCommand implements Callable<Integer> {
  @Mixin private StoreOptions store;

  @Option(
      names = "--since",
      paramLabel = "time",
      description = "Start of the period: 30m, 1h, 7d, or a timestamp with Z or an offset.")
  private String since = "";

  @Option(
      names = "--until",
      paramLabel = "time",
      description = "End of the period, in the same format.")
  private String until = "";

  @Option(
      names = "--limit",
      paramLabel = "count",
      defaultValue = "20",
      description = "How many entries to list (default: ${DEFAULT-VALUE}).")
  private int limit;

  @Option(names = "--reveal", description = "Print the values of secrets.")
  private boolean reveal;

  @Override
  public Integer call() {
    if (limit < 1) {
      throw CommandFailure.usage("--limit must be at least 1", "");
    }
    ZoneOffset offset =
        Stream.of(offsetOf("--since", since), offsetOf("--until", until))
            .flatMap(Optional::stream)
            .findFirst()
            .orElse(ZoneOffset.UTC);
    return store
        .access()
        .use(Action.ofUser("list", "the activity"), connection -> list(connection, offset));
  }

  /**
   * Validates a time option, and returns its zone offset, if any. A relative time such as "1h" is
   * left for the server to resolve, because the activity's timestamps come from the server's clock.
   */
  private static Optional<ZoneOffset> offsetOf(String option, String time) {
    try {
      if (!time.isEmpty()) {
        Quantity.moment(time, Instant.now());
      }
    } catch (IllegalArgumentException invalid) {
      throw CommandFailure.usage(option + ": " + invalid.getMessage(), "");
    }
    return time.contains(":")
        ? Optional.of(OffsetDateTime.parse(time).getOffset())
        : Optional.empty();
  }

  private int list(Connection connection, ZoneOffset offset) {
    ActivityRequest.Builder request =
        ActivityRequest.newBuilder().setSince(since).setUntil(until).setReveal(reveal);
    List<ActivityEntry> entries = new ArrayList<>();
    Set<String> gaps = new LinkedHashSet<>();
    Set<String> notes = new LinkedHashSet<>();
    do {
      ActivityResponse page =
          ApplicationCalls.read(
              connection,
              ActivityGrpc.getListMethod(),
              request.setLimit(limit - entries.size()).build());
      entries.addAll(page.getEntriesList());
      gaps.addAll(page.getGapsList());
      notes.addAll(page.getNotesList());
      request.setPageToken(page.getNextPageToken());
    } while (!request.getPageToken().isEmpty() && entries.size() < limit);
    boolean more = !request.getPageToken().isEmpty();
    List<ActivityText> texts = entries.stream().map(one -> new ActivityText(one, offset)).toList();
    store.print(
        new CommandOutput(
            texts.stream().map(ActivityText::text).collect(Collectors.joining("\n")),
            JsonText.object(
                "entries", texts.stream().map(ActivityText::json).toList(),
                "more", more,
                "gaps", List.copyOf(gaps),
                "notes", List.copyOf(notes))));
    store.explainMasks(RevealHint.isNeeded(texts.stream().map(ActivityText::changes).toList()));
    if (entries.isEmpty()) {
      store.complain(
          "no activity is recorded for the applications that you may read"
              + (since.isEmpty() && until.isEmpty() ? "" : " in this period"));
    }
    gaps.forEach(gap -> store.complain("warning: " + gap));
    notes.forEach(note -> store.complain("note: " + note));
    if (more) {
      store.complain("note: raise --limit to see older entries");
    }
    return 0;
  }
}
