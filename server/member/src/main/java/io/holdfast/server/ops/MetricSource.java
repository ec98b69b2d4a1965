package io.holdfast.server.ops;

/** The metrics of a feature. Called at each scrape; must not block. */
@FunctionalInterface
public interface MetricSource {
  void addTo(MetricFamilies families);
}
