package io.holdfast.server.member.usecase;

import io.holdfast.server.auth.Caller;
import io.holdfast.server.member.config.MemberEnvironment;
import io.holdfast.server.member.opening.Resources;
import io.holdfast.server.member.replica.ClientWork;
import io.holdfast.server.member.replica.CommandPath;
import io.holdfast.server.member.replica.LeaderCalls;
import io.holdfast.server.member.replica.MemberContext;
import io.holdfast.server.member.replica.ReadPath;
import io.holdfast.server.member.replica.Replica;
import io.holdfast.server.member.replica.WriteChain;
import io.holdfast.server.service.AuthService;
import io.holdfast.server.service.ClusterService;
import io.holdfast.server.service.ElectionService;
import io.holdfast.server.service.Extensions;
import io.holdfast.server.service.KeyValueService;
import io.holdfast.server.service.LeaseService;
import io.holdfast.server.service.LockService;
import io.holdfast.server.service.RoleDependents;
import io.holdfast.server.service.WatchService;
import io.holdfast.server.service.WritePhase;
import io.holdfast.server.service.recipe.Elections;
import io.holdfast.server.service.recipe.Locks;
import io.holdfast.server.service.recipe.RecipeTools;
import io.holdfast.server.token.OpenIdTokens;
import io.holdfast.server.token.SignedTokens;
import io.holdfast.server.transport.LeaseAuthority;
import io.holdfast.server.transport.Peers;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;

/**
 * The third stage of a member: what clients and operators ask of it, a class for each group of
 * calls.
 */
public final class UseCases {
  private static final int PASSWORDS_PENDING_MAX = 64;

  private final Extensions extensions = new Extensions();
  private final OtherMembers others;
  private final GuardedWatches watches;
  private final LeaseAuthority localLeases;
  private final MembershipChanges memberships;
  private final Backups backups;
  private final KeyValueUseCases keyValues;
  private final HiddenValues hiddenValues;
  private final LeaseUseCases leases;
  private final ClusterService cluster;
  private final MaintenanceUseCases maintenance;
  private final AuthService auth;
  private final LockService locks;
  private final ElectionService elections;

  /**
   * @param signedTokens how tokens are signed; empty for tokens that only the cluster knows
   * @param outside the tokens of another issuer, if they are taken too
   * @param resources where what is open is noted
   */
  public UseCases(
      Replica replica,
      Optional<SignedTokens> signedTokens,
      List<OpenIdTokens> outside,
      Resources resources) {
    MemberContext member = replica.context();
    CommandPath commands = replica.commands();
    ReadPath reads = replica.reads();
    Peers peers = replica.peers();
    ScheduledExecutorService timer = replica.timer();
    hiddenValues = new HiddenValues(member.applier()::auth);
    extensions.add(ClientWork.class, replica.clientWork());
    AuthChanges changes = new AuthChanges(member, commands);
    commands
        .chain()
        .add(
            WritePhase.VALIDATION,
            new RoleDeletionCheck(member, reads, extensions.all(RoleDependents.class)));
    others = new OtherMembers(member, peers::integrity, timer);
    watches = new GuardedWatches(replica, hiddenValues, extensions);
    member.applier().addListener(watches);
    localLeases = new LocalLeases(member, reads, replica.lessor());
    memberships = new MembershipChanges(member, replica.pending(), peers, timer);
    backups = new Backups(member);
    keyValues =
        new KeyValueUseCases(
            replica,
            extensions.all(ReadCheck.class),
            hiddenValues,
            HiddenRevisions.anyOf(extensions.all(HiddenRevisions.class)));
    leases =
        new LeaseUseCases(
            member,
            commands,
            reads,
            replica.lessor(),
            new LeaderCalls<>(member, localLeases, peers::leaseAuthority, timer),
            Caller.ANONYMOUS);
    cluster =
        new ClusterUseCases(
            member,
            commands,
            reads,
            new LeaderCalls<>(member, memberships, peers::membershipAuthority, timer),
            timer);
    maintenance =
        new MaintenanceUseCases(
            member, commands, reads, timer, replica.workers(), backups, peers, extensions);
    Tokens own =
        signedTokens
            .<Tokens>map(signed -> new CheckableTokens(member, signed))
            .orElseGet(() -> new SimpleTokens(member, commands, replica.tokens()));
    auth =
        new AuthUseCases(
            member,
            changes,
            reads,
            others,
            outside.isEmpty() ? own : new ExternalTokens(member, outside, own),
            passwords(member, resources));
    RecipeTools tools =
        new RecipeTools(
            keyValues,
            leases,
            watches,
            resources.ended(
                member
                    .environment()
                    .workers(member.config().name() + "-recipe", 1, Integer.MAX_VALUE)),
            timer);
    locks = new Locks(tools);
    elections = new Elections(tools);
    addChecks(commands.chain(), new KeyWriteChecks(replica));
  }

  private void addChecks(WriteChain chain, KeyWriteChecks keys) {
    chain.add(WritePhase.ADMISSION, keys::admit);
    chain.add(WritePhase.MASKING, hiddenValues);
    chain.add(WritePhase.VALIDATION, leases::checkGrant);
    chain.add(WritePhase.PACING, keys::pace);
  }

  private static PasswordHasher passwords(MemberContext member, Resources resources) {
    MemberEnvironment environment = member.environment();
    return new PasswordHasher(
        member.config().auth().bcryptCost(),
        environment.random(),
        resources.ended(
            environment.workers(member.config().name() + "-passwords", 1, PASSWORDS_PENDING_MAX)));
  }

  public Extensions extensions() {
    return extensions;
  }

  public OtherMembers others() {
    return others;
  }

  public HiddenValues hiddenValues() {
    return hiddenValues;
  }

  public KeyValueService keyValues() {
    return keyValues;
  }

  public LeaseService leases() {
    return leases;
  }

  public WatchService watches() {
    return watches;
  }

  public AuthService auth() {
    return auth;
  }

  public LockService locks() {
    return locks;
  }

  public ElectionService elections() {
    return elections;
  }

  public ClusterService cluster() {
    return cluster;
  }

  public MaintenanceUseCases maintenance() {
    return maintenance;
  }

  /** What this member says about leases while it leads. */
  public LeaseAuthority localLeases() {
    return localLeases;
  }

  /** What this member does about the membership while it leads. */
  public MembershipChanges memberships() {
    return memberships;
  }

  public Backups backups() {
    return backups;
  }
}
