package org.example.throttle;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;

/** Stands for a library: it is outside the application's packages. */
@EnableConfigurationProperties(Throttle.Settings.class)
public class Throttle {
  private final Settings settings;
  private final int threads;

  /** The library reads the rate at each call, and the number of threads once. */
  @ConfigurationProperties("throttle")
  public static class Settings {
    private int rate = 1;
    private int threads = 1;

    public void setRate(int rate) {
      this.rate = rate;
    }

    public void setThreads(int threads) {
      this.threads = threads;
    }
  }

  Throttle(Settings settings) {
    this.settings = settings;
    this.threads = settings.threads;
  }

  public String describe() {
    return settings.rate + " on " + threads;
  }
}
