package io.holdfast.server.member.replica;

import com.google.common.collect.Iterables;
import io.holdfast.server.apply.Command;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.lease.Lessor;
import io.holdfast.server.service.Exemption;
import io.holdfast.server.undo.Annotation;

/** Decides what a write's log entry says beside its command. */
final class WriteAnnotations {
  private final MemberContext member;
  private final Lessor lessor;

  WriteAnnotations(MemberContext member, Lessor lessor) {
    this.member = member;
    this.lessor = lessor;
  }

  Annotation of(WriteRequest write) {
    Annotation history = historyOf(write);
    return write.requester().has(Exemption.RESERVE) ? history.withReserve() : history;
  }

  /** What the log entry of a write says for the history: nothing, unless it may be recorded. */
  private Annotation historyOf(WriteRequest write) {
    if (!canChangeLayer(write.command())) {
      return Annotation.NONE;
    }
    Annotation given = write.requester().annotation();
    if (write.command() instanceof Command.LeaseRevoke) {
      boolean expired = write.caller() instanceof Caller.Cluster;
      given = new Annotation(0, "", expired ? "lease expired" : "lease revoked");
    }
    return given.at(member.environment().wallMillis());
  }

  private boolean canChangeLayer(Object step) {
    if (step instanceof Command.Put put) {
      return isInLayer(put.key().bytes());
    } else if (step instanceof Command.DeleteRange delete) {
      return !delete.range().isSingle() || isInLayer(delete.range().start());
    } else if (step instanceof Command.Txn txn) {
      return Iterables.any(Iterables.concat(txn.success(), txn.failure()), this::canChangeLayer);
    }
    return step instanceof Command.LeaseRevoke revoke
        && Iterables.any(lessor.unsortedKeys(revoke.leaseId()), key -> isInLayer(key.bytes()));
  }

  private boolean isInLayer(byte[] key) {
    return !member.applier().undo().layers().of(key).isEmpty();
  }
}
