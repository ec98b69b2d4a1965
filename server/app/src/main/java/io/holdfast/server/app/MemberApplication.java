package io.holdfast.server.app;

import io.holdfast.server.app.diagnosis.DataFiles;
import io.holdfast.server.app.diagnosis.RunningProcess;
import io.holdfast.server.app.flag.ServerOptions;
import io.holdfast.server.console.ConsoleSso;
import io.holdfast.server.error.MemberRemovedException;
import io.holdfast.server.error.StartupException;
import io.holdfast.server.member.Member;
import io.holdfast.server.ops.MemberMetrics;
import io.holdfast.server.ops.MetricSource;
import io.holdfast.server.ops.ObservedMember;
import io.holdfast.server.tls.CertificateExpiry;
import io.quarkus.runtime.Quarkus;
import io.quarkus.runtime.QuarkusApplication;
import jakarta.inject.Inject;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;

/**
 * Runs inside the framework once it is up: waits for the member, opens its client listeners, says
 * when it is ready, and waits for the end, which {@link GracefulEnd} brings about.
 */
public class MemberApplication implements QuarkusApplication {
  private static final Logger LOG = System.getLogger(MemberApplication.class.getName());

  private final ServerProcess process;
  private final ObservedMember observed;
  private final MemberMetrics metrics;
  private final RestRoutes rest;
  private final MetricsPort metricsPort;
  private final ConsoleSso consoleSso;

  @Inject
  MemberApplication(
      ServerProcess process,
      ObservedMember observed,
      MemberMetrics metrics,
      RestRoutes rest,
      MetricsPort metricsPort,
      ConsoleSso consoleSso) {
    this.process = process;
    this.consoleSso = consoleSso;
    this.observed = observed;
    this.metrics = metrics;
    this.rest = rest;
    this.metricsPort = metricsPort;
  }

  @Override
  public int run(String... arguments) {
    ServerOptions options = process.options();
    metrics.timings(process.timings());
    metrics.certificates(process.tls()::expiries);
    metrics.versions(Versions.product(), Versions.commit(), options.reportedEtcdVersion());
    Member member = null;
    ClientPort clients;
    try {
      metricsPort.open(process);
      member = process.member().await();
      member.extensions().add(CertificateExpiry.Source.class, process.tls()::allExpiries);
      enableConsoleSso(options, member);
      clients = new ClientPort(process, member, rest, metrics.calls());
      observed.observe(
          clients::health, member::counters, member.extensions().all(MetricSource.class));
      GracefulEnd end = GracefulEnd.onSignal(clients, member);
      process.stop().guard(member);
      EagerCompilation.started();
      RunningProcess.register(DataFiles.of(options));
      member.removed().thenAccept(end::afterRemoval);
      // Probes and signals already work while a bootstrap waits for the other members.
      member.secured().toCompletableFuture().join();
      member.releaseStartupMemory();
      clients.listen();
    } catch (StartupException refused) {
      if (member != null) {
        member.close();
      }
      return end(refused);
    }
    member
        .joined()
        .thenRun(
            () -> {
              LOG.log(Level.INFO, "ready to serve client requests on " + clients.addresses());
              ServiceManager.tellReady(System.getenv());
              BackgroundTraining.start();
            });
    Quarkus.waitForExit();
    return 0;
  }

  private void enableConsoleSso(ServerOptions options, Member member) {
    options
        .pages()
        .consoleClient()
        .ifPresent(client -> consoleSso.enable(client, member.issuer().orElseThrow()));
  }

  /** Ends the process here: the framework would first wait for clients, and there are none. */
  private static int end(StartupException refused) {
    System.err.println("holdfast: " + refused.getMessage());
    int exitCode =
        refused instanceof MemberRemovedException
            ? FailureLine.EXIT_REMOVED
            : FailureLine.EXIT_FAILURE;
    Runtime.getRuntime().halt(exitCode);
    return exitCode;
  }
}
