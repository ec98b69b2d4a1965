package io.holdfast.server.member;

import io.holdfast.server.apply.MemberRecord;
import io.holdfast.server.disk.Disk;
import io.holdfast.server.disk.DryRunDisk;
import io.holdfast.server.error.MemberRemovedException;
import io.holdfast.server.error.StartupException;
import io.holdfast.server.member.config.BootstrapOptions;
import io.holdfast.server.member.config.ConfigRules;
import io.holdfast.server.member.config.Heap;
import io.holdfast.server.member.config.MachineEnvironment;
import io.holdfast.server.member.config.MemberConfig;
import io.holdfast.server.member.duty.Protection;
import io.holdfast.server.member.opening.InitialRestore;
import io.holdfast.server.member.opening.MemberIdentity;
import io.holdfast.server.member.opening.MemberOrigin;
import io.holdfast.server.member.opening.Resources;
import io.holdfast.server.member.opening.SplitClusterGuard;
import io.holdfast.server.member.replica.MemberContext;
import io.holdfast.server.member.replica.Replica;
import io.holdfast.server.transport.MemberInquiry;
import io.holdfast.server.transport.PeerSecurity;
import java.io.IOException;
import java.net.SocketAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Runs the startup code of a member without side effects: its writes stay in memory, it opens no
 * port, and Raft never runs. Like a real start, it may ask the other members about their cluster.
 */
public final class DryRun {
  private static final long ASK_MILLIS_MAX = 3_000;

  private final MemberConfig config;
  private final Environment environment;

  public DryRun(MemberConfig config, PeerSecurity security, DryRunDisk disk) {
    this.config = config;
    this.environment = new Environment(security, disk);
  }

  /**
   * Builds the member, replays its WAL, and closes it.
   *
   * @param isPod whether it runs with {@code --kubernetes-membership}
   * @return the authentication and encryption settings in effect; empty if authentication is
   *     disabled, or a backup has yet to be restored or secured
   * @throws StartupException as a real start would
   */
  public Optional<Protection> start(boolean isPod) {
    Optional<BootstrapOptions.Backup> backup = BootstrapOptions.of(config).backup();
    if (backup.isPresent() && InitialRestore.verify(backup.get(), config, environment)) {
      checkSettings();
      return Optional.empty();
    }
    try (Resources resources = new Resources()) {
      Stages stages = Stages.build(config, environment, resources);
      Replica replica = stages.replica();
      // Apply the recovered WAL entries too, to detect a missing encryption key. An entry may need
      // a key that the stored data does not use yet.
      replica.context().applier().apply(replica.storage().recovered().restored().entries());
      refuseIfRemoved(replica.context());
      if (isPod) {
        Map<String, MemberInquiry.Answer> others = new LinkedHashMap<>();
        config.initialCluster().values().stream()
            .flatMap(List::stream)
            .filter(url -> !config.initialAdvertisePeerUrls().contains(url))
            .forEach(url -> ask(url).ifPresent(answer -> others.put(url, answer)));
        SplitClusterGuard.require(replica.context().identity(), others);
      }
      return Optional.of(Protection.of(replica.context()))
          .filter(
              state -> state.authentication() && !stages.duties().bootstrap().isSecuringRestore());
    }
  }

  /** Whether the data directory already contains a member's data. */
  public boolean hasData() {
    return MemberOrigin.hasData(config, environment);
  }

  /**
   * Fails if another member reports this one as removed. A real start learns that from the first
   * member that it connects to, and exits.
   */
  private void refuseIfRemoved(MemberContext member) {
    MemberIdentity self = member.identity();
    for (MemberRecord other : member.applier().members().membership().members().values()) {
      if (other.memberId() != self.memberId()
          && ask(other.peerUrls().get(0))
              .filter(answer -> answer.clusterId() == self.clusterId())
              .filter(answer -> answer.removedIds().contains(self.memberId()))
              .isPresent()) {
        throw new MemberRemovedException(self.memberId(), config.dataDirectory().toString());
      }
    }
  }

  /**
   * Asks a member about its cluster. Returns empty if it does not respond, which does not prevent a
   * start.
   */
  private Optional<MemberInquiry.Answer> ask(String peerUrl) {
    try {
      return Optional.of(environment.inquire(peerUrl, ASK_MILLIS_MAX));
    } catch (IOException silent) {
      return Optional.empty();
    }
  }

  /**
   * Runs the part of {@link #start} that needs no data directory.
   *
   * @throws StartupException as a real start would
   */
  public void checkSettings() {
    Stages.Tokens.open(config, environment);
    ConfigRules.check(config);
  }

  private static final class Environment extends MachineEnvironment {
    private final DryRunDisk disk;

    Environment(PeerSecurity security, DryRunDisk disk) {
      super(security);
      this.disk = disk;
    }

    @Override
    public Disk disk() {
      return disk;
    }

    @Override
    public Optional<Heap> heap() {
      return Optional.empty();
    }

    /** Does not check that the peer ports are free, because the caller of the dry run does that. */
    @Override
    public void checkPeerAddresses(List<SocketAddress> addresses) {}
  }
}
