package io.holdfast.server.cli.admin;

import io.holdfast.driver.Connection;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.Plan;
import io.holdfast.driver.admin.Preview;
import io.holdfast.driver.admin.Preview.Kind;
import io.holdfast.driver.rollout.Draft;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.driver.rollout.KeyDiff;
import io.holdfast.driver.rollout.Rollout;
import io.holdfast.driver.rollout.Rollouts;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.server.cli.access.Access;
import io.holdfast.server.cli.access.Action;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.access.OverrideOption;
import io.holdfast.server.cli.access.StoreNotes;
import io.holdfast.server.cli.access.Terminal;
import io.holdfast.server.cli.content.DraftSource;
import io.holdfast.server.cli.plan.Findings;
import io.holdfast.server.cli.plan.PlanText;
import io.holdfast.server.cli.plan.Plans;
import io.holdfast.server.cli.plan.Previewer;
import io.holdfast.server.cli.plan.RestartAdvice;
import io.holdfast.server.cli.plan.RevealHint;
import io.holdfast.server.cli.plan.SecretKeys;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code holdfast draft}: changes that no application sees yet. */
@Command(
    name = "draft",
    description = "Prepare and review changes before they are rolled out.",
    footer = {
      "",
      "Examples:",
      "  holdfast draft create bigger-pool --application shop --set pool.size=20",
      "  holdfast draft diff bigger-pool"
    })
public final class DraftCommand extends Group {
  private static final String NAME =
      "The draft's name; if several have it, NAME@APPLICATION[,PROFILE].";
  private static final String ID =
      "The ID that draft diff printed; fails if it was replaced since.";
  private static final String REVIEWED_ID =
      "The ID that draft diff printed; fails if the draft or its effect has changed since.";

  /** Matches a draft's ID, which ends with a digest if other changes have altered its effect. */
  private static final Pattern REVIEW_ID = Pattern.compile("[0-9a-f]{32}(-.+)?");

  @Command(
      name = "create",
      description = "Store changes for an application, checked against its schema.",
      footer = {
        "",
        "Examples:",
        "  holdfast draft create bigger-pool --application shop --set pool.size=20",
        "  holdfast draft create v2 --application shop --file application.yaml --prune",
        "  holdfast draft create debug --application shop --set log.level=DEBUG --for 15m",
        "",
        "--profile selects the layer for --set and --unset too. A draft can change up to 10,000"
            + " keys and 8 MiB. Publish it with holdfast rollout start."
      })
  int create(
      @Mixin StoreOptions store,
      @Mixin ApplicationOptions application,
      @Mixin DraftSource source,
      @Mixin OverrideOption override,
      @Parameters(
              paramLabel = "NAME",
              description = "A name that is unique in the application and profile.")
          String name,
      @Option(
              names = "--force",
              description = "Replace a draft or an ended rollout of that name, and its approval.")
          boolean force,
      @Option(
              names = "--for",
              paramLabel = "duration",
              description =
                  "Restore the previous values this long after the publication, such as 15m.")
          String lifetime) {
    Optional<Duration> duration =
        Optional.ofNullable(lifetime).map(text -> RolloutCommand.time("--for", text));
    String target = application.requiredTarget();
    Access access = store.access();
    Function<Connection, List<KeyChange>> changes = source.read(target, access);
    return access.use(
        source.creation(name, target),
        override,
        connection -> {
          Draft draft =
              new Draft(name, target, override.message(), changes.apply(connection), force);
          List<String> printed = check(store, connection, draft, override);
          Rollouts rollouts = Administration.of(connection).rollouts();
          Rollout created =
              StoreNotes.ofDraft(
                  printed,
                  () ->
                      duration.isPresent()
                          ? rollouts.createTemporary(draft, duration.get())
                          : rollouts.create(draft));
          store.print(review(store, connection, created, false, false));
          return 0;
        });
  }

  /**
   * Previews a draft, fails if the store would refuse it, and prints its warnings. Returns the
   * messages of all findings, so that they are not printed twice.
   */
  private static List<String> check(
      StoreOptions store, Connection connection, Draft draft, OverrideOption override) {
    String root = ApplicationKeys.of(draft.target()).root();
    Preview preview =
        Previewer.of(
            connection,
            List.of(draft.changes()),
            Previewer.optionsUnder(Optional.of(root))
                .withSchemaOverride(override.isGiven())
                .withDraft(
                    new Preview.Draft(
                        draft.name(), draft.target(), draft.message(), draft.replace())));
    Map<Kind, String> remedies =
        Map.of(Kind.DRAFT_NAME, "Choose another name, or replace a draft with --force.");
    new Findings(Optional.of(root), remedies)
        .report(except(preview.findings(), Kind.APPROVAL), false, store::complain);
    return preview.findings().stream().map(Preview.Finding::message).toList();
  }

  private static List<Preview.Finding> except(List<Preview.Finding> findings, Kind... kinds) {
    return findings.stream().filter(one -> !List.of(kinds).contains(one.kind())).toList();
  }

  private static int review(
      StoreOptions store,
      String verb,
      String name,
      Function<Rollouts, Rollout> work,
      boolean reveal) {
    store.print(
        RolloutCommand.onDraft(
            store,
            verb,
            name,
            connection -> {
              Rollout draft = work.apply(Administration.of(connection).rollouts());
              return review(store, connection, draft, reveal, true);
            }));
    return 0;
  }

  /**
   * Prints how a draft changes the application's properties and, with {@code findings}, what would
   * stop its rollout. Returns the diff of its keys as the command's output.
   */
  private static CommandOutput review(
      StoreOptions store, Connection connection, Rollout draft, boolean reveal, boolean findings) {
    Rollouts rollouts = Administration.of(connection).rollouts();
    String reference = Plans.withId(draft);
    List<KeyDiff> keys = rollouts.diff(reference, reveal);
    String root = ApplicationKeys.of(draft.draft().target()).root();
    Preview preview =
        Administration.of(connection)
            .previews()
            .ofDraft(reference, Plan.Options.DEFAULT.withPrefix(root).withReveal(reveal));
    Optional<Plan> plan = Optional.of(preview).filter(Previewer::hasPlan).map(Preview::plan);
    Set<String> secret = reveal ? Set.of() : SecretKeys.in(preview);
    Set<String> differences =
        keys.stream()
            .map(key -> RolloutAnswers.difference(key, secret))
            .collect(Collectors.toSet());
    plan.map(one -> PlanText.of(one, flags -> differences.contains(PlanText.flags(flags, ""))))
        .ifPresent(text -> store.explain(text + "\n"));
    plan.filter(one -> draft.state() == Rollout.State.DRAFT)
        .flatMap(one -> RestartAdvice.forDraft(one, draft.name()))
        .ifPresent(store::complain);
    if (findings) {
      // Skip approval and conflicts, which the diff already shows, and permissions, because a
      // reviewer need not be allowed to publish.
      Findings.print(
          except(preview.findings(), Kind.APPROVAL, Kind.CONFLICT, Kind.PERMISSION),
          store::complain);
    }
    if (!reveal
        && (!SecretKeys.in(preview).isEmpty()
            || RevealHint.isNeeded(preview.plan().applications()))) {
      store.explain("holdfast: *** is a masked value; holdfast draft diff --reveal prints it\n");
    }
    return RolloutAnswers.diff(draft, keys, plan, secret);
  }

  @Command(
      name = "list",
      description = "List the drafts that have not been started.",
      footer = {"", "Examples:", "  holdfast draft list --application shop"})
  int list(@Mixin StoreOptions store, @Mixin ApplicationOptions application) {
    String target = application.target();
    return store.use(
        Action.ofUser("list", "the drafts"),
        connection -> {
          List<Rollout> all = RolloutCommand.list(store, connection, application, target);
          return RolloutAnswers.list(
              all.stream().filter(one -> one.state() == Rollout.State.DRAFT).toList());
        });
  }

  @Command(
      name = "diff",
      description = "Show the keys and properties that a draft changes, and its conflicts.",
      footer = {"", "Examples:", "  holdfast draft diff bigger-pool"})
  int diff(
      @Mixin StoreOptions store,
      @Parameters(paramLabel = "NAME", description = NAME) String name,
      @Option(names = "--reveal", description = "Print the values of secrets.") boolean reveal) {
    return review(store, "read", name, all -> RolloutCommand.find(all, name), reveal);
  }

  @Command(
      name = "approve",
      description = "Approve someone else's draft.",
      footer = {
        "",
        "Examples:",
        "  holdfast draft approve bigger-pool --user bob      # shows the draft, and asks",
        "  holdfast draft approve bigger-pool --id 5c1f0e7a9b3d42e68a07c4d2f19b6e30 --user bob",
        "",
        "Without a terminal, it needs the ID that draft diff printed, in --id or as NAME@ID."
      })
  int approve(
      @Mixin StoreOptions store,
      @Parameters(paramLabel = "NAME", description = NAME) String name,
      @Option(names = "--id", paramLabel = "id", defaultValue = "", description = REVIEWED_ID)
          String id) {
    String qualifier = name.contains("@") ? name.substring(name.indexOf('@') + 1) : "";
    String reviewed = id.isEmpty() && REVIEW_ID.matcher(qualifier).matches() ? qualifier : id;
    if (!reviewed.isEmpty()) {
      return review(store, "approve", name, all -> all.approve(name, reviewed), false);
    }
    return RolloutCommand.onDraft(
        store, "approve", name, connection -> approveOnRequest(store, connection, name));
  }

  /** Shows a draft, and approves exactly that version of it if the user agrees. */
  private static int approveOnRequest(StoreOptions store, Connection connection, String name) {
    Rollouts all = Administration.of(connection).rollouts();
    Rollout shown = RolloutCommand.find(all, name);
    store.print(review(store, connection, shown, false, true));
    String reference = Plans.withId(shown);
    if (!Terminal.isThere()) {
      throw CommandFailure.usage(
          "nothing is approved, because the draft's ID is missing",
          "To approve these changes, run holdfast draft approve " + reference);
    }
    if (!Terminal.agrees("Approve these changes?")) {
      throw CommandFailure.failed("nothing is approved", "");
    }
    store.print(RolloutAnswers.brief(all.approve(reference, shown.draft().id())));
    return 0;
  }

  @Command(
      name = "reject",
      description =
          "Reject someone else's draft. It cannot start until it is approved or replaced.",
      footer = {
        "",
        "Examples:",
        "  holdfast draft reject bigger-pool -m 'The database allows 15' --user bob"
      })
  int reject(
      @Mixin StoreOptions store,
      @Parameters(paramLabel = "NAME", description = NAME) String name,
      @Option(
              names = {"-m", "--message"},
              paramLabel = "text",
              required = true,
              description = "Why.")
          String message,
      @Option(names = "--id", paramLabel = "id", defaultValue = "", description = ID) String id) {
    return RolloutCommand.ask(
        store, "reject", name, all -> RolloutAnswers.brief(all.reject(name, id, message)));
  }

  @Command(
      name = "delete",
      description = "Delete a draft, or the record of a rollout that has ended.",
      footer = {"", "Examples:", "  holdfast draft delete bigger-pool"})
  int delete(
      @Mixin StoreOptions store, @Parameters(paramLabel = "NAME", description = NAME) String name) {
    return RolloutCommand.ask(
        store,
        "delete",
        name,
        all -> {
          all.delete(name);
          return CommandOutput.line(name + ": deleted", Map.of("name", name));
        });
  }
}
