package io.holdfast.server.configuration.manage;

import io.holdfast.api.holdfastpb.InstanceUser;
import io.holdfast.driver.shared.internal.CoordinationKeys;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.schema.SchemaKey;
import io.holdfast.server.auth.AccessKind;
import io.holdfast.server.auth.AuthState;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.auth.Role;
import io.holdfast.server.auth.User;
import io.holdfast.server.configuration.model.OnCall;
import io.holdfast.server.input.ApplicationGrant;
import io.holdfast.server.input.ApplicationGrant.Kind;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.reserved.RecordKeys;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The names of an application's layers, roles and users.
 *
 * @param groups the groups of profiles that are active together, such as {@code prod+mysql}; each
 *     group has a role and a user, named after its first profile
 */
record Layout(ApplicationKeys keys, List<List<String>> groups) {
  /**
   * The prefix of service accounts' user names, as the Helm chart configures it for the Kubernetes
   * issuer.
   */
  private static final String SERVICE_ACCOUNT = "k8s:system:serviceaccount:";

  private static final String DELETED_USERS = RecordKeys.FOLDER + "deleted-users/";
  private static final List<Kind> TEAM = List.of(Kind.EDITOR, Kind.APPROVER, Kind.VIEWER);

  /**
   * Reconstructs an application's layout from its existing RBAC roles, which show the profiles that
   * are active together. For example, if the role of the {@code prod} instances also has a
   * permission on the {@code mysql} layer, and {@code mysql} has no role of its own, the two form
   * the group {@code prod+mysql}.
   */
  static Layout of(ApplicationKeys keys, List<String> profiles, AuthState auth) {
    Layout names = new Layout(keys, List.of());
    Map<String, Role> roles = new LinkedHashMap<>();
    for (String profile : profiles) {
      Optional.ofNullable(auth.roles().get(names.role(profile, Kind.INSTANCE)))
          .ifPresent(role -> roles.put(profile, role));
    }
    Map<String, List<String>> groups = new LinkedHashMap<>();
    profiles.forEach(profile -> groups.put(profile, new ArrayList<>(List.of(profile))));
    roles.forEach(
        (first, role) ->
            role.permissions().stream()
                .flatMap(one -> keys.profileOf(Key.of(one.range().start()).toString()).stream())
                .filter(other -> profiles.contains(other) && !roles.containsKey(other))
                .forEach(
                    other -> {
                      groups.get(first).add(other);
                      groups.remove(other);
                    }));
    boolean readsAll = roles.isEmpty() && auth.roles().containsKey(names.role("", Kind.INSTANCE));
    return new Layout(keys, readsAll ? List.of() : List.copyOf(groups.values()));
  }

  /**
   * Returns the profiles that get their own role and user: the first of each group, such as {@code
   * prod} for {@code prod+mysql}. Without profiles it returns one empty string, which stands for
   * all profiles.
   */
  List<String> profiles() {
    return groups.isEmpty() ? List.of("") : groups.stream().map(group -> group.get(0)).toList();
  }

  /** Returns a profile and those that are active with it. */
  List<String> group(String profile) {
    return groups.stream()
        .filter(group -> group.get(0).equals(profile))
        .findFirst()
        .orElse(List.of(profile));
  }

  /**
   * Returns every profile, such as both {@code prod} and {@code mysql} for the group {@code
   * prod+mysql}.
   */
  List<String> allProfiles() {
    return groups.stream().flatMap(List::stream).distinct().toList();
  }

  List<String> layers() {
    return Stream.concat(Stream.of(""), allProfiles().stream()).map(keys::layer).toList();
  }

  /**
   * Returns the application's RBAC roles by name, each with the access that it gets to the
   * application's layers. There is a role for editors, one for approvers, one for viewers, and one
   * for the instances of each of the {@link #profiles}.
   *
   * @throws IllegalArgumentException if the application's key prefix is reserved
   */
  Map<String, ApplicationGrant> grants() {
    Map<String, ApplicationGrant> roles = new LinkedHashMap<>();
    TEAM.forEach(kind -> roles.put(role("", kind), grant(kind, List.of("*"))));
    for (String profile : profiles()) {
      roles.put(
          role(profile, Kind.INSTANCE),
          grant(Kind.INSTANCE, profile.isEmpty() ? List.of("*") : group(profile)));
    }
    return roles;
  }

  /**
   * Returns the permissions of the application's RBAC roles: for each role name, a map from key
   * prefix to the access that the role gets there.
   */
  Map<String, SortedMap<String, AccessKind>> permissions() {
    Map<String, SortedMap<String, AccessKind>> roles = new LinkedHashMap<>();
    grants().forEach((role, grant) -> roles.put(role, permissionsOf(grant)));
    for (String profile : profiles()) {
      // Grant the role access to the lock and election keys of this profile only, even if another
      // profile is active with it. Otherwise the instances of prod+mysql and dev+mysql would share
      // the locks and elections of mysql.
      List<String> own = List.of(profile.isEmpty() ? CoordinationKeys.DEFAULT_PROFILE : profile);
      roles.get(role(profile, Kind.INSTANCE)).putAll(permissionsOf(grant(Kind.COORDINATOR, own)));
    }
    String secrets = new SchemaKey(keys.target(), SchemaKey.Kind.SECRET, "").key();
    for (Kind kind : List.of(Kind.EDITOR, Kind.APPROVER)) {
      roles.get(role("", kind)).put(secrets, AccessKind.READ_WRITE);
    }
    roles.values().forEach(this::addSharedLayers);
    return roles;
  }

  private void addSharedLayers(SortedMap<String, AccessKind> permissions) {
    for (String own : List.copyOf(permissions.keySet())) {
      keys.named()
          .forEach(
              layer ->
                  LayerAccess.corresponding(keys, layer, own)
                      .ifPresent(prefix -> permissions.put(prefix, AccessKind.READ)));
    }
  }

  static SortedMap<String, AccessKind> permissionsOf(ApplicationGrant grant) {
    SortedMap<String, AccessKind> all = new TreeMap<>();
    grant.permissions().forEach((prefix, kind) -> all.put(prefix, AccessKind.valueOf(kind.name())));
    return all;
  }

  private ApplicationGrant grant(Kind kind, List<String> profiles) {
    return new ApplicationGrant(kind, keys.root(), keys.application(), profiles);
  }

  String role(String profile, Kind kind) {
    return user(profile) + "-" + kind.name().toLowerCase(Locale.ROOT) + "s";
  }

  String onCallRole() {
    return user("") + "-on-call";
  }

  /**
   * Returns the permissions of the application's on-call role, by key prefix. They are those of its
   * editor role, plus the permission to change its values without an approval.
   */
  SortedMap<String, AccessKind> onCallPermissions() {
    SortedMap<String, AccessKind> all = new TreeMap<>(permissions().get(role("", Kind.EDITOR)));
    all.put(OnCall.prefixOf(keys), AccessKind.WRITE);
    return all;
  }

  String user(String profile) {
    return profile.isEmpty() ? keys.application() : keys.application() + "-" + profile;
  }

  /**
   * Describes the users with which the application's instances sign in, one for each environment.
   * Only root learns whether they exist.
   */
  List<InstanceUser> users(AuthState auth, Caller caller) {
    List<InstanceUser> users = new ArrayList<>();
    for (String profile : profiles()) {
      Optional<User> found =
          Optional.ofNullable(auth.users().get(user(profile))).filter(any -> auth.isRoot(caller));
      users.add(
          InstanceUser.newBuilder()
              .setProfile(profile)
              .setGroup(String.join("+", group(profile)))
              .setName(user(profile))
              .setRole(role(profile, Kind.INSTANCE))
              .setExists(found.isPresent())
              .addAllRoles(found.map(User::roles).orElse(List.of()))
              .build());
    }
    return users;
  }

  /** Returns the user of a service account that is given as NAMESPACE/NAME. */
  static String serviceAccountUser(String account) {
    return SERVICE_ACCOUNT + account.replace('/', ':');
  }

  static boolean isServiceAccount(String user) {
    return user.startsWith(SERVICE_ACCOUNT);
  }

  /**
   * Returns the marker key that records that a user was deleted with its application. If the user
   * is created again, it must get a new password. Otherwise the deleted application's instances
   * could read the new application.
   */
  static Key deletedUser(String user) {
    return Key.of(DELETED_USERS + user);
  }
}
