package io.holdfast.driver.coordination;

import io.holdfast.driver.Connection;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.discovery.Services;
import io.holdfast.driver.election.Election;
import io.holdfast.driver.election.Elections;
import io.holdfast.driver.lock.Locks;
import io.holdfast.driver.lock.StoreLock;
import io.holdfast.driver.lock.StoreReadWriteLock;
import io.holdfast.driver.lock.StoreSemaphore;
import io.holdfast.driver.shared.internal.CoordinationKeys;
import io.holdfast.driver.shared.internal.OpenRecipes;
import java.util.List;
import java.util.Objects;

/**
 * The locks, elections and services of one application and profile, stored under the keys that
 * {@code holdfast application create} gives the application access to. CDI and Spring inject it,
 * and close it at shutdown. Thread-safe.
 */
public final class Coordination implements AutoCloseable {
  private final Connection connection;
  private final CoordinationKeys keys;
  private final String profile;
  private final Locks locks;
  private final boolean readOnly;

  private Coordination(
      Connection connection, CoordinationKeys keys, String profile, boolean readOnly) {
    this.readOnly = readOnly;
    this.connection = Objects.requireNonNull(connection, "connection");
    this.keys = keys;
    this.profile = profile;
    this.locks = Locks.of(connection);
  }

  /**
   * Returns the locks, elections and services of an application that is stored under {@code
   * config/}.
   */
  public static Coordination of(Connection connection, String application, String profile) {
    return of(connection, "config/", application, profile);
  }

  /**
   * Returns the locks, elections and services of an application. Does not contact the store.
   *
   * @param root the key prefix under which applications are stored, such as {@code config/}
   */
  public static Coordination of(
      Connection connection, String root, String application, String profile) {
    for (String name : List.of(application, profile)) {
      if (!name.matches("[^/,]+")) {
        throw HoldfastException.invalidArgument(
            "invalid application or profile `" + name + "`; use a name without slashes and commas");
      }
    }
    return new Coordination(connection, new CoordinationKeys(root, application), profile, false);
  }

  /** Returns a copy for which {@link #isReadOnly} is true. */
  public Coordination asReadOnly() {
    return new Coordination(connection, keys, profile, true);
  }

  /**
   * Returns whether this is dev mode, without {@code holdfast.config.in-dev-mode=enabled}.
   * Holdfast's integrations then neither register this instance for service discovery nor run
   * scheduled jobs that need coordination. The application's own calls still write.
   */
  public boolean isReadOnly() {
    return readOnly;
  }

  /** Returns the application's name, which is also the name of its service. */
  public String application() {
    return keys.application();
  }

  /** Returns the profile whose instances coordinate with each other. */
  public String profile() {
    return profile;
  }

  /**
   * Returns the underlying connection, which does not add {@link #prefix()} to keys. Do not close
   * it if this object was injected.
   */
  public Connection connection() {
    return connection;
  }

  /**
   * Returns the key prefix that the instances of this application and profile may read and write,
   * such as {@code holdfast/coordination/config/shop,prod/}. It ends with a slash. Keep your own
   * keys under {@code prefix() + "data/"}.
   */
  public String prefix() {
    return keys.own(profile);
  }

  /** Returns the application's locks. They are shared, so their {@code close} has no effect. */
  public Locks locks() {
    return new OwnLocks();
  }

  /** Returns the application's elections. */
  public Elections elections() {
    return name -> Election.of(connection, key(CoordinationKeys.ELECTIONS, name));
  }

  /**
   * Returns service discovery for this profile. It can list any service, but registers instances
   * only under this application's name.
   */
  public Services services() {
    return Services.of(connection, keys.services(profile)).registeringOnly(application());
  }

  private String key(String folder, String name) {
    if (name.isEmpty()) {
      throw HoldfastException.invalidArgument("a lock or an election needs a name");
    }
    return prefix() + folder + name;
  }

  /**
   * Closes all locks, candidates, registrations and service lists of the connection, and waits up
   * to five seconds for that. The connection stays open.
   */
  @Override
  public void close() {
    OpenRecipes recipes = OpenRecipes.of(connection);
    recipes.add(locks, locks::close);
    recipes.close();
  }

  private final class OwnLocks implements Locks {
    @Override
    public StoreLock lock(String name) {
      return locks.lock(key(CoordinationKeys.LOCKS, name));
    }

    @Override
    public StoreReadWriteLock readWriteLock(String name) {
      return locks.readWriteLock(key(CoordinationKeys.LOCKS, name));
    }

    @Override
    public StoreSemaphore semaphore(String name, int permits) {
      return locks.semaphore(key(CoordinationKeys.LOCKS, name), permits);
    }

    @Override
    public void close() {
      // Does nothing: the locks are shared, and one caller must not release those of the others.
    }
  }
}
