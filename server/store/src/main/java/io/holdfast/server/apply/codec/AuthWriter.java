package io.holdfast.server.apply.codec;

import com.google.protobuf.MessageLite;
import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.codec.log.LogAuthDisable;
import io.holdfast.server.apply.codec.log.LogAuthEnable;
import io.holdfast.server.apply.codec.log.LogAuthenticate;
import io.holdfast.server.apply.codec.log.LogEntry;
import io.holdfast.server.apply.codec.log.LogExtendedRoleAdd;
import io.holdfast.server.apply.codec.log.LogPermission;
import io.holdfast.server.apply.codec.log.LogRoleAdd;
import io.holdfast.server.apply.codec.log.LogRoleDelete;
import io.holdfast.server.apply.codec.log.LogRoleGrantPermission;
import io.holdfast.server.apply.codec.log.LogRoleInclusion;
import io.holdfast.server.apply.codec.log.LogRolePrivileges;
import io.holdfast.server.apply.codec.log.LogRoleRevokePermission;
import io.holdfast.server.apply.codec.log.LogRoleUpdate;
import io.holdfast.server.apply.codec.log.LogSignOut;
import io.holdfast.server.apply.codec.log.LogTenantDelete;
import io.holdfast.server.apply.codec.log.LogTenantSet;
import io.holdfast.server.apply.codec.log.LogUserAdd;
import io.holdfast.server.apply.codec.log.LogUserAddOptions;
import io.holdfast.server.apply.codec.log.LogUserChangePassword;
import io.holdfast.server.apply.codec.log.LogUserDelete;
import io.holdfast.server.apply.codec.log.LogUserGrantRole;
import io.holdfast.server.apply.codec.log.LogUserRevokeRole;
import io.holdfast.server.apply.codec.log.LogUserRolesUpdate;
import io.holdfast.server.auth.Permission;
import io.holdfast.server.auth.Privilege;
import io.holdfast.server.auth.RoleContent;
import io.holdfast.server.auth.Tenant;
import io.holdfast.server.auth.TenantQuotas;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Set;

/** The part of {@link CommandWriter} that is about users and roles. */
final class AuthWriter {
  private AuthWriter() {}

  static int fieldNumber(Command command) {
    if (command instanceof Command.AuthEnable) {
      return LogEntry.AUTH_ENABLE_FIELD_NUMBER;
    } else if (command instanceof Command.AuthDisable) {
      return LogEntry.AUTH_DISABLE_FIELD_NUMBER;
    } else if (command instanceof Command.Authenticate) {
      return LogEntry.AUTHENTICATE_FIELD_NUMBER;
    } else if (command instanceof Command.SignOut) {
      return LogEntry.SIGN_OUT_FIELD_NUMBER;
    } else if (command instanceof Command.UserAdd) {
      return LogEntry.AUTH_USER_ADD_FIELD_NUMBER;
    } else if (command instanceof Command.UserDelete) {
      return LogEntry.AUTH_USER_DELETE_FIELD_NUMBER;
    } else if (command instanceof Command.UserChangePassword) {
      return LogEntry.AUTH_USER_CHANGE_PASSWORD_FIELD_NUMBER;
    } else if (command instanceof Command.UserGrantRole) {
      return LogEntry.AUTH_USER_GRANT_ROLE_FIELD_NUMBER;
    } else if (command instanceof Command.UserRevokeRole) {
      return LogEntry.AUTH_USER_REVOKE_ROLE_FIELD_NUMBER;
    } else if (command instanceof Command.RoleAdd) {
      return LogEntry.AUTH_ROLE_ADD_FIELD_NUMBER;
    } else if (command instanceof Command.RoleDelete) {
      return LogEntry.AUTH_ROLE_DELETE_FIELD_NUMBER;
    } else if (command instanceof Command.RoleGrantPermission) {
      return LogEntry.AUTH_ROLE_GRANT_PERMISSION_FIELD_NUMBER;
    } else if (command instanceof Command.RoleRevokePermission) {
      return LogEntry.AUTH_ROLE_REVOKE_PERMISSION_FIELD_NUMBER;
    } else if (command instanceof Command.ExtendedRoleAdd) {
      return LogEntry.EXTENDED_ROLE_ADD_FIELD_NUMBER;
    } else if (command instanceof Command.RoleInclusion) {
      return LogEntry.ROLE_INCLUSION_FIELD_NUMBER;
    } else if (command instanceof Command.RolePrivileges) {
      return LogEntry.ROLE_PRIVILEGES_FIELD_NUMBER;
    } else if (command instanceof Command.RoleUpdate) {
      return LogEntry.ROLE_UPDATE_FIELD_NUMBER;
    } else if (command instanceof Command.UserRolesUpdate) {
      return LogEntry.USER_ROLES_UPDATE_FIELD_NUMBER;
    } else if (command instanceof Command.TenantSet) {
      return LogEntry.TENANT_SET_FIELD_NUMBER;
    } else if (command instanceof Command.TenantDelete) {
      return LogEntry.TENANT_DELETE_FIELD_NUMBER;
    }
    throw new IllegalArgumentException("no field for " + command.getClass());
  }

  static MessageLite message(Command command) {
    if (command instanceof Command.AuthEnable) {
      return LogAuthEnable.getDefaultInstance();
    } else if (command instanceof Command.AuthDisable) {
      return LogAuthDisable.getDefaultInstance();
    } else if (command instanceof Command.Authenticate signIn) {
      return LogAuthenticate.newBuilder()
          .setName(signIn.user())
          .setSimpleToken(Base64.getEncoder().encodeToString(signIn.tokenDigest()))
          .setCheckedRevision(signIn.checkedRevision())
          .build();
    } else if (command instanceof Command.SignOut signOut) {
      return LogSignOut.newBuilder()
          .setTokenId(signOut.token().id())
          .setUser(signOut.token().user())
          .setEndMillis(signOut.token().endMillis())
          .setNowMillis(signOut.nowMillis())
          .build();
    } else if (command instanceof Command.UserAdd add) {
      return LogUserAdd.newBuilder()
          .setName(add.name())
          .setHashedPassword(base64(add.passwordHash()))
          .setOptions(LogUserAddOptions.newBuilder().setNoPassword(add.noPassword()))
          .build();
    } else if (command instanceof Command.UserDelete delete) {
      return LogUserDelete.newBuilder().setName(delete.name()).build();
    } else if (command instanceof Command.UserChangePassword change) {
      return LogUserChangePassword.newBuilder()
          .setName(change.name())
          .setHashedPassword(base64(change.passwordHash()))
          .build();
    } else if (command instanceof Command.UserGrantRole grant) {
      return LogUserGrantRole.newBuilder().setUser(grant.user()).setRole(grant.role()).build();
    } else if (command instanceof Command.UserRevokeRole revoke) {
      return LogUserRevokeRole.newBuilder().setName(revoke.user()).setRole(revoke.role()).build();
    }
    return roleMessage(command);
  }

  private static MessageLite roleMessage(Command command) {
    if (command instanceof Command.RoleAdd add) {
      return LogRoleAdd.newBuilder().setName(add.name()).build();
    } else if (command instanceof Command.RoleDelete delete) {
      return LogRoleDelete.newBuilder().setRole(delete.name()).build();
    } else if (command instanceof Command.RoleGrantPermission grant) {
      LogPermission permission = permission(grant.permission());
      return LogRoleGrantPermission.newBuilder().setName(grant.role()).setPerm(permission).build();
    } else if (command instanceof Command.RoleRevokePermission revoke) {
      return LogRoleRevokePermission.newBuilder()
          .setRole(revoke.role())
          .setKey(CommandWriter.bytes(revoke.range().start()))
          .setRangeEnd(CommandWriter.rangeEnd(revoke.range()))
          .build();
    }
    return extensionMessage(command);
  }

  private static MessageLite extensionMessage(Command command) {
    if (command instanceof Command.ExtendedRoleAdd add) {
      return LogExtendedRoleAdd.newBuilder()
          .setName(add.name())
          .addAllIncludes(add.extension().includes())
          .addAllPrivileges(codes(add.extension().privileges()))
          .setForGuests(add.extension().forGuests())
          .build();
    } else if (command instanceof Command.RoleInclusion change) {
      return LogRoleInclusion.newBuilder()
          .setRole(change.role())
          .setIncluded(change.included())
          .setActive(change.active())
          .build();
    } else if (command instanceof Command.RolePrivileges change) {
      return LogRolePrivileges.newBuilder()
          .setRole(change.role())
          .addAllPrivileges(codes(change.privileges()))
          .setActive(change.active())
          .build();
    } else if (command instanceof Command.RoleUpdate update) {
      return LogRoleUpdate.newBuilder()
          .setRole(update.role())
          .setBefore(content(update.before()))
          .setAfter(content(update.after()))
          .build();
    } else if (command instanceof Command.UserRolesUpdate update) {
      return LogUserRolesUpdate.newBuilder()
          .setUser(update.user())
          .addAllBefore(update.before())
          .addAllAfter(update.after())
          .build();
    } else if (command instanceof Command.TenantSet set) {
      return tenant(set.tenant());
    } else if (command instanceof Command.TenantDelete delete) {
      return LogTenantDelete.newBuilder().setName(delete.name()).build();
    }
    throw new IllegalArgumentException("no message for " + command.getClass());
  }

  private static LogPermission permission(Permission permission) {
    return LogPermission.newBuilder()
        .setPermTypeValue(permission.kind().code())
        .setKey(CommandWriter.bytes(permission.range().start()))
        .setRangeEnd(CommandWriter.rangeEnd(permission.range()))
        .build();
  }

  private static LogRoleUpdate.Content content(RoleContent content) {
    return LogRoleUpdate.Content.newBuilder()
        .addAllPermissions(content.permissions().stream().map(AuthWriter::permission).toList())
        .addAllIncludes(content.includes())
        .addAllPrivileges(codes(content.privileges()))
        .build();
  }

  private static LogTenantSet tenant(Tenant tenant) {
    TenantQuotas quotas = tenant.quotas();
    return LogTenantSet.newBuilder()
        .setName(tenant.name())
        .setPrefix(CommandWriter.bytes(tenant.prefix().bytes()))
        .setOwner(tenant.owner())
        .setKeys(quotas.keys())
        .setBytes(quotas.bytes())
        .setWatches(quotas.watches())
        .setLeases(quotas.leases())
        .setRequestsPerSecond(quotas.requestsPerSecond())
        .setDefaultTtl(tenant.defaultTtlSeconds())
        .build();
  }

  private static List<Integer> codes(Set<Privilege> privileges) {
    return privileges.stream().map(Privilege::code).sorted().toList();
  }

  private static String base64(String hash) {
    return Base64.getEncoder().encodeToString(hash.getBytes(StandardCharsets.UTF_8));
  }
}
