package io.holdfast.server.member.opening;

import io.holdfast.server.apply.MemberRecord;
import io.holdfast.server.apply.Membership;
import io.holdfast.server.error.StartupException;
import io.holdfast.server.member.config.MemberConfig;
import io.holdfast.server.member.config.MemberEnvironment;
import io.holdfast.server.raft.Restored;
import io.holdfast.server.transport.MemberInquiry;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The other members that the flags name, asked which cluster they are of. Whoever is of another one
 * than they are would wait for ever to be spoken to.
 */
public final class ClusterCheck {
  private static final System.Logger LOGGER = System.getLogger(ClusterCheck.class.getName());

  /**
   * As a rule the others are there and answer at once, or are being founded at this moment too; on
   * a busy machine a process that has just begun takes more than a second to ask.
   */
  private static final long INQUIRY_MILLIS_MAX = 3_000;

  private final MemberConfig config;
  private final MemberEnvironment environment;

  /** Why somebody told nothing, by URL. */
  private final Map<String, String> silent = new LinkedHashMap<>();

  ClusterCheck(MemberConfig config, MemberEnvironment environment) {
    this.config = config;
    this.environment = environment;
  }

  /**
   * Looks whether a cluster may be founded. A member whose disk was lost must not do so a second
   * time: it would vote again where it has voted before.
   *
   * @throws StartupException when it exists already, or another one does in its place
   */
  void checkFounding(InitialCluster founding) {
    for (MemberInquiry.Answer answer : answers()) {
      if (answer.clusterId() == founding.identity().clusterId()) {
        refuseIfStarted(founding.identity().memberId(), answer);
      } else if (isRunning(answer)) {
        throw new StartupException(
            config.clusterFlag()
                + " names members of cluster "
                + Long.toHexString(answer.clusterId())
                + ", which is already running: to join it, "
                + wayIn(answer));
      }
    }
    EtcdPeers.refuse(silent);
  }

  /**
   * Looks whether the data of an earlier start is of the cluster that the flags name.
   *
   * @param known the members according to that data
   * @throws StartupException when it is of another one, which never came about
   */
  void checkRestart(MemberIdentity identity, Restored restored, Membership known) {
    boolean everLed = MemberOrigin.hasHadLeader(restored);
    if (everLed && namesSomebodyIn(known)) {
      return;
    }
    Optional<MemberInquiry.Answer> elsewhere =
        answers().stream()
            .filter(answer -> answer.clusterId() != identity.clusterId() && isRunning(answer))
            .findFirst();
    if (elsewhere.isEmpty()) {
      return;
    }
    String both =
        "the data in "
            + directories()
            + " belongs to cluster "
            + Long.toHexString(identity.clusterId())
            + ", but "
            + config.clusterFlag()
            + " names members of cluster "
            + Long.toHexString(elsewhere.get().clusterId());
    if (!everLed) {
      throw new StartupException(
          both
              + ": to join that one, delete "
              + directories()
              + ", where no key was ever written; then "
              + wayIn(elsewhere.get()));
    }
    LOGGER.log(
        System.Logger.Level.WARNING,
        both
            + ". This member keeps running with its own data. To join the other cluster"
            + " instead, stop it and move the data away; then "
            + wayIn(elsewhere.get()));
  }

  private boolean namesSomebodyIn(Membership known) {
    Set<String> urls = new HashSet<>();
    known.members().values().forEach(member -> urls.addAll(member.peerUrls()));
    return others().isEmpty() || others().stream().flatMap(List::stream).anyMatch(urls::contains);
  }

  private String directories() {
    return config.dataDirectory() + config.walDirectory().map(wal -> " and " + wal).orElse("");
  }

  /** How this member gets into a cluster that runs. */
  private String wayIn(MemberInquiry.Answer answer) {
    Set<String> own = Set.copyOf(config.initialAdvertisePeerUrls());
    boolean added =
        answer.members().stream().anyMatch(member -> Set.copyOf(member.peerUrls()).equals(own));
    String start = "start it with --initial-cluster-state=existing";
    return added ? start : "add it with " + additionOf(config) + " and " + start;
  }

  /** The command that makes a member known to a cluster. */
  public static String additionOf(MemberConfig config) {
    return "etcdctl member add "
        + config.name()
        + " --peer-urls="
        + String.join(",", config.initialAdvertisePeerUrls());
  }

  /** Members tell their clients' URLs once they have a leader. */
  private static boolean isRunning(MemberInquiry.Answer answer) {
    return answer.members().stream().anyMatch(member -> !member.clientUrls().isEmpty());
  }

  private void refuseIfStarted(long memberId, MemberInquiry.Answer answer) {
    boolean started =
        answer.members().stream()
            .filter(member -> member.memberId() == memberId)
            .map(MemberRecord::clientUrls)
            .anyMatch(urls -> !urls.isEmpty());
    if (started || answer.removedIds().contains(memberId)) {
      throw new StartupException(
          "member "
              + config.name()
              + " ("
              + Long.toHexString(memberId)
              + ") has run in this cluster before, but its data is not in "
              + config.dataDirectory()
              + ": restore that directory, or remove the member, add it again and start it with"
              + " --initial-cluster-state=existing, as `holdfast cluster replace` does");
    }
  }

  private List<MemberInquiry.Answer> answers() {
    List<MemberInquiry.Answer> answers = new ArrayList<>();
    silent.clear();
    for (String url : others().stream().flatMap(List::stream).collect(Collectors.toList())) {
      try {
        answers.add(environment.inquire(url, INQUIRY_MILLIS_MAX));
      } catch (IOException e) {
        silent.put(url, e.getMessage());
        LOGGER.log(System.Logger.Level.DEBUG, url + " did not respond: " + e.getMessage());
      }
    }
    return answers;
  }

  private List<List<String>> others() {
    return config.initialCluster().entrySet().stream()
        .filter(member -> !member.getKey().equals(config.name()))
        .map(Map.Entry::getValue)
        .toList();
  }
}
