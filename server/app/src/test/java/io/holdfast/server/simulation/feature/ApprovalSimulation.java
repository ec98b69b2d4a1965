package io.holdfast.server.simulation.feature;

import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.rollout.Assignment;
import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.Operation;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.configuration.change.ApprovalRule;
import io.holdfast.server.configuration.change.Change;
import io.holdfast.server.configuration.change.Rollout;
import io.holdfast.server.configuration.change.RolloutKeys;
import io.holdfast.server.configuration.change.Value;
import io.holdfast.server.configuration.change.machine.Stage;
import io.holdfast.server.configuration.change.usecase.RolloutUseCases;
import io.holdfast.server.configuration.change.usecase.RolloutUseCases.ChangeSet;
import io.holdfast.server.configuration.change.usecase.RolloutUseCases.Name;
import io.holdfast.server.configuration.change.usecase.RolloutUseCases.NewDraft;
import io.holdfast.server.configuration.change.usecase.Status;
import io.holdfast.server.configuration.model.LayerRecord;
import io.holdfast.server.configuration.model.NamedLayers;
import io.holdfast.server.error.Causes;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StatusCode;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.member.Member;
import io.holdfast.server.member.config.MemberConfig;
import io.holdfast.server.member.replica.StoreView;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.KeyValue;
import io.holdfast.server.mvcc.RangeQuery;
import io.holdfast.server.mvcc.RangeResult;
import io.holdfast.server.service.Requester;
import io.holdfast.server.service.Response;
import io.holdfast.server.simulation.Cluster;
import io.holdfast.server.simulation.Nemesis;
import io.holdfast.server.simulation.Process;
import io.holdfast.server.simulation.Settings;
import io.holdfast.server.simulation.SimulationFailure;
import io.holdfast.server.simulation.Timeline;
import io.holdfast.server.simulation.Weather;
import io.holdfast.server.simulation.feature.ApprovalHistory.Proposal;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Editors, an approver and one instance of {@code prod} on three members. The editors write the
 * layers at random, and also just when a draft is approved or started, through another member. The
 * shared layers have rules of their own in only half of the seeds, and a quarter have faults.
 */
final class ApprovalSimulation implements Cluster.Extension {
  private static final long SECONDS = 40;
  private static final long LEASE_SECONDS = 2;
  private static final String STAY_ALLOWED = "writes that no rule covers stay allowed";

  /** What a run must reach now and then. */
  enum Event {
    PROTECTED_DRAFT_WRITTEN,
    REVIEW_OUTDATED,
    START_REFUSED,
    START_WAITS_FOR_OTHER_ROLLOUT,
    ROLLED_BACK_BY_WRITE,
    UNPROTECTED_LAYER_WRITTEN,
    UNPROTECTED_LAYER_REFUSED
  }

  record EmptyStore(long revision) implements StoreView {
    @Override
    public void forEach(KeyRange range, boolean withValues, Consumer<KeyValue> visitor) {}
  }

  private final long seed;
  private final SplittableRandom random;
  private final Timeline timeline = new Timeline();
  private final Cluster cluster;
  private final Nemesis nemesis;
  private final Rules rules;
  private final Requests requests;
  private final boolean protectsShared;
  private final List<Proposal> proposals = new ArrayList<>();
  private final Set<Event> events = EnumSet.noneOf(Event.class);
  private int drafts;
  private long rulesRevision;
  private long leases;
  private String reported = "";
  private boolean stopped;

  ApprovalSimulation(long seed) {
    this.seed = seed;
    Settings settings = Settings.of(seed, Weather.featureStorm());
    random = new SplittableRandom(seed ^ 0x3C6EF372FE94F82BL);
    cluster = new Cluster(timeline, settings, random.split());
    nemesis = new Nemesis(cluster, settings, random.split());
    rules = new Rules(cluster, new Coverage(), random.split());
    requests = new Requests(cluster, random.split());
    protectsShared = seed % 2 == 0;
  }

  @Override
  public void configure(Process process, MemberConfig.Builder config) {
    config.encryptionKeys(rules.keys());
  }

  /** Throws AssertionError when a property is violated. */
  Set<Event> run() {
    try {
      cluster.extend(this);
      cluster.machines().forEach(cluster::start);
      setUp();
      every(100, this::report);
      every(600, this::edit);
      every(1_500, this::propose);
      if (seed % 8 >= 6) {
        nemesis.start();
      }
      timeline.runUntil(timeline.now() + SECONDS * Timeline.SECOND);
      nemesis.stopAndMend();
      stopped = true;
      timeline.runUntil(timeline.now() + 10 * Timeline.SECOND);
      check();
    } catch (AssertionError | RuntimeException e) {
      throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
    }
    return events;
  }

  private void setUp() {
    rules.setUp();
    for (int key = 0; key < 18; key++) {
      Command.Txn write = anyWrite(LayerModel.LAYERS.get(key % LayerModel.LAYERS.size()), 0);
      rules.insist(member -> member.keyValues().as(Caller.CLUSTER).txn(write));
    }
    // Root may write the records directly while the store has no rule.
    ApplicationKeys shop = ApplicationKeys.of(LayerModel.BASE);
    List<Operation> list =
        new NamedLayers(new EmptyStore(0))
            .replacing(shop, LayerRecord.NONE.using(List.of("kafka")).granting(List.of("kafka")));
    rules.insist(
        member ->
            member.keyValues().as(Caller.CLUSTER).txn(new Command.Txn(List.of(), list, List.of())));
    List<String> prefixes =
        protectsShared
            ? List.of(LayerModel.PROD, LayerModel.NAMED_PROD, LayerModel.SHARED_PROD)
            : List.of(LayerModel.PROD);
    for (String prefix : prefixes) {
      rulesRevision =
          rules
              .insist(
                  member ->
                      rollouts(member).setRule(rules.as("root"), new ApprovalRule(prefix, "")))
              .header()
              .revision();
    }
  }

  private void every(long averageMillis, Runnable action) {
    within(
        2 * averageMillis,
        () -> {
          action.run();
          every(averageMillis, action);
        });
  }

  private void within(long millis, Runnable action) {
    timeline.after(
        random.nextLong(millis * Timeline.MILLI),
        () -> {
          if (!stopped) {
            action.run();
          }
        });
  }

  @SafeVarargs
  private <T> T any(T... choices) {
    return choices[random.nextInt(choices.length)];
  }

  private Command.Txn anyWrite(String layer, long leaseId) {
    Map.Entry<String, Optional<String>> change = LayerModel.anyChange(random, layer);
    Key key = Key.of(change.getKey());
    Operation write =
        change.getValue().isPresent()
            ? new Command.Put(key, bytes(change.getValue().get()), leaseId, false, false, false)
            : new Command.DeleteRange(KeyRange.single(key), false);
    return new Command.Txn(List.of(), List.of(write), List.of());
  }

  private void edit() {
    if (random.nextInt(6) > 0) {
      edit(0);
      return;
    }
    long leaseId = ++leases;
    send(
        member -> member.leases().as(rules.as(Rules.USER)).grant(leaseId, LEASE_SECONDS),
        granted -> edit(leaseId));
  }

  private void edit(long leaseId) {
    String layer =
        any(
            LayerModel.BASE,
            LayerModel.NAMED,
            LayerModel.NAMED_PROD,
            LayerModel.SHARED,
            LayerModel.SHARED_PROD,
            LayerModel.DEV);
    edit(layer, anyWrite(layer, leaseId));
  }

  private void editBaseOf(String drafted) {
    Key key = Key.of(LayerModel.BASE + drafted.substring(drafted.lastIndexOf('/') + 1));
    if (!drafted.endsWith(".properties") && random.nextBoolean()) {
      edit(
          LayerModel.BASE,
          new Command.Txn(List.of(), List.of(Command.Put.of(key, bytes("9"))), List.of()));
    }
  }

  private void edit(String layer, Command.Txn write) {
    boolean nearRule = !layer.equals(LayerModel.DEV);
    boolean unprotected = !protectsShared && !layer.startsWith("config/shop");
    requests.send(
        member -> member.keyValues().as(rules.as(Rules.USER)).txn(write),
        (response, failure) -> {
          Optional<EtcdError> refusal = errorOf(failure).filter(one -> !isOutage(one));
          if (refusal.filter(one -> !nearRule || one != EtcdError.APPROVAL_REQUIRED).isPresent()) {
            throw new SimulationFailure(STAY_ALLOWED, layer + ": " + failure.getMessage());
          }
          if (unprotected && failure == null) {
            events.add(Event.UNPROTECTED_LAYER_WRITTEN);
          } else if (unprotected && refusal.isPresent()) {
            events.add(Event.UNPROTECTED_LAYER_REFUSED);
          }
        });
  }

  private void propose() {
    String target =
        any(LayerModel.BASE, LayerModel.BASE, LayerModel.BASE, LayerModel.NAMED, LayerModel.SHARED);
    String prod = ApplicationKeys.of(target).layer("prod");
    Map<String, Optional<String>> wanted = new TreeMap<>();
    for (int count = random.nextInt(1, 3); count > 0; count--) {
      String layer = any(prod, prod, target);
      Map.Entry<String, Optional<String>> change = LayerModel.anyChange(random, layer);
      wanted.put(change.getKey(), change.getValue());
    }
    List<Change> changes = wanted.entrySet().stream().map(ApprovalSimulation::change).toList();
    Name name = new Name("draft" + drafts++, "");
    NewDraft draft = new NewDraft(name.name(), target, "", false);
    send(
        member -> rollouts(member).create(as(Rules.USER), draft, new ChangeSet(0, 0, changes)),
        created ->
            // A draft leaves out the changes that the keys already have.
            send(
                member -> rollouts(member).diff(as(Rules.USER), name, 0),
                diff -> created(name, diff.body(), created.body().review().needsApproval())));
  }

  private void created(Name name, RolloutUseCases.Diff diff, boolean needsApproval) {
    Map<String, Optional<String>> changes = new TreeMap<>();
    for (RolloutUseCases.KeyDiff one : diff.keys()) {
      changes.put(
          one.change().key().toString(),
          one.change().after().map(value -> value.bytes().toString()));
    }
    Proposal proposal = new Proposal(name.name(), diff.draftId(), changes, needsApproval);
    proposals.add(proposal);
    within(1_000, needsApproval ? () -> review(proposal) : () -> start(proposal));
  }

  private void review(Proposal draft) {
    send(
        member -> rollouts(member).get(as("root"), new Name(draft.name, "")),
        seen ->
            within(1_000, () -> approve(draft, seen.body().draftId(), seen.header().revision())));
  }

  private void approve(Proposal draft, String id, Long seenRevision) {
    within(20, this::edit);
    draft.reviewed.add(seenRevision);
    requests.send(
        member -> rollouts(member).approve(as("root"), new Name(draft.name, id)),
        (response, failure) -> {
          if (failure == null) {
            within(1_500, () -> start(draft));
          } else if (says(failure, "review it again")) {
            draft.reviewed.remove(seenRevision);
            events.add(Event.REVIEW_OUTDATED);
            review(draft);
          }
        });
  }

  private void start(Proposal draft) {
    within(5, this::edit);
    within(30, this::edit);
    draft.changes.keySet().forEach(key -> within(30, () -> editBaseOf(key)));
    List<Stage> stages = random.nextInt(3) == 0 ? List.of() : Stage.parse("100%", 2_000);
    requests.send(
        member -> rollouts(member).start(as(Rules.USER), new Name(draft.name, ""), stages, 10_000),
        (response, failure) -> {
          if (says(failure, "has ended, because other changes")) {
            draft.endedByOtherChanges = true;
            events.add(Event.START_REFUSED);
            review(draft);
          } else if (says(failure, "start it when that has ended")) {
            events.add(Event.START_WAITS_FOR_OTHER_ROLLOUT);
            within(3_000, () -> start(draft));
          }
        });
  }

  private void report() {
    send(member -> range(member, KeyRange.prefix(Assignment.PREFIX), 0), this::report);
  }

  private void report(Response<RangeResult> assignments) {
    List<String> trials = new ArrayList<>();
    for (KeyValue pair : assignments.body().keyValues()) {
      Assignment.parse(text(pair.key()), text(pair.value()))
          .ifPresent(
              one ->
                  trials.add(
                      "{'run':'%s','check':%s,'ready':true}".formatted(one.run(), one.check())));
    }
    String layers = LayerModel.LAYERS.stream().collect(Collectors.joining("','", "['", "']"));
    String report =
        "{'format':1,'id':'a1','instance':'a1','prefixes':%s,'rollouts':%s}"
            .formatted(layers, trials)
            .replace('\'', '"');
    if (!report.equals(reported)) {
      Command.Put put = Command.Put.of(Key.of(RolloutKeys.INSTANCES + "shop/a1"), bytes(report));
      send(
          member -> member.keyValues().as(rules.as(Rules.USER)).put(put),
          done -> reported = report);
    }
  }

  private void check() {
    ApprovalHistory history = new ApprovalHistory(proposals);
    long last = rules.insist(member -> range(member, KeyRange.all(), 0)).header().revision();
    for (long revision = 1; revision <= last; revision++) {
      long wanted = revision;
      history.add(rules.insist(member -> range(member, KeyRange.all(), wanted)).body().keyValues());
    }
    if (history.check(rulesRevision) > 0) {
      events.add(Event.PROTECTED_DRAFT_WRITTEN);
    }
    if (rules.insist(member -> rollouts(member).list(as("root"), "", false)).body().stream()
        .map(Status::rollout)
        .map(Rollout::reason)
        .anyMatch(reason -> reason.contains("altered its approved effect"))) {
      events.add(Event.ROLLED_BACK_BY_WRITE);
    }
  }

  private static CompletionStage<Response<RangeResult>> range(
      Member member, KeyRange keys, long revision) {
    return member
        .keyValues()
        .as(Caller.CLUSTER)
        .range(RangeQuery.builder(keys).revision(revision).build(), false);
  }

  /** A request that fails may or may not have taken effect; the checks allow both. */
  private <T> void send(
      Function<Member, CompletionStage<Response<T>>> request, Consumer<Response<T>> then) {
    requests.send(
        request,
        (response, failure) -> {
          if (failure == null) {
            then.accept(response);
          }
        });
  }

  private static Optional<EtcdError> errorOf(Throwable failure) {
    return failure != null && Causes.unwrap(failure) instanceof StoreException refusal
        ? Optional.of(refusal.error())
        : Optional.empty();
  }

  /** Messages are lost in any run, so a member can lag, and a lease can expire before its put. */
  private static boolean isOutage(EtcdError error) {
    return error.code() == StatusCode.UNAVAILABLE || error == EtcdError.LEASE_NOT_FOUND;
  }

  private static boolean says(Throwable failure, String text) {
    return errorOf(failure).isPresent() && failure.getMessage().contains(text);
  }

  private static Change change(Map.Entry<String, Optional<String>> change) {
    return new Change(
        Key.of(change.getKey()),
        Optional.empty(),
        change.getValue().map(value -> Value.of(bytes(value), new byte[0])),
        OptionalLong.empty());
  }

  private Requester as(String user) {
    return Requester.of(rules.as(user));
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.UTF_8);
  }

  private static RolloutUseCases rollouts(Member member) {
    return member.extensions().get(RolloutUseCases.class);
  }
}
