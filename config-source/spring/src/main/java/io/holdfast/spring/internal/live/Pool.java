package io.holdfast.spring.internal.live;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.HikariPoolMXBean;
import io.holdfast.config.core.pool.Login;
import io.holdfast.config.core.pool.LoginCheck;
import io.holdfast.formats.keys.SpringNames;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A HikariCP pool, and the settings that a new one would get from the properties. Thread-safe. */
final class Pool {
  static final String USER = "username";
  static final String PASSWORD = "password";
  static final String MAXIMUM = "maximum-pool-size";
  static final String MINIMUM = "minimum-idle";

  /**
   * A connection pool's maximum size and minimum number of idle connections. Unset or out-of-range
   * numbers are corrected in the way that HikariCP does when a pool starts.
   */
  record Sizes(int maximum, int minimum) {
    private static final int DEFAULT_MAXIMUM = 10;

    Sizes {
      maximum = maximum < 1 ? DEFAULT_MAXIMUM : maximum;
      minimum = minimum < 0 ? maximum : Math.min(minimum, maximum);
    }

    static Sizes of(HikariConfig config) {
      return new Sizes(config.getMaximumPoolSize(), config.getMinimumIdle());
    }
  }

  final String title;
  final HikariDataSource source;
  final LoginCheck check;
  final Values createdWith;

  /**
   * The {@code @ConfigurationProperties} prefix of the pool itself, such as {@code
   * spring.datasource.hikari}. Its properties override those of the {@code DataSourceProperties}.
   */
  final Optional<String> prefix;

  final Optional<DataSourceSettings> origin;
  private final BeanTracker beans;

  // The pool's settings before it was bound. Deleting a property restores them.
  private final Login defaultLogin;
  private final int defaultMaximum;
  private final int defaultMinimum;

  Pool(
      BeanTracker beans,
      String name,
      HikariDataSource source,
      Optional<String> prefix,
      Optional<DataSourceSettings> origin) {
    this.beans = beans;
    this.title = "the connection pool " + name;
    this.source = source;
    this.prefix = prefix;
    this.origin = origin;
    ClassLoader loader = beans.context().getClassLoader();
    check = new LoginCheck(new HikariLogins(source, loader), loader);
    createdWith = beans.updater.source().current();
    defaultLogin = HikariLogins.of(source);
    defaultMaximum = source.getMaximumPoolSize();
    defaultMinimum = source.getMinimumIdle();
  }

  static String join(String prefix, String setting) {
    return prefix.isEmpty() ? setting : prefix + "." + setting;
  }

  /**
   * Returns each combination of a prefix and a setting as a normalized property name. For example,
   * {@code spring.datasource} and {@code username} give {@code spring.datasource.username}.
   */
  static Set<String> names(Stream<String> prefixes, String... settings) {
    return prefixes
        .flatMap(
            prefix ->
                Stream.of(settings).map(setting -> SpringNames.uniform(join(prefix, setting))))
        .collect(Collectors.toSet());
  }

  /**
   * Runs code that sees the given stored values. The properties that it reads are not recorded as
   * read by the application.
   */
  <T> T with(Values values, Supplier<T> reading) {
    return beans.updater.source().with(values, new HashSet<>(), reading);
  }

  Login login() {
    Login base = origin.map(one -> one.login(this::text)).orElse(defaultLogin);
    return new Login(
        own(USER, String.class).orElse(base.user()),
        own(PASSWORD, String.class).orElse(base.password()));
  }

  Optional<String> url() {
    return own("jdbc-url", String.class)
        .or(() -> origin.flatMap(one -> text(join(one.prefix, "url"))));
  }

  /** Returns the configured pool sizes, or throws HikariCP's exception for an invalid one. */
  Sizes sizes() {
    Optional<Integer> maximum = own(MAXIMUM, Integer.class);
    Optional<Integer> minimum = own(MINIMUM, Integer.class);
    HikariConfig validator = new HikariConfig();
    maximum.ifPresent(validator::setMaximumPoolSize);
    minimum.ifPresent(validator::setMinimumIdle);
    return new Sizes(maximum.orElse(defaultMaximum), minimum.orElse(defaultMinimum));
  }

  Optional<String> text(String name) {
    return bind(name, String.class);
  }

  private <T> Optional<T> own(String setting, Class<T> type) {
    return prefix.flatMap(one -> bind(join(one, setting), type));
  }

  private <T> Optional<T> bind(String name, Class<T> type) {
    return Optional.ofNullable(beans.binders.binder().bind(name, type).orElse(null));
  }

  /**
   * Returns the running pool; empty until the first connection is requested, and after it is
   * closed.
   */
  Optional<HikariPoolMXBean> running() {
    return Optional.ofNullable(source.getHikariPoolMXBean()).filter(one -> !source.isClosed());
  }
}
