package io.holdfast.server.ops;

import io.holdfast.server.member.Member;

/** The archive's metrics as a scraper gets them, for tests in other packages. */
public final class ArchiveMetrics {
  private ArchiveMetrics() {}

  public static double value(Member member, String name) {
    MetricFamilies families = new MetricFamilies();
    member.extensions().all(MetricSource.class).forEach(source -> source.addTo(families));
    return families.list().stream()
        .flatMap(family -> family.samples.stream())
        .filter(sample -> sample.name.equals(name))
        .findFirst()
        .orElseThrow()
        .value;
  }
}
