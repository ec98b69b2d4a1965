package io.holdfast.server.cli.admin;

import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.History;
import io.holdfast.driver.shared.internal.JsonText;
import io.holdfast.formats.layers.ProfileLayers;
import io.holdfast.server.cli.access.Action;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.access.ExitCodes;
import io.holdfast.server.cli.plan.LayerPrefix;
import io.holdfast.server.cli.plan.PlanJson;
import io.holdfast.server.cli.plan.PlanText;
import io.holdfast.server.cli.plan.Plans;
import io.holdfast.server.cli.plan.RevealHint;
import io.holdfast.server.cli.text.TerminalText;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code holdfast config history}, and the subcommands that manage the history. */
@Command(
    name = "history",
    description = "List who changed which properties, when and why.",
    footer = {
      "",
      "Examples:",
      "  holdfast config history shop",
      "  holdfast config history shop --profile prod --limit 100 -w json",
      "",
      "The history survives compaction. Each layer keeps up to 1,000 changes and 4 MiB."
    })
public final class ConfigHistoryCommand implements Callable<Integer> {
  @Mixin private StoreOptions store;
  @Mixin private HistoryScopeOptions options;

  @Option(
      names = "--limit",
      paramLabel = "count",
      defaultValue = "20",
      description = "How many changes to list, the newest first (default: ${DEFAULT-VALUE}).")
  private int limit;

  @Override
  public Integer call() {
    if (limit < 1) {
      throw CommandFailure.usage("--limit must be at least 1", "");
    }
    History.Scope scope = options.scope();
    String layer = options.layer();
    return store
        .access()
        .use(
            new Action("read", "the history of " + layer, "read " + layer + " --prefix"),
            connection -> {
              History.Entries found =
                  Administration.of(connection).history().list(scope, 0, limit, options.reveal());
              store.print(answer(found));
              store.explainMasks(
                  RevealHint.isNeeded(
                      found.entries().stream().map(History.Entry::changes).toList()));
              if (found.entries().isEmpty()) {
                store.complain("no changes are recorded for " + layer);
              }
              Plans.misspelling(connection, scope.prefix(), scope.application())
                  .ifPresent(store::complain);
              found.notes().forEach(note -> store.complain("note: " + note));
              if (found.more()) {
                store.complain("note: raise --limit to see older changes");
              }
              return 0;
            });
  }

  private static CommandOutput answer(History.Entries found) {
    return new CommandOutput(
        found.entries().stream().map(ConfigHistoryCommand::text).collect(Collectors.joining("\n")),
        JsonText.object(
            "entries", found.entries().stream().map(ConfigHistoryCommand::json).toList(),
            "more", found.more(),
            "notes", found.notes()));
  }

  private static String text(History.Entry entry) {
    String heading =
        "revision "
            + entry.revision()
            + entry.time().map(at -> "  " + at.truncatedTo(ChronoUnit.SECONDS)).orElse("")
            + entry.user().map(user -> "  by " + user).orElse("")
            + entry.origin().map(origin -> "  (" + origin + ")").orElse("");
    String changes = PlanText.changes(List.of(entry.changes()));
    String keys = entry.keys().isEmpty() ? "" : ": " + String.join(", ", entry.keys());
    String body =
        entry.message().map(message -> TerminalText.line('"' + message + '"') + "\n").orElse("")
            + (changes.isEmpty() ? TerminalText.line("no property changed" + keys) + "\n" : changes)
            + entry.changes().problems().stream()
                .map(problem -> TerminalText.line("problem: " + problem) + "\n")
                .collect(Collectors.joining());
    return TerminalText.line(heading) + "\n" + body.indent(2);
  }

  private static Map<String, Object> json(History.Entry entry) {
    return JsonText.object(
        "revision",
        entry.revision(),
        "time",
        entry.time().map(Instant::toString).orElse(null),
        "user",
        entry.user().orElse(null),
        "message",
        entry.message().orElse(null),
        "origin",
        entry.origin().orElse(null),
        "keys",
        entry.keys(),
        "problems",
        entry.changes().problems(),
        "profiles",
        entry.changes().profiles().stream().map(PlanJson::of).toList());
  }

  @Command(
      name = "purge-history",
      description =
          "Remove an application's earlier values, for example after a secret has leaked.",
      footer = {
        "",
        "Examples:",
        "  holdfast config purge-history shop --yes",
        "",
        "Requires root. Removes the history, and the drafts and rollouts that are not in use.",
        "Exits with 1 if a draft, a rollout or an earlier revision may still have a value.",
        "Then run 'holdfast defrag --erase' to remove the values from the members' files."
      })
  public static final class Purge implements Callable<Integer> {
    @Mixin private StoreOptions store;

    @Parameters(paramLabel = "APPLICATION", description = "The application's name.")
    private String application;

    @Mixin private LayerPrefix prefix;

    @Option(
        names = "--keep-revisions",
        description = "Do not compact. Earlier versions of the keys stay readable.")
    private boolean keepRevisions;

    @Option(
        names = "--yes",
        description =
            "Compact the whole store up to the application's last change, if it has earlier versions.")
    private boolean confirmed;

    @Override
    public Integer call() {
      String target = ProfileLayers.asFolder(prefix.text()) + application + "/";
      if (confirmed == keepRevisions) {
        throw CommandFailure.usage(
                confirmed
                    ? "--yes and --keep-revisions exclude each other"
                    : "a purge compacts the whole store, so all other keys lose their earlier revisions too",
                confirmed ? "Leave one out." : "To accept that, repeat the command with --yes.")
            .unchanged();
      }
      return store
          .access()
          .use(
              Action.ofRoot("purge", "the history of " + target),
              connection -> {
                History.Purged purged =
                    Administration.of(connection)
                        .history()
                        .purge(prefix.text(), application, keepRevisions);
                List<String> remaining = new ArrayList<>(purged.remaining());
                if (purged.removedDrafts() == 0 && purged.compactedRevision() == 0) {
                  ApplicationOptions.absence(connection, prefix.text(), application)
                      .ifPresent(remaining::add);
                  Plans.misspelling(connection, ProfileLayers.asFolder(prefix.text()), application)
                      .ifPresent(store::complain);
                }
                explain("note: ", purged.notes());
                explain("note: earlier values remain in ", purged.outOfReach());
                remaining.forEach(one -> store.complain("error: " + one));
                store.print(
                    CommandOutput.line(
                        remaining.isEmpty()
                            ? "purged the history of " + target
                            : "the purge of " + target + " is incomplete",
                        JsonText.object(
                            "target", target,
                            "complete", remaining.isEmpty(),
                            "removed_drafts", purged.removedDrafts(),
                            "compacted_revision", purged.compactedRevision(),
                            "notes", purged.notes(),
                            "remaining", remaining,
                            "out_of_reach", purged.outOfReach())));
                return remaining.isEmpty() ? 0 : ExitCodes.FAILED;
              });
    }

    private void explain(String start, List<String> lines) {
      lines.forEach(line -> store.explain(TerminalText.line("holdfast: " + start + line) + "\n"));
    }
  }

  @Command(
      name = "record-history",
      description = "Record the history of the applications under a prefix other than config/.",
      footer = {
        "",
        "Examples:",
        "  holdfast config record-history settings/",
        "",
        "Requires root."
      })
  public static final class Recording implements Callable<Integer> {
    @Mixin private StoreOptions store;

    @Parameters(paramLabel = "PREFIX", description = "What the layers start with.")
    private String prefix;

    @Option(names = "--stop", description = "Stop recording, and remove the history.")
    private boolean stop;

    @Override
    public Integer call() {
      String root = ProfileLayers.asFolder(prefix);
      return store.ask(
          Action.ofRoot(stop ? "stop recording" : "record", "the history under " + root),
          all -> {
            if (stop) {
              all.history().stopRecording(root);
            } else {
              all.history().startRecording(root);
            }
            return CommandOutput.line(
                (stop ? "no longer recording" : "recording") + " the history under " + root,
                JsonText.object("prefix", root, "recorded", !stop));
          });
    }
  }
}
