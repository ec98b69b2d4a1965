package io.holdfast.server.configuration.change.usecase;

import com.google.common.primitives.Bytes;
import io.holdfast.formats.rollout.ReportKey;
import io.holdfast.server.apply.AppliedListener;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.configuration.change.RolloutReader;
import io.holdfast.server.configuration.change.Transaction;
import io.holdfast.server.configuration.check.FullCheck;
import io.holdfast.server.configuration.check.Viewer;
import io.holdfast.server.configuration.check.instance.Rejections;
import io.holdfast.server.error.Causes;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.logging.SparseLog;
import io.holdfast.server.member.replica.PinnedView;
import io.holdfast.server.member.replica.StoreView;
import io.holdfast.server.mvcc.CommittedRevision;
import io.holdfast.server.mvcc.Event;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.KeyValue;
import io.holdfast.server.mvcc.MvccStore;
import io.holdfast.server.service.Requester;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Makes the leader update an application's {@link Rejections} when its reports change. It updates
 * one application at a time, in the background.
 */
final class RejectionRecorder implements AppliedListener {
  private static final SparseLog FAILURES =
      SparseLog.of(System.getLogger(RejectionRecorder.class.getName()));
  private static final KeyRange REPORTS = KeyRange.prefix(ReportKey.PREFIX);
  private static final byte[] REJECTED = "\"rejected\"".getBytes(StandardCharsets.UTF_8);
  private static final int APPLICATIONS_MAX = 10_000;
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** An update reads a whole fleet's reports, so the next waits this many times its duration. */
  private static final int PAUSE_FACTOR = 4;

  /** Stands for reports that have changed, and that name no rejection. */
  private static final long NO_REJECTION = 0;

  /** Stands for a rejection at a revision that a former leader has probably examined. */
  private static final long LONG_AGO = 1;

  private final StepRunner steps;
  private final Worker worker;

  /**
   * The applications whose reports have changed, in the order of their turns, each with the last
   * revision that wrote a report with a rejection. That report may be deleted before its turn
   * comes.
   */
  private final Map<String, Long> changed = Collections.synchronizedMap(new LinkedHashMap<>());

  private boolean updating;
  private long notBeforeNanos;

  RejectionRecorder(StepRunner steps, Worker worker) {
    this.steps = steps;
    this.worker = worker;
    this.notBeforeNanos = steps.member().nanoTime();
  }

  @Override
  public void batchApplied(List<CommittedRevision> committed) {
    for (CommittedRevision revision : committed) {
      for (Event event : revision.events()) {
        if (REPORTS.contains(event.keyValue().key())) {
          note(event.keyValue(), revision.revision());
        }
      }
    }
  }

  private void note(KeyValue report, long revision) {
    String key = Key.of(report.key()).toString();
    int slash = key.indexOf('/', ReportKey.PREFIX.length());
    if (slash > ReportKey.PREFIX.length() && changed.size() < APPLICATIONS_MAX) {
      changed.merge(
          key.substring(ReportKey.PREFIX.length(), slash),
          Bytes.indexOf(report.value(), REJECTED) < 0 ? NO_REJECTION : revision,
          Math::max);
    }
  }

  synchronized void tick(long nowNanos) {
    if (changed.isEmpty() || updating || nowNanos - notBeforeNanos < 0) {
      return;
    }
    if (!steps.member().node().status().isLeader()) {
      // Keep the applications with rejections, in case this member becomes the leader.
      changed.values().removeIf(revision -> revision == NO_REJECTION);
      changed.replaceAll((application, revision) -> Math.min(revision, LONG_AGO));
      return;
    }
    for (String application : changed.keySet().toArray(new String[0])) {
      long revision = changed.remove(application);
      if (revision != NO_REJECTION || hasRecord(application)) {
        updating = true;
        steps
            .take(worker, reader -> update(reader, application, revision))
            .whenComplete((done, failure) -> ended(application, revision, nowNanos, failure));
        return;
      }
    }
  }

  private boolean hasRecord(String application) {
    KeyRange key = KeyRange.single(Rejections.keyOf(application));
    return PinnedView.retrying(
        () -> new RolloutReader(PinnedView.of(steps.member().store())).count(key) > 0);
  }

  private StepRunner.Attempt<Boolean> update(
      RolloutReader reader, String application, long revision) {
    Rejections stored = Rejections.read(reader.view(), application);
    Rejections next = stored;
    MvccStore store = steps.member().store();
    if (revision > Math.max(LONG_AGO, store.compactRevision()) && revision < reader.revision()) {
      next = next.updated(check(new PinnedView(store, revision, bytes -> {})), application);
    }
    next = next.updated(check(reader.view()), application);
    return next.equals(stored)
        ? steps.nothing(reader, false)
        : steps.write(
            Requester.of(Caller.CLUSTER),
            new Transaction(reader).replace(Rejections.keyOf(application), next.value()),
            true);
  }

  private FullCheck check(StoreView view) {
    return new FullCheck(
        view,
        steps.checks().plans().cache(),
        new Viewer(steps.member().applier().auth(), Caller.CLUSTER));
  }

  private synchronized void ended(
      String application, long revision, long startNanos, Throwable failure) {
    long nowNanos = steps.member().nanoTime();
    updating = false;
    notBeforeNanos = nowNanos + Math.min(RETRY_NANOS, PAUSE_FACTOR * (nowNanos - startNanos));
    if (failure != null) {
      Throwable cause = Causes.unwrap(failure);
      FAILURES.say(() -> "cannot record the rejected values of an application: " + cause);
      if (!(cause instanceof StoreException refusal)
          || refusal.error() != EtcdError.TOO_LARGE_TO_PROCESS) {
        changed.merge(application, revision, Math::max);
        notBeforeNanos = nowNanos + RETRY_NANOS;
      }
    }
  }
}
