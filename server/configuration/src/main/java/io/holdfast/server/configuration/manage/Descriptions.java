package io.holdfast.server.configuration.manage;

import com.google.common.collect.Lists;
import io.holdfast.api.holdfastpb.ApplicationDescribeResponse;
import io.holdfast.api.holdfastpb.ApplicationFinding;
import io.holdfast.api.holdfastpb.ApplicationInfo;
import io.holdfast.api.holdfastpb.ApplicationListResponse;
import io.holdfast.api.holdfastpb.ApplicationProtection;
import io.holdfast.api.holdfastpb.InstanceCredentials;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.ProfileLayers;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.auth.AccessKind;
import io.holdfast.server.auth.AuthState;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.auth.Role;
import io.holdfast.server.configuration.change.ApprovalRule;
import io.holdfast.server.configuration.change.Link;
import io.holdfast.server.configuration.model.ApplicationDirectory;
import io.holdfast.server.configuration.model.ApplicationDirectory.Origin;
import io.holdfast.server.configuration.model.Lifecycle;
import io.holdfast.server.input.ApplicationGrant;
import io.holdfast.server.member.replica.MemberContext;
import io.holdfast.server.member.replica.StoreView;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.PrefixIndex;
import io.holdfast.server.service.ClusterMember;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Lists and describes the applications that one caller is allowed to see. Use it in a {@code
 * ClientWork} task, which limits its memory and CPU time.
 */
public final class Descriptions {
  static final String ENCRYPTED = "application";

  private static final long ITEM_BYTES = 500;

  private final ManageContext context;
  private final StoreView store;
  private final MemberContext member;
  private final Caller caller;
  private final ApplicationDirectory directory;
  private final PrefixIndex<ApprovalRule> rules;

  public Descriptions(ManageContext context, StoreView store, Caller caller) {
    this.context = context;
    this.store = store;
    this.member = context.member();
    this.caller = caller;
    this.directory = context.directory(store, caller);
    this.rules =
        new PrefixIndex<>(context.drafts().rules(store, caller), rule -> List.of(rule.prefix()));
  }

  /**
   * Returns whether new values are encrypted at rest in all layers ("application"), some
   * ("partial") or none ("none").
   */
  static String encryptionOf(MemberContext member, ApplicationKeys keys) {
    List<KeyRange> ranges = member.config().encryption().rules().ranges();
    List<KeyRange> own = keys.ownPrefixes().stream().map(KeyRange::prefix).toList();
    if (own.stream().allMatch(one -> ranges.stream().anyMatch(range -> range.containsAll(one)))) {
      return ENCRYPTED;
    }
    return own.stream().anyMatch(one -> ranges.stream().anyMatch(one::overlaps))
        ? "partial"
        : "none";
  }

  public ApplicationListResponse.Builder list(Optional<String> prefix) {
    ApplicationListResponse.Builder response = ApplicationListResponse.newBuilder();
    Set<String> roots =
        prefix
            .map(ProfileLayers::asFolder)
            .map(Set::of)
            .orElseGet(() -> directory.roots(member.applier().undo().layers().roots()));
    for (String root : roots) {
      for (String name : directory.applications(root)) {
        ApplicationInfo info = infoOf(new ApplicationKeys(root, name));
        WorkMeter.hold(ITEM_BYTES + 4L * info.getSerializedSize());
        response.addApplications(info);
      }
    }
    return response;
  }

  /**
   * Summarizes an application. Stored files such as {@code application.yaml} are not parsed, so a
   * profile that is mentioned only inside one is not listed.
   */
  private ApplicationInfo infoOf(ApplicationKeys keys) {
    Set<String> profiles = new TreeSet<>(directory.layerProfiles(keys));
    for (Origin origin : List.of(Origin.CREATION, Origin.SCHEMAS, Origin.INSTANCES)) {
      profiles.addAll(directory.profiles(keys, origin));
    }
    List<ApprovalRule> own =
        keys.ownPrefixes().stream()
            .flatMap(prefix -> rules.overlapping(KeyRange.prefix(prefix)).stream())
            .filter(rule -> rule.concerns(keys))
            .distinct()
            .toList();
    ApplicationDirectory.Users users = directory.users(keys);
    return ApplicationInfo.newBuilder()
        .setPrefix(keys.root())
        .setName(keys.application())
        .addAllProfiles(profiles)
        .addAllSharedLayers(directory.resolve(keys).uses())
        .addAllUsedBy(users.known().stream().map(ApplicationKeys::application).toList())
        .setUsedByOthers(users.others())
        .addAllApprovalRules(Lists.transform(own, ApprovalRule::prefix))
        .addAllProtections(Lists.transform(own, rule -> protection(keys, rule)))
        .setEncryption(mayReadSome(keys) ? encryptionOf(member, keys) : "none")
        .build();
  }

  /** Says which profile a rule covers, and whether it covers only some properties. */
  private static ApplicationProtection protection(ApplicationKeys keys, ApprovalRule rule) {
    return ApplicationProtection.newBuilder()
        .setRule(rule.prefix())
        .setProfile(keys.profileOf(rule.prefix()).orElse(""))
        .setPartial(keys.ownLayerOf(rule.prefix()).isPresent())
        .build();
  }

  private boolean mayReadSome(ApplicationKeys keys) {
    AuthState auth = member.applier().auth();
    return keys.ownPrefixes().stream()
        .anyMatch(own -> auth.allowsSome(caller, KeyRange.prefix(own), AccessKind.READ));
  }

  public ApplicationDescribeResponse.Builder describe(
      ApplicationKeys keys, boolean spring, String caFile, List<ClusterMember> members) {
    AuthState auth = member.applier().auth();
    ApplicationInfo info = infoOf(keys);
    // The generated application.properties lists the profiles in the order in which they were given
    // when the application was created.
    Set<String> profiles = new LinkedHashSet<>(directory.profiles(keys, Origin.CREATION));
    profiles.addAll(info.getProfilesList());
    ApplicationKeys resolved = directory.resolve(keys);
    Layout layout = Layout.of(resolved, List.copyOf(profiles), auth);
    ApplicationDescribeResponse.Builder response =
        ApplicationDescribeResponse.newBuilder()
            .setApplication(info)
            .setExists(directory.has(keys))
            .addAllUsers(auth.isEnabled() ? layout.users(auth, caller) : List.of())
            .addAllRoles(auth.isRoot(caller) ? rolesOf(keys, auth) : List.of());
    new Settings(
            withRoles(layout, auth),
            spring,
            auth.isEnabled(),
            mayReadSome(keys) ? pods(layout, auth) : Map.of(),
            caFile)
        .of(members)
        .ifPresent(response::setSettings);
    Findings findings = new Findings();
    if (mayReadSome(keys) && warnOfUnfinished(keys, findings)) {
      response.setExists(true);
    }
    new LayerChecks(context, store, caller, findings).warn(resolved);
    context
        .drafts()
        .waitingList(store, keys)
        .filter(one -> !one.draft().isRejected() && mayReadSome(keys))
        .ifPresent(
            one ->
                response
                    .getProposalBuilder()
                    .addAllSharedLayers(one.uses())
                    .setAuthor(one.draft().draft().author())
                    .setRollout(Link.to(one.draft()).reference()));
    return response.addAllFindings(findings.all());
  }

  /** Warns of an unfinished deletion or creation, and returns whether there is one. */
  private boolean warnOfUnfinished(ApplicationKeys keys, Findings findings) {
    if (Creation.exists(store, Lifecycle.deletionOf(keys))) {
      Deletion.reportUnfinished(keys, false, findings);
      return true;
    }
    boolean unfinished = Creation.exists(store, Lifecycle.creationOf(keys));
    if (unfinished) {
      findings.add(
          ApplicationFinding.Kind.CONFLICT,
          false,
          "the creation of " + keys.application() + " is in progress, or was interrupted",
          "To complete it, have root repeat holdfast application create with the same options.");
    }
    return unfinished;
  }

  /**
   * Returns the layout without the profiles that have no RBAC role for their instances yet, because
   * a connection URL generated for them would not work. If no profile has a role, all are kept.
   */
  private static Layout withRoles(Layout layout, AuthState auth) {
    List<List<String>> groups =
        layout.groups().stream()
            .filter(group -> auth.roles().containsKey(instanceRole(layout, group.get(0))))
            .toList();
    return groups.isEmpty() ? layout : new Layout(layout.keys(), groups);
  }

  private static String instanceRole(Layout layout, String profile) {
    return layout.role(profile, ApplicationGrant.Kind.INSTANCE);
  }

  /**
   * Returns credentials for the profiles whose instances sign in with a Kubernetes service account
   * instead of a password.
   */
  private static Map<String, InstanceCredentials> pods(Layout layout, AuthState auth) {
    Map<String, String> accounts = new HashMap<>();
    auth.users().values().stream()
        .filter(user -> Layout.isServiceAccount(user.name()))
        .forEach(user -> user.roles().forEach(role -> accounts.put(role, user.name())));
    Map<String, InstanceCredentials> pods = new HashMap<>();
    for (String profile : layout.profiles()) {
      String account = accounts.get(instanceRole(layout, profile));
      if (account != null && !auth.users().containsKey(layout.user(profile))) {
        pods.put(profile, InstanceCredentials.newBuilder().addServiceAccounts(account).build());
      }
    }
    return pods;
  }

  private static List<String> rolesOf(ApplicationKeys keys, AuthState auth) {
    KeyRange base = KeyRange.prefix(keys.target());
    KeyRange profiles = KeyRange.prefix(keys.profilesPrefix());
    return auth.roles().values().stream()
        .filter(
            role ->
                role.permissions().stream()
                    .anyMatch(
                        one -> base.containsAll(one.range()) || profiles.containsAll(one.range())))
        .map(Role::name)
        .toList();
  }
}
