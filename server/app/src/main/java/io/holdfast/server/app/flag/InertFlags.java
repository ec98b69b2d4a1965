package io.holdfast.server.app.flag;

import io.holdfast.server.app.flag.Flag.Group;
import io.holdfast.server.app.flag.Flag.Support;
import java.util.List;
import java.util.Map;

/**
 * The rows of etcd's flags that do nothing here. A harmless one is accepted with a warning; one
 * whose silent absence would leave a cluster less safe than its operator believes is refused.
 */
final class InertFlags {
  private static final FlagType TEXT = new FlagType.Text("text");
  private static final FlagType BOOL = new FlagType.Bool();
  private static final FlagType TIME = new FlagType.Time();
  private static final FlagType NUMBER = new FlagType.Whole(0, Long.MAX_VALUE, "number");

  private static final String NOT_YET = "not implemented in this version";
  private static final String NO_DISCOVERY =
      "etcd's discovery service is not supported; use --initial-cluster or --discovery-srv";
  private static final String OTHER_ENGINE = "specific to etcd's storage engine";

  private InertFlags() {}

  static void addTo(Map<String, Flag> table) {
    discovery(table);
    limits(table);
    engine(table);
    observe(table);
    experimental(table);
  }

  private static void discovery(Map<String, Flag> table) {
    for (String name :
        List.of(
            "discovery",
            "discovery-token",
            "discovery-endpoints",
            "discovery-proxy",
            "discovery-cert",
            "discovery-key",
            "discovery-cacert",
            "discovery-user",
            "discovery-password")) {
      refused(table, Group.CLUSTER, name, TEXT, "", NO_DISCOVERY);
    }
    inert(table, Group.CLUSTER, "discovery-fallback", TEXT, "exit", NO_DISCOVERY);
    inert(table, Group.CLUSTER, "discovery-dial-timeout", TIME, "2s", NO_DISCOVERY);
    inert(table, Group.CLUSTER, "discovery-request-timeout", TIME, "5s", NO_DISCOVERY);
    inert(table, Group.CLUSTER, "discovery-keepalive-time", TIME, "2s", NO_DISCOVERY);
    inert(table, Group.CLUSTER, "discovery-keepalive-timeout", TIME, "6s", NO_DISCOVERY);
    inert(table, Group.CLUSTER, "discovery-insecure-transport", BOOL, "true", NO_DISCOVERY);
    inert(table, Group.CLUSTER, "discovery-insecure-skip-tls-verify", BOOL, "false", NO_DISCOVERY);
    inert(
        table,
        Group.CLUSTER,
        "initial-election-tick-advance",
        BOOL,
        "true",
        "each member decides when to start an election");
  }

  private static void limits(Map<String, Flag> table) {
    inert(
        table,
        Group.LIMITS,
        "compaction-batch-limit",
        NUMBER,
        "1000",
        "compaction batches are sized by time");
    inert(
        table,
        Group.LIMITS,
        "compaction-sleep-interval",
        TIME,
        "10ms",
        "compaction batches are sized by time");
    inert(table, Group.LIMITS, "downgrade-check-time", TIME, "5s", NOT_YET);
    inert(table, Group.LIMITS, "feature-gates", TEXT, "", "there are no feature gates");
  }

  private static void engine(Map<String, Flag> table) {
    refused(
        table,
        Group.OTHER,
        "unsafe-no-fsync",
        BOOL,
        "false",
        "writes are always synced to disk before they are acknowledged");
    inert(table, Group.OTHER, "max-wals", NUMBER, "5", "WAL segments are recycled");
    inert(table, Group.OTHER, "max-snapshots", NUMBER, "5", "one snapshot is kept");
    inert(table, Group.OTHER, "memory-mlock", BOOL, "false", OTHER_ENGINE);
    inert(table, Group.OTHER, "backend-bbolt-freelist-type", TEXT, "map", OTHER_ENGINE);
    inert(table, Group.OTHER, "backend-batch-interval", TIME, "0s", OTHER_ENGINE);
    inert(table, Group.OTHER, "backend-batch-limit", NUMBER, "0", OTHER_ENGINE);
    inert(table, Group.OTHER, "bootstrap-defrag-threshold-megabytes", NUMBER, "0", OTHER_ENGINE);
    inert(
        table, Group.OTHER, "raft-read-timeout", TIME, "5s", "Holdfast uses its own peer protocol");
    inert(
        table,
        Group.OTHER,
        "raft-write-timeout",
        TIME,
        "5s",
        "Holdfast uses its own peer protocol");
    inert(table, Group.OTHER, "socket-reuse-port", BOOL, "false", NOT_YET);
    inert(table, Group.OTHER, "socket-reuse-address", BOOL, "false", "always enabled");
    inert(table, Group.OTHER, "enable-v2", BOOL, "false", "the v2 API is not supported");
    inert(table, Group.OTHER, "v2-deprecation", TEXT, "", "the v2 API is not supported");
    for (String name :
        List.of(
            "proxy",
            "proxy-failure-wait",
            "proxy-refresh-interval",
            "proxy-dial-timeout",
            "proxy-write-timeout",
            "proxy-read-timeout")) {
      inert(table, Group.OTHER, name, TEXT, "", "the v2 proxy is not supported");
    }
  }

  private static void observe(Map<String, Flag> table) {
    inert(
        table,
        Group.OBSERVE,
        "metrics",
        new FlagType.Choice(List.of("basic", "extensive")),
        "basic",
        "all metrics are always exported");
    inert(table, Group.OBSERVE, "logger", TEXT, "zap", "there is only one logger");
    inert(table, Group.OBSERVE, "debug", BOOL, "false", "use --log-level=debug");
    inert(table, Group.OBSERVE, "log-package-levels", TEXT, "", "use --log-level");
    inert(table, Group.OBSERVE, "enable-pprof", BOOL, "false", "use the JVM's profiling tools");
    inert(table, Group.OBSERVE, "enable-distributed-tracing", BOOL, "false", NOT_YET);
    for (String name : List.of("address", "service-name", "instance-id", "sampling-rate")) {
      inert(table, Group.OBSERVE, "distributed-tracing-" + name, TEXT, "", NOT_YET);
    }
  }

  /** Names that etcd 3.4 and 3.5 put before features which later lost the prefix or went away. */
  private static void experimental(Map<String, Flag> table) {
    for (String name :
        List.of(
            "backend-bbolt-freelist-type",
            "bootstrap-defrag-threshold-megabytes",
            "compact-hash-check-time",
            "compaction-batch-limit",
            "compaction-sleep-interval",
            "corrupt-check-time",
            "distributed-tracing-address",
            "distributed-tracing-instance-id",
            "distributed-tracing-sampling-rate",
            "distributed-tracing-service-name",
            "downgrade-check-time",
            "enable-v2v3",
            "max-learners",
            "snapshot-catchup-entries",
            "warning-apply-duration",
            "warning-unary-request-duration",
            "watch-progress-notify-interval")) {
      experiment(table, name, TEXT);
    }
    for (String name :
        List.of(
            "compact-hash-check-enabled",
            "enable-distributed-tracing",
            "enable-lease-checkpoint",
            "enable-lease-checkpoint-persist",
            "initial-corrupt-check",
            "memory-mlock",
            "peer-skip-client-san-verification",
            "stop-grpc-service-on-defrag",
            "txn-mode-write-with-shared-buffer")) {
      experiment(table, name, BOOL);
    }
  }

  private static void experiment(Map<String, Flag> table, String name, FlagType type) {
    String old = Flag.EXPERIMENTAL + name;
    Flag plain = table.get(name);
    if (plain != null && plain.support() == Support.USED) {
      String text = "Renamed to --" + name + ".";
      table.put(old, new Flag(old, Group.OTHER, plain.type(), "", Support.OLD_NAME, text));
    } else {
      inert(
          table,
          Group.OTHER,
          old,
          type,
          "",
          "experimental etcd feature that does not apply to Holdfast");
    }
  }

  private static void inert(
      Map<String, Flag> table,
      Group group,
      String name,
      FlagType type,
      String defaultValue,
      String reason) {
    table.put(name, new Flag(name, group, type, defaultValue, Support.INERT, reason));
  }

  private static void refused(
      Map<String, Flag> table,
      Group group,
      String name,
      FlagType type,
      String defaultValue,
      String reason) {
    table.put(name, new Flag(name, group, type, defaultValue, Support.REFUSED, reason));
  }
}
