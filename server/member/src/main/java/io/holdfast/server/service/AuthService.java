package io.holdfast.server.service;

import io.holdfast.server.auth.Caller;
import io.holdfast.server.auth.Origin;
import io.holdfast.server.auth.Permission;
import io.holdfast.server.auth.Privilege;
import io.holdfast.server.auth.RoleContent;
import io.holdfast.server.auth.RoleExtension;
import io.holdfast.server.mvcc.KeyRange;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * The use cases of users and roles, and who a caller is. Stages complete exceptionally as those of
 * {@link KeyValueService} do. Once authentication is on, only root changes and lists users and
 * roles; all others are refused with PERMISSION_DENIED.
 */
public interface AuthService {
  /**
   * How often a member tries a request that a change of users or roles has overtaken. Each retry
   * needs a further change, so the limit matters only if they never pause.
   */
  int AUTH_CHANGE_ATTEMPTS_MAX = 500;

  /** Whether requests need somebody who has signed in; cheap. */
  boolean isEnabled();

  /**
   * Who shows a token; its life begins anew. Cheap, asked by any thread.
   *
   * @throws io.holdfast.server.error.StoreException INVALID_AUTH_TOKEN; AUTH_REVISION_OLD for a
   *     signed token from before the user's password changed
   */
  Caller recognize(String token);

  /** Whether a token is of a change that this member has not applied yet; cheap. */
  boolean isAhead(String token);

  /**
   * Who calls with a verified certificate. Cheap, asked by any thread.
   *
   * @param name the certificate's common name, which need not be a user's
   */
  Caller certified(String name);

  /**
   * The same caller by today's users; cheap.
   *
   * @return empty when the user was deleted, the password changed or the token was revoked since
   */
  Optional<Caller.SignedIn> renewed(Caller.SignedIn known);

  /** Whether this member knows a user of that name; cheap. */
  boolean isUser(String name);

  /** Completes when this member has applied everything that was acknowledged before now. */
  CompletionStage<?> catchUp();

  /**
   * @throws io.holdfast.server.error.StoreException USER_NAME_IS_EMPTY for an anonymous caller
   *     while authentication is on
   */
  void checkSignedIn(Caller caller);

  /**
   * @throws io.holdfast.server.error.StoreException besides, PERMISSION_DENIED for one whose
   *     certificate names nobody that this member knows
   */
  void checkUser(Caller caller);

  /**
   * @throws io.holdfast.server.error.StoreException when authentication is on and the caller does
   *     not have the role root
   */
  void checkRoot(Caller caller);

  /**
   * @throws io.holdfast.server.error.StoreException when authentication is on and no role of the
   *     caller's has the privilege
   */
  void checkPrivilege(Caller caller, Privilege privilege);

  /**
   * @throws io.holdfast.server.error.StoreException when authentication is on and the caller may
   *     not read every key of the range
   */
  void checkReadable(Caller caller, KeyRange range);

  /** Allowed to everybody. */
  CompletionStage<Response<AuthStatus>> status();

  /** ROOT_USER_DOES_NOT_EXIST, ROOT_USER_DOES_NOT_HAVE_ROOT_ROLE. */
  CompletionStage<Response<Void>> enable(Caller caller);

  CompletionStage<Response<Void>> disable(Caller caller);

  /**
   * Signs a user in, with all members. Unknown users and wrong passwords are refused alike and
   * after the same time.
   *
   * @return the token to be shown from now on. AUTHENTICATION_IS_NOT_ENABLED,
   *     AUTHENTICATION_FAILED; TOKENS_ARE_ONLY_VERIFIED on a member without the key to sign them;
   *     TOO_MANY_REQUESTS when too many passwords wait to be checked
   */
  CompletionStage<Response<String>> authenticate(String user, String password);

  /**
   * The same for one request that carries a password. The token must not leave this member: the
   * user's requests share it while it is valid, so only the first one writes to the Raft log.
   */
  CompletionStage<Response<String>> authenticateRequest(String user, String password);

  /**
   * Revokes a token of any kind. On completion, every member rejects it, or must catch up before it
   * accepts a write or a linearizable read. Revoking it again succeeds.
   *
   * @return AUTHENTICATION_IS_NOT_ENABLED; INVALID_AUTH_TOKEN for one that is malformed, expired or
   *     not signed by a known key; NOT_CAPABLE until all members are upgraded; TOO_MANY_REQUESTS
   */
  CompletionStage<Void> signOut(String token, Origin origin);

  /**
   * @param noPassword whether the user signs in by certificate only; the password is ignored then
   */
  CompletionStage<Response<Void>> userAdd(
      Caller caller, String name, String password, boolean noPassword);

  /** The roles of a user. Everybody may ask about themselves. */
  CompletionStage<Response<List<String>>> userRoles(Caller caller, String name);

  CompletionStage<Response<List<String>>> userList(Caller caller);

  CompletionStage<Response<Void>> userDelete(Caller caller, String name);

  CompletionStage<Response<Void>> userChangePassword(Caller caller, String name, String password);

  /** Whether a user has this password, without signing in. Requires root. */
  CompletionStage<Boolean> hasPassword(Caller caller, String name, String password);

  /** Needs no role. Completes with false, and changes nothing, if the current password is wrong. */
  CompletionStage<Boolean> changeOwnPassword(Caller.SignedIn caller, String current, String wanted);

  CompletionStage<Response<Void>> userGrantRole(Caller caller, String user, String role);

  CompletionStage<Response<Void>> userRevokeRole(Caller caller, String user, String role);

  /** ROLE_OF_MEMBERS for the one that nobody can have. */
  CompletionStage<Response<Void>> roleAdd(Caller caller, String name);

  /** What a role allows. Everybody may ask about the roles they have. */
  CompletionStage<Response<List<Permission>>> rolePermissions(Caller caller, String name);

  CompletionStage<Response<List<String>>> roleList(Caller caller);

  /** ROLE_IS_IN_USE while it has {@link RoleDependents}. */
  CompletionStage<Response<Void>> roleDelete(Caller caller, String name);

  CompletionStage<Response<AccessList>> accessList(Caller caller, String filter);

  /** Replaces a role's content atomically. ACCESS_CONFLICT, UPGRADE_UNFINISHED. */
  CompletionStage<Response<Void>> roleUpdate(
      Caller caller, String role, RoleContent before, RoleContent after);

  /** Replaces a user's roles atomically. ACCESS_CONFLICT, UPGRADE_UNFINISHED. */
  CompletionStage<Response<Void>> userUpdateRoles(
      Caller caller, String user, List<String> before, List<String> after);

  CompletionStage<Response<Void>> roleGrantPermission(
      Caller caller, String role, Permission permission);

  CompletionStage<Response<Void>> roleRevokePermission(Caller caller, String role, KeyRange range);

  /** What a role has beside its permissions. Everybody may ask about the roles they have. */
  CompletionStage<Response<RoleExtension>> roleExtension(Caller caller, String name);

  /** Gives a role all that another one has. ROLE_INCLUDES_ITSELF, ROLES_NESTED_TOO_DEEP. */
  CompletionStage<Response<Void>> roleInclude(Caller caller, String role, String included);

  /** ROLE_IS_NOT_INCLUDED. */
  CompletionStage<Response<Void>> roleExclude(Caller caller, String role, String included);

  CompletionStage<Response<Void>> roleGrantPrivileges(
      Caller caller, String role, Set<Privilege> privileges);

  CompletionStage<Response<Void>> roleRevokePrivileges(
      Caller caller, String role, Set<Privilege> privileges);
}
