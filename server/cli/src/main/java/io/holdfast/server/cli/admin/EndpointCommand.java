package io.holdfast.server.cli.admin;

import io.holdfast.driver.Connection;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.HistoryHash;
import io.holdfast.driver.admin.Maintenance;
import io.holdfast.driver.admin.MemberStatus;
import io.holdfast.driver.shared.internal.JsonText;
import io.holdfast.server.cli.access.Access;
import io.holdfast.server.cli.access.Action;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.access.Denial;
import io.holdfast.server.cli.access.ExitCodes;
import io.holdfast.server.cli.text.Table;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code holdfast endpoint}: checks the health, status and data hash of individual members. */
@Command(
    name = "endpoint",
    description = "Check the health, status and data hash of members.",
    footer = {
      "",
      "Examples:",
      "  holdfast endpoint health --cluster",
      "  holdfast endpoint status --cluster -w table",
      "",
      "Without --cluster, only the members in --endpoints are queried."
    })
public final class EndpointCommand extends Group {
  private static final String CLUSTER = "--cluster";
  private static final String CLUSTER_HELP =
      "Query every member of the cluster at its advertised client URL.";
  private static final double NANOS_PER_MILLI = 1e6;

  /**
   * The result of a member's health check. {@code wrong} describes the problem, and is empty if it
   * is healthy.
   */
  private record Health(String endpoint, double millis, String wrong) {
    boolean isWell() {
      return wrong.isEmpty();
    }

    String text() {
      return endpoint
          + (isWell()
              ? " is healthy: successfully committed proposal: took = " + took()
              : " is unhealthy: " + wrong);
    }

    List<String> row() {
      return List.of(endpoint, Boolean.toString(isWell()), took(), wrong);
    }

    String took() {
      return String.format(Locale.ROOT, "%.3fms", millis);
    }

    Map<String, Object> json() {
      Map<String, Object> json =
          JsonText.object("endpoint", endpoint, "health", isWell(), "took", took());
      if (!isWell()) {
        json.put("error", wrong);
      }
      return json;
    }
  }

  @Command(
      name = "status",
      description = "Show each member's ID, version, database size, Raft state and errors.",
      footer = {"", "Examples:", "  holdfast endpoint status --cluster -w table"})
  public int status(
      @Mixin StoreOptions store,
      @Option(names = CLUSTER, description = CLUSTER_HELP) boolean cluster) {
    return store.askEach(
        Action.ofUser("read", "the status of the members"),
        cluster,
        Maintenance::status,
        found ->
            CommandOutput.rows(
                List.of(
                    "ENDPOINT",
                    "ID",
                    "VERSION",
                    "DB SIZE",
                    "IS LEADER",
                    "IS LEARNER",
                    "RAFT TERM",
                    "RAFT INDEX",
                    "RAFT APPLIED INDEX",
                    "ERRORS"),
                found.entrySet().stream().map(one -> cells(one.getKey(), one.getValue())).toList(),
                found.entrySet().stream().map(one -> json(one.getKey(), one.getValue())).toList()));
  }

  private static List<String> cells(String endpoint, MemberStatus status) {
    return List.of(
        endpoint,
        HexId.text(status.memberId()),
        status.version(),
        Sizes.human(status.fileBytes()),
        Boolean.toString(status.isLeader()),
        Boolean.toString(status.learner()),
        Long.toString(status.term()),
        Long.toString(status.committedIndex()),
        Long.toString(status.appliedIndex()),
        String.join(", ", status.problems()));
  }

  private static Map<String, Object> json(String endpoint, MemberStatus status) {
    Map<String, Object> header =
        JsonText.object(
            "cluster_id",
            JsonText.id(status.clusterId()),
            "member_id",
            JsonText.id(status.memberId()),
            "revision",
            status.revision(),
            "raft_term",
            status.term());
    Map<String, Object> json =
        JsonText.object(
            "header",
            header,
            "version",
            status.version(),
            "dbSize",
            status.fileBytes(),
            "leader",
            JsonText.id(status.leaderId()),
            "raftIndex",
            status.committedIndex(),
            "raftTerm",
            status.term(),
            "raftAppliedIndex",
            status.appliedIndex(),
            "dbSizeInUse",
            status.usedBytes());
    if (status.learner()) {
      json.put("isLearner", true);
    }
    if (!status.problems().isEmpty()) {
      json.put("errors", status.problems());
    }
    return JsonText.object("Endpoint", endpoint, "Status", json);
  }

  @Command(
      name = "health",
      description = "Check that each member can serve a linearizable read and has no alarms.",
      footer = {
        "",
        "Examples:",
        "  holdfast endpoint health --cluster",
        "",
        "Reports every member, and exits with code 1 if any is unhealthy."
      })
  int health(
      @Mixin StoreOptions store,
      @Option(names = CLUSTER, description = CLUSTER_HELP) boolean cluster) {
    Access access = store.access();
    List<String> endpoints =
        access.use(
            Action.ofUser("list", "the members"),
            connection -> StoreOptions.endpoints(connection, cluster));
    List<Health> found = endpoints.stream().map(endpoint -> health(access, endpoint)).toList();
    store.print(
        new CommandOutput(
            found.stream().map(one -> one.text() + "\n").collect(Collectors.joining()),
            found.stream().map(Health::json).toList(),
            Optional.of(
                new Table(
                    List.of("ENDPOINT", "HEALTH", "TOOK", "ERROR"),
                    found.stream().map(Health::row).toList()))));
    return found.stream().allMatch(Health::isWell) ? 0 : ExitCodes.FAILED;
  }

  private static Health health(Access access, String endpoint) {
    try {
      return access
          .toOne(endpoint)
          .use(Action.ofUser("read", "through " + endpoint), member -> health(member, endpoint));
    } catch (CommandFailure unusable) {
      return new Health(endpoint, 0, unusable.getMessage());
    }
  }

  private static Health health(Connection member, String endpoint) {
    try {
      // Request the status first, because that fails immediately if no member is listening.
      List<String> problems = Administration.of(member).maintenance().status(endpoint).problems();
      // Time only the second read: the first one's setup cost says nothing about the member's
      // health.
      readWithQuorum(member);
      long begun = System.nanoTime();
      readWithQuorum(member);
      return new Health(
          endpoint, (System.nanoTime() - begun) / NANOS_PER_MILLI, String.join(", ", problems));
    } catch (HoldfastException failed) {
      return new Health(endpoint, 0, failed.getMessage());
    }
  }

  private static void readWithQuorum(Connection member) {
    // "Permission denied" counts as healthy, because the member needed a quorum for that response
    // too.
    Denial.toEmpty(() -> member.get("health"));
  }

  @Command(
      name = "hashkv",
      description = "Print a hash of each member's keys and history, to compare their data.",
      footer = {
        "",
        "Examples:",
        "  holdfast endpoint hashkv --cluster --rev 1000",
        "",
        "Specify a --rev that all members have. Different hashes at the same revision"
            + " indicate corruption."
      })
  int hashkv(
      @Mixin StoreOptions store,
      @Option(names = CLUSTER, description = CLUSTER_HELP) boolean cluster,
      @Option(
              names = "--rev",
              defaultValue = "0",
              paramLabel = "revision",
              description = "Hash up to this revision; 0 for each member's latest.")
          long revision) {
    return store.askEach(
        Action.ofRoot("hash", "the members' data"),
        cluster,
        (maintenance, endpoint) -> maintenance.hash(endpoint, revision),
        found ->
            CommandOutput.rows(
                List.of("ENDPOINT", "HASH"),
                found.entrySet().stream()
                    .map(one -> List.of(one.getKey(), hash(one.getValue())))
                    .toList(),
                found.entrySet().stream().map(one -> json(one.getKey(), one.getValue())).toList()));
  }

  private static String hash(HistoryHash found) {
    return Integer.toUnsignedString(found.hash());
  }

  private static Map<String, Object> json(String endpoint, HistoryHash found) {
    return JsonText.object(
        "Endpoint",
        endpoint,
        "HashKV",
        JsonText.object(
            "hash",
            Integer.toUnsignedLong(found.hash()),
            "hash_revision",
            found.revision(),
            "compact_revision",
            found.compactedRevision()));
  }
}
