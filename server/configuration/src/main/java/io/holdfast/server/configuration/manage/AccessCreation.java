package io.holdfast.server.configuration.manage;

import io.holdfast.api.holdfastpb.ApplicationFinding.Kind;
import io.holdfast.api.holdfastpb.InstanceCredentials;
import io.holdfast.server.auth.AccessKind;
import io.holdfast.server.auth.AuthState;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.auth.Permission;
import io.holdfast.server.auth.Role;
import io.holdfast.server.auth.User;
import io.holdfast.server.configuration.extension.ApplicationStep;
import io.holdfast.server.configuration.model.OnCall;
import io.holdfast.server.configuration.model.StoreErrors;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.input.ApplicationGrant;
import io.holdfast.server.member.replica.StoreView;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.service.AuthService;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Plans the roles of a new application, and the users with which its instances sign in. The caller
 * of the {@link Creation} must be root.
 */
record AccessCreation(
    ManageContext context, CreationRequest request, AuthState auth, Creation creation) {
  private static final int PASSWORD_BYTES_MAX = 72;

  private AuthService service() {
    return context.useCases().auth();
  }

  void addRoles() {
    Layout layout = request.layout();
    Map<String, ApplicationGrant> grants = layout.grants();
    layout.permissions().forEach((name, wanted) -> addRole(name, grants.get(name), wanted));
    creation.note("The roles are " + String.join(", ", grants.keySet()) + ".");
    addOnCallRole(layout);
  }

  /**
   * Adds the on-call role, whose users may change the application's values without an approval. An
   * unrelated role with the same name is left alone, so that its users do not gain that permission.
   */
  private void addOnCallRole(Layout layout) {
    String name = layout.onCallRole();
    Map<String, AccessKind> wanted = layout.onCallPermissions();
    Role existing = auth.roles().get(name);
    if (existing == null
        || OnCall.applicationsOf(existing.permissions()).contains(layout.keys())
        || isUnfinished(existing, wanted)) {
      complete(name, wanted);
      creation.note("Users with the role " + name + " may skip an approval, with a reason.");
    } else {
      creation
          .findings()
          .warn(
              "the role "
                  + name
                  + " already exists, and is left as it is; to let its users skip approvals, run"
                  + (" holdfast role grant-permission " + name + " write ")
                  + OnCall.prefixOf(layout.keys())
                  + " --prefix, and repeat the creation");
    }
  }

  private void addRole(String name, ApplicationGrant grant, Map<String, AccessKind> wanted) {
    Optional<Role> existing = Optional.ofNullable(auth.roles().get(name));
    if (existing.filter(role -> !isOwn(role, grant, wanted)).isPresent()) {
      creation
          .findings()
          .refuse(
              Kind.CONFLICT,
              "the role " + name + " already exists, and its users would get access",
              "Choose another name. To use that role, run holdfast role grant-application for it"
                  + " first.");
    }
    complete(name, wanted);
  }

  private void complete(String name, Map<String, AccessKind> wanted) {
    Optional<Role> existing = Optional.ofNullable(auth.roles().get(name));
    List<Permission> missing = missing(existing.map(Role::permissions).orElse(List.of()), wanted);
    ApplicationStep grantAll =
        who ->
            CompletableFuture.allOf(
                missing.stream()
                    .map(one -> service().roleGrantPermission(who.caller(), name, one))
                    .map(CompletionStage::toCompletableFuture)
                    .toArray(CompletableFuture<?>[]::new));
    if (existing.isEmpty()) {
      ApplicationStep add = who -> service().roleAdd(who.caller(), name);
      creation.add("role " + name, add.doneIf(EtcdError.ROLE_NAME_ALREADY_EXISTS));
      creation.steps().add(grantAll);
    } else if (!missing.isEmpty()) {
      creation.add("permissions of the role " + name, grantAll);
    }
  }

  /**
   * Returns the wanted permissions that a role lacks. Granting a permission replaces the one on the
   * same range, so the result includes the access that the role already has there.
   */
  static List<Permission> missing(List<Permission> held, Map<String, AccessKind> wanted) {
    Map<KeyRange, AccessKind> present = new HashMap<>();
    held.forEach(one -> present.put(one.range(), one.kind()));
    List<Permission> missing = new ArrayList<>();
    wanted.forEach(
        (prefix, kind) -> {
          KeyRange range = KeyRange.prefix(prefix);
          if (!present.containsKey(range)) {
            missing.add(new Permission(range, kind));
          } else if (!present.get(range).allows(kind)) {
            missing.add(new Permission(range, AccessKind.READ_WRITE));
          }
        });
    return missing;
  }

  /**
   * Returns whether an existing role, whose name is the one that the application needs, really
   * belongs to the application. It does if it already has the permissions that {@code grant} gives
   * for the first of its profiles. It also does if an interrupted creation of the application left
   * it behind: it then has no permissions other than the {@code wanted} ones, and no user has it.
   */
  private boolean isOwn(Role role, ApplicationGrant grant, Map<String, AccessKind> wanted) {
    ApplicationGrant first =
        new ApplicationGrant(
            grant.kind(), grant.root(), grant.application(), grant.profiles().subList(0, 1));
    return missing(role.permissions(), Layout.permissionsOf(first)).isEmpty()
        || isUnfinished(role, wanted);
  }

  private boolean isUnfinished(Role role, Map<String, AccessKind> wanted) {
    return missing(List.of(), wanted).containsAll(role.permissions()) && !isHeld(role);
  }

  private boolean isHeld(Role role) {
    return role.extension().forGuests()
        || auth.users().values().stream().anyMatch(user -> user.roles().contains(role.name()))
        || auth.roles().values().stream()
            .anyMatch(other -> other.extension().includes().contains(role.name()));
  }

  void addUsers(StoreView store, String profile) {
    String role = request.layout().role(profile, ApplicationGrant.Kind.INSTANCE);
    String user = request.layout().user(profile);
    InstanceCredentials given =
        request.credentials().getOrDefault(profile, InstanceCredentials.getDefaultInstance());
    for (String account : given.getServiceAccountsList()) {
      String name = Layout.serviceAccountUser(account);
      if (!auth.users().containsKey(name)) {
        ApplicationStep add = who -> service().userAdd(who.caller(), name, "", true);
        creation.add("user " + name, add.doneIf(EtcdError.USER_NAME_ALREADY_EXISTS));
      }
      grant(name, role);
    }
    if (CreationRequest.hasUser(given)) {
      if (auth.users().containsKey(user)) {
        checkPassword(user, given);
      } else {
        addUser(store, user, given);
      }
      grant(user, role);
      if (!given.getPasswordFile().isEmpty()) {
        creation.note(
            "The password of the user " + user + " is in " + given.getPasswordFile() + ".");
      }
    }
  }

  /**
   * Adds a password check for a user that already exists. It runs before the application is
   * created. The user gets access to the application only if the request has that user's password.
   */
  private void checkPassword(String user, InstanceCredentials given) {
    creation
        .checks()
        .add(
            who ->
                service()
                    .hasPassword(who.caller(), user, given.getPassword())
                    .thenAccept(
                        matches -> {
                          if (!matches || given.getPassword().isEmpty()) {
                            refusePassword(
                                "the user "
                                    + user
                                    + " already exists, and its password is not "
                                    + (given.getPasswordFile().isEmpty()
                                        ? "the given one"
                                        : "in " + Findings.quoted(given.getPasswordFile())),
                                "Give its password, or delete the user.");
                          }
                        }));
  }

  private void addUser(StoreView store, String user, InstanceCredentials given) {
    String password = given.getPassword();
    String origin =
        given.getPasswordFile().isEmpty()
            ? "the request"
            : Findings.quoted(given.getPasswordFile());
    boolean wasDeleted = Creation.exists(store, Layout.deletedUser(user));
    int shortest = context.member().config().auth().passwordCharactersMin();
    if (wasDeleted && !given.getNewPassword()) {
      refusePassword(
          origin
              + " may hold the password of a deleted application, whose instances could then read"
              + " this one",
          given.getPasswordFile().isEmpty()
              ? "Choose a new password."
              : "Delete the file, and try again.");
    } else if (!password.isEmpty()
        && (password.codePoints().count() < shortest
            || password.getBytes(StandardCharsets.UTF_8).length > PASSWORD_BYTES_MAX)) {
      refusePassword(
          "the password of the user " + user + " in " + origin + " is too short or too long",
          "Use from " + Math.max(1, shortest) + " characters to 72 bytes.");
    }
    creation.add(
        "user " + user,
        who ->
            service()
                .userAdd(who.caller(), user, password, false)
                .thenApply(added -> true)
                .exceptionallyCompose(
                    failure -> wasAddedAlike(failure, who.caller(), user, password))
                .thenAccept(
                    alike -> {
                      if (!alike) {
                        throw new StoreException(
                            EtcdError.APPLICATION_CONFLICT,
                            "another request has added the user "
                                + user
                                + " with another password; repeat the creation with that one");
                      }
                    }));
    if (wasDeleted) {
      creation
          .steps()
          .add(
              ApplicationStep.deleting(
                  context.useCases().keyValues(),
                  List.of(KeyRange.single(Layout.deletedUser(user)))));
    }
  }

  private CompletionStage<Boolean> wasAddedAlike(
      Throwable failure, Caller caller, String user, String password) {
    return StoreErrors.is(failure, EtcdError.USER_NAME_ALREADY_EXISTS)
        ? service().hasPassword(caller, user, password)
        : CompletableFuture.failedStage(failure);
  }

  private void refusePassword(String message, String remedy) {
    creation.findings().refuse(Kind.PASSWORD, message, remedy);
  }

  private void grant(String user, String role) {
    ApplicationStep grant = who -> service().userGrantRole(who.caller(), user, role);
    User existing = auth.users().get(user);
    if (existing == null) {
      creation.steps().add(grant);
    } else if (!existing.roles().contains(role)) {
      creation.add("the role " + role + " of the user " + user, grant);
    }
    creation.note("The user " + user + " has the role " + role + ".");
  }
}
