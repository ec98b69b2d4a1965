package io.holdfast.server.auth;

import io.holdfast.server.backend.Bucket;
import io.holdfast.server.backend.StoredRecord;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.mvcc.KeyRange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Keeps users, roles and whether authentication is on, in a bucket of the store, in the same
 * version as the data. The rules are etcd's: what is refused, with which error, and what raises the
 * auth revision. What its roles do not have lies in records that earlier releases pass over.
 *
 * <p>Changed on the loop thread by committed commands; {@link #state} is read by any thread. Every
 * change is durable with the backend's next commit and sync, and part of every snapshot.
 */
public final class AuthStore {
  /** Where users and roles lie in the store. */
  public static final String BUCKET = "auth";

  /** Whoever reads what a user may do has to follow them. */
  private static final int ROLES_IN_CHAIN_MAX = 8;

  /** Each has metrics of its own. */
  private static final int TENANTS_MAX = 1_000;

  private Bucket bucket;
  private volatile AuthState state = AuthState.FIRST;

  /** Reads what the bucket holds. */
  public AuthStore(Bucket bucket) {
    load(bucket);
  }

  /** Users and permissions as they are now. Any thread. */
  public AuthState state() {
    return state;
  }

  /** Goes over to the bucket of another store. */
  public void load(Bucket from) {
    bucket = from;
    List<StoredRecord> records = new ArrayList<>();
    from.forEach((key, value) -> records.add(new StoredRecord(BUCKET, key, value)));
    state = read(records);
  }

  /** What all records of a store's bucket amount to. */
  public static AuthState read(List<StoredRecord> records) {
    SortedMap<String, User> users = new TreeMap<>();
    SortedMap<String, Role> roles = new TreeMap<>();
    Map<String, RoleExtension> extensions = new HashMap<>();
    SortedMap<String, Tenant> tenants = new TreeMap<>();
    List<IssuedToken> revoked = new ArrayList<>();
    boolean enabled = AuthState.FIRST.isEnabled();
    long revision = AuthState.FIRST.revision();
    for (StoredRecord record : records) {
      byte[] key = record.key();
      if (key[0] == AuthCodec.USER) {
        users.put(AuthCodec.name(key), AuthCodec.user(key, record.value()));
      } else if (key[0] == AuthCodec.ROLE) {
        roles.put(AuthCodec.name(key), AuthCodec.role(key, record.value()));
      } else if (key[0] == AuthCodec.TENANT) {
        tenants.put(AuthCodec.name(key), AuthCodec.tenant(key, record.value()));
      } else if (key[0] == AuthCodec.EXTENSION) {
        extensions.put(AuthCodec.name(key), AuthCodec.extension(record.value()));
      } else if (key[0] == AuthCodec.REVOKED_TOKEN) {
        revoked.add(AuthCodec.token(key, record.value()));
      } else if (Arrays.equals(key, AuthCodec.SETTINGS)) {
        enabled = AuthCodec.enabled(record.value());
        revision = AuthCodec.revision(record.value());
      }
    }
    roles.replaceAll(
        (name, role) -> role.withExtension(extensions.getOrDefault(name, RoleExtension.NONE)));
    return new AuthState(
        enabled,
        revision,
        ByName.of(users, HeapSizes::size),
        ByName.of(roles, HeapSizes::size),
        new Tenants(tenants),
        new RevokedTokens(revoked));
  }

  /**
   * Turns authentication on; when it is on already, nothing happens. The revision stays.
   *
   * @throws io.holdfast.server.error.StoreException ROOT_USER_DOES_NOT_EXIST,
   *     ROOT_USER_DOES_NOT_HAVE_ROOT_ROLE
   */
  public void enable() {
    if (state.isEnabled()) {
      return;
    }
    User root = state.users().get(User.ROOT);
    if (root == null) {
      throw EtcdError.ROOT_USER_DOES_NOT_EXIST.asException();
    }
    if (!root.isRoot()) {
      throw EtcdError.ROOT_USER_DOES_NOT_HAVE_ROOT_ROLE.asException();
    }
    publish(true, state.revision(), state.usersByName(), state.rolesByName());
  }

  /** Turns authentication off; when it is off already, nothing happens. */
  public void disable() {
    if (state.isEnabled()) {
      publish(false, state.revision() + 1, state.usersByName(), state.rolesByName());
    }
  }

  /**
   * @param passwordHash ignored for a user without a password
   * @throws io.holdfast.server.error.StoreException USER_NAME_IS_EMPTY, USER_NAME_ALREADY_EXISTS
   */
  public void addUser(String name, String passwordHash, boolean noPassword) {
    if (name.isEmpty()) {
      throw EtcdError.USER_NAME_IS_EMPTY.asException();
    }
    if (state.users().containsKey(name)) {
      throw EtcdError.USER_NAME_ALREADY_EXISTS.asException();
    }
    write(
        new User(
            name, noPassword ? "" : passwordHash, noPassword, List.of(), state.revision() + 1));
  }

  /**
   * @throws io.holdfast.server.error.StoreException INVALID_AUTH_MANAGEMENT for root while
   *     authentication is on, USER_NAME_NOT_FOUND
   */
  public void deleteUser(String name) {
    if (state.isEnabled() && name.equals(User.ROOT)) {
      throw EtcdError.INVALID_AUTH_MANAGEMENT.asException();
    }
    state.user(name);
    bucket.remove(AuthCodec.key(AuthCodec.USER, name));
    publish(state.usersByName().without(name), state.rolesByName());
  }

  /**
   * A user without a password stays without one.
   *
   * @throws io.holdfast.server.error.StoreException USER_NAME_NOT_FOUND
   */
  public void changePassword(String name, String passwordHash) {
    User user = state.user(name);
    write(user.withPasswordHash(user.noPassword() ? "" : passwordHash, state.revision() + 1));
  }

  /**
   * Granting what a user has already changes nothing. The role root need not exist.
   *
   * @throws io.holdfast.server.error.StoreException USER_NAME_NOT_FOUND, ROLE_NAME_NOT_FOUND
   */
  public void grantRole(String userName, String roleName) {
    User user = state.user(userName);
    if (!roleName.equals(Role.ROOT)) {
      state.role(roleName);
    }
    if (!user.roles().contains(roleName)) {
      write(user.withRole(roleName));
    }
  }

  /**
   * @throws io.holdfast.server.error.StoreException INVALID_AUTH_MANAGEMENT for root's role root
   *     while authentication is on, USER_NAME_NOT_FOUND, ROLE_IS_NOT_GRANTED_TO_THE_USER
   */
  public void revokeRole(String userName, String roleName) {
    if (state.isEnabled() && userName.equals(User.ROOT) && roleName.equals(Role.ROOT)) {
      throw EtcdError.INVALID_AUTH_MANAGEMENT.asException();
    }
    User user = state.user(userName);
    if (!user.roles().contains(roleName)) {
      throw EtcdError.ROLE_IS_NOT_GRANTED_TO_THE_USER.asException();
    }
    write(user.withoutRole(roleName));
  }

  /** Adds a role that has nothing yet; see {@link #addRole(String, RoleExtension)}. */
  public void addRole(String name) {
    addRole(name, RoleExtension.NONE);
  }

  /**
   * @param extension what the role has from the beginning
   * @throws io.holdfast.server.error.StoreException ROLE_NAME_IS_EMPTY, ROLE_NAME_ALREADY_EXISTS
   */
  public void addRole(String name, RoleExtension extension) {
    if (name.isEmpty()) {
      throw EtcdError.ROLE_NAME_IS_EMPTY.asException();
    }
    if (state.roles().containsKey(name)) {
      throw EtcdError.ROLE_NAME_ALREADY_EXISTS.asException();
    }
    write(new Role(name, List.of(), extension));
  }

  /**
   * Gives a role all that another one has, now and later. Where it has that already, nothing
   * happens.
   *
   * @throws io.holdfast.server.error.StoreException ROLE_NAME_NOT_FOUND, INVALID_AUTH_MANAGEMENT
   *     for the role root, ROLE_INCLUDES_ITSELF, ROLES_NESTED_TOO_DEEP
   */
  public void include(String roleName, String included) {
    Role role = state.role(roleName);
    if (!role.extension().includes().contains(included)) {
      Role changed = role.withExtension(role.extension().withIncluded(included));
      checkIncludes(changed);
      write(changed);
    }
  }

  /** Checks the roles that a changed role includes, before it is written. */
  private void checkIncludes(Role changed) {
    RoleGraph graph = new RoleGraph(state.roles());
    for (String included : changed.extension().includes()) {
      if (included.equals(Role.ROOT)) {
        // Who may do everything is to be seen by a look at the users.
        throw EtcdError.INVALID_AUTH_MANAGEMENT.asException();
      }
      state.role(included);
      if (graph.reaches(included, changed.name())) {
        throw EtcdError.ROLE_INCLUDES_ITSELF.asException();
      }
    }
    ByName<Role> roles = state.rolesByName().with(changed.name(), changed);
    if (new RoleGraph(roles).longestChain() > ROLES_IN_CHAIN_MAX) {
      throw EtcdError.ROLES_NESTED_TOO_DEEP.asException();
    }
  }

  /**
   * Replaces all that a role has, or nothing. Several permissions on one range add up. If the role
   * has the wanted content already, nothing happens, so the call can be repeated.
   *
   * @throws io.holdfast.server.error.StoreException ACCESS_CONFLICT if the role's content is not
   *     {@code before}, and as {@link #include} and {@link #grantPermission}
   */
  public void updateRole(String name, RoleContent before, RoleContent after) {
    Role role = state.role(name);
    Map<KeyRange, Permission> byRange = new LinkedHashMap<>();
    for (Permission one : after.permissions()) {
      byRange.merge(
          one.range(), one, (first, other) -> new Permission(one.range(), AccessKind.READ_WRITE));
    }
    Role changed =
        new Role(
            name,
            inOrder(List.copyOf(byRange.values())),
            new RoleExtension(
                List.copyOf(after.includes()), after.privileges(), role.extension().forGuests()));
    RoleContent current = RoleContent.of(role);
    if (current.equals(RoleContent.of(changed))) {
      return;
    }
    if (!current.equals(before)) {
      throw EtcdError.ACCESS_CONFLICT.asException();
    }
    changed.permissions().stream()
        .filter(one -> !current.permissions().contains(one))
        .forEach(one -> checkHasKeys(one.range()));
    checkIncludes(changed);
    write(changed);
  }

  /**
   * Replaces all roles of a user, or none. The call can be repeated.
   *
   * @throws io.holdfast.server.error.StoreException ACCESS_CONFLICT if the user's roles are not
   *     {@code before}, and as {@link #grantRole} and {@link #revokeRole}
   */
  public void updateRolesOf(String userName, List<String> before, List<String> after) {
    User user = state.user(userName);
    Set<String> current = Set.copyOf(user.roles());
    if (current.equals(Set.copyOf(after))) {
      return;
    }
    if (!current.equals(Set.copyOf(before))) {
      throw EtcdError.ACCESS_CONFLICT.asException();
    }
    if (state.isEnabled() && userName.equals(User.ROOT) && !after.contains(Role.ROOT)) {
      throw EtcdError.INVALID_AUTH_MANAGEMENT.asException();
    }
    after.stream().filter(role -> !role.equals(Role.ROOT)).forEach(state::role);
    write(user.withRoles(after));
  }

  /**
   * @throws io.holdfast.server.error.StoreException ROLE_NAME_NOT_FOUND, ROLE_IS_NOT_INCLUDED
   */
  public void exclude(String roleName, String included) {
    Role role = state.role(roleName);
    if (!role.extension().includes().contains(included)) {
      throw EtcdError.ROLE_IS_NOT_INCLUDED.asException();
    }
    write(role.withExtension(role.extension().withoutIncluded(included)));
  }

  /**
   * Granting what a role has already changes nothing.
   *
   * @throws io.holdfast.server.error.StoreException ROLE_NAME_NOT_FOUND
   */
  public void grantPrivileges(String roleName, Set<Privilege> privileges) {
    extend(roleName, extension -> extension.withPrivileges(privileges));
  }

  /**
   * Taking what a role does not have changes nothing.
   *
   * @throws io.holdfast.server.error.StoreException ROLE_NAME_NOT_FOUND
   */
  public void revokePrivileges(String roleName, Set<Privilege> privileges) {
    extend(roleName, extension -> extension.withoutPrivileges(privileges));
  }

  private void extend(String roleName, UnaryOperator<RoleExtension> change) {
    Role role = state.role(roleName);
    RoleExtension changed = change.apply(role.extension());
    if (!changed.equals(role.extension())) {
      write(role.withExtension(changed));
    }
  }

  /**
   * Takes the role from everybody who has it, too.
   *
   * @throws io.holdfast.server.error.StoreException INVALID_AUTH_MANAGEMENT for root while
   *     authentication is on, ROLE_NAME_NOT_FOUND
   */
  public void deleteRole(String name) {
    if (state.isEnabled() && name.equals(Role.ROOT)) {
      throw EtcdError.INVALID_AUTH_MANAGEMENT.asException();
    }
    state.role(name);
    bucket.remove(AuthCodec.key(AuthCodec.ROLE, name));
    storeExtension(state.role(name).withExtension(RoleExtension.NONE));
    ByName<Role> roles = state.rolesByName().without(name);
    for (Role role : state.roles().values()) {
      if (role.extension().includes().contains(name) && !role.name().equals(name)) {
        Role changed = role.withExtension(role.extension().withoutIncluded(name));
        roles = roles.with(role.name(), storeExtension(changed));
      }
    }
    ByName<User> users = state.usersByName();
    for (User user : state.users().values()) {
      if (user.roles().contains(name)) {
        User changed = user.withoutRole(name);
        bucket.put(AuthCodec.key(AuthCodec.USER, user.name()), AuthCodec.encode(changed));
        users = users.with(user.name(), changed);
      }
    }
    publish(users, roles);
  }

  /**
   * Grants a permission; one for the same range is replaced.
   *
   * @throws io.holdfast.server.error.StoreException INVALID_AUTH_MANAGEMENT for a range without
   *     keys, ROLE_NAME_NOT_FOUND
   */
  public void grantPermission(String roleName, Permission permission) {
    KeyRange range = permission.range();
    checkHasKeys(range);
    writePermissions(
        roleName,
        permissions -> {
          permissions.removeIf(held -> held.range().equals(range));
          permissions.add(permission);
          return true;
        });
  }

  /**
   * @throws io.holdfast.server.error.StoreException ROLE_NAME_NOT_FOUND,
   *     PERMISSION_IS_NOT_GRANTED_TO_THE_ROLE
   */
  public void revokePermission(String roleName, KeyRange range) {
    writePermissions(
        roleName, permissions -> permissions.removeIf(held -> held.range().equals(range)));
  }

  /**
   * Users and roles as they lie in the store, for stores that are made of something else than
   * commands.
   *
   * @param revision counts changes, from 1
   */
  public static List<StoredRecord> stored(
      boolean enabled, long revision, List<User> users, List<Role> roles) {
    List<StoredRecord> records = new ArrayList<>();
    records.add(
        new StoredRecord(BUCKET, AuthCodec.SETTINGS, AuthCodec.settings(enabled, revision)));
    for (User user : users) {
      byte[] key = AuthCodec.key(AuthCodec.USER, user.name());
      records.add(new StoredRecord(BUCKET, key, AuthCodec.encode(user)));
    }
    for (Role role : roles) {
      byte[] key = AuthCodec.key(AuthCodec.ROLE, role.name());
      Role sorted = role.withPermissions(inOrder(role.permissions()));
      records.add(new StoredRecord(BUCKET, key, AuthCodec.encode(sorted)));
    }
    return records;
  }

  private static void checkHasKeys(KeyRange range) {
    if (range.start().length == 0 || range.isEmpty()) {
      throw EtcdError.INVALID_AUTH_MANAGEMENT.asException();
    }
  }

  private static List<Permission> inOrder(List<Permission> permissions) {
    return permissions.stream().sorted(Permission.BY_FIRST_KEY).toList();
  }

  private void writePermissions(String roleName, Function<List<Permission>, Boolean> change) {
    Role role = state.role(roleName);
    List<Permission> permissions = new ArrayList<>(role.permissions());
    if (!change.apply(permissions)) {
      throw EtcdError.PERMISSION_IS_NOT_GRANTED_TO_THE_ROLE.asException();
    }
    write(role.withPermissions(inOrder(permissions)));
  }

  private void write(User user) {
    bucket.put(AuthCodec.key(AuthCodec.USER, user.name()), AuthCodec.encode(user));
    publish(state.usersByName().with(user.name(), user), state.rolesByName());
  }

  private void write(Role role) {
    bucket.put(AuthCodec.key(AuthCodec.ROLE, role.name()), AuthCodec.encode(role));
    storeExtension(role);
    publish(state.usersByName(), state.rolesByName().with(role.name(), role));
  }

  private Role storeExtension(Role role) {
    byte[] key = AuthCodec.key(AuthCodec.EXTENSION, role.name());
    if (!role.extension().equals(RoleExtension.NONE)) {
      bucket.put(key, AuthCodec.encode(role.extension()));
    } else if (state.roles().containsKey(role.name())
        && !state.role(role.name()).extension().equals(RoleExtension.NONE)) {
      bucket.remove(key);
    }
    return role;
  }

  private void publish(ByName<User> users, ByName<Role> roles) {
    publish(state.isEnabled(), state.revision() + 1, users, roles);
  }

  private void publish(boolean enabled, long revision, ByName<User> users, ByName<Role> roles) {
    bucket.put(AuthCodec.SETTINGS, AuthCodec.settings(enabled, revision));
    state = new AuthState(enabled, revision, users, roles, state.tenants(), state.revoked());
  }

  /**
   * Adds a tenant, or changes the one of that name. Nobody's rights change: the revision stays.
   *
   * @throws io.holdfast.server.error.StoreException INVALID_AUTH_MANAGEMENT without a name or
   *     prefix, ROLE_NAME_NOT_FOUND, PREFIX_IS_TAKEN, TOO_MANY_TENANTS
   */
  public void setTenant(Tenant tenant) {
    if (tenant.name().isEmpty() || tenant.prefix().bytes().length == 0) {
      throw EtcdError.INVALID_AUTH_MANAGEMENT.asException();
    }
    state.role(tenant.owner());
    SortedMap<String, Tenant> tenants = new TreeMap<>(state.tenants().byName());
    tenants.put(tenant.name(), tenant);
    if (tenants.size() > TENANTS_MAX) {
      throw EtcdError.TOO_MANY_TENANTS.asException();
    }
    for (Tenant other : tenants.values()) {
      if (!other.name().equals(tenant.name()) && other.overlaps(tenant)) {
        throw EtcdError.PREFIX_IS_TAKEN.asException();
      }
    }
    bucket.put(AuthCodec.key(AuthCodec.TENANT, tenant.name()), AuthCodec.encode(tenant));
    publish(tenants);
  }

  /**
   * Its keys stay.
   *
   * @throws io.holdfast.server.error.StoreException TENANT_NOT_FOUND
   */
  public void deleteTenant(String name) {
    SortedMap<String, Tenant> tenants = new TreeMap<>(state.tenants().byName());
    if (tenants.remove(name) == null) {
      throw EtcdError.TENANT_NOT_FOUND.asException();
    }
    bucket.remove(AuthCodec.key(AuthCodec.TENANT, name));
    publish(tenants);
  }

  private void publish(SortedMap<String, Tenant> tenants) {
    state =
        new AuthState(
            state.isEnabled(),
            state.revision(),
            state.usersByName(),
            state.rolesByName(),
            new Tenants(tenants),
            state.revoked());
  }

  /**
   * Revokes a token, and forgets those that are obsolete. The revision stays, because a new one
   * would end every user's JWT.
   *
   * @throws io.holdfast.server.error.StoreException TOO_MANY_REQUESTS
   */
  public void revoke(IssuedToken token, long nowMillis) {
    if (state.revoked().contains(token.id())) {
      return;
    }
    state.revoked().checkRoom(token.user(), nowMillis);
    List<IssuedToken> kept = new ArrayList<>(List.of(token));
    for (IssuedToken earlier : state.revoked().all()) {
      if (RevokedTokens.isObsolete(earlier, nowMillis)) {
        bucket.remove(AuthCodec.key(AuthCodec.REVOKED_TOKEN, earlier.id()));
      } else {
        kept.add(earlier);
      }
    }
    bucket.put(AuthCodec.key(AuthCodec.REVOKED_TOKEN, token.id()), AuthCodec.encode(token));
    state = state.withRevoked(new RevokedTokens(kept));
  }
}
