package io.holdfast.server.simulation.feature;

import io.holdfast.server.audit.AuditPage;
import io.holdfast.server.audit.AuditQuery;
import io.holdfast.server.audit.AuditRecord;
import io.holdfast.server.audit.AuditTrail;
import io.holdfast.server.audit.Author;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.simulation.Machine;
import io.holdfast.server.simulation.Process;
import io.holdfast.server.simulation.SimulationFailure;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.ToLongFunction;

/** A machine's audit log. A crash loses any part of what was not synced, from the end. */
final class AuditFile {
  private static final String COMPLETE =
      "every acknowledged write has an audit line or a gap marker";

  private final List<AuditRecord> lines = new ArrayList<>();
  private int synced;

  /** Opens the file for a process that starts. */
  AuditTrail open(Process process, SplittableRandom random) {
    synced += random.nextInt(lines.size() - synced + 1);
    lines.subList(synced, lines.size()).clear();
    return new Trail(process);
  }

  /** Call when the machine's member has applied all the writes. */
  void check(Machine machine, List<Write> writes, Coverage coverage) {
    Map<Long, AuditRecord> byRevision = new HashMap<>();
    BitSet marked = new BitSet();
    long reached = 0;
    for (AuditRecord line : lines) {
      if (line.origin().call().equals(AuditRecord.LOST) && line.revision() > reached) {
        marked.set(Math.toIntExact(reached + 1), Math.toIntExact(line.revision() + 1));
      } else if (!line.keys().isEmpty()) {
        byRevision.putIfAbsent(line.revision(), line);
      }
      reached = Math.max(reached, line.revision());
    }
    for (Write write : writes.stream().filter(Write::isAcknowledged).toList()) {
      AuditRecord line = byRevision.get(write.revision());
      if (line != null && describes(line, write)) {
        coverage.count(Coverage.Event.AUDIT_LINE_FOUND);
      } else if (line == null && marked.get(Math.toIntExact(write.revision()))) {
        coverage.count(Coverage.Event.AUDIT_GAP_MARKED);
      } else {
        throw new SimulationFailure(COMPLETE, machine + " has " + line + " for " + write);
      }
    }
  }

  private static boolean describes(AuditRecord line, Write write) {
    return line.user().equals(Rules.USER)
        && Key.of(line.keys().get(0).range().start()).equals(Key.of(write.key()));
  }

  private long last(ToLongFunction<AuditRecord> field) {
    return lines.stream().mapToLong(field).filter(value -> value > 0).reduce(0, (a, b) -> b);
  }

  /** The file as one process sees it. */
  private final class Trail implements AuditTrail {
    private final Process process;
    private final long lastIndex = last(AuditRecord::index);
    private final long lastRevision = last(AuditRecord::revision);

    Trail(Process process) {
      this.process = process;
    }

    @Override
    public void note(AuditRecord record) {
      if (process.isAlive()) {
        lines.add(record);
      }
    }

    @Override
    public void sync() {
      if (process.isAlive()) {
        synced = lines.size();
      }
    }

    @Override
    public long lastIndex() {
      return lastIndex;
    }

    @Override
    public long lastRevision() {
      return lastRevision;
    }

    @Override
    public AuditPage read(AuditQuery query) {
      throw new UnsupportedOperationException("no simulated client searches the audit log");
    }

    @Override
    public Map<Long, Author> authors(KeyRange key, long fromRevision, long toRevision) {
      throw new UnsupportedOperationException("no simulated client asks for authors");
    }
  }
}
