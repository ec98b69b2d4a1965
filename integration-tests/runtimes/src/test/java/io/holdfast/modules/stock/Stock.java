package io.holdfast.modules.stock;

import io.holdfast.modules.common.Surroundings;
import jakarta.annotation.PostConstruct;
import jakarta.ejb.Singleton;
import jakarta.ejb.Startup;
import jakarta.inject.Inject;
import jakarta.inject.Provider;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.ConfigProvider;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/** An enterprise bean that asks for the Config of its own module. */
@Singleton
@Startup
public class Stock {
  @Inject
  @ConfigProperty(name = "mode", defaultValue = "start")
  String field;

  @Inject
  @ConfigProperty(name = "mode", defaultValue = "start")
  Provider<String> provider;

  private Config config;
  private volatile String setter = "";

  @PostConstruct
  void start() {
    config = ConfigProvider.getConfig();
  }

  @Inject
  void setRound(@ConfigProperty(name = "round", defaultValue = "0") String round) {
    setter = round + " " + Surroundings.of(Stock.class);
  }

  public String modes() {
    return String.join(
        " ", field, provider.get(), config.getOptionalValue("mode", String.class).orElse("start"));
  }

  public String setter() {
    return setter;
  }
}
