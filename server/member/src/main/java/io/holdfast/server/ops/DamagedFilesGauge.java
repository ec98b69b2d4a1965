package io.holdfast.server.ops;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.quarkus.runtime.StartupEvent;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.io.UncheckedIOException;

/**
 * The metric that outlives damage: a member that meets some ends before it is scraped, and its
 * counters begin at 0 again.
 */
@Singleton
public class DamagedFilesGauge {
  /** Looks at the disk. */
  public interface Source {
    long count() throws IOException;
  }

  private final Source files;
  private final ObservedMember member;

  /** Only a start sets files aside, so the disk need not be asked again once there are none. */
  private volatile boolean noneLeft;

  DamagedFilesGauge(ObservedMember member, Source files) {
    this.files = files;
    this.member = member;
  }

  void register(@Observes StartupEvent started, MeterRegistry registry) {
    Gauge.builder("holdfast_damaged_files", this::count)
        .description("Number of quarantined corrupt files that have not been deleted.")
        .register(registry);
  }

  private long count() {
    if (noneLeft || member.health().isEmpty()) {
      return 0;
    }
    try {
      long damaged = files.count();
      noneLeft = damaged == 0;
      return damaged;
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }
}
