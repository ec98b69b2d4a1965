package io.holdfast.server.app;

import io.holdfast.server.admission.Admission;
import io.holdfast.server.admission.ThreadLimit;
import io.holdfast.server.app.diagnosis.ClassCache;
import io.holdfast.server.app.diagnosis.DataFiles;
import io.holdfast.server.app.flag.FlagValues;
import io.holdfast.server.app.flag.ServerOptions;
import io.holdfast.server.app.flag.UsageException;
import io.holdfast.server.app.kubernetes.DelayedStop;
import io.holdfast.server.app.log.Logs;
import io.holdfast.server.disk.DryRunDisk;
import io.holdfast.server.error.StartupException;
import io.holdfast.server.ops.DamagedFilesGauge;
import io.holdfast.server.ops.WorkTimings;
import io.holdfast.server.transport.DnsCache;
import io.quarkus.runtime.Quarkus;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A member's process, from its options to its exit code. It checks the ports, starts the member,
 * boots Quarkus in parallel, and is then injected into {@link MemberApplication}.
 *
 * @param httpServer the in-process address of the HTTP server, which has no port
 * @param stop handles SIGTERM in the pod of a StatefulSet
 */
record ServerProcess(
    ServerOptions options,
    TlsSetup tls,
    String httpServer,
    WorkTimings timings,
    DelayedStop stop,
    MemberStart member) {
  private static final Logger LOG = System.getLogger(ServerProcess.class.getName());

  /**
   * Runs a member until it is told to stop.
   *
   * @return the process's exit code when the start failed; otherwise the process ends inside
   * @throws UsageException when a setting is unusable
   * @throws StartupException when the start failed before the framework took over
   */
  static int run(FlagValues values) {
    // Netty passes keys through PKCS12 stores in memory, with an empty password. Deriving a key
    // from
    // that in 10,000 rounds takes an eighth of the start. A member writes no such store to a file.
    System.setProperty("keystore.pkcs12.keyPbeIterationCount", "1");
    DnsCache.shorten();
    ServerOptions options = ServerOptionsReader.read(values);
    NamedFiles.check(values, options);
    ServerOptions.Logging logging = options.logging();
    Logs.install(logging.level(), logging.format(), logging.outputs(), logging.rotation());
    WorkTimings timings = new WorkTimings();
    timings.warnAfter(logging.slowApply());
    options.warnings().forEach(warning -> LOG.log(Level.WARNING, warning));
    Admission.ofProcess().warning().ifPresent(warning -> LOG.log(Level.WARNING, warning));
    ThreadsAllowed.warning().ifPresent(warning -> LOG.log(Level.WARNING, warning));
    ThreadLimit.prepare();
    Ports.check(options);
    DelayedStop stop = new DelayedStop();
    options.reconfiguration().statefulSet().ifPresent(pods -> stop.install());
    TlsSetup tls = TlsSetup.load(options);
    String httpServer = nameInWritableFolder(options);
    configureFramework(options, httpServer);
    LOG.log(Level.INFO, greeting(options));
    ClassCache.notice().ifPresent(notice -> LOG.log(Level.INFO, notice));
    // Before the data directory is touched; the member opens the file later.
    logging.audit().ifPresent(audit -> audit.check(new DryRunDisk()));
    MemberStart member = MemberStart.begin(options, tls, timings);
    Beans.process = new ServerProcess(options, tls, httpServer, timings, stop, member);
    Failure failure = new Failure();
    Quarkus.run(MemberApplication.class, failure::report);
    member.abandon();
    return failure.exitCode();
  }

  private static String greeting(ServerOptions options) {
    return "starting Holdfast "
        + Versions.product()
        + " (etcd API "
        + options.reportedEtcdVersion()
        + ", Java "
        + Runtime.version()
        + ", commit "
        + Versions.commit()
        + "): member "
        + options.name()
        + " of "
        + options.initialCluster().size()
        + ", data in "
        + options.dataDir();
  }

  /** What depends on flags; the rest stands in application.properties. */
  private static void configureFramework(ServerOptions options, String httpServer) {
    System.setProperty("quarkus.log.level", Logs.frameworkLevel(options.logging().level()));
    System.setProperty("quarkus.http.domain-socket", httpServer);
    // The framework would answer malformed addresses itself, without a word; our routes say why.
    System.setProperty("vertx.disableURIValidation", "true");
  }

  /**
   * No such file is ever made, but the framework takes the name for one and complains unless there
   * is a folder that could hold it.
   */
  private static String nameInWritableFolder(ServerOptions options) {
    Path folder = options.dataDir();
    while (folder.getParent() != null && !Files.isDirectory(folder)) {
      folder = folder.getParent();
    }
    return folder.resolve("holdfast-http").toString();
  }

  /**
   * Passes the process to CDI. The field is static because {@code Quarkus.run} takes no objects.
   */
  @Singleton
  static class Beans {
    private static volatile ServerProcess process;

    @Produces
    ServerProcess process() {
      return process;
    }

    @Produces
    ServerOptions options() {
      return process.options();
    }

    @Produces
    DamagedFilesGauge.Source damagedFiles(ServerOptions options) {
      return () -> DataFiles.of(options).damaged();
    }
  }

  /** Turns a failed start of the framework into one line and a code. */
  private static final class Failure {
    private int exitCode;

    void report(int code, Throwable cause) {
      exitCode = code;
      if (cause != null) {
        Throwable root = cause;
        while (root.getCause() != null) {
          root = root.getCause();
        }
        System.err.println("holdfast: cannot start: " + root);
      }
    }

    int exitCode() {
      return exitCode;
    }
  }
}
