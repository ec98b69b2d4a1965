package io.holdfast.server.simulation;

import io.holdfast.server.error.InvariantViolation;
import io.holdfast.server.member.Member;
import io.holdfast.server.node.port.TransportListener;
import io.holdfast.server.transport.LocalMember;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * One run of a member on its machine, from start to whatever ends it. Everything the member does
 * goes through {@link #later}, so that nothing of it happens after its end, or during a pause.
 */
@SuppressWarnings("JavaLangClash") // No simulation starts a real process.
public final class Process {
  /** How a process ends. */
  public enum End {
    /** What was written stays, synced or not. */
    KILLED,
    /** What was not synced may be lost. */
    POWER_CUT,
    /** It ended itself, in order or because it had to. */
    ENDED_ITSELF
  }

  private final Machine machine;
  private final MachineDisk disk;
  private final Record record;
  private final Cluster.Extension extension;
  private final List<Runnable> deferred = new ArrayList<>();

  /** Volatile because timeouts of the JDK can fire on a real thread after the process has ended. */
  private volatile boolean alive = true;

  private boolean suspended;
  private long steps;
  private long step;
  private boolean failureExpected;
  private Member member;
  private ProcessPeers peers;
  private TransportListener listener;
  private LocalMember questioned;

  Process(Machine machine, Record record, PlantedServerBug bug, Cluster.Extension extension) {
    this.extension = extension;
    this.record = record;
    this.machine = machine;
    this.disk = new MachineDisk(machine.disk(), this, bug);
  }

  Record record() {
    return record;
  }

  Cluster.Extension extension() {
    return extension;
  }

  /** Identifies the step that is executing; 0 between steps. */
  public long step() {
    return step;
  }

  public Machine machine() {
    return machine;
  }

  MachineDisk disk() {
    return disk;
  }

  public boolean isAlive() {
    return alive;
  }

  /** Present once it is started. */
  public Optional<Member> member() {
    return alive ? Optional.ofNullable(member) : Optional.empty();
  }

  void started(Member running) {
    member = running;
  }

  void listen(ProcessPeers from, TransportListener node, LocalMember localMember) {
    peers = from;
    listener = node;
    questioned = localMember;
  }

  /** A message has arrived. */
  void receive(Consumer<TransportListener> arrival) {
    run(() -> listener().ifPresent(arrival));
  }

  /** A snapshot has arrived. */
  void receive(BiConsumer<ProcessPeers, TransportListener> arrival) {
    run(() -> listener().ifPresent(node -> arrival.accept(peers, node)));
  }

  Optional<TransportListener> listener() {
    return alive ? Optional.ofNullable(listener) : Optional.empty();
  }

  Optional<LocalMember> questioned() {
    return alive ? Optional.ofNullable(questioned) : Optional.empty();
  }

  /** The disk was made to fail: the process may end itself. */
  void expectFailure() {
    failureExpected = true;
  }

  /** Runs something of this process at a time of the machine's clock. */
  void later(long nanos, Runnable action) {
    if (alive) {
      machine.timeline().after(machine.toTimeline(nanos), () -> run(action));
    }
  }

  /** Runs something of this process now, or when its pause is over, or never. */
  void run(Runnable action) {
    if (!alive) {
      return;
    }
    if (suspended) {
      deferred.add(action);
      return;
    }
    long pause = machine.pausedFor();
    if (pause > 0) {
      machine.timeline().after(pause, () -> run(action));
      return;
    }
    long outer = step;
    step = ++steps;
    try {
      action.run();
    } catch (ProcessEnded e) {
      if (alive) {
        throw e;
      }
    } finally {
      step = outer;
    }
  }

  /** Stops the whole process in the middle of the current step, while everything else goes on. */
  public void suspend(long nanos) {
    suspended = true;
    machine.pauseFor(nanos);
    block(() -> false, nanos);
    suspended = false;
    deferred.forEach(action -> later(0, action));
    deferred.clear();
  }

  /** Blocks the current step until a condition holds or the time is over; other steps go on. */
  void block(BooleanSupplier done, long nanosMax) {
    Timeline timeline = machine.timeline();
    long blocked = step;
    step = 0;
    timeline.runWithinAction(() -> !alive || done.getAsBoolean(), nanosMax);
    if (alive && machine.pausedFor() > 0) {
      timeline.runWithinAction(() -> !alive, machine.pausedFor());
    }
    step = blocked;
    if (!alive) {
      throw new ProcessEnded();
    }
  }

  /** The member says that it cannot go on. */
  void failed(Throwable cause) {
    if (!alive) {
      return;
    }
    boolean repairs = machine.isDiskBad() && !(cause instanceof InvariantViolation);
    if (!failureExpected && !repairs) {
      machine
          .timeline()
          .fail(
              cause instanceof SimulationFailure failure
                  ? failure
                  : new SimulationFailure("a member ends only when it must", machine + "", cause));
    }
    if (repairs) {
      record.deed("ended for damage");
    }
    // What a failed sync left in the page cache may be gone.
    end(End.POWER_CUT);
  }

  public void end(End how) {
    if (alive) {
      alive = false;
      machine.ended(how);
    }
  }
}
