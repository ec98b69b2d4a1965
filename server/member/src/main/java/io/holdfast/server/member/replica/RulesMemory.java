package io.holdfast.server.member.replica;

import static io.holdfast.server.auth.HeapSizes.size;

import io.holdfast.server.apply.Command;
import io.holdfast.server.auth.AuthState;
import io.holdfast.server.auth.HeapSizes;
import io.holdfast.server.auth.Tenants;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.memory.MemoryPlan;
import io.holdfast.server.mvcc.KeyRange;
import java.util.List;

/**
 * Keeps users, roles, tenants and encrypted prefixes within their share of the heap. A command that
 * would exceed it is refused before it is proposed; one that removes or replaces always passes.
 * Thread-safe.
 */
final class RulesMemory {
  private final MemberContext member;

  /** The bytes added by commands that this member has proposed and not yet applied. */
  private long pendingBytes;

  /** The size of {@link #countedTenants} and {@link #countedRanges}, the encrypted prefixes. */
  private long countedBytes;

  private Tenants countedTenants;
  private List<KeyRange> countedRanges;

  RulesMemory(MemberContext member) {
    this.member = member;
  }

  /**
   * Reserves the heap that a command adds to users, roles, tenants or encrypted prefixes. Returns
   * the number of bytes, to be {@linkplain #release released} when the command has finished.
   *
   * @throws io.holdfast.server.error.StoreException RULES_ARE_TOO_LARGE
   */
  long reserve(Command command) {
    boolean isRule =
        command instanceof Command.AuthChange || command instanceof Command.EncryptionChange;
    long bytes = isRule ? addedBytes(command) : 0;
    if (bytes > 0) {
      reserve(command, bytes);
    }
    return bytes;
  }

  private synchronized void reserve(Command command, long bytes) {
    MemoryPlan plan = member.environment().memoryPlan();
    long more = pendingBytes + bytes;
    if (totalBytes() + more > plan.rulesBytes()
        || changedBytes(command) + more > plan.ruleBytes()) {
      throw EtcdError.RULES_ARE_TOO_LARGE.asException();
    }
    pendingBytes = more;
  }

  synchronized void release(long bytes) {
    pendingBytes -= bytes;
  }

  private static long addedBytes(Command command) {
    if (command instanceof Command.UserAdd add) {
      return size(add.name()) + size(add.passwordHash());
    } else if (command instanceof Command.UserGrantRole grant) {
      return size(grant.role());
    } else if (command instanceof Command.RoleAdd add) {
      return size(add.name());
    } else if (command instanceof Command.ExtendedRoleAdd add) {
      return size(add.name()) + size(add.extension().includes());
    } else if (command instanceof Command.RoleGrantPermission grant) {
      return size(grant.permission().range());
    } else if (command instanceof Command.RoleInclusion inclusion && inclusion.active()) {
      return size(inclusion.included());
    } else if (command instanceof Command.RoleUpdate update) {
      return Math.max(0, size(update.after()) - size(update.before()));
    } else if (command instanceof Command.UserRolesUpdate update) {
      return Math.max(0, size(update.after()) - size(update.before()));
    } else if (command instanceof Command.TenantSet set) {
      return size(set.tenant());
    } else if (command instanceof Command.EncryptionChange change) {
      return change.marked().stream()
          .mapToLong(prefix -> size(KeyRange.prefix(prefix.bytes())))
          .sum();
    }
    return 0;
  }

  /**
   * Returns the current size of the user or role that a command would enlarge, for example by
   * granting it a role or a permission. Returns 0 for any other command.
   */
  private long changedBytes(Command command) {
    AuthState state = member.applier().auth();
    if (command instanceof Command.UserGrantRole grant && state.users().containsKey(grant.user())) {
      return size(state.user(grant.user()));
    }
    if (command instanceof Command.UserRolesUpdate update) {
      return size(update.user()) + size(update.before());
    }
    if (command instanceof Command.RoleUpdate update) {
      return size(update.role()) + size(update.before());
    }
    String role =
        command instanceof Command.RoleGrantPermission grant
            ? grant.role()
            : command instanceof Command.RoleInclusion inclusion ? inclusion.role() : "";
    return state.roles().containsKey(role) ? size(state.role(role)) : 0;
  }

  @SuppressWarnings("ReferenceEquality")
  private long totalBytes() {
    AuthState state = member.applier().auth();
    List<KeyRange> ranges = member.config().encryption().rules().ranges();
    // Both are immutable, and a comparison of their contents would cost as much as the sum.
    if (state.tenants() != countedTenants || ranges != countedRanges) {
      countedTenants = state.tenants();
      countedRanges = ranges;
      countedBytes =
          countedTenants.byName().values().stream().mapToLong(HeapSizes::size).sum()
              + ranges.stream().mapToLong(HeapSizes::size).sum();
    }
    return state.userAndRoleBytes() + countedBytes;
  }
}
