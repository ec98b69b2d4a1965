package io.holdfast.server.member.opening;

import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.MemberRecord;
import io.holdfast.server.backupfile.archive.ArchiveStore;
import io.holdfast.server.backupfile.archive.ChainName;
import io.holdfast.server.error.StartupException;
import io.holdfast.server.logging.WaitLog;
import io.holdfast.server.member.config.BootstrapOptions;
import io.holdfast.server.member.config.ConfigRules;
import io.holdfast.server.member.config.MemberConfig;
import io.holdfast.server.member.config.MemberEnvironment;
import io.holdfast.server.member.config.StatefulSet;
import io.holdfast.server.transport.Availability;
import io.holdfast.server.transport.CandidatePort;
import io.holdfast.server.transport.MemberInquiry;
import io.holdfast.server.transport.MemberInquiry.Answer;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Decides how the pod of a StatefulSet becomes a cluster member; see ADR 55.
 *
 * <p>A pod with data restarts its member. A pod without data generates a new member ID, and waits
 * until a cluster has a member with that ID. If a cluster is running, the pod asks it to replace
 * the pod's former member with the new one. Otherwise pod 0 bootstraps a cluster, once every other
 * pod reports that it has no data either. A pod that does not respond may have data, so it always
 * prevents a bootstrap.
 */
final class PodOrigin {
  private static final System.Logger LOGGER = System.getLogger(PodOrigin.class.getName());
  private static final long ASK_MILLIS_MAX = 2_000;
  private static final long PAUSE_MILLIS = 500;

  /**
   * How many pods beyond the StatefulSet's replica count are asked for existing data before a new
   * cluster is bootstrapped. During a scale-down, those pods still run and may have the data.
   */
  private static final int SURPLUS_PODS_ASKED = 2;

  private final MemberConfig config;
  private final MemberEnvironment environment;
  private final StatefulSet pods;
  private final PodVolume volume;
  private final WaitLog waiting = new WaitLog(LOGGER, "this pod has no data and is waiting: ");
  private final WaitLog withoutApi = new WaitLog(LOGGER, "relying on --initial-cluster: ");

  /**
   * What the other pods responded when they were last asked about their cluster, by peer URL. The
   * next map has the errors of those that did not respond.
   */
  private final Map<String, Answer> answers = new LinkedHashMap<>();

  private final Map<String, String> silent = new LinkedHashMap<>();
  private boolean replicasKnown;

  PodOrigin(MemberConfig config, MemberEnvironment environment, StatefulSet pods) {
    this.config = config;
    this.environment = environment;
    this.pods = pods;
    this.volume = new PodVolume(config, environment);
  }

  /**
   * Blocks until this pod is a member.
   *
   * @param kept the identity of the member whose data is on the volume, if any
   */
  MemberOrigin decide(Optional<MemberIdentity> kept) {
    if (kept.isPresent()) {
      long memberId = kept.get().memberId();
      if (volume.candidate().equals(Optional.of(memberId))) {
        // The pod's first start was interrupted before Raft ran, so its data files can be
        // discarded.
        volume.retire("unused");
      } else if (wasRemoved(kept.get())) {
        Path retired = volume.retire("removed");
        LOGGER.log(
            Level.WARNING,
            "member "
                + Long.toHexString(memberId)
                + " was removed from the cluster, so this pod joins as a new member; its old data"
                + " is in "
                + retired
                + "; keep it until this pod is ready");
      } else {
        SplitClusterGuard.require(kept.get(), answers);
        return new MemberOrigin.Restart(kept.get());
      }
    }
    long id = volume.candidate().orElseGet(volume::newCandidate);
    while (true) {
      Optional<MemberOrigin> origin = standAs(id);
      if (origin.isPresent()) {
        return origin.get();
      }
      id = volume.newCandidate();
    }
  }

  /**
   * Whether the other members report this member as removed. It does not ask the Kubernetes API, so
   * that a restart never depends on it.
   */
  private boolean wasRemoved(MemberIdentity identity) {
    for (String url : otherUrls(0)) {
      Optional<Answer> answer = ask(url).filter(one -> one.clusterId() == identity.clusterId());
      if (answer.isPresent() && answer.get().removedIds().contains(identity.memberId())) {
        return true;
      }
      if (answer.isPresent() && answer.get().availability().isServing()) {
        return false;
      }
    }
    return false;
  }

  /**
   * Waits until this pod is a member with the given ID. Returns empty if the cluster has already
   * used or removed that ID.
   */
  private Optional<MemberOrigin> standAs(long id) {
    try (CandidatePort port =
        new CandidatePort(ConfigRules.peerAddresses(config), environment.peerSecurity(), id)) {
      while (true) {
        try {
          return round(id);
        } catch (NotYet reason) {
          waiting.log(reason.getMessage(), environment.clock().nanoTime());
        }
        environment.pause(PAUSE_MILLIS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new StartupException("interrupted while waiting for the cluster", e);
    }
  }

  private Optional<MemberOrigin> round(long id) throws NotYet {
    int replicas = replicas();
    answers.clear();
    silent.clear();
    otherUrls(replicas).forEach(this::ask);
    if (pods.ordinal() == 0 && silent.isEmpty() && withData().isEmpty()) {
      IntStream.range(Math.max(1, replicas), replicas + SURPLUS_PODS_ASKED)
          .mapToObj(pods::peerUrl)
          .forEach(this::ask);
      // A pod that does not respond normally prevents a bootstrap. But the pods just asked are
      // beyond the replica count and usually do not exist, so ignore their silence. If the
      // Kubernetes API gave no replica count, ignore only the pods without a DNS name.
      silent.keySet().removeIf(url -> replicasKnown || !environment.resolves(url));
    }
    List<Answer> members = withData();
    if (members.stream().anyMatch(one -> hasUsed(one, id))) {
      return Optional.empty();
    }
    for (Answer answer : members) {
      if (answer.members().stream().anyMatch(member -> member.memberId() == id)) {
        return Optional.of(joiner(answer, id));
      }
    }
    if (!members.isEmpty()) {
      return Optional.of(join(id, members));
    }
    if (replicas == 0) {
      throw new NotYet("StatefulSet " + pods.name() + " has no replicas, or cannot be read");
    }
    return Optional.of(bootstrap(id, replicas));
  }

  private List<Answer> withData() {
    return answers.values().stream()
        .filter(one -> one.availability() != Availability.EMPTY)
        .toList();
  }

  /**
   * Whether a member with this ID has run or was removed. A member publishes its client URLs once
   * it has run.
   */
  private static boolean hasUsed(Answer cluster, long id) {
    return cluster.removedIds().contains(id)
        || cluster.members().stream()
            .anyMatch(member -> member.memberId() == id && !member.clientUrls().isEmpty());
  }

  /**
   * Returns the StatefulSet's replica count. If the Kubernetes API fails, returns the number of
   * pods in {@code --initial-cluster}, because RBAC or a network policy may block the API
   * permanently.
   */
  private int replicas() {
    try {
      replicasKnown = true;
      return pods.replicas();
    } catch (IOException e) {
      replicasKnown = false;
      withoutApi.log(e.getMessage(), environment.clock().nanoTime());
      return pods.listed();
    }
  }

  private MemberOrigin bootstrap(long id, int replicas) throws NotYet {
    if (!silent.isEmpty()) {
      throw new NotYet(
          "these pods do not respond, and may have data: "
              + silent
              + ". Start them, or remove those that do not exist from --initial-cluster");
    }
    if (!pods.mayBootstrap()) {
      throw new NotYet(
          "no pod has data, and --initial-cluster-state=existing forbids a new cluster: restore a"
              + " backup, or set it to new");
    }
    Optional<Path> marker = BootstrapMarker.find(config, environment.disk());
    if (marker.isPresent()) {
      throw new NotYet(
          "no pod has data, but "
              + marker.get()
              + " shows that the cluster has run before: restore a backup (see"
              + " docs/operate/kubernetes.md), or delete that file to start an empty cluster");
    }
    if (pods.ordinal() != 0) {
      throw new NotYet(pods.podName(0) + " has not bootstrapped the cluster yet");
    }
    requireUnusedArchive();
    List<MemberRecord> founders = new ArrayList<>();
    for (int pod = 0; pod < replicas; pod++) {
      String url = pods.peerUrl(pod);
      long founderId = pod == 0 ? id : answers.get(url).candidateId();
      founders.add(new MemberRecord(founderId, pods.podName(pod), List.of(url), List.of(), false));
    }
    LOGGER.log(Level.INFO, "no pod has data: bootstrapping a cluster of " + replicas);
    return new MemberOrigin.Founder(InitialCluster.of(id, founders));
  }

  /**
   * Refuses a bootstrap if the WAL archive has data of an earlier cluster. The bootstrap marker
   * file normally shows that a cluster has run before. But pods that archive to S3 keep that file
   * on their data volume, where it is lost together with the data.
   */
  private void requireUnusedArchive() throws NotYet {
    if (BootstrapOptions.of(config).marker().isEmpty() || config.archive().isEmpty()) {
      return;
    }
    try {
      ArchiveStore archive = config.archive().get().open(environment.disk());
      if (!ChainName.allIn(archive).isEmpty()) {
        throw new NotYet(
            "no pod has data, but the archive "
                + archive
                + " shows that a cluster has run before: restore it (see"
                + " docs/operate/kubernetes.md), or set --archive to an unused location to start"
                + " an empty cluster");
      }
    } catch (IOException e) {
      throw new NotYet(
          "no pod has data, and the archive, which may hold an earlier cluster, cannot be read ("
              + e.getMessage()
              + "): check the --archive flags");
    }
  }

  /**
   * Asks the running cluster to add this pod. Only the leader accepts the change, and it checks
   * that the quorum is safe.
   */
  private MemberOrigin join(long id, List<Answer> members) throws NotYet {
    List<Answer> serving = members.stream().filter(one -> one.availability().isServing()).toList();
    if (serving.isEmpty()) {
      throw new NotYet(
          "other pods have data, but their cluster has no leader. If a majority of the volumes is"
              + " lost, see docs/operate/kubernetes.md");
    }
    if (serving.stream().map(Answer::clusterId).distinct().count() > 1) {
      throw new NotYet(
          "the other pods belong to different clusters: back up the wrong volumes, then delete them");
    }
    Answer cluster = serving.get(0);
    String refusal = "the leader is unreachable";
    for (MemberRecord asked : cluster.members()) {
      if (isOwn(asked) || silent.containsKey(asked.peerUrls().get(0))) {
        continue;
      }
      try {
        List<MemberRecord> changed = replaceFormerSelf(id, cluster, asked);
        return joiner(new Answer(cluster.clusterId(), changed, cluster.removedIds()), id);
      } catch (MemberInquiry.NotLeader follower) {
        LOGGER.log(Level.DEBUG, asked.name() + " is not the leader");
      } catch (IOException e) {
        refusal = e.getMessage();
      }
    }
    throw new NotYet("the cluster has not admitted it yet: " + refusal);
  }

  private List<MemberRecord> replaceFormerSelf(long id, Answer cluster, MemberRecord leader)
      throws IOException {
    MemberInquiry.Applicant self =
        new MemberInquiry.Applicant(
            cluster.clusterId(), id, config.initialAdvertisePeerUrls(), config.peerVersion());
    for (MemberRecord former : cluster.members()) {
      if (isOwn(former)) {
        change(self, leader, new Command.MemberRemove(former.memberId()));
        LOGGER.log(
            Level.WARNING,
            "removed member "
                + Long.toHexString(former.memberId())
                + ", which had this pod's peer URL and whose data is not on the volume");
      }
    }
    return change(self, leader, new Command.MemberAdd(id, self.peerUrls(), false));
  }

  private List<MemberRecord> change(
      MemberInquiry.Applicant self, MemberRecord leader, Command.MembershipChange change)
      throws IOException {
    return MemberInquiry.change(self, leader, change, environment.peerSecurity());
  }

  private boolean isOwn(MemberRecord member) {
    return !Collections.disjoint(member.peerUrls(), config.initialAdvertisePeerUrls());
  }

  private static MemberOrigin joiner(Answer cluster, long id) {
    LOGGER.log(
        Level.INFO,
        "joining cluster "
            + Long.toHexString(cluster.clusterId())
            + " as the new member "
            + Long.toHexString(id));
    return new MemberOrigin.Joiner(
        new MemberIdentity(cluster.clusterId(), id), ExistingCluster.membership(cluster));
  }

  /**
   * Returns the peer URLs of the first {@code replicas} pods and of the members in {@code
   * --initial-cluster}, except this pod's.
   */
  private Set<String> otherUrls(int replicas) {
    Set<String> urls = new LinkedHashSet<>();
    for (int pod = 0; pod < replicas; pod++) {
      urls.add(pods.peerUrl(pod));
    }
    config.initialCluster().values().forEach(urls::addAll);
    urls.removeAll(config.initialAdvertisePeerUrls());
    return urls;
  }

  private Optional<Answer> ask(String url) {
    try {
      answers.put(url, environment.inquire(url, ASK_MILLIS_MAX));
    } catch (IOException e) {
      silent.put(url, e.getMessage());
    }
    return Optional.ofNullable(answers.get(url));
  }

  /** Thrown with the reason why an attempt did not make the pod a member yet. */
  private static final class NotYet extends Exception {
    private static final long serialVersionUID = 1L;

    NotYet(String reason) {
      super(reason, null, false, false);
    }
  }
}
