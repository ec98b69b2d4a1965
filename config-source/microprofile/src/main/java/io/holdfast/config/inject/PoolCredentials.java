package io.holdfast.config.inject;

import io.holdfast.config.PropertyLookups;
import io.holdfast.config.core.apply.Rejection;
import io.holdfast.config.core.apply.Round;
import io.holdfast.config.core.apply.Snapshots;
import io.holdfast.config.core.pool.Login;
import io.holdfast.config.core.pool.LoginCheck;
import io.holdfast.config.core.pool.LoginFailedException;
import io.holdfast.config.core.pool.LoginRetry;
import io.holdfast.config.core.pool.PoolLogins;
import io.holdfast.config.internal.StoreView;
import io.holdfast.config.internal.evidence.RawValues;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.eclipse.microprofile.config.Config;

/**
 * Updates the user and password of one data source, but only with credentials that have opened a
 * connection. Rejected ones are retried in the background, because the database may be down or
 * accept them later. One thread at a time prepares a change, and any thread may ask the rest.
 */
final class PoolCredentials {
  /** A connection pool whose credentials can be replaced. */
  interface Pool extends PoolLogins {
    /** Does not block. */
    void use(Login next);
  }

  /** The names of the settings of a data source, in the spelling that the application uses. */
  record Names(String user, String password, String url) {
    Login login(Config config) {
      return new Login(
          RawValues.text(config, user).orElse(""), RawValues.text(config, password).orElse(""));
    }
  }

  final String title;
  private final Names names;
  private final Config config;
  private final Pool pool;
  private final LoginCheck check;
  private final Runnable applyAgain;
  private final Optional<String> url;

  /** The properties that the credentials and the URL are made from, through references too. */
  private volatile Set<String> inputs;

  private final Set<String> urlInputs;

  /** The credentials that have passed the test. A change can be prepared several times. */
  private Optional<Login> verified = Optional.empty();

  /** The credentials that have failed the test, and may be meant for a new URL. */
  private volatile Optional<Login> forOtherUrl = Optional.empty();

  /** Must be called with the values that the pool has started with. */
  PoolCredentials(String title, Names names, Config config, Pool pool, Runnable applyAgain) {
    this.title = title;
    this.names = names;
    this.config = config;
    this.pool = pool;
    this.applyAgain = applyAgain;
    check = new LoginCheck(pool, PoolCredentials.class.getClassLoader());
    inputs = PropertyLookups.during(() -> names.login(config)).names();
    PropertyLookups<Optional<String>> first =
        PropertyLookups.during(() -> RawValues.text(config, names.url));
    url = first.result();
    urlInputs = first.names();
  }

  /** Returns the settings whose change reaches the pool. */
  List<String> liveSettings() {
    return forOtherUrl.isPresent() ? List.of() : List.of(names.user, names.password);
  }

  /** Whether a change of the property reaches the pool. The URL may refer to it too. */
  boolean follows(String name) {
    return forOtherUrl.isEmpty() && inputs.contains(name) && !urlInputs.contains(name);
  }

  /** Throws if one of these properties is in the credentials, and they open no connection. */
  void requireWorking(Set<String> staged) {
    if (!Collections.disjoint(staged, inputs)) {
      check
          .failureOf(pool.current())
          .ifPresent(
              cause -> {
                throw new LoginFailedException(cause);
              });
    }
  }

  /**
   * Tests the credentials in {@code after}, and returns the action that passes them to the pool.
   */
  Runnable prepare(Set<String> changed, StoreView after, Round round) {
    PropertyLookups<Login> lookup =
        after.read(() -> PropertyLookups.during(() -> names.login(config)));
    Login next = lookup.result();
    boolean moved = !after.read(() -> RawValues.text(config, names.url)).equals(url);
    forOtherUrl = forOtherUrl.filter(one -> moved && one.equals(next));
    if (forOtherUrl.isEmpty()
        && !next.equals(pool.current())
        && !next.equals(verified.orElse(null))) {
      Optional<String> failure = check.failureOf(next);
      if (failure.isEmpty()) {
        verified = Optional.of(next);
      } else if (moved) {
        forOtherUrl = Optional.of(next);
      } else {
        reject(changed, lookup, failure.get(), round);
        return () -> {};
      }
    }
    if (forOtherUrl.isPresent()) {
      return () -> {};
    }
    return () -> {
      inputs = lookup.names();
      verified = Optional.empty();
      pool.use(next);
    };
  }

  private void reject(
      Set<String> changed, PropertyLookups<Login> lookup, String cause, Round round) {
    Set<String> madeFrom = new HashSet<>(inputs);
    madeFrom.addAll(lookup.names());
    String reason = new LoginFailedException(cause).getMessage();
    LoginRetry retry = new LoginRetry(check, lookup.result(), applyAgain);
    round.reject(
        new Rejection(
            title,
            title,
            changed.stream().filter(madeFrom::contains).collect(Collectors.toSet()),
            reason,
            reason,
            new Rejection.Inputs() {
              @Override
              public Set<String> changedBetween(Snapshots before, Snapshots after) {
                return before.changedIn(after).stream()
                    .filter(name -> madeFrom.contains(name) || urlInputs.contains(name))
                    .collect(Collectors.toSet());
              }

              @Override
              public boolean mayAcceptNow() {
                return retry.poll();
              }
            }));
  }
}
