package io.holdfast.server.member.replica;

import io.holdfast.server.apply.AppliedListener;
import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.FeatureLevel;
import io.holdfast.server.apply.Membership;
import io.holdfast.server.apply.codec.CommandCodec;
import io.holdfast.server.member.opening.RecoveredState;
import io.holdfast.server.mvcc.CommittedRevision;
import io.holdfast.server.raft.Restored;
import io.holdfast.server.raft.log.Entry;
import io.holdfast.server.raft.log.EntryType;
import io.holdfast.server.raft.membership.LoggedConfChange;
import io.holdfast.server.transport.LocalMember;
import io.holdfast.server.transport.Peers;
import java.util.List;

/**
 * Keeps a member's connections in step with the membership: with what is applied, and, where Raft
 * goes by it before, with what is logged. Notices when this member itself is no longer one.
 */
public final class PeerFollower implements AppliedListener {
  private static final System.Logger LOGGER = System.getLogger(PeerFollower.class.getName());

  private final MemberContext member;
  private final Peers peers;
  private final Runnable onRemoval;
  private FeatureLevel level = FeatureLevel.BASE;

  /** The index of a logged founding with this member that is not yet applied, or 0. */
  private volatile long foundingIndex;

  /**
   * @param onRemoval told, perhaps more than once, that this member was removed
   */
  public PeerFollower(MemberContext member, Peers peers, Runnable onRemoval) {
    this.member = member;
    this.peers = peers;
    this.onRemoval = onRemoval;
  }

  /**
   * Begins to connect, and to listen where there is anybody else; before the node starts.
   *
   * @param recovered the members as far as this one knows, and what its log holds beyond what is
   *     applied
   * @param answers to what the others ask
   */
  public void begin(RecoveredState recovered, LocalMember answers) {
    Membership known = recovered.known();
    Restored restored = recovered.restored();
    peers.follow(known);
    peers.require(FeatureLevel.FLOOR);
    followLevel();
    peers.start(member.node(), answers);
    restored.entries().stream()
        .filter(entry -> entry.index() > restored.appliedIndex())
        .filter(entry -> entry.type() == EntryType.CONFIG_CHANGE)
        .forEach(this::expect);
    boolean alone =
        known.members().size() <= 1 && member.node().status().confState().memberCount() == 1;
    // A new pod adds itself through the peer port.
    if (!alone || member.config().statefulSet().isPresent()) {
      peers.listen();
    }
    member.applier().addListener(this);
  }

  private void followLevel() {
    FeatureLevel now = member.applier().members().featureLevel();
    if (now != level) {
      level = now;
      peers.require(now.orFloor());
      LOGGER.log(System.Logger.Level.INFO, "the cluster is at feature level " + now.number());
    }
  }

  /** Somebody may count for Raft from this entry on, before it is applied. */
  public void expect(Entry membershipChange) {
    byte[] logged = LoggedConfChange.decode(membershipChange.data()).change().context();
    if (logged.length == 0) {
      return;
    }
    Command command = new CommandCodec().decode(logged);
    if (command instanceof Command.MemberAdd add) {
      peers.expect(add.memberId(), add.peerUrls());
    } else if (command instanceof Command.Founding founding) {
      founding.members().forEach(one -> peers.expect(one.memberId(), one.peerUrls()));
      long self = member.identity().memberId();
      if (founding.members().stream().anyMatch(founder -> founder.memberId() == self)) {
        foundingIndex = membershipChange.index();
      }
    }
  }

  @Override
  public void entryApplied(Entry entry, long revision) {
    if (foundingIndex != 0 && entry.index() >= foundingIndex) {
      foundingIndex = 0;
    }
  }

  @Override
  public void batchApplied(List<CommittedRevision> committed) {
    // Only the membership matters here.
  }

  @Override
  public void membershipApplied(Membership membership) {
    peers.follow(membership);
    followLevel();
    // --force-new-cluster undoes a removal that comes before its entry.
    if (foundingIndex == 0 && membership.isRemoved(member.identity().memberId())) {
      onRemoval.run();
    }
  }
}
