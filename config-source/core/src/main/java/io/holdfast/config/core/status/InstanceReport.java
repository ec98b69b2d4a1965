package io.holdfast.config.core.status;

import io.holdfast.config.core.keys.ConfigSnapshot;
import io.holdfast.config.core.keys.Layers;
import io.holdfast.config.core.log.Loggers;
import io.holdfast.config.core.settings.ConfigSetting;
import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.WatchBatch;
import io.holdfast.driver.WatchEvent;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.rollout.Rollouts;
import io.holdfast.driver.shared.internal.InstanceName;
import io.holdfast.driver.shared.internal.JsonText;
import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.rollout.ErrorCounts;
import io.holdfast.formats.rollout.ErrorRequest;
import io.holdfast.formats.rollout.Evidence;
import io.holdfast.formats.rollout.ReportKey;
import io.holdfast.formats.rollout.RestartConsent;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Reports to the store which revision this instance runs, in a key attached to a lease. A dedicated
 * thread writes it at most once a second, but immediately for a rollout. No change waits for it,
 * and startup waits only for {@link #join}. Thread-safe.
 */
public final class InstanceReport implements AutoCloseable {
  private static final System.Logger LOG = Loggers.named("internal.InstanceReport");

  private static final Bytes REPORTS = Bytes.utf8(ReportKey.PREFIX);
  private static final int ENTRIES_MAX = 20;
  private static final int TEXT_MAX = 500;
  private static final int JOIN_ATTEMPTS = 2;
  private static final int EVIDENCE_BYTES_MAX = 8192;
  private static final Comparator<Evidence> MOST_IMPORTANT_FIRST =
      Comparator.comparing((Evidence one) -> one.state() == Evidence.State.APPLIED)
          .thenComparing(Evidence::state);

  /** The names of the application and of this instance, and the instance's labels. */
  public record Names(String application, Optional<String> instance, Map<String, String> labels) {}

  /**
   * The result of a rollout's changes on this instance.
   *
   * @param run the ID of one attempt to roll out a draft
   * @param check which of the cluster leader's numbered requests to run the readiness checks this
   *     result answers
   * @param unaffected whether no property has changed, as when a higher-priority layer overrides
   *     them all
   * @param evidence the state of each changed property, such as applied or overridden
   * @param notReady the name of a readiness check that is down without failing the rollout
   */
  public record RunResult(
      String run,
      int check,
      boolean ready,
      Optional<String> failure,
      boolean unaffected,
      List<Evidence> evidence,
      Optional<String> notReady) {
    /** Creates a result with an empty {@code notReady}. */
    public RunResult(
        String run,
        int check,
        boolean ready,
        Optional<String> failure,
        boolean unaffected,
        List<Evidence> evidence) {
      this(run, check, ready, failure, unaffected, evidence, Optional.empty());
    }

    /** Returns a copy with other property states. */
    public RunResult with(List<Evidence> other) {
      return new RunResult(run, check, ready, failure, unaffected, other, notReady);
    }
  }

  /** The lifecycle phase of an instance, as far as a rollout needs to know it. */
  public enum Phase {
    /** The instance is starting. With the changes of a rollout, this lasts until it is ready. */
    STARTING,
    RUNNING,
    /**
     * The instance is shutting down in an orderly way, so the rollout can select another instead.
     */
    STOPPING
  }

  private record Participation(
      Optional<String> id,
      Phase phase,
      List<RunResult> results,
      Optional<RestartConsent.Answer> restart) {}

  private record Running(long revision, Instant since) {}

  /**
   * The outcome of applying the last configuration change to the application.
   *
   * @param heldAt if that change was not applied completely, the last revision that was; the report
   *     keeps showing that revision
   */
  private record Applied(Outcome outcome, Optional<Running> heldAt) {}

  /**
   * The state of the application that a status report describes.
   *
   * @param running the revision that the application has applied
   * @param seen the revision that {@code states} describes, which may not be applied completely
   * @param evidence the states of the recently changed properties that were not applied
   * @param states the state of every stored property, such as applied or overridden
   */
  private record State(
      Running running,
      long seen,
      Outcome outcome,
      List<Evidence> evidence,
      Optional<ReportedStates> states,
      List<String> startFallback) {}

  private record Content(State state, Participation participation, Map<String, Object> errors) {}

  private final Connection connection;
  private final OwnWrites writes;
  private final Names names;

  /** The layers of the settings, which lack those of the stored list. */
  private final Layers layers;

  private final Bytes listKey;
  private final LeasedWriter writer;
  private final ReportDelay delay = new ReportDelay();
  private final ErrorCounter errors = new ErrorCounter();
  private volatile Optional<Running> running = Optional.empty();
  private volatile long startRevision;
  private volatile Applied applied = new Applied(Outcome.APPLIED, Optional.empty());
  private volatile Participation participation =
      new Participation(Optional.empty(), Phase.RUNNING, List.of(), Optional.empty());
  private final BooleanSupplier settled;
  private final Supplier<List<String>> startFallback;
  private final Supplier<EvidenceSource> evidence;
  private final Supplier<Optional<ConfigSnapshot>> given;

  // Accessed only by the writer's thread.
  private final StateSurvey survey = new StateSurvey();
  private final ReadOnceNames readOnce;
  private Optional<State> lastSettled = Optional.empty();
  private Optional<Content> written = Optional.empty();
  private boolean warned;

  /**
   * Whether the report is written under a key prefix that names this instance's profiles. That is
   * the fallback after the store has denied writing under the prefix for the whole application, as
   * for a user whose role covers only some profiles.
   */
  private boolean confined;

  /**
   * Whether the last status report was written under the key prefix for the whole application,
   * rather than under the fallback prefix that also names this instance's profiles.
   */
  private boolean wroteUnconfined;

  /**
   * Creates this instance's status report, which is first written once a revision is known.
   *
   * @param settled returns false while a change is being applied; no new revision is reported
   *     meanwhile
   * @param evidence supplies the states of the properties, such as applied or overridden
   * @param given supplies the values in effect, or empty if they are not those of the store
   * @param startFallback supplies the properties for which the instance started with the values of
   *     the last successful start
   */
  public InstanceReport(
      OwnWrites writes,
      Names names,
      BooleanSupplier settled,
      Supplier<EvidenceSource> evidence,
      Supplier<Optional<ConfigSnapshot>> given,
      Supplier<List<String>> startFallback) {
    this.startFallback = startFallback;
    this.evidence = evidence;
    this.given = given;
    this.settled = settled;
    this.connection = writes.connection();
    this.writes = writes;
    this.names = names;
    this.layers = writes.layers();
    this.listKey = layers.listKey();
    this.readOnce = new ReadOnceNames(layers.dialect());
    this.writer = new LeasedWriter(connection, "holdfast-config-report");
    writer.repeat(Duration.ofSeconds(1), this::turn, this::failed);
    writer.every(Duration.ofSeconds(ErrorCounts.INTERVAL_SECONDS), errors::endInterval);
  }

  /**
   * Advances the revision that this instance reports to that of the last watch event in the batch
   * that changes one of the application's keys. Events for the status reports of instances are
   * ignored, so that writing one report does not cause another.
   */
  public void tookOver(WatchBatch batch) {
    List<Bytes> prefixes = writes.layers().prefixes();
    long latest = -1;
    for (WatchEvent event : batch.events()) {
      KeyValue changed = event.keyValue();
      if (isConfiguration(changed.key(), prefixes)) {
        latest = Math.max(latest, changed.modRevision());
      }
    }
    if (latest >= 0) {
      runs(latest);
    }
  }

  private boolean isConfiguration(Bytes key, List<Bytes> prefixes) {
    boolean read = key.equals(listKey);
    for (Bytes prefix : prefixes) {
      read |= key.startsWith(prefix);
    }
    return read && !key.startsWith(REPORTS);
  }

  /** Returns the delay before a new revision is reported. */
  public ReportDelay delay() {
    return delay;
  }

  /**
   * Records the store revision whose values this instance now has, for the next status report.
   * Called when the watch on the store delivers values.
   */
  public void runs(long revision) {
    if (running.isEmpty()) {
      startRevision = revision;
    }
    if (running.filter(known -> known.revision() == revision).isEmpty()) {
      running = Optional.of(new Running(revision, Instant.now()));
    }
  }

  /**
   * Records the outcome of a configuration change. If the change was not applied completely, the
   * report keeps the last revision that was.
   *
   * @param revisionBefore the store revision before the change
   */
  public synchronized void applied(Outcome outcome, long revisionBefore) {
    Running before =
        running
            .filter(known -> known.revision() == revisionBefore)
            .orElseGet(() -> new Running(revisionBefore, Instant.now()));
    applied =
        new Applied(
            outcome,
            outcome.complete() ? Optional.empty() : applied.heldAt().or(() -> Optional.of(before)));
  }

  public OwnWrites writes() {
    return writes;
  }

  public ErrorCounter errors() {
    return errors;
  }

  /** Reports the counts of errors at once, because the leader compares those of one moment. */
  public void answer(ErrorRequest request) {
    errors.answer(request);
    writer.hurry(this::turn, this::failed);
  }

  /** The application's name in the report's key. */
  public String application() {
    return names.application();
  }

  /**
   * Updates what the status report says about this instance's part in staged rollouts. The cluster
   * leader waits for new results, so they are written at once, and a failed write is retried every
   * second.
   *
   * @param id the instance ID by which rollouts select it; empty while it must not be selected
   * @param results the result of each rollout that has selected this instance
   * @param restart the instance's answer when a rollout asks it to restart; empty if it does not
   *     restart itself
   */
  public synchronized void takesPart(
      Optional<String> id,
      Phase phase,
      List<RunResult> results,
      Optional<RestartConsent.Answer> restart) {
    boolean news =
        phase != participation.phase()
            || !participation.results().containsAll(results)
            || !restart.equals(participation.restart());
    participation = new Participation(id, phase, results, restart);
    writer.setUrgent(phase != Phase.RUNNING || !results.isEmpty());
    if (news) {
      writer.hurry(this::turn, this::failed);
    }
  }

  /**
   * Tells the store that this instance is starting, so that a staged rollout can select it to start
   * with the rollout's changes. Blocks until the store responds.
   *
   * @param id the instance ID by which rollouts select it
   * @return the store keys, with their values, that assign this instance to rollouts; empty if none
   *     has selected it
   * @throws HoldfastException if the store has rejected the request, or the outcome is unknown
   */
  public Map<String, String> join(String id) {
    // Send the request on the thread that writes the status reports. The store responds to it by
    // writing a report with this instance ID, and a concurrent report without the ID must not
    // overwrite that.
    return writer.call(
        () -> {
          if (!writes.applies(ConfigSetting.REPORT)) {
            return Map.of();
          }
          Rollouts.Joining joining =
              new Rollouts.Joining(
                  names.application(),
                  id,
                  instanceName(),
                  names.labels(),
                  prefixes(),
                  layers.profiles(),
                  writer.leaseId());
          Map<String, String> places = join(joining);
          if (!places.isEmpty()) {
            takesPart(Optional.of(id), Phase.STARTING, List.of(), Optional.empty());
          }
          return places;
        });
  }

  private Map<String, String> join(Rollouts.Joining joining) {
    Rollouts rollouts = Administration.of(connection).rollouts();
    for (int attempt = 1; ; attempt++) {
      try {
        return rollouts.join(joining).assignments();
      } catch (HoldfastException failure) {
        if (isRefusal(failure)) {
          throw failure;
        }
        if (attempt == JOIN_ATTEMPTS) {
          // Revoke the lease, so that a request still in flight cannot get this instance selected.
          writer.revokeLease();
          throw failure;
        }
      }
    }
  }

  /**
   * Returns whether {@link #join} failed because the store does not support it or denies the
   * permission, so that a retry is pointless.
   */
  public static boolean isRefusal(HoldfastException failure) {
    return failure.errorState() == ErrorState.NOT_SUPPORTED
        || failure.errorState() == ErrorState.PERMISSION_DENIED;
  }

  /** Waits up to half a second for report writes that are already queued. */
  public void flush() {
    writer.flush();
  }

  /** Stops reporting, and leaves the report until its lease expires. */
  public void abandon() {
    errors.stop();
    writer.abandon();
  }

  /** Writes the report again: a restored store has an older one, or none. */
  public void storeReplaced() {
    writer.execute(() -> written = Optional.empty());
    writer.hurry(this::turn, this::failed);
  }

  /**
   * Returns the content of the next report. The revision is read first, so that the outcome is
   * never older than it.
   */
  private Optional<Content> content() {
    Optional<Running> seen = running;
    if (settled.getAsBoolean()) {
      lastSettled = seen.map(this::state);
    }
    return lastSettled.map(state -> new Content(state, participation, errors.json()));
  }

  private State state(Running seen) {
    Applied last = applied;
    List<Evidence> recent = evidence.get().ofRecentChanges();
    return new State(
        last.heldAt().orElse(seen),
        seen.revision(),
        last.outcome(),
        recent,
        given.get().flatMap(values -> survey.of(values, last.outcome(), recent, evidence.get())),
        startFallback.get());
  }

  private void turn() {
    if (written
        .flatMap(any -> given.get())
        .filter(values -> readOnce.catchUp(values, evidence.get()))
        .isPresent()) {
      written = Optional.empty();
    }
    Optional<Content> now = writes.isRuledOut(ConfigSetting.REPORT) ? Optional.empty() : content();
    if (now.isPresent()
        && writes.applies(ConfigSetting.REPORT)
        && !(writer.hasLease() && written.filter(last -> suffices(last, now.get())).isPresent())) {
      written = Optional.empty();
      write(json(now.get()));
      written = now;
      warned = false;
    }
  }

  /**
   * Returns whether writing a new report can be skipped: nothing has changed, or the random delay
   * of reports is still running. What a rollout waits for is never delayed.
   */
  private boolean suffices(Content last, Content now) {
    return last.equals(now)
        || (delay.remainingNanos() > 0
            && last.participation().equals(now.participation())
            && last.errors().equals(now.errors()));
  }

  private void write(String json) {
    long id = writer.leaseId();
    try {
      connection.put(PutRequest.of(folder() + Long.toHexString(id), json).withLease(id));
      wroteUnconfined = !confined;
    } catch (HoldfastException failure) {
      if (confined || failure.errorState() != ErrorState.PERMISSION_DENIED) {
        throw failure;
      }
      confined = true;
      if (wroteUnconfined) {
        // Switch to a new lease before retrying under another key. An earlier report attached the
        // key that was just denied to the old lease, and using a lease requires permission on all
        // of its keys.
        writer.abandonLease();
      }
      write(json);
    }
  }

  private String folder() {
    return confined
        ? ReportKey.prefixOf(names.application(), layers.profiles())
        : ReportKey.prefixOf(names.application());
  }

  private void failed(HoldfastException failure) {
    if (failure.errorState() == ErrorState.LEASE_LOST) {
      writer.abandonLease();
    }
    if (!writes.handlesDenial(failure, folder()) && !warned) {
      LOG.log(
          System.Logger.Level.WARNING,
          "this instance cannot report its revision under {0}; retrying, its configuration"
              + " is not affected: {1}",
          folder(),
          failure.getMessage());
    }
    warned = true;
  }

  private String json(Content content) {
    State now = content.state();
    Map<String, Object> json = JsonText.object("format", 1, "instance", instanceName());
    json.put("revision", now.running().revision());
    json.put("startRevision", startRevision);
    json.put("since", now.running().since());
    json.put("prefixes", prefixes());
    if (layers.dialect() != Dialect.SMALLRYE) {
      json.put("dialect", layers.dialect().toString());
    }
    putArray(json, "rejected", now.outcome().published().entrySet(), InstanceReport::rejection);
    putArray(json, "restartRequired", now.outcome().restartRequired(), InstanceReport::shortened);
    now.states()
        .flatMap(started -> given.get())
        .map(values -> readOnce.of(values, evidence.get()))
        .filter(found -> !found.isEmpty())
        .ifPresent(found -> json.put("readOnce", found));
    putArray(json, "startFallback", now.startFallback(), InstanceReport::shortened);
    if (!now.evidence().isEmpty()) {
      putEvidence(json, now.evidence());
    }
    now.states().ifPresent(states -> json.put("states", states.json(now.seen())));
    content.participation().id().ifPresent(id -> json.put("id", id));
    Phase phase = content.participation().phase();
    if (phase != Phase.RUNNING) {
      json.put(phase == Phase.STARTING ? "starting" : "stopping", true);
    }
    if (!names.labels().isEmpty()) {
      json.put("labels", names.labels());
    }
    putArray(json, "rollouts", content.participation().results(), InstanceReport::result);
    content.participation().id().ifPresent(id -> json.put("errors", content.errors()));
    content.participation().restart().ifPresent(answer -> json.put("restart", restart(answer)));
    return JsonText.of(json);
  }

  private static Object restart(RestartConsent.Answer answer) {
    return answer.equals(RestartConsent.Answer.NONE)
        ? Map.of()
        : JsonText.object(
            "run",
            answer.run(),
            "check",
            answer.check(),
            "ready",
            answer.ready(),
            "consent",
            answer.consent());
  }

  private String instanceName() {
    return names.instance().orElseGet(InstanceName::ofProcess);
  }

  private List<String> prefixes() {
    return writes.layers().prefixes().stream().map(Bytes::asUtf8).toList();
  }

  private static Object result(RunResult result) {
    Map<String, Object> json =
        JsonText.object(
            "run", result.run(),
            "check", result.check(),
            "ready", result.ready(),
            "notReady", result.notReady().map(InstanceReport::shortened).orElse(null),
            "unaffected", result.unaffected() ? true : null,
            "failure", result.failure().map(InstanceReport::shortened).orElse(null));
    putEvidence(json, result.evidence());
    return json;
  }

  /**
   * Adds the states of as many properties as fit in the report, and counts the rest by state.
   * Applied properties are omitted first.
   */
  private static void putEvidence(Map<String, Object> json, List<Evidence> all) {
    List<Object> entries = new ArrayList<>();
    Map<String, Integer> omitted = new TreeMap<>();
    long bytes = 0;
    for (Evidence one : all.stream().sorted(MOST_IMPORTANT_FIRST).toList()) {
      Object entry =
          JsonText.object(
              "property", shortened(one.property()),
              "state", one.state().label(),
              "detail", one.detail().isEmpty() ? null : shortened(one.detail()));
      bytes += JsonText.of(entry).getBytes(StandardCharsets.UTF_8).length + 1;
      if (bytes <= EVIDENCE_BYTES_MAX) {
        entries.add(entry);
      } else {
        omitted.merge(one.state().label(), 1, Integer::sum);
      }
    }
    json.put("evidence", entries);
    if (!omitted.isEmpty()) {
      json.put("omitted", omitted);
    }
  }

  /** Adds a JSON array of at most {@code ENTRIES_MAX} elements, unless there are none. */
  private static <T> void putArray(
      Map<String, Object> json, String name, Collection<T> entries, Function<T, Object> element) {
    if (!entries.isEmpty()) {
      json.put(name, entries.stream().limit(ENTRIES_MAX).map(element).toList());
    }
  }

  private static Object rejection(Map.Entry<String, String> entry) {
    return JsonText.object(
        "target", shortened(entry.getKey()), "reason", shortened(entry.getValue()));
  }

  static String shortened(String text) {
    return text.codePointCount(0, text.length()) <= TEXT_MAX
        ? text
        : text.substring(0, text.offsetByCodePoints(0, TEXT_MAX)) + "...";
  }

  /** Deletes the report if the store responds at once; otherwise it expires with its lease. */
  @Override
  public void close() {
    errors.stop();
    writer.close();
  }
}
