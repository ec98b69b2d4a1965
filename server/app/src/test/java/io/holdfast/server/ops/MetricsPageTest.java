package io.holdfast.server.ops;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.mapping;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.driver.testing.GeneratedPage;
import io.holdfast.server.SourceFilesTest;
import io.holdfast.server.auth.Tenant;
import io.holdfast.server.auth.TenantQuotas;
import io.holdfast.server.backupfile.archive.ArchivePlace;
import io.holdfast.server.logfile.LogRotation;
import io.holdfast.server.member.Member;
import io.holdfast.server.member.config.ArchiveOptions;
import io.holdfast.server.member.config.AuditOptions;
import io.holdfast.server.member.config.BackupSchedule;
import io.holdfast.server.member.config.MemberConfig;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.tenant.TenantStats;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.prometheus.client.Collector;
import io.prometheus.client.Collector.MetricFamilySamples;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Generates {@code docs/reference/metrics.md} from a member with all features, and from the sources
 * of the libraries, which are not on this class path.
 */
@Tag("unit")
class MetricsPageTest {
  private static final Pattern SERVER_NAME =
      Pattern.compile("\"((?:holdfast|etcd|grpc_server)_\\w+[a-z])\"");
  private static final Pattern LIBRARY_NAME = Pattern.compile("\"(holdfast[.][\\w.]+)\"");

  /**
   * Matches {@code Timer.builder(NAME).description(HELP).tag(...)} and {@code gauge(NAME, HELP}.
   */
  private static final Pattern LIBRARY_METER =
      Pattern.compile(
          "(\\w+)(?:[.]builder)?\\(\\s*"
              + LIBRARY_NAME
              + "(?:,|\\)\\s*[.]description\\()\\s*\"([^\"]+)\"\\)?((?:\\s*[.]tag\\(.*)*)");

  private static final Pattern TAG = Pattern.compile("[.]tag\\(\"(\\w+)\"");

  private record Description(String type, List<String> labels, String help) {
    String text() {
      String by = labels.isEmpty() ? "" : labels.stream().collect(joining("`, `", " by `", "`"));
      // The type says as much, and the page is long enough.
      String text = help.replaceAll("^(Total number|Number) of | \\(1\\) or not \\(0\\)|[.]$", "");
      return " (%s%s): %s%s.\n"
          .formatted(
              type,
              by,
              Character.toUpperCase(text.charAt(0)),
              GeneratedPage.escape(text.substring(1)));
    }
  }

  private final Map<String, Description> metrics = new TreeMap<>();

  @Test
  void thePageIsCurrent(@TempDir Path directory) throws Exception {
    scrape(directory).forEach(this::add);
    SimpleMeterRegistry registry = new SimpleMeterRegistry();
    new DamagedFilesGauge(new ObservedMember(), () -> 0).register(null, registry);
    for (Meter meter : registry.getMeters()) {
      metrics.put(
          meter.getId().getName(),
          new Description("gauge", List.of(), meter.getId().getDescription()));
    }
    List<String> named = new ArrayList<>();
    for (Path file : SourceFilesTest.SOURCES) {
      String source = GeneratedPage.read(file);
      if (file.toString().replace('\\', '/').contains("/io/holdfast/server/")) {
        found(SERVER_NAME, source).forEach(named::add);
      } else if (source.contains("import io.micrometer.")) {
        found(LIBRARY_NAME, source).forEach(named::add);
        addMeters(source);
      }
    }
    named.removeAll(metrics.keySet());
    assertEquals(List.of(), named, "the sources name metrics that the page would lack");
    new GeneratedPage("metrics.md").check(page(), Boolean.getBoolean("holdfast.docs.update"));
  }

  private String page() {
    return """
      # Metrics

      This page lists the metrics with their types and labels, and is generated from the code. [Monitoring](../operate/monitor.md) says which of
      them to watch. A gauge that says "whether" is 1 or 0.

      ```sh
      curl -s localhost:2379/metrics | grep '^etcd_server_has_leader'
      ```

      ## Holdfast's own metrics

      The metrics of backups, the WAL archive, the audit log, tenants and certificates appear only if the member has those. Only the leader
      reports on webhooks. Every member exports the gauges of drafts and rollouts, so aggregate them with `max`.

      %s
      ## Metrics with etcd's names

      A member also exports the usual `process_*` and `os_fd_*` metrics, as far as the platform has them. It has no JVM metrics, and none of
      etcd's `go_*`, `promhttp_*`, `etcd_snap_*` or proxy metrics.

      %s
      ## Metrics of the libraries

      The libraries register these with Micrometer, if the application has it. Their gauges of time are in seconds.

      %s"""
        .formatted(list("holdfast_.*"), list("(etcd|grpc)_.*"), list("holdfast[.].*"));
  }

  private static List<MetricFamilySamples> scrape(Path directory) throws Exception {
    Duration day = Duration.ofDays(1);
    ArchivePlace archive = new ArchivePlace.Folder(directory.resolve("archive"));
    LogRotation rotation = new LogRotation(1 << 20, 1, day, false, false);
    MemberConfig config =
        MemberConfig.builder("default", directory.resolve("data"))
            .backupSchedule(new BackupSchedule(directory.resolve("backups"), day.toMillis(), 1))
            .archive(new ArchiveOptions(archive, day, day, day, day, 1 << 20))
            .option(AuditOptions.class, new AuditOptions(directory.resolve("audit.log"), rotation))
            .build();
    try (Member member = Member.start(config)) {
      member.joined().toCompletableFuture().get(60, TimeUnit.SECONDS);
      List<MetricSource> features = new ArrayList<>(member.extensions().all(MetricSource.class));
      Tenant tenant = new Tenant("shop", Key.of("shop/"), "shop", TenantQuotas.NONE, 0);
      features.add(
          families ->
              TenantStats.addTo(families, List.of(new TenantStats(tenant, 0, 0, 0, 0, 0, 0))));
      ObservedMember observed = new ObservedMember();
      observed.observe(member::health, member::counters, features);
      return new MemberMetrics(observed).collect();
    }
  }

  private void add(MetricFamilySamples family) {
    String type = family.type == Collector.Type.UNKNOWN ? "untyped" : family.type.name();
    List<String> labels =
        family instanceof MetricFamilies.Labeled labeled ? labeled.labels : List.of();
    metrics.put(
        family.name + (family.type == Collector.Type.COUNTER ? "_total" : ""),
        new Description(type.toLowerCase(Locale.ROOT), labels, family.help));
  }

  private void addMeters(String source) {
    for (var meter : LIBRARY_METER.matcher(source).results().toList()) {
      String type = meter.group(1).replaceAll("\\B[A-Z]", " $0").toLowerCase(Locale.ROOT);
      metrics.put(
          meter.group(2),
          new Description(type, found(TAG, meter.group(4)).toList(), meter.group(3)));
    }
  }

  /** Lists the metrics whose names match. Those with the same description are aliases. */
  private String list(String names) {
    return metrics.keySet().stream()
        .filter(name -> name.matches(names))
        .collect(
            groupingBy(
                metrics::get, LinkedHashMap::new, mapping(name -> "`" + name + "`", joining(", "))))
        .entrySet()
        .stream()
        .map(aliases -> "- " + aliases.getValue() + aliases.getKey().text())
        .collect(joining());
  }

  private static Stream<String> found(Pattern pattern, String source) {
    return pattern.matcher(source).results().map(match -> match.group(1));
  }
}
