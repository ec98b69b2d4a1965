package io.holdfast.server.app.cluster;

import io.holdfast.driver.Connection;
import io.holdfast.driver.ErrorReason;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.EncryptionStatus;
import io.holdfast.driver.admin.Member;
import io.holdfast.driver.admin.Members;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.certificate.PlannedMember;
import io.holdfast.server.input.MemberUrl;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Synchronizes the cluster folder from {@code holdfast init} with the running cluster, and adds or
 * removes members in both. What remains to be done is derived from the cluster's member list, so an
 * interrupted command can be run again.
 */
final class RunningCluster {
  /**
   * How long a membership change is retried. Members must have been connected for five seconds
   * before a change.
   */
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  private static final long RETRY_MILLIS = 500;

  private final ClusterFolder folder;
  private final Members api;
  private final List<Member> members;
  private final EncryptionStatus encryption;
  private final List<Runnable> requests = new ArrayList<>();
  private final Set<String> joining = new HashSet<>();

  RunningCluster(ClusterFolder folder, Connection store) throws IOException {
    this.folder = folder;
    this.api = Administration.of(store).members();
    this.members = new ArrayList<>(api.list());
    this.encryption = Administration.of(store).encryption().status();
    FolderKeys keys = new FolderKeys(folder);
    if (keys.areManaged()) {
      keys.require("the cluster", encryption.keyIds(), encryption.keyId());
    }
    for (Member member : members) {
      if (hasStarted(member) && folderOf(member).isEmpty()) {
        adopt(member);
      }
    }
  }

  Set<String> usedKeys() {
    return encryption.keyIds();
  }

  private static boolean hasStarted(Member member) {
    return !member.clientUrls().isEmpty();
  }

  private static boolean is(Member member, MemberFolder files) {
    return Set.copyOf(member.peerUrls()).equals(Set.copyOf(files.peerUrls()))
        && (member.name().isEmpty() || member.name().equals(files.name()));
  }

  private Optional<MemberFolder> folderOf(Member member) {
    return folder.members().stream().filter(files -> is(member, files)).findFirst();
  }

  private Optional<Member> memberOf(MemberFolder files) {
    return members.stream().filter(member -> is(member, files)).findFirst();
  }

  /**
   * Creates the folder for a running member that has none, because it was added without {@code
   * holdfast cluster}.
   */
  private void adopt(Member member) throws IOException {
    String name = member.name();
    if (folder.member(name).isPresent()) {
      throw ClusterFolder.failure(
          name
              + " has the peer URLs "
              + String.join(",", member.peerUrls())
              + ", but its folder has others",
          "Correct the URLs in its holdfast.yaml, and run `holdfast cluster renew`.");
    }
    PlannedMember planned;
    try {
      planned =
          PlannedMember.parse(
              name + "=" + MemberUrl.parse(member.clientUrls().get(0)).hostAndPort());
    } catch (IllegalArgumentException invalid) {
      throw ClusterFolder.failure(
          "cannot write a folder for the member " + name + ": " + invalid.getMessage(),
          "Correct its name or its advertise-client-urls on its host.");
    }
    folder.create(planned, member.peerUrls(), folder.members().get(0));
  }

  void add(List<PlannedMember> wanted) throws IOException {
    ClusterFolder.requireDistinct(wanted);
    for (PlannedMember planned : wanted) {
      add(planned, folder.member(planned.name()).orElse(folder.members().get(0)));
    }
    List<Member> voters = members.stream().filter(member -> !member.learner()).toList();
    if (requests.size() > 1
        && 2 * voters.stream().filter(RunningCluster::hasStarted).count()
            <= voters.size() + requests.size()) {
      throw ClusterFolder.failure(
          "the running members would not be a majority",
          "Add fewer members, and start them before you add the others.");
    }
  }

  private boolean contains(PlannedMember planned) {
    return folder
        .member(planned.name())
        .filter(files -> files.isAt(planned))
        .flatMap(this::memberOf)
        .isPresent();
  }

  private void add(PlannedMember planned, MemberFolder model) throws IOException {
    if (contains(planned)) {
      folder.plan("Keep " + planned.name() + ", which is already a member.");
      return;
    }
    ClusterFolder.requireDistinct(
        planned,
        folder.members().stream()
            .filter(files -> memberOf(files).isPresent())
            .map(MemberFolder::address)
            .toList());
    MemberFolder files = folder.create(planned, List.of(planned.peerUrl().toString()), model);
    joining.add(files.name());
    if (memberOf(files).isEmpty()) {
      folder.plan("Add " + files.name() + " at " + planned.clientUrl() + " to the cluster.");
      requests.add(() -> api.add(files.peerUrls()));
    }
  }

  void remove(String name) {
    Optional<Member> member = folder.member(name).flatMap(this::memberOf);
    if (member.isPresent()) {
      folder.plan("Remove " + name + " from the cluster.");
      members.remove(member.get());
      warnOfQuorum();
      requests.add(() -> api.remove(member.get().id()));
    } else if (folder.member(name).isPresent() || folder.change().wasRetired(Path.of(name))) {
      folder.plan("Skip the removal of " + name + ", which is no longer a member.");
    } else {
      throw CommandFailure.usage(
          "the cluster has no member named " + name,
          "Its members are "
              + folder.members().stream().map(MemberFolder::name).collect(Collectors.joining(", "))
              + ".");
    }
  }

  /**
   * Warns if too few of the remaining voting members are reachable for a quorum. The cluster checks
   * this when it gets a membership change, but a dry run sends none.
   */
  private void warnOfQuorum() {
    FolderCertificates certificates = new FolderCertificates(folder);
    List<Member> voters = members.stream().filter(member -> !member.learner()).toList();
    long running =
        voters.stream()
            .flatMap(member -> folderOf(member).stream())
            .filter(certificates::isRunning)
            .count();
    if (2 * running <= voters.size()) {
      folder.warn(
          "only "
              + running
              + " of the "
              + voters.size()
              + " remaining members can be reached, which is no quorum: start or replace the others first");
    }
  }

  /**
   * Replaces a member by removing it and then adding its successor. Adding first would raise the
   * quorum of a three-member cluster to three while one member is down, so another failure would
   * lose it.
   */
  void replace(String name, Optional<PlannedMember> successor) throws IOException {
    Optional<MemberFolder> old = folder.member(name);
    PlannedMember planned =
        successor
            .or(() -> old.map(MemberFolder::address))
            .orElseThrow(
                () ->
                    CommandFailure.usage(
                        "the cluster has no member named " + name, "See `holdfast member list`."));
    Optional<Member> member = old.flatMap(this::memberOf);
    if (member.isPresent() && !planned.name().equals(name) && contains(planned)) {
      throw CommandFailure.usage(
          planned.name() + " is already a member",
          "Name a new one, or run `holdfast cluster remove " + name + "`.");
    }
    if (member.filter(Member::learner).isPresent()) {
      throw ClusterFolder.failure(
          name + " does not vote, but its successor would",
          "Use `holdfast cluster remove` and `holdfast member add`.");
    }
    if (member.isPresent() && new FolderCertificates(folder).isRunning(old.get())) {
      throw ClusterFolder.failure(
          name + " is running",
          "Stop it first. To move a healthy member, add its successor and then remove it.");
    }
    // If holdfast cluster replace is run again before the new member has started, and the new
    // member has the old one's address, this removes the new member and adds it again. That is
    // harmless.
    remove(name);
    add(planned, old.orElse(folder.members().get(0)));
  }

  /**
   * Updates the member list in the cluster folder's files to what it will be once {@link #apply}
   * has sent the membership changes.
   */
  void updateFolder() throws IOException {
    Set<String> learners = new HashSet<>();
    for (Member member : members) {
      MemberFolder files =
          folderOf(member)
              .orElseThrow(
                  () ->
                      ClusterFolder.failure(
                          "the member at "
                              + String.join(",", member.peerUrls())
                              + " has not started, and has no folder",
                          "Repeat the command that added it, start it, or run `holdfast member remove "
                              + Long.toHexString(member.id())
                              + "`."));
      if (member.learner()) {
        learners.add(files.name());
      }
    }
    for (MemberFolder files : folder.members()) {
      if (memberOf(files).isEmpty() && !joining.contains(files.name())) {
        folder.retire(files.name());
      }
    }
    folder.listMembers("existing", learners);
  }

  /** Sends the planned membership changes. */
  void apply() {
    requests.forEach(RunningCluster::sendWhenHealthy);
  }

  private static void sendWhenHealthy(Runnable request) {
    long start = System.nanoTime();
    while (true) {
      try {
        request.run();
        return;
      } catch (HoldfastException refused) {
        if (refused.reason() != ErrorReason.UNHEALTHY_CLUSTER
            || System.nanoTime() - start > PATIENCE.toNanos()) {
          throw refused;
        }
      }
      try {
        Thread.sleep(RETRY_MILLIS);
      } catch (InterruptedException interrupted) {
        Thread.currentThread().interrupt();
        throw ClusterFolder.failure("interrupted", "Run the command again.");
      }
    }
  }
}
