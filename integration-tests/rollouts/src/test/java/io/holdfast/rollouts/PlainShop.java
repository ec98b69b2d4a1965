package io.holdfast.rollouts;

import io.holdfast.config.ConfigWatch;
import java.io.IOException;
import java.io.OutputStream;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.ConfigProvider;

/** A {@link Shop} without a container. Its start hangs while {@code workers} is 0. */
public final class PlainShop {
  private PlainShop() {}

  /** Takes its settings from the environment. */
  public static void main(String[] arguments) throws IOException {
    Config config = ConfigProvider.getConfig();
    Runnable printMode =
        () -> System.out.println(Shop.MODE_LINE + config.getValue("mode", String.class));
    ConfigWatch watch = ConfigWatch.open(config, changed -> printMode.run());
    int workers = Integer.parseInt(config.getValue("workers", String.class));
    System.out.println(Shop.WORKERS_LINE + workers);
    printMode.run();
    if (workers > 0) {
      ConfigWatch.started(config);
    }
    System.in.transferTo(OutputStream.nullOutputStream());
    watch.close();
  }
}
