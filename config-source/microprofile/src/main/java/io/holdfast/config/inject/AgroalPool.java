package io.holdfast.config.inject;

import io.agroal.api.AgroalDataSource;
import io.agroal.api.configuration.AgroalConnectionFactoryConfiguration;
import io.agroal.api.configuration.AgroalConnectionPoolConfiguration;
import io.agroal.api.security.SimplePassword;
import io.agroal.pool.ConnectionFactory;
import io.holdfast.config.core.pool.Login;
import jakarta.enterprise.inject.Any;
import jakarta.enterprise.inject.spi.Bean;
import jakarta.enterprise.inject.spi.BeanContainer;
import jakarta.inject.Named;
import java.security.Principal;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.function.BooleanSupplier;

/**
 * A connection pool of Quarkus. Agroal has no setter for credentials, but asks the password object
 * for its properties at each new connection, and lets them override the user. So that object is
 * replaced. This class can be loaded only if Agroal is present. Thread-safe.
 */
final class AgroalPool implements PoolCredentials.Pool {
  private static final System.Logger LOG = System.getLogger(AgroalPool.class.getName());

  /** The credentials that this thread is testing, which no pool gets. */
  private static final ThreadLocal<Login> TESTED = new ThreadLocal<>();

  private final AgroalDataSource source;
  private final AgroalConnectionPoolConfiguration settings;
  private final AgroalConnectionFactoryConfiguration factory;
  private final BooleanSupplier stopped;
  private volatile Login current;

  @SuppressWarnings("serial")
  private final class CurrentLogin extends SimplePassword {
    CurrentLogin() {
      super("");
    }

    @Override
    public String getWord() {
      return asProperties().getProperty("password");
    }

    @Override
    public Properties asProperties() {
      Login login = Objects.requireNonNullElse(TESTED.get(), current);
      Properties properties = new Properties();
      properties.setProperty("user", login.user());
      properties.setProperty("password", login.password());
      return properties;
    }
  }

  private AgroalPool(AgroalDataSource source, BooleanSupplier stopped) {
    this.source = source;
    this.stopped = stopped;
    settings = source.getConfiguration().connectionPoolConfiguration();
    factory = settings.connectionFactoryConfiguration();
  }

  /**
   * Returns the pool of each data source that Quarkus has configured, by its name, which is empty
   * for the default one. A pool is absent if it is inactive or has a credentials provider.
   */
  static Map<String, Optional<PoolCredentials.Pool>> all(
      BeanContainer container, BooleanSupplier stopped) {
    Map<String, Optional<PoolCredentials.Pool>> pools = new HashMap<>();
    for (Bean<?> bean : container.getBeans(AgroalDataSource.class, Any.Literal.INSTANCE)) {
      if (bean.getBeanClass() == AgroalDataSource.class) {
        pools.put(nameOf(bean), open(container, bean, stopped));
      }
    }
    return pools;
  }

  private static String nameOf(Bean<?> bean) {
    return bean.getQualifiers().stream()
        .filter(Named.class::isInstance)
        .map(one -> ((Named) one).value())
        .findAny()
        .orElse(Objects.toString(bean.getName(), ""));
  }

  private static Optional<PoolCredentials.Pool> open(
      BeanContainer container, Bean<?> bean, BooleanSupplier stopped) {
    try {
      Object source =
          container.getReference(
              bean, AgroalDataSource.class, container.createCreationalContext(bean));
      AgroalPool pool = new AgroalPool((AgroalDataSource) source, stopped);
      return pool.takeOver() ? Optional.of(pool) : Optional.empty();
    } catch (RuntimeException inactive) {
      LOG.log(System.Logger.Level.DEBUG, "a data source is not available: " + inactive.getClass());
      return Optional.empty();
    }
  }

  private boolean takeOver() {
    Optional<Login> first = loginOf(factory.principal(), factory.credentials());
    if (first.isEmpty()) {
      return false;
    }
    current = first.get();
    if (first.equals(loginOf(factory.recoveryPrincipal(), factory.recoveryCredentials()))) {
      replace(factory.recoveryCredentials());
    }
    replace(factory.credentials());
    // An Agroal that returns a copy of its list would ignore the replacement.
    return factory.credentials().stream().allMatch(CurrentLogin.class::isInstance);
  }

  /** Unlike adding an element, setting one does not fail a concurrent iteration by the pool. */
  private void replace(Collection<Object> credentials) {
    if (credentials instanceof List<Object> list) {
      list.set(0, new CurrentLogin());
    }
  }

  private static Optional<Login> loginOf(Principal user, Collection<Object> credentials) {
    return credentials.stream()
        .findFirst()
        .filter(one -> user != null && credentials.size() == 1)
        .filter(one -> one.getClass() == SimplePassword.class)
        .map(one -> new Login(user.getName(), ((SimplePassword) one).getWord()));
  }

  @Override
  public Login current() {
    return current;
  }

  @Override
  public void connect(Login login) throws SQLException {
    TESTED.set(login);
    try {
      new ConnectionFactory(factory).createConnection().close();
    } finally {
      TESTED.remove();
    }
  }

  @Override
  public Duration timeout() {
    return settings.acquisitionTimeout();
  }

  @Override
  public boolean isClosed() {
    return stopped.getAsBoolean();
  }

  @Override
  public void use(Login next) {
    boolean otherUser = !next.user().equals(current.user());
    current = next;
    if (otherUser && !isClosed()) {
      // Replace the connections, so that a rollout tests the new user's permissions. Those in use
      // are closed when they are returned.
      source.flush(AgroalDataSource.FlushMode.GRACEFUL);
    }
  }
}
