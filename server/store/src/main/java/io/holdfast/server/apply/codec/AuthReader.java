package io.holdfast.server.apply.codec;

import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.codec.log.LogAuthenticate;
import io.holdfast.server.apply.codec.log.LogExtendedRoleAdd;
import io.holdfast.server.apply.codec.log.LogPermission;
import io.holdfast.server.apply.codec.log.LogRoleGrantPermission;
import io.holdfast.server.apply.codec.log.LogRolePrivileges;
import io.holdfast.server.apply.codec.log.LogRoleRevokePermission;
import io.holdfast.server.apply.codec.log.LogRoleUpdate;
import io.holdfast.server.apply.codec.log.LogSignOut;
import io.holdfast.server.apply.codec.log.LogTenantSet;
import io.holdfast.server.apply.codec.log.LogUserAdd;
import io.holdfast.server.apply.codec.log.LogUserChangePassword;
import io.holdfast.server.apply.codec.log.LogUserRolesUpdate;
import io.holdfast.server.auth.AccessKind;
import io.holdfast.server.auth.IssuedToken;
import io.holdfast.server.auth.Permission;
import io.holdfast.server.auth.Privilege;
import io.holdfast.server.auth.RoleContent;
import io.holdfast.server.auth.RoleExtension;
import io.holdfast.server.auth.Tenant;
import io.holdfast.server.auth.TenantQuotas;
import io.holdfast.server.mvcc.Key;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** The part of {@link CommandReader} that is about users and roles. */
final class AuthReader {
  private AuthReader() {}

  static Command authenticate(LogAuthenticate message) {
    return new Command.Authenticate(
        message.getName(),
        Base64.getDecoder().decode(message.getSimpleToken()),
        message.getCheckedRevision());
  }

  static Command signOut(LogSignOut message) {
    return new Command.SignOut(
        new IssuedToken(message.getTokenId(), message.getUser(), message.getEndMillis()),
        message.getNowMillis());
  }

  static Command userAdd(LogUserAdd message) {
    return new Command.UserAdd(
        message.getName(), hash(message.getHashedPassword()), message.getOptions().getNoPassword());
  }

  static Command changePassword(LogUserChangePassword message) {
    return new Command.UserChangePassword(message.getName(), hash(message.getHashedPassword()));
  }

  static Command grantPermission(LogRoleGrantPermission message) {
    return new Command.RoleGrantPermission(message.getName(), permission(message.getPerm()));
  }

  private static Permission permission(LogPermission message) {
    return new Permission(
        CommandReader.range(message.getKey(), message.getRangeEnd()),
        AccessKind.ofCode(message.getPermTypeValue()));
  }

  static Command roleUpdate(LogRoleUpdate message) {
    return new Command.RoleUpdate(
        message.getRole(), content(message.getBefore()), content(message.getAfter()));
  }

  private static RoleContent content(LogRoleUpdate.Content message) {
    return RoleContent.of(
        message.getPermissionsList().stream().map(AuthReader::permission).toList(),
        message.getIncludesList(),
        privileges(message.getPrivilegesList()));
  }

  static Command userRolesUpdate(LogUserRolesUpdate message) {
    return new Command.UserRolesUpdate(
        message.getUser(), message.getBeforeList(), message.getAfterList());
  }

  static Command revokePermission(LogRoleRevokePermission message) {
    return new Command.RoleRevokePermission(
        message.getRole(), CommandReader.range(message.getKey(), message.getRangeEnd()));
  }

  static Command extendedRoleAdd(LogExtendedRoleAdd message) {
    return new Command.ExtendedRoleAdd(
        message.getName(),
        new RoleExtension(
            message.getIncludesList(),
            privileges(message.getPrivilegesList()),
            message.getForGuests()));
  }

  static Command rolePrivileges(LogRolePrivileges message) {
    return new Command.RolePrivileges(
        message.getRole(), privileges(message.getPrivilegesList()), message.getActive());
  }

  static Command tenantSet(LogTenantSet message) {
    return new Command.TenantSet(
        new Tenant(
            message.getName(),
            Key.of(message.getPrefix().toByteArray()),
            message.getOwner(),
            new TenantQuotas(
                message.getKeys(),
                message.getBytes(),
                message.getWatches(),
                message.getLeases(),
                message.getRequestsPerSecond()),
            message.getDefaultTtl()));
  }

  private static Set<Privilege> privileges(List<Integer> codes) {
    return codes.stream().map(Privilege::ofCode).collect(Collectors.toSet());
  }

  private static String hash(String base64) {
    return new String(Base64.getDecoder().decode(base64), StandardCharsets.UTF_8);
  }
}
