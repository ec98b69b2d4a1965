package io.holdfast.server.member.replica;

import io.holdfast.server.apply.Command;
import io.holdfast.server.auth.AuthState;
import io.holdfast.server.auth.Role;
import io.holdfast.server.auth.Tenant;
import io.holdfast.server.auth.User;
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
  private static final int ITEM_BYTES = 64;

  private final MemberContext member;

  /** The bytes added by commands that this member has proposed and not yet applied. */
  private long pendingBytes;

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
    String role =
        command instanceof Command.RoleGrantPermission grant
            ? grant.role()
            : command instanceof Command.RoleInclusion inclusion ? inclusion.role() : "";
    return state.roles().containsKey(role) ? size(state.role(role)) : 0;
  }

  private long totalBytes() {
    AuthState state = member.applier().auth();
    return state.users().values().stream().mapToLong(RulesMemory::size).sum()
        + state.roles().values().stream().mapToLong(RulesMemory::size).sum()
        + state.tenants().byName().values().stream().mapToLong(RulesMemory::size).sum()
        + member.config().encryption().rules().ranges().stream().mapToLong(RulesMemory::size).sum();
  }

  private static long size(User user) {
    return size(user.name()) + size(user.passwordHash()) + size(user.roles());
  }

  private static long size(Role role) {
    return size(role.name())
        + size(role.extension().includes())
        + role.permissions().stream().mapToLong(permission -> size(permission.range())).sum();
  }

  private static long size(Tenant tenant) {
    return size(tenant.name()) + size(tenant.owner()) + size(tenant.keys());
  }

  private static long size(KeyRange range) {
    return ITEM_BYTES + range.keyBytes();
  }

  private static long size(List<String> names) {
    return names.stream().mapToLong(RulesMemory::size).sum();
  }

  private static long size(String name) {
    return (long) ITEM_BYTES + name.length();
  }
}
