package io.holdfast.server.simulation.feature;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.Operation;
import io.holdfast.server.auth.AccessKind;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.auth.Permission;
import io.holdfast.server.configuration.change.ApprovalRule;
import io.holdfast.server.configuration.change.Change;
import io.holdfast.server.configuration.change.Deadline;
import io.holdfast.server.configuration.change.Event;
import io.holdfast.server.configuration.change.Purpose;
import io.holdfast.server.configuration.change.Rollout;
import io.holdfast.server.configuration.change.Value;
import io.holdfast.server.configuration.change.machine.Run;
import io.holdfast.server.configuration.change.machine.Stage;
import io.holdfast.server.configuration.change.usecase.Actions.Action;
import io.holdfast.server.configuration.change.usecase.RolloutUseCases;
import io.holdfast.server.configuration.change.usecase.RolloutUseCases.ChangeSet;
import io.holdfast.server.configuration.change.usecase.RolloutUseCases.Name;
import io.holdfast.server.configuration.change.usecase.RolloutUseCases.NewDraft;
import io.holdfast.server.configuration.change.usecase.RolloutUseCases.RevertRestarts;
import io.holdfast.server.configuration.change.usecase.Status;
import io.holdfast.server.configuration.change.usecase.StatusText;
import io.holdfast.server.configuration.change.usecase.Uptake.Gap;
import io.holdfast.server.configuration.model.LayerRecord;
import io.holdfast.server.configuration.model.NamedLayers;
import io.holdfast.server.error.IndeterminateException;
import io.holdfast.server.error.StatusCode;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.member.Member;
import io.holdfast.server.member.config.MemberConfig;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.KeyValue;
import io.holdfast.server.service.Exemption;
import io.holdfast.server.service.Requester;
import io.holdfast.server.service.Response;
import io.holdfast.server.simulation.Cluster;
import io.holdfast.server.simulation.Process;
import io.holdfast.server.simulation.Settings;
import io.holdfast.server.simulation.Timeline;
import io.holdfast.server.simulation.Weather;
import io.holdfast.server.undo.Annotation;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Users propose every kind of change, and act on what the status offers them, while instances
 * override, freeze and restart. One request is made at a time, but the leader acts on its own.
 */
final class ChangeSimulation implements Cluster.Extension {
  private static final int STEPS = 60;
  private static final ApplicationKeys SHOP = ModelInstance.SHOP;
  private static final List<String> USERS = List.of("ann", "bob", "cy", "root", "viewer");

  /**
   * These write two revisions. Any further one is a step of the leader, which has overtaken them.
   */
  private static final Set<Action> CREATE_AND_START =
      Set.of(Action.REVERT, Action.FORCE_REVERT, Action.CANCEL_DEADLINE);

  private final long seed;
  private final SplittableRandom random;
  private final Timeline timeline = new Timeline();
  private final Cluster cluster;
  private final Rules rules;
  private final Requests requests;
  private final List<ModelInstance> instances = new ArrayList<>();
  private final Set<String> reached = new TreeSet<>();
  private long authRevision;
  private int numbers;

  ChangeSimulation(long seed) {
    this.seed = seed;
    random = new SplittableRandom(seed);
    cluster = new Cluster(timeline, Settings.of(seed, Weather.featureStorm()), random.split());
    rules = new Rules(cluster, new Coverage(), random.split());
    requests = new Requests(cluster, random.split());
  }

  @Override
  public void configure(Process process, MemberConfig.Builder config) {
    config.encryptionKeys(rules.keys());
  }

  /** Returns the actions, events and gaps that it has reached. */
  Set<String> run() {
    try {
      cluster.extend(this);
      cluster.machines().forEach(cluster::start);
      setUp();
      for (int step = 0; step < STEPS; step++) {
        step();
        pass(random.nextInt(8) == 0 ? 12 : 2);
        checkStatuses();
      }
    } catch (AssertionError | RuntimeException e) {
      throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
    }
    return reached;
  }

  private void setUp() {
    rules.setUp();
    rules.insist(member -> member.auth().roleAdd(Caller.CLUSTER, "viewers"));
    rules.insist(
        member ->
            member
                .auth()
                .roleGrantPermission(
                    Caller.CLUSTER, "viewers", new Permission(KeyRange.all(), AccessKind.READ)));
    for (String user : List.of("ann", "bob", "cy", "viewer")) {
      rules.insist(member -> member.auth().userAdd(Caller.CLUSTER, user, "", true));
      rules.insist(
          member ->
              member
                  .auth()
                  .userGrantRole(
                      Caller.CLUSTER, user, user.equals("viewer") ? "viewers" : Rules.USER));
    }
    authRevision = rules.insist(member -> member.auth().status()).body().authRevision();
    List<Operation> keys =
        new ArrayList<>(
            new NamedLayers(new ApprovalSimulation.EmptyStore(0))
                .replacing(SHOP, LayerRecord.NONE.granting(List.of("kafka"))));
    List.of("shop/live", "shop/startup", "kafka/shared")
        .forEach(key -> keys.add(Command.Put.of(Key.of("config/" + key), Key.of("0").bytes())));
    rules.insist(
        member ->
            member.keyValues().as(Caller.CLUSTER).txn(new Command.Txn(List.of(), keys, List.of())));
    if (seed % 4 > 0) {
      ApprovalRule.Policy policy =
          new ApprovalRule.Policy(
              seed % 4 == 3 ? 2 : 1, seed % 4 == 2 ? Stage.parse("1@5s,100%", 0) : List.of());
      rules.insist(
          member ->
              rollouts(member)
                  .setRule(as("root").caller(), new ApprovalRule(SHOP.target(), "", policy)));
    }
    for (int number = 0; number < 3; number++) {
      instances.add(new ModelInstance(rules, number + 1, number == 0 && seed % 3 == 0));
    }
    pass(1);
  }

  private Requester as(String user) {
    return Requester.of(new Caller.SignedIn(user, authRevision));
  }

  private <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private void pass(int rounds) {
    for (int round = 0; round < rounds; round++) {
      timeline.runUntil(timeline.now() + 500 * Timeline.MILLI);
      instances.forEach(ModelInstance::follow);
    }
  }

  private void step() {
    List<Status> all = list();
    int choice = random.nextInt(10);
    if (choice == 0) {
      ModelInstance one = any(instances);
      instances.forEach(
          other -> other.frozen = other.equals(one) && !one.frozen && random.nextBoolean());
    } else if (choice < 6 && all.stream().anyMatch(ChangeSimulation::waitsForADeployment)) {
      any(instances.stream().filter(one -> !one.frozen).toList()).restart();
    } else if (all.isEmpty()
        || choice == 1
        || (choice < 4 && all.stream().noneMatch(one -> one.review().inInbox()))) {
      propose();
    } else {
      for (String user : List.of(any(USERS), any(USERS.subList(0, 3)))) {
        List<Status> now = list();
        if (!now.isEmpty()) {
          act(
              user,
              any(now.subList(0, Math.min(now.size(), random.nextInt(5) == 0 ? 8 : 2))).rollout());
        }
      }
    }
  }

  private static boolean waitsForADeployment(Status status) {
    Run run = status.rollout().run();
    return status.rollout().isActive() && run.options().restart() && run.chosen() == 0;
  }

  private void propose() {
    if (random.nextInt(5) == 0) {
      ApplicationKeys listed =
          SHOP.using(instances.get(1).uses().isEmpty() ? List.of("kafka") : List.of());
      attempt(
          member ->
              rollouts(member)
                  .shared()
                  .proposeList(as("ann"), listed)
                  .thenApply(done -> new Response<>(null, done)));
      return;
    }
    Change change =
        new Change(
            Key.of(SHOP.target() + any(List.of("live", "startup"))),
            Optional.empty(),
            Optional.of(Value.of(Key.of("" + ++numbers).bytes(), new byte[0])),
            OptionalLong.empty());
    NewDraft draft =
        new NewDraft(
            "d" + numbers,
            SHOP.target(),
            "",
            false,
            "",
            random.nextInt(3) == 0 ? Deadline.after(15_000) : Deadline.NONE);
    attempt(
        member -> rollouts(member).create(as("ann"), draft, new ChangeSet(0, 0, List.of(change))));
  }

  /** Returns the refusal, if there is one. */
  private <T> Optional<Throwable> attempt(Function<Member, CompletionStage<Response<T>>> request) {
    try {
      requests.await(cluster.anyMachine(random), request);
      return Optional.empty();
    } catch (CompletionException refused) {
      if (isLost(refused.getCause())) {
        timeline.runUntil(timeline.now() + 5 * Timeline.SECOND);
      }
      return Optional.of(refused.getCause());
    }
  }

  /** The network loses messages, which says nothing about the request. */
  private static boolean isLost(Throwable failure) {
    return failure instanceof IndeterminateException
        || (failure instanceof StoreException known
            && known.error().code() == StatusCode.UNAVAILABLE);
  }

  private List<Status> list() {
    return rules.insist(member -> rollouts(member).list(as("ann"), SHOP.target(), true)).body();
  }

  private Status get(String user, Rollout rollout) {
    return rules
        .insist(member -> rollouts(member).get(as(user), new Name(rollout.title(), "")))
        .body();
  }

  private long revision() {
    return rules.insist(member -> rollouts(member).rules(Caller.CLUSTER)).header().revision();
  }

  /**
   * Tries all actions that are not offered, and then one that is. A step of the leader may overtake
   * either.
   */
  private void act(String user, Rollout rollout) {
    long revision = revision();
    Status status = get(user, rollout);
    Set<Action> offered = status.actions().keySet();
    for (Action action : EnumSet.complementOf(EnumSet.of(Action.RESTART))) {
      if (!offered.contains(action)
          && !offered.contains(ordinary(action))
          && revision == revision()) {
        long before = eventsBy(user);
        boolean unchanged = revision == revision();
        AtomicLong written = new AtomicLong();
        if (unchanged
            && attempt(
                    member ->
                        request(member, user, action, status)
                            .thenApply(
                                done -> {
                                  written.set(done.header().revision() - revision);
                                  return done;
                                }))
                .isEmpty()
            && written.get() <= (CREATE_AND_START.contains(action) ? 2 : 1)) {
          assertEquals(
              before,
              eventsBy(user),
              () -> user + " was not offered " + action + " of " + describe(status));
          assertTrue(
              action != Action.DELETE,
              () -> user + " was not offered the deletion of " + describe(status));
        }
      }
    }
    List<Action> choices =
        offered.stream()
            .filter(
                one -> random.nextInt(4) == 0 || !(one == Action.DELETE || one == Action.REJECT))
            .toList();
    if (!choices.isEmpty() && revision == revision()) {
      Action action = any(choices);
      long before = eventsBy(user);
      Optional<Throwable> refusal = attempt(member -> request(member, user, action, status));
      assertTrue(
          refusal.isEmpty()
              || isLost(refusal.get())
              || (revision != revision() && before == eventsBy(user)),
          () -> user + " was offered " + action + " of " + describe(status) + ", but: " + refusal);
      reached.add(refusal.isEmpty() ? action.name() : "OVERTAKEN");
    }
  }

  private long eventsBy(String user) {
    return list().stream()
        .flatMap(one -> one.rollout().events().stream())
        .filter(one -> one.user().equals(user))
        .count();
  }

  /** An emergency or force is not needed where the ordinary request succeeds, but does no harm. */
  private static Action ordinary(Action action) {
    return Map.of(
            Action.EMERGENCY_START,
            Action.START,
            Action.EMERGENCY_PROMOTE,
            Action.PROMOTE,
            Action.FORCE_REVERT,
            Action.REVERT)
        .getOrDefault(action, action);
  }

  private CompletionStage<Response<Object>> request(
      Member member, String user, Action action, Status status) {
    RolloutUseCases rollouts = rollouts(member);
    Requester who = as(user);
    Requester urgent = who.with(Set.of(Exemption.EMERGENCY)).annotated(Annotation.of("outage"));
    Name name = new Name(status.rollout().title(), status.draftId());
    CompletionStage<? extends Response<?>> done =
        switch (action) {
          case APPROVE -> rollouts.approve(who, name);
          case REJECT -> rollouts.reject(who, name, "no");
          case START ->
              status.actions().containsKey(action)
                  ? start(rollouts, who, name, status)
                  : rollouts.start(who, name, List.of(), 0);
          case EMERGENCY_START -> rollouts.start(urgent, name, List.of(), 0);
          case PAUSE, RESUME -> rollouts.setPaused(who, name, action == Action.PAUSE);
          case PROMOTE -> rollouts.promote(who, name);
          case EMERGENCY_PROMOTE -> rollouts.promote(urgent, name);
          case ABORT -> rollouts.abort(who, name.name(), "", "");
          case RESTART -> rollouts.restart(who, SHOP.target(), 10_000, true);
          case REVERT, FORCE_REVERT ->
              rollouts.revert(
                  who, name.name(), action == Action.FORCE_REVERT, RevertRestarts.LIKE_ROLLOUT);
          case CANCEL_DEADLINE -> rollouts.cancelDeadline(who, name);
          case DELETE -> rollouts.delete(who, name);
        };
    return done.thenApply(response -> response.map(Object.class::cast));
  }

  /** Stages are the user's own choice, so they are refused beside another staged rollout. */
  private CompletionStage<Response<Status>> start(
      RolloutUseCases rollouts, Requester who, Name name, Status status) {
    if (status.rollout().is(Purpose.Kind.KEEP) || random.nextInt(3) == 0) {
      return rollouts.start(who, name, List.of(), 0);
    }
    Run.Options options =
        random.nextBoolean()
            ? Run.Options.NONE
            : new Run.Options(true, false, 10_000, any(List.of(Run.Exits.ANY, Run.Exits.NONE)));
    return rollouts
        .start(who, name, Stage.parse("1,100%", 5_000), 4_000, options)
        .exceptionallyCompose(beside -> rollouts.start(who, name, List.of(), 0));
  }

  private void checkStatuses() {
    instances.forEach(ModelInstance::follow);
    long revision = revision();
    if (instances.stream().anyMatch(one -> !one.frozen && !one.isCurrent())) {
      return;
    }
    List<Status> all = list().stream().map(one -> get("root", one.rollout())).toList();
    Map<String, KeyValue> stored = instances.get(0).read().keys();
    if (revision != revision()) {
      return;
    }
    for (Status status : all) {
      status.rollout().events().forEach(one -> reached.add("event " + one.kind()));
      reached.add("kind " + status.rollout().draft().purpose().kind());
      instances.forEach(one -> check(status, one, all, stored));
    }
  }

  private void check(
      Status status, ModelInstance instance, List<Status> all, Map<String, KeyValue> stored) {
    Rollout rollout = status.rollout();
    Optional<Gap> gap = gapOf(status, instance);
    gap.ifPresent(one -> reached.add(rollout.state() + " " + one));
    Supplier<String> situation = () -> instance + " has " + gap + " in " + describe(status);
    if (rollout.state() == Rollout.State.ROLLED_BACK) {
      assertEquals(instance.drafts().contains(rollout.draft().id()), gap.isPresent(), situation);
    } else if (rollout.state() == Rollout.State.COMPLETED && gap.isPresent()) {
      assertTrue(
          switch (gap.get()) {
            case UNCONFIRMED -> instance.frozen;
            case OVERRIDDEN -> instance.overrides;
            case RESTART_REQUIRED ->
                rollout.run().options().restart()
                    || instance.frozen
                    || instance.differsFrom(stored).contains("startup");
            case REJECTED -> false;
          },
          situation);
    } else if (rollout.state() == Rollout.State.COMPLETED
        && rollout.draft().purpose().changesValues()) {
      long published =
          rules
              .insist(member -> rollouts(member).overlay(Caller.CLUSTER, rollout.draft().id(), 0))
              .body()
              .completedRevision();
      boolean lacksIt =
          instance.differsFrom(stored).stream()
              .map(name -> stored.get(ModelInstance.keyOf(name)))
              .anyMatch(key -> key != null && key.modRevision() == published);
      // Another rollout's status answers for an instance that has that one's values.
      boolean ofAnother =
          instance.drafts().stream()
              .anyMatch(
                  id ->
                      !id.equals(rollout.draft().id())
                          && all.stream()
                              .noneMatch(
                                  other ->
                                      other.rollout().draft().id().equals(id)
                                          && other.rollout().state() == Rollout.State.COMPLETED
                                          && gapOf(other, instance).isEmpty()
                                          && !instance.frozen));
      assertTrue(!lacksIt || ofAnother, situation);
    }
  }

  private static Optional<Gap> gapOf(Status status, ModelInstance instance) {
    return status.uptake().instances().stream()
        .filter(one -> one.id().equals(instance.id()))
        .findFirst()
        .flatMap(status.uptake()::gapOf);
  }

  static RolloutUseCases rollouts(Member member) {
    return member.extensions().get(RolloutUseCases.class);
  }

  private static String describe(Status status) {
    return status.rollout().title()
        + " ("
        + new StatusText(status).summary()
        + ") after "
        + status.rollout().events().stream().map(Event::describe).toList()
        + " with "
        + status.actions().keySet();
  }
}
