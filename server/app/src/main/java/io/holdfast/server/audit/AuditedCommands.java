package io.holdfast.server.audit;

import com.google.common.collect.Sets;
import io.holdfast.server.apply.AppliedCommand;
import io.holdfast.server.apply.AppliedTrail;
import io.holdfast.server.apply.Applier;
import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.CommandResult;
import io.holdfast.server.apply.Operation;
import io.holdfast.server.audit.AuditRecord.Deed;
import io.holdfast.server.audit.AuditRecord.Touched;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.auth.Origin;
import io.holdfast.server.auth.RoleContent;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.member.replica.Replica;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.raft.Restored;
import io.holdfast.server.raft.log.Entry;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Audits every command that changed something or was refused, with its caller. The Raft log has
 * both the command and its caller, so every member records all commands, whichever member received
 * them. Records that a crash loses are written again when the entries are replayed.
 */
final class AuditedCommands implements AppliedTrail {
  private static final int KEYS_OF_LEASE_MAX = 1_000;

  private final AuditTrail trail;
  private final long notedIndex;
  private final LongSupplier wallMillis;

  private AuditedCommands(AuditTrail trail, long notedIndex, LongSupplier wallMillis) {
    this.trail = trail;
    this.notedIndex = notedIndex;
    this.wallMillis = wallMillis;
  }

  /**
   * Resumes the audit log when a member starts. It first writes a record that marks a reset if the
   * audit log belongs to another Raft log, or a gap if it lacks revisions that the store has.
   *
   * @param replica must not have applied any entry yet
   */
  static AuditedCommands resume(AuditTrail trail, Replica replica) {
    Applier applier = replica.context().applier();
    LongSupplier wallMillis = replica.context().environment()::wallMillis;
    long logIndex = lastIndex(replica.storage().recovered().restored());
    long appliedIndex = applier.appliedIndex();
    long revision = applier.store().currentRevision();
    long lastIndex = trail.lastIndex();
    // Detect an audit log that was written for another Raft log, as before a restore. An entry is
    // durable in the WAL before it is applied and audited, so this member's own audit log never
    // ends at a higher index than the member has.
    boolean foreign = lastIndex > Math.max(logIndex, appliedIndex);
    AuditedCommands commands =
        new AuditedCommands(trail, foreign ? appliedIndex : lastIndex, wallMillis);
    if (foreign) {
      String previous = "the previous log's lines end at index " + lastIndex;
      commands.mark(AuditRecord.RESET, previous, appliedIndex, revision);
    } else if (trail.lastRevision() > 0
        && trail.lastRevision() < revision
        && lastIndex < appliedIndex) {
      // The store has revisions that the audit log lacks. They will not be replayed, so record the
      // gap.
      String missing = "revisions " + (trail.lastRevision() + 1) + " to " + revision;
      commands.mark(AuditRecord.LOST, missing, appliedIndex, revision);
    }
    return commands;
  }

  private static long lastIndex(Restored restored) {
    List<Entry> entries = restored.entries();
    return entries.isEmpty()
        ? restored.snapshot().index()
        : entries.get(entries.size() - 1).index();
  }

  @Override
  public void skipping(long appliedIndex, long snapshotIndex, long snapshotRevision) {
    long firstMissing = Math.max(appliedIndex, notedIndex) + 1;
    if (firstMissing <= snapshotIndex) {
      String missing = "entries " + firstMissing + " to " + snapshotIndex;
      mark(AuditRecord.LOST, missing, snapshotIndex, snapshotRevision);
    } else {
      trail.sync();
    }
  }

  /**
   * Writes a record that marks a gap or a reset in the audit log. It is synced at once, because
   * replaying the WAL after a crash would not write it again.
   */
  private void mark(String call, String text, long index, long revision) {
    trail.note(AuditRecord.mark(call, List.of(text), index, revision, wallMillis.getAsLong()));
    trail.sync();
  }

  @Override
  public void applied(AppliedCommand applied) {
    // Skip entries that are already in the audit log. Also skip a command that was refused because
    // keys that it depends on have changed: the member that proposed it retries the request.
    if (applied.index() <= notedIndex
        || applied.refusal().filter(EtcdError.PRECONDITION_FAILED::equals).isPresent()) {
      return;
    }
    List<Touched> keys = new ArrayList<>();
    List<String> names = new ArrayList<>();
    Command command = applied.command();
    if (command instanceof Operation operation) {
      describe(operation, applied.result(), keys);
      if (keys.isEmpty() && applied.refusal().isEmpty()) {
        return;
      }
    } else if (isUpkeep(command)) {
      return;
    } else {
      describe(command, names);
    }
    applied.ended().stream()
        .limit(KEYS_OF_LEASE_MAX)
        .forEach(key -> keys.add(new Touched(KeyRange.single(key), Deed.DELETE, 1)));
    Caller caller = applied.caller();
    trail.note(
        new AuditRecord(
            origin(caller, command),
            caller instanceof Caller.SignedIn known ? known.user() : "",
            caller instanceof Caller.Cluster,
            keys,
            names,
            applied.index(),
            applied.refusal().isEmpty() ? applied.revision() : 0,
            applied.refusal().map(EtcdError::text).orElse("")));
  }

  /**
   * Syncs the audit log, because Raft entries that the store has made durable are not replayed
   * after a crash, so their records could not be written again.
   */
  @Override
  public void sync() {
    trail.sync();
  }

  private Origin origin(Caller caller, Command command) {
    return !caller.origin().isKnown()
        ? new Origin("", command.getClass().getSimpleName(), wallMillis.getAsLong())
        : caller.origin();
  }

  /**
   * Whether a command is internal housekeeping, which is not audited here. A sign-in is audited by
   * the member that received it.
   */
  private static boolean isUpkeep(Command command) {
    return command instanceof Command.LeaseCheckpoints
        || command instanceof Command.MemberAttributes
        || command instanceof Command.SetClusterLevel
        || command instanceof Command.Authenticate;
  }

  /**
   * Collects the keys that an operation affected. For a transaction these are the keys of the
   * executed branch or, if it was refused, the requested keys.
   */
  private static void describe(
      Operation operation, Optional<? extends CommandResult> result, List<Touched> keys) {
    Deed put = result.isPresent() ? Deed.PUT : Deed.NOTHING;
    if (operation instanceof Command.Put one) {
      keys.add(new Touched(KeyRange.single(one.key()), put, 1));
    } else if (operation instanceof Command.DeleteRange delete) {
      long deleted = result.map(done -> ((CommandResult.DeleteRange) done).deleted()).orElse(0L);
      if (result.isEmpty() || deleted > 0) {
        keys.add(
            new Touched(delete.range(), result.isPresent() ? Deed.DELETE : Deed.NOTHING, deleted));
      }
    } else if (operation instanceof Command.Txn txn && result.isPresent()) {
      CommandResult.Txn done = (CommandResult.Txn) result.get();
      List<Operation> branch = txn.branch(done.succeeded());
      for (int i = 0; i < branch.size(); i++) {
        if (done.results().get(i) instanceof CommandResult written) {
          describe(branch.get(i), Optional.of(written), keys);
        }
      }
    } else if (operation instanceof Command.Txn txn) {
      txn.success().forEach(inner -> describe(inner, result, keys));
      txn.failure().forEach(inner -> describe(inner, result, keys));
    }
  }

  private static void describe(Command command, List<String> names) {
    if (command instanceof Command.LeaseGrant grant) {
      names.add(Long.toHexString(grant.leaseId()));
    } else if (command instanceof Command.LeaseRevoke revoke) {
      names.add(Long.toHexString(revoke.leaseId()));
    } else if (command instanceof Command.Compact compact) {
      names.add(Long.toString(compact.revision()));
    } else if (command instanceof Command.SetAlarm alarm) {
      names.add(alarm.alarm().type().name());
    } else if (command instanceof Command.SetDowngrade downgrade) {
      downgrade.targetVersion().ifPresent(names::add);
    } else if (command instanceof Command.EncryptionChange change) {
      change.marked().forEach(prefix -> names.add(prefix.toString()));
      change.unmarked().forEach(prefix -> names.add(prefix.toString()));
      names.add(change.keyId());
    } else if (command instanceof Command.OrderedRewrite rewrite) {
      names.add(rewrite.prefix().toString());
    } else if (command instanceof Command.HistoryChange change) {
      names.add(change.action().name());
      names.add(change.prefix().toString());
    } else if (command instanceof Command.MembershipChange change) {
      names.add(Long.toHexString(change.memberId()));
    } else if (command instanceof Command.AuthChange change) {
      describeUsers(change, names);
    }
  }

  private static void describeUsers(Command.AuthChange change, List<String> names) {
    if (change instanceof Command.UserAdd add) {
      names.add(add.name());
    } else if (change instanceof Command.UserDelete delete) {
      names.add(delete.name());
    } else if (change instanceof Command.UserChangePassword password) {
      names.add(password.name());
    } else if (change instanceof Command.UserGrantRole grant) {
      names.addAll(List.of(grant.user(), grant.role()));
    } else if (change instanceof Command.UserRevokeRole revoke) {
      names.addAll(List.of(revoke.user(), revoke.role()));
    } else if (change instanceof Command.UserRolesUpdate update) {
      names.add(update.user());
      describeDifference(update.before(), update.after(), names);
    } else {
      describeRoles(change, names);
    }
  }

  private static void describeRoles(Command.AuthChange change, List<String> names) {
    if (change instanceof Command.RoleAdd add) {
      names.add(add.name());
    } else if (change instanceof Command.RoleDelete delete) {
      names.add(delete.name());
    } else if (change instanceof Command.RoleGrantPermission grant) {
      names.addAll(
          List.of(
              grant.role(), grant.permission().kind().name(), text(grant.permission().range())));
    } else if (change instanceof Command.RoleRevokePermission revoke) {
      names.addAll(List.of(revoke.role(), text(revoke.range())));
    } else if (change instanceof Command.ExtendedRoleAdd add) {
      names.add(add.name());
    } else if (change instanceof Command.RoleInclusion inclusion) {
      names.addAll(List.of(inclusion.role(), inclusion.included()));
    } else if (change instanceof Command.RolePrivileges privileges) {
      names.add(privileges.role());
      privileges.privileges().stream().sorted().forEach(one -> names.add(one.name()));
    } else if (change instanceof Command.RoleUpdate update) {
      names.add(update.role());
      describeDifference(texts(update.before()), texts(update.after()), names);
    } else if (change instanceof Command.TenantSet set) {
      names.add(set.tenant().name());
    } else if (change instanceof Command.TenantDelete delete) {
      names.add(delete.name());
    }
  }

  /** Adds what is granted with a plus sign, and what is revoked with a minus sign. */
  private static void describeDifference(
      List<String> before, List<String> after, List<String> names) {
    Set<String> held = new LinkedHashSet<>(before);
    Set<String> wanted = new LinkedHashSet<>(after);
    Sets.difference(wanted, held).forEach(one -> names.add("+" + one));
    Sets.difference(held, wanted).forEach(one -> names.add("-" + one));
  }

  private static List<String> texts(RoleContent content) {
    List<String> texts = new ArrayList<>();
    content.permissions().forEach(one -> texts.add(one.kind().name() + " " + text(one.range())));
    content.includes().forEach(one -> texts.add("role " + one));
    content.privileges().forEach(one -> texts.add(one.name()));
    return texts;
  }

  private static String text(KeyRange range) {
    String start = Key.of(range.start()).toString();
    return range.isSingle()
        ? start
        : start + ".." + (range.isOpenEnded() ? "" : Key.of(range.end()).toString());
  }
}
