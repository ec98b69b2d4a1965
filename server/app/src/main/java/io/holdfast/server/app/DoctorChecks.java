package io.holdfast.server.app;

import io.holdfast.server.admission.Admission;
import io.holdfast.server.app.diagnosis.BackupChecks;
import io.holdfast.server.app.diagnosis.ClassCache;
import io.holdfast.server.app.diagnosis.DataDirectoryChecks;
import io.holdfast.server.app.diagnosis.Finding;
import io.holdfast.server.app.diagnosis.Finding.Weight;
import io.holdfast.server.app.diagnosis.ProtectionChecks;
import io.holdfast.server.app.flag.ServerOptions;
import io.holdfast.server.error.StartupException;
import io.holdfast.server.input.MemberUrl;
import io.holdfast.server.member.duty.Protection;
import io.holdfast.server.member.duty.StorageWarning;
import io.holdfast.server.tls.LoadedCertificate;
import io.holdfast.server.tls.SelfSigned;
import io.holdfast.server.tls.TlsMaterial;
import io.holdfast.server.tls.TlsOptions;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the problems that a member has, or would have if it started now. Changes nothing. */
final class DoctorChecks {
  private static final Duration PATIENCE = Duration.ofSeconds(2);
  private static final Duration EXPIRES_SOON = Duration.ofDays(30);
  private static final int OK = 200;

  private final ServerOptions options;
  private final List<Finding> findings = new ArrayList<>();

  DoctorChecks(ServerOptions options) {
    this.options = options;
  }

  List<Finding> findings() {
    settings();
    machine();
    DataDirectoryChecks data = new DataDirectoryChecks(options);
    boolean isRunning = data.isInUse();
    findings.addAll(data.findings());
    certificates();
    findings.addAll(new StartupChecks(options).findings(isRunning));
    findings.addAll(BackupChecks.of(options, isRunning).findings());
    if (isRunning) {
      runningMember();
    } else {
      add(Weight.FINE, "member", "not running; start it with holdfast server");
      ports();
    }
    PeerChecks peers = new PeerChecks(options);
    findings.addAll(peers.findings(isRunning));
    findings.addAll(new CertificateChecks(options, isRunning).findings(peers::members));
    return findings.stream().distinct().toList();
  }

  private void add(Weight weight, String subject, String text) {
    findings.add(new Finding(weight, subject, text));
  }

  private void settings() {
    add(
        Weight.FINE,
        "settings",
        "member " + options.name() + " of " + options.initialCluster().size());
    options.warnings().forEach(warning -> add(Weight.NOTE, "settings", warning));
  }

  private void machine() {
    add(
        Weight.FINE,
        "machine",
        "Java "
            + Runtime.version().feature()
            + ", "
            + Runtime.getRuntime().availableProcessors()
            + " processors");
    Stream.of(Admission.ofProcess().warning(), ThreadsAllowed.warning(), ClassCache.notice())
        .flatMap(Optional::stream)
        .forEach(warning -> add(Weight.NOTE, "machine", warning));
  }

  private void certificates() {
    options.clientTls().ifPresent(tls -> certificates("clients", tls));
    options.peerTls().ifPresent(tls -> certificates("peers", tls));
  }

  private void certificates(String side, TlsOptions tls) {
    // Skip the check if no certificate is configured. TlsMaterial.load would generate a self-signed
    // one, and the checks must not change any file.
    if (tls.own().isEmpty()) {
      return;
    }
    try {
      TlsMaterial material =
          TlsMaterial.load(tls, List.of("h2"), new SelfSigned(options.dataDir(), List.of()));
      material.certificates().forEach(loaded -> certificate(side, loaded));
    } catch (StartupException unusable) {
      add(Weight.WRONG, "certificates", unusable.getMessage());
    }
  }

  private void certificate(String side, LoadedCertificate loaded) {
    Duration left = Duration.between(Instant.now(), loaded.end());
    boolean isCa = loaded.kind() == LoadedCertificate.Kind.CA;
    String text =
        (isCa ? "the CA " : "")
            + loaded.file()
            + " for "
            + side
            + (left.isNegative()
                ? " has expired on " + loaded.end()
                : " expires on "
                    + loaded.end()
                    + ", in "
                    + left.toDays()
                    + (left.toDays() == 1 ? " day" : " days"));
    if (left.compareTo(EXPIRES_SOON) >= 0) {
      add(Weight.FINE, "certificates", text);
    } else if (isCa) {
      // A note instead of an error, because the JVM keeps trusting a CA that has expired.
      add(Weight.NOTE, "certificates", text + "; rotate the CA");
    } else {
      add(
          left.isNegative() ? Weight.WRONG : Weight.NOTE,
          "certificates",
          text
              + "; replace the file, a running member reloads it. For a cluster from holdfast"
              + " init, run holdfast cluster renew");
    }
  }

  private void ports() {
    try {
      Ports.check(options);
      add(Weight.FINE, "ports", "free");
    } catch (StartupException taken) {
      add(Weight.WRONG, "ports", taken.getMessage());
    }
  }

  private void runningMember() {
    Optional<MemberUrl> page =
        Stream.of(
                options.listenMetricsUrls(),
                options.listenClientHttpUrls(),
                options.listenClientUrls())
            .flatMap(List::stream)
            .filter(url -> !url.isSecure() && !url.isUnixSocket())
            .findFirst();
    if (page.isEmpty()) {
      add(
          Weight.FINE,
          "member",
          "running; check its health with holdfast endpoint health. Its alarms and storage use are"
              + " checked only with an HTTP address in --listen-metrics-urls");
      findings.addAll(ProtectionChecks.findings(options.bootstrap(), Optional.empty()));
      return;
    }
    MemberUrl url = page.get();
    try {
      HttpResponse<String> answer = get(url, "/readyz?verbose");
      if (answer.statusCode() == OK) {
        add(Weight.FINE, "member", "running and ready at " + url);
        alarms(url);
        storage(url);
      } else {
        String failed =
            answer
                .body()
                .lines()
                .filter(line -> line.startsWith("[-]"))
                .collect(Collectors.joining("; "));
        add(Weight.WRONG, "member", "running, but not ready: " + failed + "; see the server log");
      }
    } catch (IOException silent) {
      add(
          Weight.WRONG,
          "member",
          "the data directory is in use, but "
              + url
              + " does not respond: the member may still be starting");
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Reports an active NOSPACE alarm. A member is ready in spite of NOSPACE, since it serves reads
   * and deletes.
   */
  private void alarms(MemberUrl url) throws InterruptedException {
    try {
      if (get(url, "/health?serializable=true").body().contains("ALARM NOSPACE")) {
        add(
            Weight.NOTE,
            "alarms",
            "NOSPACE is active, so puts are rejected: delete keys and compact, free disk space or"
                + " raise --quota-backend-bytes, then run holdfast alarm disarm");
      }
    } catch (IOException silent) {
      add(Weight.NOTE, "alarms", url + "/health does not respond: run holdfast alarm list");
    }
  }

  private void storage(MemberUrl url) throws InterruptedException {
    try {
      String metrics = get(url, "/metrics").body();
      new StorageWarning.Usage(
              gauge(metrics, "etcd_mvcc_db_total_size_in_use_in_bytes"),
              gauge(metrics, "etcd_server_quota_backend_bytes"),
              gauge(metrics, "holdfast_memory_index_bytes"),
              gauge(metrics, "holdfast_memory_index_limit_bytes"))
          .warning()
          .ifPresent(warning -> add(Weight.NOTE, "storage", warning));
      findings.addAll(
          ProtectionChecks.findings(
              options.bootstrap(), Protection.fromMetrics(metrics, name -> gauge(metrics, name))));
    } catch (IOException silent) {
      add(Weight.NOTE, "storage", url + "/metrics does not respond: run holdfast endpoint status");
    }
  }

  private static long gauge(String metrics, String name) {
    return metrics
        .lines()
        .filter(line -> line.startsWith(name + " "))
        .mapToLong(line -> (long) Double.parseDouble(line.substring(name.length())))
        .sum();
  }

  private static HttpResponse<String> get(MemberUrl url, String path)
      throws IOException, InterruptedException {
    return HttpClient.newBuilder()
        .connectTimeout(PATIENCE)
        .build()
        .send(
            HttpRequest.newBuilder(URI.create(url + path)).timeout(PATIENCE).build(),
            BodyHandlers.ofString());
  }
}
