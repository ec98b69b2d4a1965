package io.holdfast.server.cli.admin;

import io.holdfast.driver.KeyRange;
import io.holdfast.driver.admin.Permission;
import io.holdfast.driver.admin.Privilege;
import io.holdfast.driver.admin.Role;
import io.holdfast.driver.admin.Roles;
import io.holdfast.server.cli.access.Action;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.access.RangeExtent;
import io.holdfast.server.cli.plan.LayerPrefix;
import io.holdfast.server.input.ApplicationGrant;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code holdfast role}: manages roles and their permissions. */
@Command(
    name = "role",
    description = "Manage roles and their permissions (RBAC).",
    footer = {
      "",
      "Examples:",
      "  holdfast role add reader",
      "  holdfast role grant-permission reader read config/ --prefix",
      "  holdfast role get reader"
    })
public final class RoleCommand extends Group {
  private static final String ROLE = "ROLE";
  private static final String ROLE_HELP = "The role name.";
  private static final String OTHER = "INCLUDED";
  private static final String OTHER_HELP = "The name of the included role.";
  private static final String WORK = "PRIVILEGE";
  private static final String WORK_HELP = "One or more of: ${COMPLETION-CANDIDATES}.";
  private static final String KEY = "KEY";
  private static final String KEY_HELP = "The key, or the start of the range.";
  private static final String END = "RANGE_END";
  private static final String END_HELP = "The end of the range (exclusive).";

  /** The kinds of permission, with their names on the command line. */
  enum Right {
    read(Permission.Kind.READ),
    write(Permission.Kind.WRITE),
    readwrite(Permission.Kind.READ_WRITE);

    private final Permission.Kind kind;

    Right(Permission.Kind kind) {
      this.kind = kind;
    }
  }

  /** The admin privileges, with their names on the command line. */
  enum Work {
    compact,
    change_members,
    alarm,
    defragment,
    hash,
    snapshot,
    move_leader,
    downgrade,
    audit,
    override_schema,
    emergency_write;

    static Set<Privilege> privileges(List<Work> works) {
      return works.stream()
          .map(work -> Privilege.valueOf(work.name().toUpperCase(Locale.ROOT)))
          .collect(Collectors.toSet());
    }

    @Override
    public String toString() {
      return name().replace('_', '-');
    }
  }

  @Command(
      name = "add",
      description = "Create a role without permissions.",
      footer = {
        "",
        "Examples:",
        "  holdfast role add reader",
        "",
        "The permissions of the role named guest apply to unauthenticated clients."
      })
  int add(
      @Mixin StoreOptions store,
      @Parameters(paramLabel = ROLE, description = ROLE_HELP) String name) {
    return change(store, "add", name, "Role " + name + " created", roles -> roles.add(name));
  }

  @Command(
      name = "delete",
      description = "Delete a role and revoke it from all users.",
      footer = {"", "Examples:", "  holdfast role delete reader"})
  int delete(
      @Mixin StoreOptions store,
      @Parameters(paramLabel = ROLE, description = ROLE_HELP) String name) {
    return change(store, "delete", name, "Role " + name + " deleted", roles -> roles.delete(name));
  }

  @Command(
      name = "list",
      description = "List all roles.",
      footer = {"", "Examples:", "  holdfast role list"})
  int list(@Mixin StoreOptions store) {
    return store.ask(
        Action.ofRoot("list", "the roles"),
        administration -> CommandOutput.names("roles", administration.roles().list()));
  }

  @Command(
      name = "get",
      description = "Show the permissions of a role.",
      footer = {
        "",
        "Examples:",
        "  holdfast role get reader",
        "",
        "Exits with code 1 if the role does not exist."
      })
  int get(
      @Mixin StoreOptions store,
      @Parameters(paramLabel = ROLE, description = ROLE_HELP) String name) {
    return store.ask(
        Action.ofRoot("read", "role " + name),
        all ->
            all.roles()
                .get(name)
                .map(role -> ExtendedRole.of(all, role).answer())
                .orElseThrow(() -> CommandFailure.failed("no such role: " + name, "")));
  }

  @Command(
      name = "grant-permission",
      description = "Grant a role permission to read or write keys.",
      footer = {
        "",
        "Examples:",
        "  holdfast role grant-permission reader read config/ --prefix",
        "  holdfast role grant-permission app readwrite jobs/ --prefix"
      })
  int grantPermission(
      @Mixin StoreOptions store,
      @Parameters(index = "0", paramLabel = ROLE, description = ROLE_HELP) String name,
      @Parameters(
              index = "1",
              paramLabel = "PERMISSION",
              description = "The permission type: ${COMPLETION-CANDIDATES}.")
          Right right,
      @Parameters(index = "2", paramLabel = KEY, description = KEY_HELP) String key,
      @Parameters(index = "3", arity = "0..1", paramLabel = END, description = END_HELP) String end,
      @Mixin RangeExtent meant) {
    KeyRange range = meant.range(key, end);
    return change(
        store,
        "change",
        name,
        "Role " + name + " updated",
        roles -> roles.grantPermission(name, added(roles, name, right.kind, range)));
  }

  /**
   * The store replaces the permission on a range, which would make a grant of write revoke read.
   */
  private static Permission added(Roles roles, String name, Permission.Kind kind, KeyRange range) {
    boolean hasOther =
        roles.get(name).stream()
            .flatMap(role -> role.permissions().stream())
            .filter(held -> held.range().equals(range))
            .anyMatch(held -> held.kind() != kind && held.kind() != Permission.Kind.READ_WRITE);
    return new Permission(hasOther ? Permission.Kind.READ_WRITE : kind, range);
  }

  @Command(
      name = "grant-application",
      description = "Grant a role the least permissions for working with one application.",
      footer = {
        "",
        "Examples:",
        "  holdfast role grant-application orders orders --as instance --profile prod",
        "  holdfast role grant-application orders-team orders --as owner --profile '*'",
        "",
        "The role keeps the permissions that it has, so the command can be repeated."
      })
  int grantApplication(
      @Mixin StoreOptions store,
      @Parameters(
              index = "0",
              paramLabel = ROLE,
              description = "The role name. It is created if it does not exist.")
          String name,
      @Parameters(index = "1", paramLabel = "APPLICATION", description = "The application's name.")
          String application,
      @Option(
              names = "--as",
              required = true,
              paramLabel = "kind",
              description = "instance, coordinator, planner, viewer, editor, approver or owner.")
          String kind,
      @Option(
              names = "--profile",
              paramLabel = "profiles",
              description =
                  "Comma-separated profiles, or * for all layers (default: the base layer).")
          List<String> profiles,
      @Mixin LayerPrefix prefix) {
    ApplicationGrant grant;
    try {
      grant =
          new ApplicationGrant(
              ApplicationGrant.Kind.of(kind),
              prefix.text(),
              application,
              profiles == null ? List.of() : List.of(String.join(",", profiles).split(",", -1)));
    } catch (IllegalArgumentException invalid) {
      throw CommandFailure.usage(invalid.getMessage(), "Nothing was changed.");
    }
    return change(
        store, "change", name, "Role " + name + " updated", roles -> grant(roles, name, grant));
  }

  static void grant(Roles roles, String name, ApplicationGrant grant) {
    Optional<List<Permission>> held = roles.get(name).map(Role::permissions);
    if (held.isEmpty()) {
      roles.add(name);
    }
    missing(held.orElse(List.of()), grant).forEach(one -> roles.grantPermission(name, one));
  }

  static List<Permission> missing(List<Permission> permissions, ApplicationGrant grant) {
    Map<KeyRange, Permission.Kind> held = new HashMap<>();
    permissions.forEach(one -> held.put(one.range(), one.kind()));
    return grant
        .missing(prefix -> Optional.ofNullable(held.get(KeyRange.prefix(prefix))))
        .entrySet()
        .stream()
        .map(one -> new Permission(one.getValue(), KeyRange.prefix(one.getKey())))
        .toList();
  }

  @Command(
      name = "revoke-permission",
      description = "Revoke a role's permission on exactly this key or range.",
      footer = {"", "Examples:", "  holdfast role revoke-permission reader config/ --prefix"})
  int revokePermission(
      @Mixin StoreOptions store,
      @Parameters(index = "0", paramLabel = ROLE, description = ROLE_HELP) String name,
      @Parameters(index = "1", paramLabel = KEY, description = KEY_HELP) String key,
      @Parameters(index = "2", arity = "0..1", paramLabel = END, description = END_HELP) String end,
      @Mixin RangeExtent meant) {
    KeyRange range = meant.range(key, end);
    String which =
        (range.isSingle() ? "key " : "range ")
            + Permissions.text(range).replaceFirst(" \\(prefix .*", "");
    return change(
        store,
        "change",
        name,
        "Permission of " + which + " is revoked from role " + name,
        roles -> roles.revokePermission(name, range));
  }

  @Command(
      name = "include",
      description = "Make a role inherit another role's permissions, including future ones.",
      footer = {"", "Examples:", "  holdfast role include shop-admin shop-reader"})
  int include(
      @Mixin StoreOptions store,
      @Parameters(index = "0", paramLabel = ROLE, description = ROLE_HELP) String name,
      @Parameters(index = "1", paramLabel = OTHER, description = OTHER_HELP) String other) {
    return change(
        store,
        "change",
        name,
        "Role " + name + " includes " + other,
        roles -> roles.extensions().include(name, other));
  }

  @Command(
      name = "exclude",
      description = "Stop a role from inheriting another role.",
      footer = {"", "Examples:", "  holdfast role exclude shop-admin shop-reader"})
  int exclude(
      @Mixin StoreOptions store,
      @Parameters(index = "0", paramLabel = ROLE, description = ROLE_HELP) String name,
      @Parameters(index = "1", paramLabel = OTHER, description = OTHER_HELP) String other) {
    return change(
        store,
        "change",
        name,
        "Role " + name + " does not include " + other + " any longer",
        roles -> roles.extensions().exclude(name, other));
  }

  @Command(
      name = "grant-privilege",
      description = "Grant a role admin privileges that otherwise require the root role.",
      footer = {"", "Examples:", "  holdfast role grant-privilege operator defragment snapshot"})
  int grantPrivilege(
      @Mixin StoreOptions store,
      @Parameters(index = "0", paramLabel = ROLE, description = ROLE_HELP) String name,
      @Parameters(index = "1..*", arity = "1..*", paramLabel = WORK, description = WORK_HELP)
          List<Work> works) {
    return change(
        store,
        "change",
        name,
        "Role " + name + " updated",
        roles -> roles.extensions().grantPrivileges(name, Work.privileges(works)));
  }

  @Command(
      name = "revoke-privilege",
      description = "Revoke admin privileges from a role.",
      footer = {"", "Examples:", "  holdfast role revoke-privilege operator snapshot"})
  int revokePrivilege(
      @Mixin StoreOptions store,
      @Parameters(index = "0", paramLabel = ROLE, description = ROLE_HELP) String name,
      @Parameters(index = "1..*", arity = "1..*", paramLabel = WORK, description = WORK_HELP)
          List<Work> works) {
    return change(
        store,
        "change",
        name,
        "Role " + name + " updated",
        roles -> roles.extensions().revokePrivileges(name, Work.privileges(works)));
  }

  private static int change(
      StoreOptions store, String verb, String name, String done, Consumer<Roles> change) {
    return store.ask(
        Action.ofRoot(verb, "role " + name),
        all -> {
          change.accept(all.roles());
          return CommandOutput.line(done, Map.of("role", name));
        });
  }
}
