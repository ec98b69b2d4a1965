package io.holdfast.server.auth;

import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.reserved.CompanionKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Users, roles and permissions as of one auth revision, with the answers to what is asked of them.
 * Immutable: every thread may ask, and what it asks of one instance belongs together.
 *
 * <p>Checks follow etcd's: who has the role {@code root} may do everything; anybody else needs
 * permissions whose union holds every key asked for. Unlike there, a permission for a key is one
 * for its {@link CompanionKey} too, roles may include others and name {@link Privilege}s, and
 * nobody in particular has the role {@link Role#GUEST}.
 */
public final class AuthState {
  /** A store in which nothing was ever changed. */
  static final AuthState FIRST =
      new AuthState(
          false,
          1,
          ByName.<User>of(new TreeMap<>(), HeapSizes::size),
          ByName.<Role>of(new TreeMap<>(), HeapSizes::size),
          Tenants.NONE,
          RevokedTokens.NONE);

  private final boolean enabled;
  private final long revision;
  private final ByName<User> users;
  private final ByName<Role> roles;
  private final Tenants tenants;
  private final RevokedTokens revoked;
  private final RoleGraph graph;
  private final List<String> ofAll;
  private final Rights ofGuests;

  /** Filled on demand, or each new user would cost time for all others. */
  private final Map<String, Rights> rightsByUser;

  private final boolean companionsCount;

  /** Of callers who have more roles than their users. */
  private final Map<Caller.SignedIn, Rights> rightsFromOutside = new ConcurrentHashMap<>();

  /** What {@link #withoutExtensions} has made; threads that make it twice make the same. */
  private volatile AuthState plain;

  AuthState(
      boolean enabled,
      long revision,
      ByName<User> users,
      ByName<Role> roles,
      Tenants tenants,
      RevokedTokens revoked) {
    this.revoked = revoked;
    this.tenants = tenants;
    this.enabled = enabled;
    this.revision = revision;
    this.users = users;
    this.roles = roles;
    this.companionsCount = true;
    this.graph = new RoleGraph(this.roles);
    Role guest = roles.get(Role.GUEST);
    boolean guestsHaveIt = guest != null && guest.extension().forGuests();
    this.ofAll = guestsHaveIt ? List.of(Role.GUEST) : List.of();
    this.ofGuests = Rights.of(false, graph.withIncluded(ofAll));
    this.rightsByUser = new ConcurrentHashMap<>();
  }

  private AuthState(AuthState other, boolean companionsCount, RevokedTokens revoked) {
    this.revoked = revoked;
    this.enabled = other.enabled;
    this.revision = other.revision;
    this.users = other.users;
    this.roles = other.roles;
    this.tenants = other.tenants;
    this.graph = other.graph;
    this.ofAll = other.ofAll;
    this.ofGuests = other.ofGuests;
    this.rightsByUser = other.rightsByUser;
    this.companionsCount = companionsCount;
  }

  /** The same users and permissions, each for the keys alone that it names. */
  public AuthState withoutCompanions() {
    return new AuthState(this, false, revoked);
  }

  AuthState withRevoked(RevokedTokens tokens) {
    return new AuthState(this, companionsCount, tokens);
  }

  /** The same users, with nothing but what roles of etcd have. */
  public AuthState withoutExtensions() {
    if (plain == null) {
      SortedMap<String, Role> plainRoles = new TreeMap<>();
      roles.forEach((name, role) -> plainRoles.put(name, role.withExtension(RoleExtension.NONE)));
      plain =
          plainRoles.equals(roles)
              ? this
              : new AuthState(
                  enabled,
                  revision,
                  users,
                  ByName.of(plainRoles, HeapSizes::size),
                  tenants,
                  revoked);
    }
    return plain;
  }

  /** Whether a role has more than etcd's permissions. */
  public boolean hasExtensions() {
    return !withoutExtensions().roles.equals(roles);
  }

  /** Whether requests need somebody who has signed in. */
  public boolean isEnabled() {
    return enabled;
  }

  /** Counts the changes of users and roles, from 1. */
  public long revision() {
    return revision;
  }

  /** In the order of their names. */
  public Map<String, User> users() {
    return users;
  }

  /** In the order of their names. */
  public Map<String, Role> roles() {
    return roles;
  }

  ByName<User> usersByName() {
    return users;
  }

  ByName<Role> rolesByName() {
    return roles;
  }

  /** Returns the heap size of all users and roles, by {@link HeapSizes}. */
  public long userAndRoleBytes() {
    return users.bytes() + roles.bytes();
  }

  public Tenants tenants() {
    return tenants;
  }

  public RevokedTokens revoked() {
    return revoked;
  }

  /** The tenant that a caller belongs to: whose role they have. The first by name, of several. */
  public Optional<Tenant> tenantOf(Caller caller) {
    return caller instanceof Caller.SignedIn known && !tenants.isEmpty()
        ? tenants.byName().values().stream()
            .filter(tenant -> hasRole(known, tenant.owner()))
            .findFirst()
        : Optional.empty();
  }

  /**
   * @throws io.holdfast.server.error.StoreException USER_NAME_NOT_FOUND
   */
  public User user(String name) {
    User user = users.get(name);
    if (user == null) {
      throw EtcdError.USER_NAME_NOT_FOUND.asException();
    }
    return user;
  }

  /**
   * @throws io.holdfast.server.error.StoreException ROLE_NAME_NOT_FOUND
   */
  public Role role(String name) {
    Role role = roles.get(name);
    if (role == null) {
      throw EtcdError.ROLE_NAME_NOT_FOUND.asException();
    }
    return role;
  }

  /** Whether a caller has a role, perhaps by way of another that includes it. */
  public boolean hasRole(Caller caller, String roleName) {
    return graph.withIncluded(rolesOf(caller)).stream()
        .anyMatch(role -> role.name().equals(roleName));
  }

  /** The permissions of a caller's roles, of those that they include, and of guests. */
  public List<Permission> permissionsOf(Caller caller) {
    List<String> names = new ArrayList<>(ofAll);
    names.addAll(rolesOf(caller));
    return graph.withIncluded(names).stream().flatMap(role -> role.permissions().stream()).toList();
  }

  /** Without what they include; none for who is no user here and brings none along. */
  private List<String> rolesOf(Caller caller) {
    if (!(caller instanceof Caller.SignedIn known)) {
      return List.of();
    }
    List<String> names = new ArrayList<>(known.roles());
    User user = users.get(known.user());
    if (user != null) {
      names.addAll(user.roles());
    }
    return names;
  }

  /**
   * A role with the permissions of all that it includes as its own, as etcd would have it.
   *
   * @throws io.holdfast.server.error.StoreException ROLE_NAME_NOT_FOUND
   */
  public Role flattened(String name) {
    List<Permission> all = new ArrayList<>();
    graph.withIncluded(List.of(role(name).name())).forEach(role -> all.addAll(role.permissions()));
    all.sort(Permission.BY_FIRST_KEY);
    return new Role(name, all);
  }

  /**
   * Who signed in as a user at an auth revision.
   *
   * @throws io.holdfast.server.error.StoreException AUTH_REVISION_OLD when the user was deleted or
   *     the password changed since: signing in again will tell
   */
  public Caller.SignedIn signedInAt(String name, long authRevision) {
    Caller.SignedIn known = new Caller.SignedIn(name, authRevision);
    if (!isStill(known)) {
      throw EtcdError.AUTH_REVISION_OLD.asException();
    }
    return known;
  }

  /**
   * Whether somebody who was recognized once is that user now: not deleted, same password, not
   * signed out. Of a user of another issuer, only the last is known here.
   */
  public boolean isStill(Caller.SignedIn known) {
    if (revoked.contains(known.tokenId())) {
      return false;
    }
    User user = users.get(known.user());
    return user == null
        ? !known.roles().isEmpty()
        : known.authRevision() >= user.credentialRevision();
  }

  /** Throws AUTH_REVISION_OLD if a new password has ended the token since it was recognized. */
  public void checkSamePassword(Caller caller) {
    if (enabled
        && caller instanceof Caller.SignedIn known
        && !known.tokenId().isEmpty()
        && users.containsKey(known.user())
        && known.authRevision() < users.get(known.user()).credentialRevision()) {
      throw EtcdError.AUTH_REVISION_OLD.asException();
    }
  }

  /** The same caller by today's users. */
  public Caller.SignedIn renewed(Caller.SignedIn known) {
    return known.at(revision);
  }

  /**
   * Whom a token of another issuer names, as of now.
   *
   * @param given what the user may do beside what a user of that name may here
   */
  public Caller.SignedIn fromOutside(String name, List<String> given) {
    return new Caller.SignedIn(name, revision, Origin.UNKNOWN, given);
  }

  /**
   * Who calls with a verified certificate, as of now.
   *
   * @param name the certificate's common name, which need not be a user's
   */
  public Caller.SignedIn certified(String name) {
    return new Caller.SignedIn(name, revision);
  }

  /** Whether nothing has to be asked about what this caller does. */
  public boolean isUnrestricted(Caller caller) {
    return !enabled || caller instanceof Caller.Cluster;
  }

  /**
   * Returns a caller who may also read the keys that this one may plan ({@code PlannerKeys}), or
   * the same object if there are none. Whoever uses it must keep all secrets out of the response.
   */
  public Caller asPlanner(Caller caller) {
    return enabled
            && caller instanceof Caller.SignedIn known
            && ownRights(known).planning().isPresent()
        ? known.asPlanner()
        : caller;
  }

  private Rights rightsOf(Caller caller) {
    if (!(caller instanceof Caller.SignedIn known)) {
      return ofGuests;
    }
    Rights own = ownRights(known);
    return known.planning() ? own.planning().orElse(own) : own;
  }

  private Rights ownRights(Caller.SignedIn known) {
    return known.roles().isEmpty()
        ? rightsOfUser(known.user())
        : rightsFromOutside.computeIfAbsent(
            // Many may have the same roles, and no others here.
            new Caller.SignedIn(
                users.containsKey(known.user()) ? known.user() : "",
                0,
                Origin.UNKNOWN,
                known.roles()),
            this::rightsFromOutside);
  }

  private Rights rightsOfUser(String name) {
    Rights rights = rightsByUser.get(name);
    if (rights != null) {
      return rights;
    }
    User user = users.get(name);
    if (user == null) {
      return ofGuests;
    }
    List<String> names = new ArrayList<>(ofAll);
    names.addAll(user.roles());
    rights = Rights.of(user.isRoot(), graph.withIncluded(names));
    rightsByUser.put(name, rights);
    return rights;
  }

  private Rights rightsFromOutside(Caller.SignedIn known) {
    List<String> names = rolesOf(known);
    boolean root = names.contains(Role.ROOT);
    names.addAll(ofAll);
    return Rights.of(root, graph.withIncluded(names));
  }

  /**
   * Checks that a caller is somebody, or that nobody in particular may do something.
   *
   * @throws io.holdfast.server.error.StoreException USER_NAME_IS_EMPTY for an anonymous one,
   *     INVALID_AUTH_TOKEN for one who has signed out
   */
  public void checkSignedIn(Caller caller) {
    checkNotSignedOut(caller);
    if (!isUnrestricted(caller)
        && !(caller instanceof Caller.SignedIn)
        && !ofGuests.allowSomething()) {
      throw EtcdError.USER_NAME_IS_EMPTY.asException();
    }
  }

  /** Throws INVALID_AUTH_TOKEN if the caller's token is revoked. */
  public void checkNotSignedOut(Caller caller) {
    if (enabled && caller instanceof Caller.SignedIn known && revoked.contains(known.tokenId())) {
      throw EtcdError.INVALID_AUTH_TOKEN.asException();
    }
  }

  /**
   * Checks that a caller is a user that there is: a certificate may name anybody. Guests pass once
   * they may do something.
   *
   * @throws io.holdfast.server.error.StoreException USER_NAME_IS_EMPTY for an anonymous caller,
   *     PERMISSION_DENIED
   */
  public void checkUser(Caller caller) {
    checkSignedIn(caller);
    if (!isUnrestricted(caller) && !isUser(caller) && !ofGuests.allowSomething()) {
      throw EtcdError.PERMISSION_DENIED.asException();
    }
  }

  private boolean isUser(Caller caller) {
    return caller instanceof Caller.SignedIn known
        && (users.containsKey(known.user()) || !known.roles().isEmpty());
  }

  /**
   * Checks that a caller may have leases: every user may, and guests who may write something.
   *
   * @throws io.holdfast.server.error.StoreException as {@link #checkUser}
   */
  public void checkLeases(Caller caller) {
    checkUser(caller);
    if (!isUnrestricted(caller)
        && !isUser(caller)
        && rightsOf(caller).writable() == KeyCoverage.NOTHING) {
      throw refusalOf(caller);
    }
  }

  /** Who has not signed in may be allowed it once they have. */
  private static StoreException refusalOf(Caller caller) {
    return (caller instanceof Caller.SignedIn
            ? EtcdError.PERMISSION_DENIED
            : EtcdError.USER_NAME_IS_EMPTY)
        .asException();
  }

  /**
   * Checks what only the role root may do. Unlike permissions on keys it does not depend on the
   * revision at which the caller was recognized.
   *
   * @throws io.holdfast.server.error.StoreException USER_NAME_IS_EMPTY, USER_NAME_NOT_FOUND,
   *     PERMISSION_DENIED
   */
  public void checkRoot(Caller caller) {
    if (isUnrestricted(caller)) {
      return;
    }
    checkNotSignedOut(caller);
    String name = caller instanceof Caller.SignedIn known ? known.user() : "";
    if (name.isEmpty()) {
      throw EtcdError.USER_NAME_IS_EMPTY.asException();
    }
    if (!isRoot(caller)) {
      if (!isUser(caller)) {
        throw EtcdError.USER_NAME_NOT_FOUND.asException();
      }
      throw EtcdError.PERMISSION_DENIED.asException();
    }
  }

  /**
   * Checks what a role may allow beside keys.
   *
   * @throws io.holdfast.server.error.StoreException as {@link #checkRoot}
   */
  public void checkPrivilege(Caller caller, Privilege privilege) {
    if (!hasPrivilege(caller, privilege)) {
      checkRoot(caller);
    }
  }

  /** Whether {@link #checkPrivilege} lets the caller pass. */
  public boolean hasPrivilege(Caller caller, Privilege privilege) {
    return isUnrestricted(caller) || rightsOf(caller).has(privilege);
  }

  /** Whether {@link #checkRoot} lets the caller pass. */
  public boolean isRoot(Caller caller) {
    if (isUnrestricted(caller)) {
      return true;
    }
    return rightsOf(caller).root();
  }

  /**
   * Checks that a caller may read, or may write, every key of a range.
   *
   * @param kind READ or WRITE
   * @throws io.holdfast.server.error.StoreException USER_NAME_IS_EMPTY for an anonymous caller,
   *     AUTH_REVISION_OLD for one who was recognized before the last change, PERMISSION_DENIED
   */
  public void checkKeys(Caller caller, KeyRange range, AccessKind kind) {
    if (isUnrestricted(caller)) {
      return;
    }
    checkSignedIn(caller);
    if (caller instanceof Caller.SignedIn known && known.authRevision() < revision) {
      throw EtcdError.AUTH_REVISION_OLD.asException();
    }
    if (!allows(caller, range, kind)) {
      throw refusalOf(caller);
    }
  }

  /**
   * Whether a caller may read, or may write, every key of a range, whenever they signed in.
   *
   * @param kind READ or WRITE
   */
  public boolean allows(Caller caller, KeyRange range, AccessKind kind) {
    Rights rights = rightsOf(caller);
    return rights.root() || covers(rights.of(kind), range);
  }

  /** The parts of a range that a caller's permissions allow them to read; root needs none. */
  public List<KeyRange> readableParts(Caller caller, KeyRange range) {
    return rightsOf(caller).of(AccessKind.READ).within(range);
  }

  /** Whether a caller may read, or may write, at least one key of a range. */
  public boolean allowsSome(Caller caller, KeyRange range, AccessKind kind) {
    return isRoot(caller) || !rightsOf(caller).of(kind).within(range).isEmpty();
  }

  private boolean covers(KeyCoverage permitted, KeyRange range) {
    return permitted.covers(range)
        || companionsCount
            && range.isSingle()
            && CompanionKey.owner(range.start())
                .filter(owner -> permitted.covers(KeyRange.single(owner)))
                .isPresent();
  }

  /**
   * Checks that an answer was made under the permissions by which it was admitted.
   *
   * @throws io.holdfast.server.error.StoreException AUTH_REVISION_OLD, INVALID_AUTH_TOKEN
   */
  public void checkUnchanged(Caller caller) {
    checkNotSignedOut(caller);
    if (enabled && caller instanceof Caller.SignedIn known && known.authRevision() != revision) {
      throw EtcdError.AUTH_REVISION_OLD.asException();
    }
  }
}
