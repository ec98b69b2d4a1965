package io.holdfast.server.configuration.manage;

import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.Layer;
import io.holdfast.formats.rollout.ReportKey;
import io.holdfast.formats.schema.SchemaKey;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.auth.AccessKind;
import io.holdfast.server.auth.AuthState;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.auth.Permission;
import io.holdfast.server.auth.Role;
import io.holdfast.server.configuration.extension.ApplicationStep;
import io.holdfast.server.configuration.model.NamedLayers;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.service.Requester;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.stream.Collectors;

/**
 * Computes and changes the read permissions that an application's roles have on one named shared
 * layer. A role that may read {@code config/shop,prod/}, for example, gets {@code config/db,prod/}
 * of the shared layer {@code db}. A role belongs to the application only if it has a permission on
 * the application's instance reports.
 */
public record LayerAccess(
    ManageContext context, ApplicationKeys application, ApplicationKeys layer) {
  private AuthState auth() {
    return context.member().applier().auth();
  }

  /**
   * Maps a prefix of an application's own layers to the same prefix in a shared layer, such as
   * {@code config/shop,prod/} to {@code config/db,prod/}. Returns empty for a prefix that does not
   * cover whole layers.
   */
  static Optional<String> corresponding(
      ApplicationKeys application, ApplicationKeys layer, String prefix) {
    boolean whole =
        prefix.equals(application.profilesPrefix())
            || (application.isOwn(prefix)
                && application.layerOf(prefix).equals(Optional.of(prefix)));
    return whole
        ? Optional.of(
            layer.root()
                + layer.application()
                + prefix.substring(application.target().length() - 1))
        : Optional.empty();
  }

  /**
   * Returns whether a caller may grant access to the shared layer. That is root, or the layer's
   * owner: a user who may read all of it and set its schemas.
   */
  boolean mayBeGrantedBy(Caller caller) {
    return auth().isRoot(caller)
        || (caller instanceof Caller.SignedIn
            && auth()
                .allows(
                    caller, KeyRange.prefix(SchemaKey.prefixOf(layer.target())), AccessKind.WRITE)
            && layer.ownPrefixes().stream()
                .allMatch(own -> auth().allows(caller, KeyRange.prefix(own), AccessKind.READ)));
  }

  List<Role> roles() {
    return context.roles().near(auth(), application.ownPrefixes()).stream()
        .filter(role -> applicationsOf(role).contains(application.application()))
        .filter(
            role ->
                role.permissions().stream()
                    .anyMatch(one -> AccessDeletion.isWithin(one, application.ownPrefixes())))
        .toList();
  }

  private static Set<String> applicationsOf(Role role) {
    WorkMeter.spend(role.permissions().size());
    return role.permissions().stream()
        .map(AccessDeletion::start)
        .filter(start -> start.startsWith(ReportKey.PREFIX))
        .map(start -> start.substring(ReportKey.PREFIX.length()).split("/", 2)[0])
        .collect(Collectors.toSet());
  }

  /**
   * Returns the permissions to grant so that the application's roles can read the shared layer, by
   * role name. Roles that need none are omitted.
   */
  SortedMap<String, List<Permission>> missing() {
    SortedMap<String, List<Permission>> missing = new TreeMap<>();
    for (Role role : roles()) {
      Map<String, AccessKind> wanted = new TreeMap<>();
      role.permissions().stream()
          .filter(
              one ->
                  one.kind().allows(AccessKind.READ)
                      && one.range().equals(KeyRange.prefix(AccessDeletion.start(one))))
          .flatMap(one -> corresponding(application, layer, AccessDeletion.start(one)).stream())
          .filter(
              prefix ->
                  role.permissions().stream()
                      .noneMatch(
                          one ->
                              one.kind().allows(AccessKind.READ)
                                  && one.range().containsAll(KeyRange.prefix(prefix))))
          .forEach(prefix -> wanted.put(prefix, AccessKind.READ));
      if (!wanted.isEmpty()) {
        Key list = NamedLayers.listOf(application);
        if (role.permissions().stream()
            .noneMatch(one -> one.kind().allows(AccessKind.READ) && one.range().contains(list))) {
          wanted.put(list.toString(), AccessKind.READ);
        }
        missing.put(role.name(), AccessCreation.missing(role.permissions(), wanted));
      }
    }
    return missing;
  }

  /**
   * Returns the read permissions on the shared layer that the application's roles hold and that can
   * be revoked, by role name. A role is omitted if it also needs the layer for another application.
   *
   * @param records tells which shared layers each of those other applications was granted
   */
  SortedMap<String, List<Permission>> revocable(NamedLayers records) {
    SortedMap<String, List<Permission>> held = new TreeMap<>();
    for (Role role : roles()) {
      boolean needed =
          applicationsOf(role).stream()
              .filter(name -> !name.equals(application.application()))
              .anyMatch(
                  name ->
                      name.equals(layer.application())
                          || records
                              .recordOf(new ApplicationKeys(layer.root(), name))
                              .granted()
                              .contains(layer.application()));
      List<Permission> own =
          role.permissions().stream()
              .filter(
                  one ->
                      one.kind() == AccessKind.READ
                          && AccessDeletion.isWithin(one, layer.ownPrefixes()))
              .toList();
      if (!needed && !own.isEmpty()) {
        held.put(role.name(), own);
      }
    }
    return held;
  }

  /**
   * Describes the roles' read permissions on the shared layer for a response. Only root sees the
   * names of the roles.
   */
  List<String> describe(Set<String> roles, Caller caller) {
    String on = " on " + layer.application();
    return auth().isRoot(caller)
        ? roles.stream().map(role -> "read permission of the role " + role + on).toList()
        : roles.stream()
            .limit(1)
            .map(any -> "read permission of the roles of " + application.application() + on)
            .toList();
  }

  List<ApplicationStep> grant(Map<String, List<Permission>> byRole) {
    return steps(
        byRole,
        (role, one) ->
            who -> context.useCases().auth().roleGrantPermission(asRoot(who), role, one));
  }

  List<ApplicationStep> revoke(Map<String, List<Permission>> byRole) {
    return steps(
        byRole,
        (role, one) -> {
          ApplicationStep revoke =
              who -> context.useCases().auth().roleRevokePermission(asRoot(who), role, one.range());
          return revoke.doneIf(EtcdError.PERMISSION_IS_NOT_GRANTED_TO_THE_ROLE);
        });
  }

  private static List<ApplicationStep> steps(
      Map<String, List<Permission>> byRole, BiFunction<String, Permission, ApplicationStep> step) {
    List<ApplicationStep> steps = new ArrayList<>();
    byRole.forEach(
        (role, permissions) -> permissions.forEach(one -> steps.add(step.apply(role, one))));
    return steps;
  }

  /**
   * Returns the caller with the root role for this one request, because the shared layer's owner
   * may grant access to it but only root can change a role. The audit log still names the owner.
   */
  private Caller asRoot(Requester who) {
    if (!mayBeGrantedBy(who.caller())) {
      throw EtcdError.PERMISSION_DENIED.asException();
    }
    return who.caller() instanceof Caller.SignedIn known
        ? new Caller.SignedIn(
            known.user(), known.authRevision(), known.origin(), List.of(Role.ROOT))
        : who.caller();
  }

  /**
   * Returns the {@code holdfast application share} command that grants the application's roles read
   * permission on the shared layer.
   */
  String command() {
    return "holdfast application share "
        + layer.application()
        + " "
        + application.application()
        + prefixOption(layer);
  }

  /** Returns the option that a command needs to find an application; empty for the default. */
  static String prefixOption(ApplicationKeys keys) {
    return keys.root().equals(Layer.DEFAULT_ROOT) ? "" : " --prefix '" + keys.root() + "'";
  }
}
