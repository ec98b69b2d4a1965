package io.holdfast.server.configuration.manage;

import io.holdfast.driver.shared.internal.CoordinationKeys;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.rollout.Assignment;
import io.holdfast.formats.rollout.ReportKey;
import io.holdfast.formats.schema.SchemaKey;
import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.Operation;
import io.holdfast.server.auth.AccessKind;
import io.holdfast.server.auth.AuthState;
import io.holdfast.server.auth.Permission;
import io.holdfast.server.auth.Role;
import io.holdfast.server.auth.RoleExtension;
import io.holdfast.server.auth.User;
import io.holdfast.server.configuration.extension.ApplicationDeletion;
import io.holdfast.server.configuration.extension.ApplicationDeletion.Stage;
import io.holdfast.server.configuration.extension.ApplicationStep;
import io.holdfast.server.configuration.model.NamedLayers;
import io.holdfast.server.configuration.model.OnCall;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.reserved.PlannerKeys;
import io.holdfast.server.service.AuthService;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Plans the deletion of an application's roles, and of the users with which its instances sign in.
 * A role that also serves another purpose only loses its permissions on the application. Other user
 * accounts are kept.
 */
final class AccessDeletion {
  private final ManageContext context;
  private final AuthService service;
  private final AuthState auth;
  private final ApplicationDeletion parts;
  private final ApplicationKeys keys;
  private final CoordinationKeys coordination;

  /** The prefixes of the shared layers that the application's roles were granted. */
  private final List<String> shared;

  /**
   * The permissions on shared layers to revoke, by role name. The roles need them for no
   * application other than the one being deleted.
   */
  private final Map<String, List<Permission>> onLayers = new HashMap<>();

  /**
   * Prepares to plan the deletion of an application's roles and users.
   *
   * @param parts the plan for deleting the application, to which this object adds its steps. The
   *     server's other features must already have added theirs, because they also record there
   *     which roles must be kept
   */
  AccessDeletion(ManageContext context, ApplicationDeletion parts) {
    this.context = context;
    this.service = context.useCases().auth();
    this.auth = context.member().applier().auth();
    this.parts = parts;
    this.keys = parts.application();
    this.coordination = new CoordinationKeys(keys.root(), keys.application());
    NamedLayers records = new NamedLayers(parts.store());
    ApplicationKeys granted = keys.using(records.recordOf(keys).granted());
    this.shared =
        granted.owners().stream().skip(1).flatMap(one -> one.ownPrefixes().stream()).toList();
    for (ApplicationKeys layer : granted.named()) {
      new LayerAccess(context, keys, layer)
          .revocable(records)
          .forEach(
              (role, held) ->
                  onLayers.computeIfAbsent(role, first -> new ArrayList<>()).addAll(held));
    }
  }

  void add() {
    List<String> deleted = new ArrayList<>();
    List<String> prefixes = Stream.concat(byRoot().stream(), byName().stream()).toList();
    List<KeyRange> ranges = prefixes.stream().map(KeyRange::prefix).toList();
    KeyRange services = KeyRange.prefix(coordination.services());
    for (Role role : context.roles().near(auth, prefixes, coordination)) {
      if (role.name().equals(Role.ROOT) || !mayConcern(role, ranges, services)) {
        continue;
      }
      List<Permission> own = ownPermissions(role);
      List<Permission> others =
          role.permissions().stream().filter(one -> !own.contains(one)).toList();
      if (others.stream()
          .anyMatch(
              one -> keys.ownPrefixes().stream().map(Key::of).anyMatch(one.range()::contains))) {
        parts.warn("the role " + role.name() + " keeps its access through a wider permission");
      }
      if (own.isEmpty()) {
        continue;
      }
      if (!parts.keepsRole(role.name()) && servesNothingElse(role, others)) {
        deleted.add(role.name());
      } else {
        parts.describe(
            Stage.ACCESS, "permissions of the role " + role.name() + " on the application");
        // Revoke the role's permissions on shared layers first, and those on the application's own
        // keys last. If the deletion is interrupted and run again, the latter are what identifies
        // the role as one of this application's.
        Stream.concat(onLayers.getOrDefault(role.name(), List.of()).stream(), own.stream())
            .forEach(one -> parts.run(Stage.ACCESS, revoke(role, one)));
      }
    }
    auth.users().values().forEach(user -> addIfOfInstances(user, deleted));
    for (String role : deleted) {
      ApplicationStep delete = who -> service.roleDelete(who.caller(), role);
      parts.add(Stage.ACCESS, "role " + role, delete.doneIf(EtcdError.ROLE_NAME_NOT_FOUND));
    }
  }

  private ApplicationStep revoke(Role role, Permission permission) {
    ApplicationStep revoke =
        who -> service.roleRevokePermission(who.caller(), role.name(), permission.range());
    return revoke.doneIf(EtcdError.PERMISSION_IS_NOT_GRANTED_TO_THE_ROLE);
  }

  /** Rules out the other roles that the index may return. */
  private boolean mayConcern(Role role, List<KeyRange> ranges, KeyRange services) {
    for (Permission one : role.permissions()) {
      for (KeyRange range : ranges) {
        if (range.overlaps(one.range())) {
          return true;
        }
      }
      if (services.contains(one.range().start()) && coordination.isInstance(start(one))) {
        return true;
      }
    }
    return false;
  }

  /** Returns the application's prefixes that include its root, such as {@code config/}. */
  private List<String> byRoot() {
    List<String> prefixes = new ArrayList<>(keys.ownPrefixes());
    keys.ownPrefixes().forEach(own -> prefixes.add(SchemaKey.PREFIX + own));
    keys.ownPrefixes().forEach(own -> prefixes.add(PlannerKeys.prefixFor(own)));
    prefixes.add(coordination.own());
    prefixes.add(OnCall.prefixOf(keys));
    return prefixes;
  }

  /** Returns the application's prefixes that include only its name. */
  private List<String> byName() {
    return List.of(
        ReportKey.prefixOf(keys.application()),
        PlannerKeys.prefixFor(ReportKey.prefixOf(keys.application())),
        Assignment.PREFIX + keys.readers());
  }

  private List<Permission> ownPermissions(Role role) {
    List<String> prefixes = byRoot();
    role.permissions().stream()
        .map(AccessDeletion::start)
        .filter(coordination::isInstance)
        .forEach(prefixes::add);
    // The keys of instances' status reports and rollout assignments contain only the application's
    // name, not its root such as config/. Two applications with the same name under different roots
    // therefore share them. If the role also serves such an application, do not revoke its
    // permissions on those keys.
    List<String> byName = byName();
    boolean hasNamesake =
        role.permissions().stream()
            .filter(one -> !isWithin(one, prefixes) && !isWithin(one, byName))
            .anyMatch(one -> ("/" + start(one)).endsWith("/" + keys.readers()));
    if (!hasNamesake) {
      prefixes.addAll(byName);
    }
    return role.permissions().stream().filter(one -> isWithin(one, prefixes)).toList();
  }

  private boolean servesNothingElse(Role role, List<Permission> others) {
    return (role.name() + "-").startsWith(keys.application() + "-")
        && role.extension().equals(RoleExtension.NONE)
        && others.stream()
            .allMatch(
                one ->
                    one.kind() == AccessKind.READ
                        && (isWithin(one, shared)
                            || isWithin(one, List.of(coordination.services()))));
  }

  static String start(Permission permission) {
    return Key.of(permission.range().start()).toString();
  }

  static boolean isWithin(Permission permission, List<String> prefixes) {
    return prefixes.stream().anyMatch(own -> KeyRange.prefix(own).containsAll(permission.range()));
  }

  private void addIfOfInstances(User user, List<String> deletedRoles) {
    String name = user.name();
    boolean inPod = Layout.isServiceAccount(name);
    if ((!inPod && !deletedRoles.contains(name + "-instances"))
        || user.roles().isEmpty()
        || !deletedRoles.containsAll(user.roles())) {
      return;
    }
    if (!inPod) {
      List<Operation> mark = List.of(Command.Put.of(Layout.deletedUser(name), new byte[0]));
      parts.run(Stage.USERS, who -> Steps.write(context, who, List.of(), mark));
    }
    ApplicationStep delete = who -> service.userDelete(who.caller(), name);
    parts.describe(Stage.ACCESS, "user " + name);
    parts.run(Stage.USERS, delete.doneIf(EtcdError.USER_NAME_NOT_FOUND));
  }
}
