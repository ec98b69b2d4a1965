package io.holdfast.server.simulation.feature;

import io.holdfast.server.audit.AuditTrail;
import io.holdfast.server.backupfile.archive.ArchivePlace;
import io.holdfast.server.member.Member;
import io.holdfast.server.member.config.ArchiveOptions;
import io.holdfast.server.member.config.MemberConfig;
import io.holdfast.server.raft.message.AppendEntries;
import io.holdfast.server.raft.message.Heartbeat;
import io.holdfast.server.raft.message.Message;
import io.holdfast.server.raft.message.ReadIndex;
import io.holdfast.server.raft.message.ReadIndexResponse;
import io.holdfast.server.simulation.Cluster;
import io.holdfast.server.simulation.Machine;
import io.holdfast.server.simulation.Nemesis;
import io.holdfast.server.simulation.Operator;
import io.holdfast.server.simulation.Process;
import io.holdfast.server.simulation.Settings;
import io.holdfast.server.simulation.SimulationFailure;
import io.holdfast.server.simulation.Timeline;
import io.holdfast.server.simulation.Weather;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.LongSupplier;

/**
 * One run of a cluster that uses tenants, default TTLs, encryption, included roles, read-only
 * members, schemas, rollouts, approval rules, the WAL archive and the audit log together, amid
 * faults and membership changes.
 */
final class FeatureSimulation implements Cluster.Extension {
  private static final long RECOVERY_SECONDS_MAX = 180;
  private static final long FAULT_INTERVAL_NANOS_MAX = 16 * Timeline.SECOND;
  private static final ArchiveOptions ARCHIVE =
      new ArchiveOptions(
          new ArchivePlace.Folder(RestoreCheck.ARCHIVE),
          Duration.ofSeconds(1),
          Duration.ofSeconds(40),
          Duration.ofDays(1),
          Duration.ZERO,
          1 << 20);

  private final long seed;
  private final Set<PlantedFeatureBug> bugs;
  private final Settings settings;
  private final SplittableRandom random;
  private final Timeline timeline = new Timeline();
  private final Coverage coverage = new Coverage();
  private final Map<Machine, AuditFile> auditFiles = new LinkedHashMap<>();
  private final Cluster cluster;
  private final Nemesis nemesis;
  private final Operator operator;
  private final Rules rules;
  private final ChangingTenant tenant;
  private final Workload workload;
  private final PlaintextCheck plaintext;
  private final StepPauses pauses;
  private final RolloutWorkload rollouts;
  private boolean healed;

  /**
   * What a run did.
   *
   * @param traceHash equal for two runs of one seed
   */
  record Outcome(long traceHash, Coverage coverage) {}

  FeatureSimulation(long seed, Set<PlantedFeatureBug> bugs) {
    this.seed = seed;
    this.bugs = bugs;
    settings = Settings.of(seed, Weather.featureStorm());
    random = new SplittableRandom(seed ^ 0x6A09E667F3BCC908L);
    cluster = new Cluster(timeline, settings, random.split());
    nemesis = new Nemesis(cluster, settings, random.split());
    rules = new Rules(cluster, coverage, random.split());
    tenant = new ChangingTenant(cluster, random.split());
    workload = new Workload(cluster, rules, coverage, random.split());
    if (bugs.contains(PlantedFeatureBug.SILENCE_TAKEN_FOR_A_QUIET_LEADER)
        || bugs.contains(PlantedFeatureBug.RULES_OF_A_STALE_STATE)) {
      workload.tolerateStaleReads();
    }
    operator = new Operator(cluster, random.split(), workload::welcome);
    plaintext = new PlaintextCheck(timeline, rules, workload, coverage);
    boolean keepsOldTime = bugs.contains(PlantedFeatureBug.CLOCK_READ_ONCE_PER_STEP);
    pauses = new StepPauses(workload, coverage, random.split(), keepsOldTime);
    rollouts = new RolloutWorkload(cluster, rules, coverage, random.split());
    cluster.setMembership(operator::membership);
  }

  /**
   * Runs to the end.
   *
   * @throws AssertionError when a property is violated
   */
  Outcome run() {
    try {
      cluster.extend(this);
      cluster.machines().forEach(cluster::start);
      rules.setUp();
      rollouts.setUp();
      injectFaults();
      awaitRecovery();
      check();
    } catch (AssertionError | RuntimeException | IOException e) {
      throw new AssertionError("seed " + seed + " " + settings + ": " + e.getMessage(), e);
    }
    return new Outcome(timeline.traceHash(), coverage);
  }

  private void injectFaults() {
    operator.addReadOnly();
    operator.start();
    workload.start();
    rollouts.start();
    rules.start(workload::race);
    tenant.start(workload::probeChangedTenant);
    runSeconds(5);
    nemesis.start();
    pauseOrCutOffLater();
    runSeconds(settings.weather().stormSeconds());
    healed = true;
    pauses.stop();
    nemesis.stopAndMend();
    operator.stop();
    rules.stop();
    tenant.stop();
    rollouts.stop();
    runSeconds(5);
    workload.stop();
    // Longer than a client waits for an answer, and than the default TTL.
    runSeconds(15);
  }

  private void runSeconds(long seconds) {
    timeline.runUntil(timeline.now() + seconds * Timeline.SECOND);
  }

  private void pauseOrCutOffLater() {
    timeline.after(random.nextLong(FAULT_INTERVAL_NANOS_MAX), this::pauseOrCutOff);
  }

  private void pauseOrCutOff() {
    if (healed) {
      return;
    }
    switch (random.nextInt(4)) {
      case 0 ->
          cluster.machines().stream().filter(FeatureSimulation::isReadOnly).forEach(this::cutOff);
      case 1 -> pauses.pauseSoon(cluster.anyMachine(random));
      default -> cluster.leader().ifPresent(pauses::pauseSoon);
    }
    pauseOrCutOffLater();
  }

  private void cutOff(Machine machine) {
    coverage.count(Coverage.Event.READ_ONLY_MEMBER_CUT_OFF);
    nemesis.isolate(machine);
  }

  private static boolean isReadOnly(Machine machine) {
    return member(machine).filter(member -> member.cluster().isReadOnly()).isPresent();
  }

  private static Optional<Member> member(Machine machine) {
    return machine.process().flatMap(Process::member);
  }

  /** Waits until every member has confirmed with the leader that it has all writes. */
  private void awaitRecovery() {
    Set<Machine> current = new HashSet<>();
    for (int second = 0; !current.containsAll(cluster.machines()); second++) {
      if (second == RECOVERY_SECONDS_MAX) {
        List<Machine> behind = new ArrayList<>(cluster.machines());
        behind.removeAll(current);
        throw new SimulationFailure("a healed cluster serves again", behind + " do not");
      }
      for (Machine machine : cluster.machines()) {
        member(machine)
            .ifPresent(member -> workload.read(member).thenRun(() -> current.add(machine)));
      }
      runSeconds(1);
    }
  }

  private void check() throws IOException {
    plaintext.checkWritesInFlight();
    for (Machine machine : cluster.machines()) {
      if (!machine.setAside().isEmpty()) {
        throw new SimulationFailure(
            "members whose disks lost nothing need no repair", machine + ": " + machine.setAside());
      }
      auditFiles.get(machine).check(machine, workload.writes(), coverage);
    }
    History history = new History(cluster, random.split());
    history.check(workload.writes(), tenant, coverage);
    RestoreCheck restores =
        new RestoreCheck(
            timeline, settings, workload.writes(), history, rules.keys(), coverage, random.split());
    for (Machine machine : List.copyOf(auditFiles.keySet())) {
      restores.check(machine);
    }
    rollouts.check();
  }

  @Override
  public void configure(Process process, MemberConfig.Builder config) {
    AuditFile audit = auditFiles.computeIfAbsent(process.machine(), machine -> new AuditFile());
    config
        .encryptionKeys(rules.keys())
        .archive(ARCHIVE)
        .option(AuditTrail.class, audit.open(process, random));
  }

  @Override
  public long readClock(Process process, LongSupplier clock) {
    return pauses.readClock(process, clock);
  }

  @Override
  public void written(Machine machine, Path file, ByteBuffer content) {
    plaintext.written(machine, file, content);
  }

  @Override
  public Message delivered(Machine to, Message message) {
    if (!bugs.contains(PlantedFeatureBug.RULES_OF_A_STALE_STATE) || !to.isJoiner()) {
      return message;
    }
    return message instanceof AppendEntries append
        ? firstEntryOf(append)
        : withNothingToWaitFor(message);
  }

  /**
   * Slows down a member that catches up. An empty member is safe even with the bug, because its
   * first write waits for the feature level, which comes before the rules in the log.
   */
  private static Message firstEntryOf(AppendEntries append) {
    return new AppendEntries(
        append.from(),
        append.to(),
        append.term(),
        append.prevLogIndex(),
        append.prevLogTerm(),
        append.entries().stream().limit(1).toList(),
        append.leaderCommit());
  }

  @Override
  public Optional<Message> deliveredDespiteCut(Machine from, Machine to, Message message) {
    boolean keepsLeader =
        bugs.contains(PlantedFeatureBug.SILENCE_TAKEN_FOR_A_QUIET_LEADER)
            && (isReadOnly(from) || isReadOnly(to))
            && (message instanceof Heartbeat
                || message instanceof ReadIndex
                || message instanceof ReadIndexResponse);
    return keepsLeader ? Optional.of(withNothingToWaitFor(message)) : Optional.empty();
  }

  private static Message withNothingToWaitFor(Message message) {
    return message instanceof ReadIndexResponse answer
        ? new ReadIndexResponse(answer.from(), answer.to(), answer.term(), answer.requestId(), 0)
        : message;
  }
}
