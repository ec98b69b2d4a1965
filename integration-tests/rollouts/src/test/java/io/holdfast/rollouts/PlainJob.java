package io.holdfast.rollouts;

import io.holdfast.config.ConfigWatch;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.ConfigProvider;

/** A job without a container. The variable {@code STAGE} says how far it gets. */
public final class PlainJob {
  private PlainJob() {}

  public static void main(String[] arguments) {
    Config config = ConfigProvider.getConfig();
    System.out.println(Shop.MODE_LINE + config.getValue("mode", String.class));
    switch (System.getenv("STAGE")) {
      case "failed" -> throw new IllegalStateException("the database is down");
      case "started" -> ConfigWatch.started(config);
      default -> System.exit(0);
    }
  }
}
