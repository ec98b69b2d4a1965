package io.holdfast.server.configuration.change.machine;

import io.holdfast.formats.rollout.ErrorCounts;
import io.holdfast.formats.rollout.ErrorRequest.Answer;
import io.holdfast.formats.rollout.ErrorWindow;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Runs a rollout in simulated seconds, on instances that are always ready and count their errors as
 * the library does. The leader knows only the stored progress and the reports.
 */
final class CountingFleet {
  private static final String RUN = "1";
  private static final int SECONDS_MAX = 3600;

  /** What happens on an instance in one second. */
  record Second(int logged, int failed, int requests) {}

  /** The load of an instance. A rollout starts at second 0. */
  @FunctionalInterface
  interface Load {
    Second at(int second, boolean changed);
  }

  final class Member {
    final String name = "shop-" + ++started;
    final Load load;
    String layer = "config/shop/";
    boolean counts = true;
    boolean answers = true;
    private int check;
    private Second open = new Second(0, 0, 0);
    private ErrorCounts history = ErrorCounts.NONE;
    private Optional<ErrorWindow> window = Optional.empty();
    private Optional<Answer> answer = Optional.empty();
    private Instance report;

    Member(Load load) {
      this.load = load;
    }

    boolean isSelected() {
      return assigned.containsKey(name);
    }

    private void tick(int offset) {
      Second now = load.at(second, isSelected());
      open =
          new Second(
              open.logged + now.logged, open.failed + now.failed, open.requests + now.requests);
      if (Math.floorMod(second + offset, ErrorCounts.INTERVAL_SECONDS) == 0) {
        history = history.plus(open.logged, open.failed, open.requests);
        window = window.map(one -> one.plus(open.logged, open.failed, open.requests));
        open = new Second(0, 0, 0);
      }
    }

    private void assign() {
      assigned.put(name, name);
      check = run.check();
      window = Optional.of(ErrorWindow.after(history));
    }

    private void ask() {
      ErrorWindow known = window.orElse(new ErrorWindow(ErrorCounts.NONE, history, 0));
      if (answers) {
        answer = Optional.of(new Answer(run.check(), known.before(), known.recent()));
      }
    }

    private Instance report() {
      Instance.Errors errors =
          new Instance.Errors(
              window.filter(ErrorWindow::isRising).isPresent() ? Set.of(RUN) : Set.of(),
              answer.map(one -> Map.of(RUN, one)).orElse(Map.of()));
      Instance.Trial trial = new Instance.Trial(check, true, "", "", false, Optional.empty());
      Instance next =
          new Instance(
              name,
              "shop",
              name,
              0,
              List.of("name=" + name),
              List.of(layer),
              false,
              false,
              isSelected() ? Map.of(RUN, trial) : Map.of(),
              Optional.empty(),
              0,
              false,
              Optional.of(errors).filter(any -> counts));
      writes += report == null || next.equals(report) ? 0 : 1;
      report = next;
      return next;
    }
  }

  final List<Member> members = new ArrayList<>();
  private final Map<String, String> assigned = new HashMap<>();
  private Optional<Step> end = Optional.empty();
  private int changedAt;
  private int started;
  Run run;
  int second = -ErrorCounts.INTERVALS_MAX * ErrorCounts.INTERVAL_SECONDS;

  /** How many reports the instances have written since the rollout began. */
  int writes;

  Member add(Load load) {
    Member member = new Member(load);
    members.add(member);
    return member;
  }

  /** Lets the instances run for three minutes, and then starts the rollout. */
  CountingFleet start(String stages, boolean restart) {
    while (second < 0) {
      tickMembers();
    }
    Run.Options options = new Run.Options(restart, false, 300_000);
    run = Run.of(RUN, Stage.parse(stages, 60_000), 30_000, options).begun(members.size());
    return this;
  }

  /** Replaces an instance by one that starts with the change. */
  void restart(Member old) {
    Member next = new Member(old.load);
    members.set(members.indexOf(old), next);
    store(run.joinedBy(next.report()).orElseThrow());
    next.assign();
  }

  /** A new leader knows nothing but what is stored. */
  void changeLeader() {
    changedAt = second;
  }

  void store(Run next) {
    run = next;
    changedAt = second;
  }

  /** Returns the reason of the rollback, or an empty text if the rollout completes. */
  String finish() {
    runUntil(any -> second > SECONDS_MAX);
    return end.orElseThrow() instanceof Step.RollBack back ? back.reason() : "";
  }

  /** Runs until the condition holds, which is tested each second, or until the rollout ends. */
  CountingFleet runUntil(Predicate<CountingFleet> condition) {
    while (end.isEmpty() && !condition.test(this)) {
      boolean acts = true;
      while (acts && end.isEmpty()) {
        acts = step();
      }
      tickMembers();
    }
    return this;
  }

  String waitingFor() {
    return Progression.waitingFor(run, reports(), assigned, true);
  }

  private void tickMembers() {
    second++;
    for (int at = 0; at < members.size(); at++) {
      members.get(at).tick(at);
    }
  }

  private List<Instance> reports() {
    return members.stream().map(Member::report).toList();
  }

  private boolean step() {
    Progression.Elapsed elapsed = new Progression.Elapsed(1000L * (second - changedAt), id -> 0, 0);
    Step step = Progression.next(run, reports(), assigned, elapsed);
    if (step instanceof Step.Proceed proceed) {
      store(proceed.run());
      members.stream()
          .filter(one -> proceed.assigned().contains(one.report))
          .forEach(Member::assign);
    } else if (step instanceof Step.CountErrors count) {
      store(count.run());
      members.forEach(one -> one.answer = Optional.empty());
      members.stream().filter(one -> count.asked().contains(one.report)).forEach(Member::ask);
    } else if (step instanceof Step.Wait) {
      return false;
    } else {
      end = Optional.of(step);
    }
    return true;
  }
}
