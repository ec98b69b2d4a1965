package io.holdfast.server.cli.admin;

import io.holdfast.driver.Connection;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.Member;
import io.holdfast.driver.admin.Members;
import io.holdfast.driver.shared.internal.JsonText;
import io.holdfast.server.cli.access.Access;
import io.holdfast.server.cli.access.Action;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.access.ReadOnlyAddition;
import io.holdfast.server.reserved.ReadOnlyIds;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code holdfast member}: manages cluster membership. */
@Command(
    name = "member",
    description = "Manage cluster membership.",
    footer = {
      "",
      "Examples:",
      "  holdfast member list -w table",
      "  holdfast member add m4 --peer-urls http://10.0.0.4:2380 --learner",
      "",
      "Make one change at a time, and run `endpoint health --cluster` after each."
    })
public final class MemberCommand extends Group {
  private static final String ID = "ID";
  private static final String ID_HELP = "The member ID, as printed by `member list`.";

  @Command(
      name = "list",
      description = "List the members: ID, status, name, peer URLs, client URLs, is learner.",
      footer = {"", "Examples:", "  holdfast member list -w table"})
  public int list(@Mixin StoreOptions store) {
    return store.ask(
        Action.ofUser("list", "the members"),
        administration -> {
          List<Member> members = administration.members().list();
          return CommandOutput.rows(
              List.of("ID", "STATUS", "NAME", "PEER ADDRS", "CLIENT ADDRS", "IS LEARNER"),
              members.stream().map(MemberCommand::cells).toList(),
              Map.of("members", members.stream().map(MemberCommand::json).toList()));
        });
  }

  private static List<String> cells(Member member) {
    return List.of(
        HexId.text(member.id()),
        member.name().isEmpty() ? "unstarted" : "started",
        member.name(),
        String.join(",", member.peerUrls()),
        String.join(",", member.clientUrls()),
        Boolean.toString(member.learner()));
  }

  private static Map<String, Object> json(Member member) {
    Map<String, Object> json =
        JsonText.object(
            "ID",
            JsonText.id(member.id()),
            "name",
            member.name(),
            "peerURLs",
            member.peerUrls(),
            "clientURLs",
            member.clientUrls());
    if (member.learner()) {
      json.put("isLearner", true);
      if (ReadOnlyIds.includes(member.id())) {
        json.put("isReadOnly", true);
      }
    }
    return json;
  }

  @Command(
      name = "add",
      description = "Add a member and print the environment variables to start it with.",
      footer = {
        "",
        "Examples:",
        "  holdfast member add m4 --peer-urls http://10.0.0.4:2380",
        "",
        "Then start the member with an empty data directory. A learner does not vote"
            + " until `member promote`."
      })
  int add(
      @Mixin StoreOptions store,
      @Parameters(index = "0", paramLabel = "NAME", description = "The --name of the new member.")
          String name,
      @Option(
              names = "--peer-urls",
              required = true,
              split = ",",
              paramLabel = "URL,...",
              description = "Peer URLs of the new member.")
          List<String> peerUrls,
      @Option(
              names = "--learner",
              description = "Add it as a learner, which does not vote until it is promoted.")
          boolean learner,
      @Option(
              names = "--read-only",
              description =
                  "Add it as a read-only member, which serves reads and watches and never votes.")
          boolean readOnly) {
    return store.use(
        Action.ofRoot("add", "member " + name),
        connection -> {
          // Read these first: after the addition, the cluster may have no quorum until the new
          // member starts.
          Members members = Administration.of(connection).members();
          List<Member> others = members.list();
          long clusterId = StoreOptions.anyStatus(connection).clusterId();
          Member added =
              readOnly
                  ? addReadOnly(store.access(), connection, peerUrls)
                  : learner ? members.addLearner(peerUrls) : members.add(peerUrls);
          return added(name, added, others, clusterId);
        });
  }

  private static Member addReadOnly(Access access, Connection store, List<String> peerUrls) {
    String voter = voterAmong(store);
    Member added = ReadOnlyAddition.add(access.toOne(voter), peerUrls);
    if (!ReadOnlyIds.includes(added.id())) {
      Administration.of(store).members().remove(added.id());
      throw CommandFailure.failed(
          voter + " does not support read-only members; the learner that it added was removed",
          "Only Holdfast has them. On etcd, use --learner.");
    }
    return added;
  }

  private static String voterAmong(Connection store) {
    List<String> reasons = new ArrayList<>();
    for (String endpoint : store.endpoints()) {
      try {
        if (!Administration.of(store).maintenance().status(endpoint).learner()) {
          return endpoint;
        }
        reasons.add(endpoint + " is not a voting member");
      } catch (HoldfastException failed) {
        reasons.add(failed.getMessage());
      }
    }
    throw CommandFailure.failed(String.join("; ", reasons), "Add a voting member to --endpoints.");
  }

  private static CommandOutput added(
      String name, Member added, List<Member> others, long clusterId) {
    String initialCluster =
        Stream.concat(others.stream().flatMap(one -> named(one.name(), one)), named(name, added))
            .collect(Collectors.joining(","));
    String text =
        "Member "
            + HexId.text(added.id())
            + " added to cluster "
            + HexId.text(clusterId)
            + "\n\nETCD_NAME=\""
            + name
            + "\"\nETCD_INITIAL_CLUSTER=\""
            + initialCluster
            + "\"\nETCD_INITIAL_ADVERTISE_PEER_URLS=\""
            + String.join(",", added.peerUrls())
            + "\"\nETCD_INITIAL_CLUSTER_STATE=\"existing\"\n";
    List<Member> all = new ArrayList<>(others);
    all.add(added);
    return new CommandOutput(
        text,
        JsonText.object(
            "member", json(added), "members", all.stream().map(MemberCommand::json).toList()));
  }

  private static Stream<String> named(String name, Member member) {
    return member.peerUrls().stream().map(url -> name + "=" + url);
  }

  @Command(
      name = "promote",
      description = "Promote a learner that has caught up to a voting member.",
      footer = {"", "Examples:", "  holdfast member promote 8e9e05c52164694d"})
  int promote(
      @Mixin StoreOptions store, @Parameters(paramLabel = ID, description = ID_HELP) String id) {
    return change(store, "promote", id, "promoted in", Members::promote);
  }

  @Command(
      name = "update",
      description = "Update the peer URLs of a member.",
      footer = {
        "",
        "Examples:",
        "  holdfast member update 8e9e05c52164694d --peer-urls http://10.0.0.9:2380"
      })
  int update(
      @Mixin StoreOptions store,
      @Parameters(paramLabel = ID, description = ID_HELP) String id,
      @Option(
              names = "--peer-urls",
              required = true,
              split = ",",
              paramLabel = "URL,...",
              description = "The new peer URLs.")
          List<String> peerUrls) {
    return change(
        store, "update", id, "updated in", (members, member) -> members.update(member, peerUrls));
  }

  @Command(
      name = "remove",
      description = "Remove a member permanently. Its data directory cannot be reused.",
      footer = {"", "Examples:", "  holdfast member remove 8e9e05c52164694d"})
  int remove(
      @Mixin StoreOptions store, @Parameters(paramLabel = ID, description = ID_HELP) String id) {
    return change(store, "remove", id, "removed from", Members::remove);
  }

  private static int change(
      StoreOptions store,
      String verb,
      String given,
      String done,
      BiConsumer<Members, Long> change) {
    long id = HexId.of(given);
    return store.use(
        Action.ofRoot(verb, "member " + HexId.text(id)),
        connection -> {
          long clusterId = StoreOptions.anyStatus(connection).clusterId();
          change.accept(Administration.of(connection).members(), id);
          return CommandOutput.line(
              "Member " + HexId.text(id) + " " + done + " cluster " + HexId.text(clusterId),
              Map.of("ID", JsonText.id(id)));
        });
  }
}
