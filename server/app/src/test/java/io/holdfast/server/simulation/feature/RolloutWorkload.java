package io.holdfast.server.simulation.feature;

import io.holdfast.formats.rollout.Assignment;
import io.holdfast.server.apply.Command;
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
import io.holdfast.server.configuration.check.usecase.SchemaUseCases;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.member.Member;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.KeyValue;
import io.holdfast.server.mvcc.RangeQuery;
import io.holdfast.server.mvcc.RangeResult;
import io.holdfast.server.service.Requester;
import io.holdfast.server.service.Response;
import io.holdfast.server.simulation.Cluster;
import io.holdfast.server.simulation.SimulationFailure;
import io.holdfast.server.simulation.Timeline;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * An application with a schema, an approval rule and two instances. Each draft sets two encrypted
 * keys to its own number, so the history shows which drafts were written.
 */
final class RolloutWorkload {
  private static final String TARGET = "secret0/shop/";
  private static final List<Key> KEYS = List.of(Key.of(TARGET + "a"), Key.of(TARGET + "b"));
  private static final List<String> INSTANCES = List.of("a1", "a2");
  private static final String SCHEMA = "a schema holds on every member";
  private static final String APPROVAL = "protected keys change only through approved drafts";
  private static final String CANARY = "a draft is written only after every stage has succeeded";
  private static final String ATOMIC = "a draft is written whole, once, and only if it completes";
  private static final int END_SECONDS_MAX = 180;

  private final Timeline timeline;
  private final Rules rules;
  private final Coverage coverage;
  private final SplittableRandom random;
  private final Requests requests;
  private final List<Attempt> attempts = new ArrayList<>();
  private final Map<String, String> reported = new HashMap<>();
  private boolean stopped;
  private boolean ended;

  /** What is done with a draft. */
  private enum Plan {
    HEALTHY,
    FAILING,
    ABORTED,
    AT_ONCE,
    UNAPPROVED
  }

  private static final class Attempt {
    final Name name;
    final Plan plan;
    final Set<String> triedBy = new HashSet<>();
    boolean started;
    boolean aborted;

    Attempt(int number, Plan plan) {
      this.name = new Name(Integer.toString(number), "");
      this.plan = plan;
    }

    @Override
    public String toString() {
      return plan + " draft " + name.name() + ", tried by " + triedBy;
    }
  }

  RolloutWorkload(Cluster cluster, Rules rules, Coverage coverage, SplittableRandom random) {
    this.timeline = cluster.timeline();
    this.rules = rules;
    this.coverage = coverage;
    this.random = random;
    this.requests = new Requests(cluster, random.split());
  }

  void setUp() {
    Caller root = rules.as("root");
    rules.insist(
        member ->
            member
                .extensions()
                .get(SchemaUseCases.class)
                .set(root, TARGET, Optional.of(bytes("type: integer")), Optional.empty()));
    rules.insist(member -> rollouts(member).setRule(root, new ApprovalRule(TARGET, "")));
  }

  void start() {
    draft();
    report();
  }

  void stop() {
    stopped = true;
  }

  private void draft() {
    if (stopped) {
      return;
    }
    // Few enough that the records of all rollouts are kept.
    timeline.after(random.nextLong(3 * Timeline.SECOND, 8 * Timeline.SECOND), this::draft);
    refused(
        member -> create(member, "invalid"),
        SCHEMA,
        EtcdError.SCHEMA_VIOLATION,
        Coverage.Event.SCHEMA_ENFORCED);
    refused(
        member ->
            member
                .keyValues()
                .as(rules.as(Rules.USER))
                .put(Command.Put.of(KEYS.get(0), bytes("-1"))),
        APPROVAL,
        EtcdError.APPROVAL_REQUIRED,
        Coverage.Event.DIRECT_WRITE_REFUSED);
    Attempt attempt =
        new Attempt(attempts.size(), Plan.values()[random.nextInt(Plan.values().length)]);
    attempts.add(attempt);
    send(
        member -> create(member, attempt.name.name()),
        created -> approve(attempt, created.draftId()));
  }

  private CompletionStage<Response<Status>> create(Member member, String name) {
    Optional<Value> value = Optional.of(Value.of(bytes(name), new byte[0]));
    List<Change> changes =
        KEYS.stream()
            .map(key -> new Change(key, Optional.empty(), value, OptionalLong.empty()))
            .toList();
    return rollouts(member)
        .create(
            as(Rules.USER), new NewDraft(name, TARGET, "", false), new ChangeSet(0, 0, changes));
  }

  private void approve(Attempt attempt, String id) {
    List<Stage> stages = attempt.plan == Plan.AT_ONCE ? List.of() : Stage.parse("1,100%", 200);
    Function<Member, CompletionStage<Response<Status>>> start =
        member -> rollouts(member).start(as(Rules.USER), attempt.name, stages, 10_000);
    if (attempt.plan == Plan.UNAPPROVED) {
      refused(
          start, APPROVAL, EtcdError.APPROVAL_REQUIRED, Coverage.Event.UNAPPROVED_START_REFUSED);
    } else {
      send(
          member -> rollouts(member).approve(as("root"), new Name(attempt.name.name(), id)),
          approved -> send(start, running -> started(attempt)));
    }
  }

  private void started(Attempt attempt) {
    attempt.started = true;
    if (attempt.plan == Plan.ABORTED) {
      timeline.after(
          random.nextLong(3 * Timeline.SECOND),
          () ->
              send(
                  member -> rollouts(member).abort(as(Rules.USER), attempt.name.name(), "", ""),
                  done -> attempt.aborted = true));
    }
  }

  private CompletionStage<Response<RangeResult>> assignments(Member member) {
    return member
        .keyValues()
        .as(rules.as(Rules.USER))
        .range(RangeQuery.of(KeyRange.prefix(Assignment.PREFIX)), false);
  }

  private void report() {
    if (!ended) {
      timeline.after(500 * Timeline.MILLI, this::report);
      send(this::assignments, found -> INSTANCES.forEach(id -> report(id, found.keyValues())));
    }
  }

  private void report(String id, List<KeyValue> assignments) {
    List<String> trials = new ArrayList<>();
    for (KeyValue pair : assignments) {
      Assignment one = Assignment.parse(text(pair.key()), text(pair.value())).orElseThrow();
      if (one.instance().equals(id)) {
        Attempt attempt = attempts.get(Integer.parseInt(one.name()));
        attempt.triedBy.add(id);
        boolean fails = attempt.plan == Plan.FAILING;
        require(attempt.plan != Plan.UNAPPROVED, APPROVAL, attempt);
        require(!fails || attempt.triedBy.size() == 1, "a failure stays in its stage", attempt);
        trials.add(
            "{'run':'%s','check':%s,'ready':true,'failure':'%s'}"
                .formatted(one.run(), one.check(), fails ? "rejected" : ""));
      }
    }
    String report =
        "{'format':1,'id':'%s','instance':'%s','prefixes':['%s'],'rollouts':%s}"
            .formatted(id, id, TARGET, trials)
            .replace('\'', '"');
    if (!report.equals(reported.get(id))) {
      Command.Put put = Command.Put.of(Key.of(RolloutKeys.INSTANCES + "shop/" + id), bytes(report));
      send(
          member -> member.keyValues().as(rules.as(Rules.USER)).put(put),
          done -> reported.put(id, report));
    }
  }

  /** Waits for the last rollout, and compares all of them with the history of the keys. */
  void check() {
    Map<String, Rollout.State> states = states();
    for (int second = 0; states.containsValue(Rollout.State.ACTIVE); second++) {
      require(second < END_SECONDS_MAX, "every rollout ends in a healed cluster", states);
      timeline.runUntil(timeline.now() + Timeline.SECOND);
      states = states();
    }
    ended = true;
    List<KeyValue> left = rules.insist(this::assignments).body().keyValues();
    require(left.isEmpty(), "no instance keeps the draft of an ended rollout", left);
    Set<String> written = written();
    for (Attempt attempt : attempts) {
      Rollout.State state = states.getOrDefault(attempt.name.name(), Rollout.State.DRAFT);
      boolean completed = state == Rollout.State.COMPLETED;
      require(written.remove(attempt.name.name()) == completed, ATOMIC, attempt);
      require(!attempt.started || state != Rollout.State.DRAFT, "no start is lost", attempt);
      require(!attempt.aborted || !completed, "no abort is lost", attempt);
      require(attempt.plan != Plan.UNAPPROVED || state == Rollout.State.DRAFT, APPROVAL, attempt);
      if (completed && attempt.plan != Plan.AT_ONCE) {
        require(
            attempt.plan != Plan.FAILING && attempt.triedBy.containsAll(INSTANCES),
            CANARY,
            attempt);
        coverage.count(Coverage.Event.ROLLOUT_COMPLETED);
      } else if (state == Rollout.State.ROLLED_BACK) {
        coverage.count(
            attempt.aborted ? Coverage.Event.ROLLOUT_ABORTED : Coverage.Event.ROLLED_BACK);
      }
    }
    require(written.isEmpty(), APPROVAL, written);
  }

  private Map<String, Rollout.State> states() {
    return rules
        .insist(member -> rollouts(member).list(Requester.of(rules.as("root")), TARGET, false))
        .body()
        .stream()
        .map(Status::rollout)
        .collect(Collectors.toMap(Rollout::name, Rollout::state));
  }

  private Set<String> written() {
    Set<String> written = new HashSet<>();
    for (List<KeyValue> keys = at(0); !keys.isEmpty(); keys = at(keys.get(0).modRevision() - 1)) {
      require(
          keys.size() == 2
              && keys.get(0).modRevision() == keys.get(1).modRevision()
              && Arrays.equals(keys.get(0).value(), keys.get(1).value())
              && written.add(text(keys.get(0).value())),
          ATOMIC,
          keys);
    }
    return written;
  }

  private List<KeyValue> at(long revision) {
    RangeQuery query = RangeQuery.builder(KeyRange.prefix(TARGET)).revision(revision).build();
    return rules
        .insist(member -> member.keyValues().as(Caller.CLUSTER).range(query, false))
        .body()
        .keyValues();
  }

  /** A request that fails may or may not have taken effect; the checks allow both. */
  private <T> void send(Function<Member, CompletionStage<Response<T>>> request, Consumer<T> then) {
    requests.send(
        request,
        (response, failure) -> {
          if (failure == null) {
            then.accept(response.body());
          }
        });
  }

  private <T> void refused(
      Function<Member, CompletionStage<Response<T>>> request,
      String property,
      EtcdError expected,
      Coverage.Event event) {
    requests.send(
        request,
        (response, failure) -> {
          require(failure != null, property, "a member did not respond with " + expected);
          if (failure instanceof StoreException refusal && refusal.error() == expected) {
            coverage.count(event);
          }
        });
  }

  private Requester as(String user) {
    return Requester.of(rules.as(user));
  }

  private static void require(boolean holds, String property, Object detail) {
    if (!holds) {
      throw new SimulationFailure(property, detail.toString());
    }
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
