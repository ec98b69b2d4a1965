package io.holdfast.springtests;

import jakarta.validation.constraints.Min;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.validation.annotation.Validated;

/** A properties class as applications write them. */
@Validated
@ConfigurationProperties("mail")
class Mail {
  @Min(1)
  private int maxSize = 10;

  private String id;
  private final List<String> hosts = new ArrayList<>();
  private final Map<String, Integer> limits = new HashMap<>();
  private final Retry retry = new Retry();

  static class Retry {
    private Duration delay = Duration.ofSeconds(1);

    public Duration getDelay() {
      return delay;
    }

    public void setDelay(Duration delay) {
      this.delay = delay;
    }
  }

  public int getMaxSize() {
    return maxSize;
  }

  public void setMaxSize(int maxSize) {
    this.maxSize = maxSize;
  }

  public String getId() {
    return id;
  }

  public void setId(String id) {
    this.id = id;
  }

  public List<String> getHosts() {
    return hosts;
  }

  public Map<String, Integer> getLimits() {
    return limits;
  }

  public Retry getRetry() {
    return retry;
  }
}
