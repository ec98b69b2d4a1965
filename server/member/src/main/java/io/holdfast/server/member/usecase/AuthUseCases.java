package io.holdfast.server.member.usecase;

import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.FeatureLevel;
import io.holdfast.server.apply.PermissionGate;
import io.holdfast.server.auth.AccessKind;
import io.holdfast.server.auth.AuthState;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.auth.IssuedToken;
import io.holdfast.server.auth.Origin;
import io.holdfast.server.auth.Permission;
import io.holdfast.server.auth.Privilege;
import io.holdfast.server.auth.Role;
import io.holdfast.server.auth.RoleContent;
import io.holdfast.server.auth.RoleExtension;
import io.holdfast.server.auth.User;
import io.holdfast.server.error.Causes;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.member.config.BootstrapOptions;
import io.holdfast.server.member.replica.MemberContext;
import io.holdfast.server.member.replica.ReadPath;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.service.AccessList;
import io.holdfast.server.service.AuthService;
import io.holdfast.server.service.AuthStatus;
import io.holdfast.server.service.Response;
import io.holdfast.server.token.UnknownTokens;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Users and roles: changed through the log, read beside it. Passwords end here: what goes on is a
 * hash, made off the event loops and only for whom the change is allowed.
 */
public final class AuthUseCases implements AuthService {
  private interface TokenSource {
    CompletionStage<Response<String>> tokenFor(String user, long checkedRevision);
  }

  private final MemberContext member;
  private final AuthChanges changes;
  private final ReadPath reads;
  private final OtherMembers others;
  private final Tokens tokens;
  private final UnknownTokens unknownTokens;
  private final PasswordHasher passwords;
  private final LatestPasswords signIns;

  AuthUseCases(
      MemberContext member,
      AuthChanges changes,
      ReadPath reads,
      OtherMembers others,
      Tokens tokens,
      PasswordHasher passwords) {
    this.member = member;
    this.changes = changes;
    this.reads = reads;
    this.others = others;
    this.tokens = tokens;
    this.unknownTokens = new UnknownTokens(member.config().auth().issuers());
    this.passwords = passwords;
    this.signIns = new LatestPasswords(passwords::matches);
  }

  private AuthState state() {
    return member.applier().auth();
  }

  @Override
  public boolean isEnabled() {
    return state().isEnabled();
  }

  @Override
  public Caller recognize(String token) {
    Caller caller;
    try {
      caller = tokens.recognize(token);
    } catch (StoreException rejected) {
      if (rejected.error() == EtcdError.INVALID_AUTH_TOKEN) {
        unknownTokens.report(token, member.environment().wallMillis());
      }
      throw rejected;
    }
    state().checkNotSignedOut(caller);
    return caller;
  }

  @Override
  public boolean isAhead(String token) {
    return tokens.isAhead(token);
  }

  @Override
  public Caller certified(String name) {
    return state().certified(name);
  }

  @Override
  public Optional<Caller.SignedIn> renewed(Caller.SignedIn known) {
    AuthState state = state();
    return state.isStill(known) ? Optional.of(state.renewed(known)) : Optional.empty();
  }

  @Override
  public boolean isUser(String name) {
    return state().users().containsKey(name);
  }

  @Override
  public CompletionStage<Long> catchUp() {
    return tokens.settled().thenCompose(fetched -> reads.confirm());
  }

  @Override
  public void checkSignedIn(Caller caller) {
    state().checkSignedIn(caller);
  }

  @Override
  public void checkUser(Caller caller) {
    state().checkUser(caller);
  }

  @Override
  public void checkRoot(Caller caller) {
    state().checkRoot(caller);
  }

  @Override
  public void checkPrivilege(Caller caller, Privilege privilege) {
    state().checkPrivilege(caller, privilege);
  }

  @Override
  public void checkReadable(Caller caller, KeyRange range) {
    state().checkKeys(caller, range, AccessKind.READ);
  }

  @Override
  public CompletionStage<Response<AuthStatus>> status() {
    return reads.read(
        true,
        false,
        store -> {
          AuthState state = state();
          return new Response<>(
              member.header(store.currentRevision()),
              new AuthStatus(state.isEnabled(), state.revision()));
        });
  }

  @Override
  public CompletionStage<Response<Void>> enable(Caller caller) {
    return change(caller, new Command.AuthEnable());
  }

  @Override
  public CompletionStage<Response<Void>> disable(Caller caller) {
    return BootstrapOptions.of(member.config()).requiresAuthentication()
        ? refused(EtcdError.AUTHENTICATION_IS_REQUIRED)
        : change(caller, new Command.AuthDisable());
  }

  @Override
  public CompletionStage<Response<String>> authenticate(String user, String password) {
    return authenticate(user, password, tokens::assign);
  }

  @Override
  public CompletionStage<Response<String>> authenticateRequest(String user, String password) {
    return authenticate(user, password, tokens::share);
  }

  private CompletionStage<Response<String>> authenticate(
      String user, String password, TokenSource source) {
    // A token in place of the password may need a key that is being fetched.
    CompletionStage<Void> settled =
        tokens.isAhead(password) ? tokens.settled() : CompletableFuture.completedStage(null);
    return settled
        .thenCompose(fetched -> reads.read(true, false, store -> state()))
        .thenCompose(confirmed -> signIn(user, password, source, AUTH_CHANGE_ATTEMPTS_MAX));
  }

  private CompletionStage<Response<String>> signIn(
      String name, String password, TokenSource source, int attempts) {
    AuthState state = state();
    if (!state.isEnabled()) {
      return refused(EtcdError.AUTHENTICATION_IS_NOT_ENABLED);
    }
    if (tokens.isTokenOf(name, password)) {
      return CompletableFuture.completedStage(new Response<>(member.header(), password));
    }
    User user = state.users().get(name);
    return signIns
        .matches(name, password, user == null ? "" : user.passwordHash())
        .thenCompose(
            matches -> matches ? source.tokenFor(name, state.revision()) : wrongPassword(password))
        .handle(
            (response, failure) -> {
              if (failure == null) {
                return CompletableFuture.completedStage(response);
              }
              Throwable cause = Causes.unwrap(failure);
              return isOld(cause) && attempts > 1
                  ? signIn(name, password, source, attempts - 1)
                  : CompletableFuture.<Response<String>>failedStage(cause);
            })
        .thenCompose(stage -> stage);
  }

  private CompletionStage<Response<String>> wrongPassword(String password) {
    unknownTokens.reportPassword(password, member.environment().wallMillis());
    return refused(EtcdError.AUTHENTICATION_FAILED);
  }

  @Override
  public CompletionStage<Void> signOut(String token, Origin origin) {
    return catchUp()
        .thenCompose(current -> revoke(token, origin))
        .thenCompose(revoked -> others.awaitCurrent())
        .thenApply(lagging -> null);
  }

  private CompletionStage<Void> revoke(String text, Origin origin) {
    AuthState state = state();
    if (!state.isEnabled()) {
      throw EtcdError.AUTHENTICATION_IS_NOT_ENABLED.asException();
    }
    IssuedToken token =
        tokens.describe(text).orElseThrow(EtcdError.INVALID_AUTH_TOKEN::asException);
    if (state.revoked().contains(token.id())) {
      return CompletableFuture.completedStage(null);
    }
    if (!member.applier().members().featureLevel().includes(FeatureLevel.ACCESS_UPDATES)) {
      throw EtcdError.NOT_CAPABLE.asException();
    }
    long nowMillis = member.environment().wallMillis();
    state.revoked().checkRoom(token.user(), nowMillis);
    Caller caller =
        token.user().isEmpty()
            ? Caller.ANONYMOUS
            : new Caller.SignedIn(token.user(), state.revision());
    return change(caller.from(origin), new Command.SignOut(token, nowMillis))
        .thenApply(Response::body);
  }

  private static boolean isOld(Throwable failure) {
    return failure instanceof StoreException refusal
        && refusal.error() == EtcdError.AUTH_REVISION_OLD;
  }

  @Override
  public CompletionStage<Response<Void>> userAdd(
      Caller caller, String name, String password, boolean noPassword) {
    Command.UserAdd withoutHash = new Command.UserAdd(name, "", noPassword);
    return noPassword
        ? change(caller, withoutHash)
        : hashed(caller, withoutHash, password, hash -> new Command.UserAdd(name, hash, false));
  }

  @Override
  public CompletionStage<Response<Void>> userChangePassword(
      Caller caller, String name, String password) {
    return hashed(
        caller,
        new Command.UserChangePassword(name, ""),
        password,
        hash -> new Command.UserChangePassword(name, hash));
  }

  @Override
  public CompletionStage<Boolean> changeOwnPassword(
      Caller.SignedIn caller, String current, String wanted) {
    String name = caller.user();
    // The log accepts this command only from root. Only the command gets that role.
    Caller asRoot =
        new Caller.SignedIn(name, caller.authRevision(), caller.origin(), List.of(Role.ROOT));
    String checked = passwordHashOf(name);
    Function<String, Command> unlessReplaced =
        hash -> {
          if (!checked.equals(passwordHashOf(name))) {
            throw EtcdError.AUTH_REVISION_OLD.asException();
          }
          return new Command.UserChangePassword(name, hash);
        };
    return passwords
        .matches(current, checked)
        .thenCompose(
            matches ->
                matches
                    ? hashed(
                            asRoot,
                            new Command.UserChangePassword(name, ""),
                            wanted,
                            unlessReplaced)
                        .thenApply(changed -> true)
                    : CompletableFuture.completedStage(false));
  }

  @Override
  public CompletionStage<Boolean> hasPassword(Caller caller, String name, String password) {
    state().checkRoot(caller);
    return passwords.matches(password, passwordHashOf(name));
  }

  /** Empty if there is no such user. */
  private String passwordHashOf(String name) {
    User user = state().users().get(name);
    return user == null ? "" : user.passwordHash();
  }

  /** Hashing is work: it is done only for whom the change is allowed. */
  private CompletionStage<Response<Void>> hashed(
      Caller caller, Command withoutHash, String password, Function<String, Command> command) {
    try {
      PermissionGate.check(state(), caller, withoutHash);
    } catch (StoreException e) {
      return CompletableFuture.failedStage(e);
    }
    if (password.codePoints().count() < member.config().auth().passwordCharactersMin()) {
      return refused(EtcdError.PASSWORD_TOO_SHORT);
    }
    return passwords.hash(password).thenCompose(hash -> change(caller, command.apply(hash)));
  }

  @Override
  public CompletionStage<Response<List<String>>> userRoles(Caller caller, String name) {
    return read(
        caller,
        (state, known) -> {
          if (!name.equals(known)) {
            state.checkRoot(caller);
          }
          return state.user(name).roles();
        });
  }

  @Override
  public CompletionStage<Response<List<String>>> userList(Caller caller) {
    return read(
        caller,
        (state, known) -> {
          state.checkRoot(caller);
          return List.copyOf(state.users().keySet());
        });
  }

  @Override
  public CompletionStage<Response<Void>> userDelete(Caller caller, String name) {
    return change(caller, new Command.UserDelete(name));
  }

  @Override
  public CompletionStage<Response<Void>> userGrantRole(Caller caller, String user, String role) {
    return change(caller, new Command.UserGrantRole(user, role));
  }

  @Override
  public CompletionStage<Response<Void>> userRevokeRole(Caller caller, String user, String role) {
    return change(caller, new Command.UserRevokeRole(user, role));
  }

  @Override
  public CompletionStage<Response<Void>> roleAdd(Caller caller, String name) {
    return switch (name) {
      case Role.CLUSTER -> refused(EtcdError.ROLE_OF_MEMBERS);
      case Role.GUEST ->
          change(
              caller,
              new Command.ExtendedRoleAdd(name, new RoleExtension(List.of(), Set.of(), true)));
      default -> change(caller, new Command.RoleAdd(name));
    };
  }

  @Override
  public CompletionStage<Response<List<Permission>>> rolePermissions(Caller caller, String name) {
    return read(
        caller,
        (state, known) -> {
          checkMayAsk(state, caller, name);
          List<Permission> permissions = state.role(name).permissions();
          return name.equals(Role.ROOT)
              ? List.of(new Permission(KeyRange.fromKey(new byte[0]), AccessKind.READ_WRITE))
              : permissions;
        });
  }

  /** Everybody may ask about the roles they have. */
  private static void checkMayAsk(AuthState state, Caller caller, String role) {
    if (!state.hasRole(caller, role)) {
      state.checkRoot(caller);
    }
  }

  @Override
  public CompletionStage<Response<RoleExtension>> roleExtension(Caller caller, String name) {
    return read(
        caller,
        (state, known) -> {
          checkMayAsk(state, caller, name);
          return state.role(name).extension();
        });
  }

  @Override
  public CompletionStage<Response<Void>> roleInclude(Caller caller, String role, String included) {
    return change(caller, new Command.RoleInclusion(role, included, true));
  }

  @Override
  public CompletionStage<Response<Void>> roleExclude(Caller caller, String role, String included) {
    return change(caller, new Command.RoleInclusion(role, included, false));
  }

  @Override
  public CompletionStage<Response<Void>> roleGrantPrivileges(
      Caller caller, String role, Set<Privilege> privileges) {
    return change(caller, new Command.RolePrivileges(role, privileges, true));
  }

  @Override
  public CompletionStage<Response<Void>> roleRevokePrivileges(
      Caller caller, String role, Set<Privilege> privileges) {
    return change(caller, new Command.RolePrivileges(role, privileges, false));
  }

  @Override
  public CompletionStage<Response<List<String>>> roleList(Caller caller) {
    return read(
        caller,
        (state, known) -> {
          state.checkRoot(caller);
          return List.copyOf(state.roles().keySet());
        });
  }

  @Override
  public CompletionStage<Response<Void>> roleDelete(Caller caller, String name) {
    return change(caller, new Command.RoleDelete(name));
  }

  @Override
  public CompletionStage<Response<Void>> roleGrantPermission(
      Caller caller, String role, Permission permission) {
    return change(caller, new Command.RoleGrantPermission(role, permission));
  }

  @Override
  public CompletionStage<Response<Void>> roleRevokePermission(
      Caller caller, String role, KeyRange range) {
    return change(caller, new Command.RoleRevokePermission(role, range));
  }

  @Override
  public CompletionStage<Response<AccessList>> accessList(Caller caller, String filter) {
    return reads.read(
        true,
        true,
        store -> {
          AuthState state = state();
          state.checkSamePassword(caller);
          state.checkRoot(caller);
          return new Response<>(
              member.header(store.currentRevision()), AccessList.of(state, filter));
        });
  }

  @Override
  public CompletionStage<Response<Void>> roleUpdate(
      Caller caller, String role, RoleContent before, RoleContent after) {
    return update(caller, new Command.RoleUpdate(role, before, after));
  }

  @Override
  public CompletionStage<Response<Void>> userUpdateRoles(
      Caller caller, String user, List<String> before, List<String> after) {
    return update(caller, new Command.UserRolesUpdate(user, before, after));
  }

  /** Proposes a command that members of an earlier release cannot read. */
  private CompletionStage<Response<Void>> update(Caller caller, Command command) {
    return reads
        .read(true, false, store -> member.applier().members().featureLevel())
        .thenCompose(
            level ->
                level.includes(FeatureLevel.ACCESS_UPDATES)
                    ? change(caller, command)
                    : refused(EtcdError.UPGRADE_UNFINISHED));
  }

  private CompletionStage<Response<Void>> change(Caller caller, Command command) {
    return changes.make(caller, command);
  }

  /**
   * @param reader is given the state and the caller's name; empty for one without
   */
  private <T> CompletionStage<Response<T>> read(
      Caller caller, BiFunction<AuthState, String, T> reader) {
    String known = caller instanceof Caller.SignedIn signedIn ? signedIn.user() : "";
    return reads.read(
        true,
        false,
        store -> {
          AuthState state = state();
          state.checkSamePassword(caller);
          state.checkSignedIn(caller);
          return new Response<>(member.header(store.currentRevision()), reader.apply(state, known));
        });
  }

  private static <T> CompletionStage<Response<T>> refused(EtcdError error) {
    return CompletableFuture.failedStage(error.asException());
  }
}
