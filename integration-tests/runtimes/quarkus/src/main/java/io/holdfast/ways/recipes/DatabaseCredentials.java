package io.holdfast.ways.recipes;

import io.agroal.api.AgroalDataSource;
import io.quarkus.credentials.CredentialsProvider;
import io.quarkus.runtime.Startup;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/** Gives the pool new credentials once they have opened a connection. */
@Startup
@ApplicationScoped
public class DatabaseCredentials implements CredentialsProvider {
  @Inject AgroalDataSource pool;
  private Map<String, String> latest;
  private Map<String, String> accepted;

  @Inject
  synchronized void update(
      @ConfigProperty(name = "db.user") String user,
      @ConfigProperty(name = "db.password") String password) {
    latest = Map.of("user", user, "password", password);
    if (!getCredentials("store").equals(latest)) {
      throw new IllegalArgumentException("cannot connect with the new credentials");
    }
  }

  @Override
  public synchronized Map<String, String> getCredentials(String name) {
    Map<String, String> login = latest;
    if (accepted == null
        || (!login.equals(accepted)
            && CompletableFuture.supplyAsync(() -> connects(login))
                .completeOnTimeout(false, 10, TimeUnit.SECONDS)
                .join())) {
      accepted = login;
    }
    return accepted;
  }

  private boolean connects(Map<String, String> login) {
    String url =
        pool.getConfiguration()
            .connectionPoolConfiguration()
            .connectionFactoryConfiguration()
            .jdbcUrl();
    try {
      DriverManager.getConnection(url, login.get("user"), login.get("password")).close();
      return true;
    } catch (SQLException refused) {
      return false;
    }
  }
}
