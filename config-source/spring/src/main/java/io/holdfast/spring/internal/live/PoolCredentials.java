package io.holdfast.spring.internal.live;

import com.zaxxer.hikari.HikariPoolMXBean;
import com.zaxxer.hikari.util.Credentials;
import io.holdfast.config.core.pool.Login;
import io.holdfast.config.core.pool.LoginFailedException;
import io.holdfast.config.core.pool.LoginRetry;
import io.holdfast.spring.internal.Declaration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.springframework.beans.BeanWrapper;
import org.springframework.beans.BeanWrapperImpl;

/**
 * Updates the user and password of a pool, but only with credentials that have opened a connection.
 * Rejected ones are retried in the background, because the database may be down or accept them
 * later. Not thread-safe.
 */
final class PoolCredentials implements Target {
  private final BeanTracker beans;
  private final Pool pool;
  private final Set<String> names;
  private final Optional<String> url;

  /** The stored values that were last applied to the pool. */
  private Values applied;

  private Login expected;
  private Optional<LoginRetry> retry = Optional.empty();

  PoolCredentials(BeanTracker beans, Pool pool) {
    this.beans = beans;
    this.pool = pool;
    names =
        Pool.names(
            Stream.concat(pool.prefix.stream(), pool.origin.stream().map(one -> one.prefix)),
            Pool.USER,
            Pool.PASSWORD);
    applied = pool.createdWith;
    expected = pool.with(applied, pool::login);
    url = pool.with(applied, pool::url);
  }

  /**
   * Tests the credentials of a pool that was created with the values of a rollout in progress. The
   * pool itself connects only on first use, which may be after the rollout has completed.
   */
  void checkStagedStart() {
    if (applied.snapshot.beneath().isPresent() && usesProperties()) {
      Change staged =
          new Change(
              beans.updater.sources(), applied.changedTo(applied.snapshot.stored()), applied);
      Optional<String> failure =
          staged.effectsOn(this).isEmpty() ? Optional.empty() : pool.check.failureOf(expected);
      if (failure.isPresent()) {
        throw new LoginFailedException(failure.get());
      }
    }
  }

  @Override
  public String title() {
    return pool.title;
  }

  @Override
  public List<Declaration> declarations() {
    return List.of();
  }

  @Override
  public boolean reads(String name) {
    return names.contains(name);
  }

  @Override
  public void prepare(Update update) {
    retry = Optional.empty();
    Login next = update.withNewValues(pool::login);
    if (usesProperties()
        && !next.user().isEmpty()
        && (next.equals(expected) || verify(next, update))) {
      update.actions.add(() -> apply(next, update.change.after));
      pool.origin.ifPresent(
          origin -> update.actions.add(update.withNewValues(() -> origin.prepare(pool::text))));
    } else {
      update.keptBy(List.of(new StartupRead(title(), applied)), update.effects);
    }
  }

  /**
   * Returns whether the pool's credentials come from properties, not from other code. Without a
   * user, HikariCP ignores a new password.
   */
  private boolean usesProperties() {
    BeanWrapper config = new BeanWrapperImpl(pool.source);
    return HikariLogins.of(pool.source).equals(expected)
        && !expected.user().isEmpty()
        && pool.source.getDataSourceJNDI() == null
        // Check by reflection, because credentialsProvider exists only from HikariCP 7 on.
        && !(config.isReadableProperty("credentialsProvider")
            && config.getPropertyValue("credentialsProvider") != null);
  }

  /**
   * Returns true if new credentials open a connection, and throws if they do not. If the JDBC URL
   * has changed too, a failure returns false instead: the credentials may be meant for the new URL,
   * which the pool uses only after a restart.
   */
  private boolean verify(Login next, Update update) {
    Optional<String> failure = pool.check.failureOf(next);
    if (failure.isPresent() && url.equals(pool.with(update.change.after, pool::url))) {
      retry = Optional.of(new LoginRetry(pool.check, next, beans.updater::requestApply));
      throw new LoginFailedException(failure.get());
    }
    return failure.isEmpty();
  }

  private void apply(Login next, Values values) {
    pool.source.setCredentials(Credentials.of(next.user(), next.password()));
    if (!next.user().equals(expected.user())) {
      // Replace the connections, so that a rollout tests the new user's permissions. Those in use
      // are closed when they are returned.
      pool.running().ifPresent(HikariPoolMXBean::softEvictConnections);
    }
    expected = next;
    applied = values;
  }

  @Override
  public boolean mayAcceptNow() {
    boolean accepted = retry.isPresent() && retry.get().poll();
    if (accepted) {
      // The rejected credentials work now, so ask the Updater to bring this pool up to date with
      // the current values. Waiting for the next change would not do: if the pool was created
      // during a change, the Environment already has these credentials, so no change will deliver
      // them.
      beans.updater.created(this, applied);
    }
    return accepted;
  }
}
