package io.holdfast.server.member.replica;

import com.google.common.collect.Iterables;
import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.Feature;
import io.holdfast.server.apply.FeatureLevel;
import io.holdfast.server.apply.PermissionGate;
import io.holdfast.server.apply.Precondition;
import io.holdfast.server.auth.AuthState;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.auth.Privilege;
import io.holdfast.server.lease.Lessor;
import io.holdfast.server.service.Exemption;
import io.holdfast.server.undo.Annotation;
import java.util.Set;

/**
 * Keeps commands out of the log that members of an earlier release could not read, or would judge
 * otherwise when they apply them: data would differ from then on. So while such a member remains,
 * nobody may rely on what it does not know.
 */
final class SharedRules {
  private final MemberContext member;
  private final Lessor lessor;
  private final ClusterLevels levels;

  SharedRules(MemberContext member, Lessor lessor, ClusterLevels levels) {
    this.member = member;
    this.lessor = lessor;
    this.levels = levels;
  }

  ClusterLevels levels() {
    return levels;
  }

  /** Throws UPGRADE_ALL_MEMBERS, or PERMISSION_DENIED as an earlier release does. */
  void check(Caller caller, Command command) {
    if (command instanceof Command.EncryptionChange
        || (caller instanceof Caller.SignedIn known && !known.roles().isEmpty())) {
      levels.require(Feature.ENCRYPTION);
    } else if (command instanceof Command.ExtendedAuthChange) {
      levels.require(Feature.ROLES);
    }
    if (command instanceof Command.HistoryChange) {
      levels.require(Feature.HISTORY);
    }
    if (command instanceof Command.OrderedRewrite) {
      levels.require(Feature.SECRETS);
    }
    if (privilegesOf(command).contains(Privilege.OVERRIDE_SCHEMA)) {
      levels.require(Feature.SCHEMAS);
    }
    if (privilegesOf(command).contains(Privilege.EMERGENCY_WRITE)) {
      levels.require(Feature.ROLLOUTS);
    }
    AuthState state = member.applier().auth();
    if (state.isRoot(caller) || levels.supports(FeatureLevel.ROLES)) {
      return;
    }
    PermissionGate.check(
        levels.supports(FeatureLevel.CONTENT_TYPES) ? state : state.withoutCompanions(),
        caller,
        command,
        lessor::unsortedKeys);
  }

  /** Whether a write would be in an application's history if the level were recorded first. */
  boolean missesHistory(Command command) {
    return !levels.supports(FeatureLevel.HISTORY) && canChangeLayer(command) && levels.mayRise();
  }

  /** Whether a write would keep its precondition if the level were recorded first. */
  boolean missesPrecondition(WriteRequest write) {
    return !write.precondition().isEmpty() && preconditionOf(write).isEmpty() && levels.mayRise();
  }

  /** An earlier release would apply the command in any case, so no member may refuse it. */
  Precondition preconditionOf(WriteRequest write) {
    return write.precondition().isEmpty() || levels.supports(FeatureLevel.PRECONDITIONS)
        ? write.precondition()
        : Precondition.NONE;
  }

  /** Whether all members would apply this write in a full store. */
  boolean mayUseReserve(WriteRequest write) {
    return write.requester().has(Exemption.RESERVE) && levels.supports(FeatureLevel.RESERVE);
  }

  Annotation annotationOf(WriteRequest write) {
    return mayUseReserve(write) ? historyOf(write).withReserve() : historyOf(write);
  }

  /** What the log entry of a write says for the history: nothing, unless it may be recorded. */
  private Annotation historyOf(WriteRequest write) {
    if (!canChangeLayer(write.command()) || !levels.supports(FeatureLevel.HISTORY)) {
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

  private static Set<Privilege> privilegesOf(Command command) {
    if (command instanceof Command.ExtendedRoleAdd add) {
      return add.extension().privileges();
    }
    return command instanceof Command.RolePrivileges change ? change.privileges() : Set.of();
  }
}
