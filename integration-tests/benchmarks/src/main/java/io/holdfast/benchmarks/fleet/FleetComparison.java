package io.holdfast.benchmarks.fleet;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.MINUTES;
import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.rollout.Draft;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.driver.rollout.Plan;
import io.holdfast.driver.rollout.Rollout;
import io.holdfast.driver.rollout.Rollouts;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;

/**
 * The steps of {@code compare-fleet-with-etcd.sh}. Reads a command from each line of its input, and
 * prints a line for each measure, with a tab before the value, and then an empty line.
 */
public final class FleetComparison {
  /** The time limit of a measurement. One that takes longer is reported as this long. */
  private static final Duration PATIENCE = Duration.ofSeconds(90);

  /** The number of instances for each of which a recovery gets one more {@code PATIENCE}. */
  private static final int INSTANCES_PER_PATIENCE = 3000;

  /**
   * The library's default startup timeout, after which an application without values fails to
   * start.
   */
  private static final long STARTUP_TIMEOUT_SECONDS = 10;

  /**
   * The startup timeout for a busy store, with the settings that {@code application create} prints.
   */
  private static final long BUSY_TIMEOUT_SECONDS = 120;

  private static final int STARTING_MAX = 100;
  private static final int LOST_LEASES_MAX = 100;
  private static final int ROUNDS = 3;
  private static final long CHANGE_PAUSE_MILLIS = 50;
  private static final int ROLLOUTS = 20;
  private static final String STAGES = "20%,40%,60%,80%,100%";
  private static final Duration BAKE = Duration.ofSeconds(45);

  private final Fleet fleet;
  private int leasesLostBefore;

  private FleetComparison(Fleet fleet) {
    this.fleet = fleet;
  }

  /**
   * Runs until its input ends.
   *
   * @param arguments the endpoints, and the directory of the certificates
   */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    FleetComparison steps = new FleetComparison(new Fleet(arguments[0], Path.of(arguments[1])));
    BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    for (String line = input.readLine(); line != null; line = input.readLine()) {
      steps.run(line.split(" ", 4));
      System.out.println();
    }
  }

  private void run(String[] words) throws IOException, InterruptedException {
    switch (words[0]) {
      case "create" -> Applications.create(fleet.administrator(), Integer.parseInt(words[1]));
      case "connect" -> connect(Integer.parseInt(words[1]));
      case "start" -> startAtOnce(Integer.parseInt(words[1]), words[2]);
      case "change" -> change();
      case "kill" -> kill(Long.parseLong(words[1]), words[2], words[3]);
      case "separate" -> fleet.separateNewConnections();
      case "settle" -> settle();
      case "roll-out" -> rollOut();
      case "freeze" ->
          print(
              "a lock passes on while the " + words[2] + " is frozen, s",
              fleet.secondsToPassLocksOn(words[1]));
      case "spread" -> spread();
      case "count-losses" -> countLosses();
      default -> throw new IllegalArgumentException("unknown command: " + words[0]);
    }
  }

  private static void print(String measure, double value) {
    System.out.printf(Locale.ROOT, "%s\t%.3f%n", measure, value);
  }

  /** Starts instances a few at a time. */
  private void connect(int count) throws InterruptedException {
    Semaphore places = new Semaphore(STARTING_MAX);
    for (int i = 0; i < count; i++) {
      if (!places.tryAcquire(PATIENCE.toSeconds(), SECONDS)
          || (i % STARTING_MAX == 0 && leasesLost() >= LOST_LEASES_MAX)) {
        giveUp();
        return;
      }
      CompletableFuture<Void> unused = fleet.start(false).started().thenRun(places::release);
    }
    settle();
  }

  /**
   * Waits until all instances are current, and then collects garbage to avoid a long pause in the
   * next measurement.
   */
  private void settle() throws InterruptedException {
    if (Fleet.await(fleet.instances(), Fleet::isCurrent, recoveryPatience())) {
      System.gc();
    } else {
      giveUp();
    }
  }

  private Duration recoveryPatience() {
    return PATIENCE.multipliedBy(Math.max(1, fleet.instances().size() / INSTANCES_PER_PATIENCE));
  }

  /** Reports an overload, after which the script skips the remaining steps for this store. */
  private void giveUp() {
    print("overloaded with so many instances", fleet.instances().size());
  }

  private void startAtOnce(int count, String credential) throws InterruptedException {
    fleet.separateNewConnections();
    long begin = System.nanoTime();
    List<GeneratedInstance> starting = new ArrayList<>();
    List<CompletableFuture<Long>> loadNanos = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      GeneratedInstance instance = fleet.start(credential.equals("password"));
      starting.add(instance);
      loadNanos.add(instance.loaded().thenApply(done -> System.nanoTime() - begin));
    }
    Fleet.await(starting, Fleet::isCurrent, PATIENCE);
    String title = count + " instances start at once by " + credential;
    print(title + ", s", (System.nanoTime() - begin) / 1e9);
    for (long seconds : List.of(STARTUP_TIMEOUT_SECONDS, BUSY_TIMEOUT_SECONDS)) {
      long timeoutNanos = SECONDS.toNanos(seconds);
      print(
          title + ": without values after " + seconds + " s",
          (double)
              loadNanos.stream().filter(one -> one.getNow(Long.MAX_VALUE) > timeoutNanos).count());
    }
  }

  private void change() throws InterruptedException {
    List<Long> ofShared = new ArrayList<>();
    List<Long> ofOne = new ArrayList<>();
    for (int round = 0; round < ROUNDS; round++) {
      if (!changeOnce(ofShared, ofOne)) {
        giveUp();
        break;
      }
      SECONDS.sleep(1);
    }
    print("a change of the shared layer reaches the last instance, ms", millis(ofShared, 50));
    print("a change of one application meanwhile, p50, ms", millis(ofOne, 50));
    print("a change of one application meanwhile, p99, ms", millis(ofOne, 99));
  }

  /**
   * Changes single applications until all instances have reported the shared change.
   *
   * @return whether they have in time
   */
  private boolean changeOnce(List<Long> ofShared, List<Long> ofOne) throws InterruptedException {
    long begin = System.nanoTime();
    CompletableFuture<Long> shared = fleet.change(Applications.SHARED, fleet.instances());
    List<GeneratedInstance> others =
        fleet
            .instances()
            .subList(
                Fleet.SEPARATE_APPLICATIONS * Applications.INSTANCES_EACH,
                fleet.instances().size());
    List<CompletableFuture<Long>> singles = new ArrayList<>();
    int reported = 0;
    while (reported < others.size() && System.nanoTime() - begin < PATIENCE.toNanos()) {
      long due = begin + MILLISECONDS.toNanos(CHANGE_PAUSE_MILLIS * (singles.size() + 1));
      NANOSECONDS.sleep(due - System.nanoTime());
      int application = singles.size() % Fleet.SEPARATE_APPLICATIONS;
      singles.add(
          elapsed(
              due, fleet.change(Applications.name(application), fleet.instancesOf(application))));
      while (shared.isDone() && reported < others.size() && Fleet.isCurrent(others.get(reported))) {
        reported++;
      }
    }
    ofShared.add(elapsed(begin, shared).join());
    singles.forEach(one -> ofOne.add(one.join()));
    return reported == others.size();
  }

  private CompletableFuture<Long> elapsed(long begin, CompletableFuture<Long> endNanos) {
    long nanosMax = recoveryPatience().toNanos();
    long leftNanos = begin + nanosMax - System.nanoTime();
    return endNanos
        .thenApply(end -> end - begin)
        .completeOnTimeout(nanosMax, leftNanos, NANOSECONDS);
  }

  private static double millis(List<Long> nanos, int percentile) {
    int rank = (nanos.size() * percentile + 99) / 100;
    return nanos.stream().sorted().toList().get(rank - 1) / 1e6;
  }

  /**
   * Kills a member and measures the recovery. An instance has recovered when it has a shared value
   * that was written after the kill.
   */
  private void kill(long pid, String endpoint, String role) {
    List<GeneratedInstance> affected =
        fleet.instances().stream().filter(one -> one.member().equals(endpoint)).toList();
    ProcessHandle member = ProcessHandle.of(pid).orElseThrow();
    fleet.separateNewConnections();
    long begin = System.nanoTime();
    member.destroyForcibly();
    long nanos = elapsed(begin, fleet.change(Applications.SHARED, affected)).join();
    print("from killing " + role + " until its instances are current, s", nanos / 1e9);
    print("instances of " + role, affected.size());
  }

  private Rollouts rollouts() {
    return Administration.of(fleet.administrator()).rollouts();
  }

  /**
   * Starts rollouts whose stages advance during the restarts, and counts lost leases from now on.
   */
  private void rollOut() throws InterruptedException {
    for (int application = 0; application < ROLLOUTS; application++) {
      String name = Applications.name(application);
      String layer = Applications.layer(name);
      rollouts().create(Draft.of(name, layer, "", KeyChange.put(layer + "size", name)));
      rollouts().start(name, Plan.staged(STAGES, BAKE));
    }
    // Wait until the first stages have selected their instances.
    SECONDS.sleep(3);
    leasesLostBefore = leasesLost();
    print("leases lost before the leader kill", leasesLostBefore);
  }

  private void spread() throws InterruptedException {
    print("the fullest member after the rolling restart, %", fleet.fullestPercent());
    int lost = leasesLost();
    MINUTES.sleep(10);
    print("the fullest member ten minutes later, %", fleet.fullestPercent());
    print("leases lost in those ten minutes", leasesLost() - lost);
  }

  private int leasesLost() {
    return fleet.instances().stream().mapToInt(one -> one.report().leasesLost()).sum();
  }

  private void countLosses() {
    print(
        "leases lost by the leader kill and the rolling restart", leasesLost() - leasesLostBefore);
    print(
        "rollouts rolled back by them",
        (double)
            IntStream.range(0, ROLLOUTS)
                .mapToObj(number -> rollouts().get(Applications.name(number)).orElseThrow())
                .filter(rollout -> rollout.state() == Rollout.State.ROLLED_BACK)
                .count());
  }
}
