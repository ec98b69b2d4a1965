package io.holdfast.server.configuration.manage;

import io.holdfast.api.holdfastpb.ApplicationCreateResponse;
import io.holdfast.api.holdfastpb.ApplicationFinding.Kind;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.Compare;
import io.holdfast.server.auth.AccessKind;
import io.holdfast.server.auth.AuthState;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.auth.Fence;
import io.holdfast.server.configuration.change.ApprovalRule;
import io.holdfast.server.configuration.change.machine.Stage;
import io.holdfast.server.configuration.extension.ApplicationStep;
import io.holdfast.server.configuration.extension.EncryptionService;
import io.holdfast.server.configuration.model.CreationRecord;
import io.holdfast.server.configuration.model.KeySearch;
import io.holdfast.server.configuration.model.Lifecycle;
import io.holdfast.server.configuration.model.NamedLayers;
import io.holdfast.server.error.Causes;
import io.holdfast.server.error.StatusCode;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.input.ApplicationGrant;
import io.holdfast.server.member.replica.StoreView;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.reserved.UnmaskedKeys;
import io.holdfast.server.service.ClusterMember;
import io.holdfast.server.service.Exemption;
import io.holdfast.server.service.Requester;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/**
 * Plans the creation of an application: finds which of its layers, roles, users and approval rules
 * are missing, and lists the writes that create them. Each object is used once.
 */
public final class Creation {
  private final ManageContext context;
  private final CreationRequest request;
  private final ApplicationKeys keys;
  private final Caller caller;
  private final Findings findings = new Findings();
  private final ApplicationCreateResponse.Builder response = ApplicationCreateResponse.newBuilder();
  private final List<ApplicationStep> checks = new ArrayList<>();
  private final List<ApplicationStep> steps = new ArrayList<>();

  /** The puts of the first transaction, which marks the creation as unfinished. */
  private final List<Command.Put> first = new ArrayList<>();

  /** The approval rules that the application is to have. */
  private List<ApprovalRule> wantedRules = List.of();

  private Fence generation = Fence.NONE;
  private Fence fence = Fence.NONE;

  /** Whether an earlier request has begun the creation, and none has completed it. */
  private boolean resumed;

  public Creation(ManageContext context, CreationRequest request, Caller caller) {
    this.context = context;
    this.request = request;
    this.keys = request.keys();
    this.caller = caller;
  }

  /**
   * Plans the creation of the application, without writing anything. Must run in a {@code
   * ClientWork} task, which limits its memory and CPU time.
   */
  public Creation plan(StoreView store, List<ClusterMember> members) {
    AuthState auth = context.member().applier().auth();
    checkPermissions(auth);
    List<ApprovalRule> rules = context.drafts().rulesOf(store, caller, keys);
    wantedRules = request.rulesBeside(rules);
    boolean hasKeys = anyKey(store, key -> true);
    boolean hasValues = hasKeys && anyKey(store, key -> !key.endsWith("/"));
    Optional<CreationRecord> recorded = CreationRecord.read(store, keys);
    response.setExisted(hasKeys || recorded.isPresent()).setAuthenticated(auth.isEnabled());
    Deletion.refuseWhileUnfinished(store, keys, findings);
    checkConflicts(auth, rules, hasValues);
    warnOfMisspelling(store);
    new Settings(
            request.layout(),
            request.spring(),
            auth.isEnabled(),
            request.credentials(),
            request.given().getCaFile())
        .of(members)
        .ifPresentOrElse(
            response::setSettings,
            () ->
                findings.refuse(
                    Kind.OTHER,
                    "no member advertises an http or https URL",
                    "Set --advertise-client-urls to URLs that applications can reach."));
    if (!request.given().getSkipEncryption()) {
      encrypt(store, hasValues);
    }
    List<ApplicationStep> layers = new ArrayList<>();
    request.layout().layers().forEach(layer -> createLayer(store, layer, rules, layers));
    if (wantedRules.isEmpty()) {
      steps.addAll(layers);
      layers.clear();
    }
    useSharedLayers(store, rules, hasValues);
    if (auth.isEnabled()) {
      grantAccess(store, auth, rules, layers);
    } else if (!request.given().getSkipRoles()) {
      findings.warn("no roles are created, because authentication is disabled");
    }
    generation = Lifecycle.untilDeleted(store, keys);
    fence = generation;
    if (auth.isRoot(caller)) {
      record(store, recorded);
    }
    return this;
  }

  /**
   * Makes the planned writes. Requests for the same creation share its marker key, so all of them
   * stop when one has completed it.
   */
  public CompletionStage<?> run(Steps runner, Requester who) {
    CompletionStage<Fence> begun =
        first.isEmpty()
            ? CompletableFuture.completedStage(fence)
            : runner.run(who.fenced(fence), this::begin);
    List<ApplicationStep> all = new ArrayList<>(steps);
    if (resumed || !first.isEmpty()) {
      all.add(
          ApplicationStep.deleting(
              context.useCases().keyValues(),
              List.of(KeyRange.single(Lifecycle.creationOf(keys)))));
    }
    return begun.thenCompose(own -> runner.run(who.fenced(own), all));
  }

  private CompletionStage<Fence> begin(Requester who) {
    List<Key> written = first.stream().map(Command.Put::key).toList();
    return Steps.write(context, who, List.of(), List.copyOf(first))
        .thenApply(done -> fence.after(written, done.revision()));
  }

  /**
   * Whether this plan may replace one that a concurrent creation has superseded. It may not once
   * that creation is complete, because what is missing then may have been removed on purpose.
   */
  public boolean continues(Creation superseded) {
    return generation.equals(superseded.generation)
        && (resumed || (first.isEmpty() && steps.isEmpty()));
  }

  /**
   * Returns the asynchronous checks to run before the first write, such as verifying a password.
   * They change nothing, and only add errors or warnings to {@link #findings}.
   */
  public List<ApplicationStep> checks() {
    return checks;
  }

  List<ApplicationStep> steps() {
    return steps;
  }

  public Findings findings() {
    return findings;
  }

  /**
   * Builds the response. Call it once, after {@link #checks} and, unless this is a preview, {@link
   * #run} have completed.
   */
  public ApplicationCreateResponse.Builder response() {
    return response
        .addAllFindings(findings.all())
        .addAllUsers(request.layout().users(context.member().applier().auth(), caller));
  }

  /**
   * Checks the caller's permissions. Read permission is required too, because the response shows
   * what the application has.
   */
  private void checkPermissions(AuthState auth) {
    if (request.needsRoot()) {
      auth.checkRoot(caller);
    }
    for (String prefix : keys.ownPrefixes()) {
      auth.checkKeys(caller, KeyRange.prefix(prefix), AccessKind.READ);
    }
    for (String layer : request.layout().layers()) {
      auth.checkKeys(caller, KeyRange.single(Key.of(layer)), AccessKind.WRITE);
    }
  }

  private boolean anyKey(StoreView store, Predicate<String> wanted) {
    return keys.ownPrefixes().stream()
        .anyMatch(
            own ->
                KeySearch.first(
                        store,
                        KeyRange.prefix(own),
                        false,
                        pair -> wanted.test(Key.of(pair.key()).toString()))
                    .isPresent());
  }

  static boolean exists(StoreView store, Key key) {
    return Lifecycle.modRevision(store, key) > 0;
  }

  private void checkConflicts(AuthState auth, List<ApprovalRule> rules, boolean hasValues) {
    if (!auth.isEnabled()) {
      if (!request.credentials().isEmpty() || !request.rules().isEmpty()) {
        findings.refuse(
            Kind.OTHER,
            "users and approval rules require authentication",
            "Enable it with holdfast auth init.");
      }
      return;
    }
    String editors = request.layout().role("", ApplicationGrant.Kind.EDITOR);
    if (hasValues && !request.given().getAdopt() && !auth.roles().containsKey(editors)) {
      findings.refuse(
          Kind.CONFLICT,
          "the application " + keys.application() + " already exists",
          "Choose another name, or give it roles and users with holdfast application create --adopt.");
    }
    for (ApprovalRule wanted : request.rules()) {
      if (rules.stream()
          .anyMatch(
              one ->
                  one.prefix().equals(wanted.prefix())
                      && !one.approverRole().equals(wanted.approverRole()))) {
        findings.refuse(
            Kind.CONFLICT,
            wanted.prefix() + " already has an approval rule with other approvers",
            "Do not ask for this rule, or remove the other with holdfast approval remove.");
      }
    }
  }

  private void warnOfMisspelling(StoreView store) {
    context
        .directory(store, caller)
        .nearest(keys)
        .ifPresent(
            meant ->
                findings.add(
                    Kind.MISSPELLING,
                    false,
                    "the name "
                        + keys.application()
                        + " is close to that of the application "
                        + meant,
                    "Check the spelling."));
  }

  private void encrypt(StoreView store, boolean hasValues) {
    if (!Descriptions.encryptionOf(context.member(), keys).equals(Descriptions.ENCRYPTED)) {
      EncryptionService encryption = context.encryption().get();
      checks.add(
          who ->
              encryption.check().thenApply(passed -> true).exceptionally(this::refuseEncryption));
      add("encryption at rest", who -> encryption.encrypt(who.caller(), keys));
      if (hasValues) {
        findings.warn(
            "existing values stay unencrypted until you run holdfast encryption rewrite for the"
                + " application");
      }
    }
    response.addNotes("New values are encrypted at rest.");
    // By default, API responses mask every value that is encrypted at rest, even if it is no
    // secret. For a new application, write the marker key that turns this off, so that only its
    // secrets are masked. An existing application keeps its setting.
    if (!response.getExisted() && !exists(store, Key.of(UnmaskedKeys.ALL))) {
      first.add(Command.Put.of(Key.of(UnmaskedKeys.of(keys.target())), new byte[0]));
    }
  }

  private boolean refuseEncryption(Throwable failure) {
    if (Causes.unwrap(failure) instanceof StoreException refusal
        && refusal.error().code() == StatusCode.FAILED_PRECONDITION) {
      findings.refuse(
          Kind.ENCRYPTION,
          "cannot encrypt the application: " + refusal.summary(),
          "All members must be running with the key.");
      return false;
    }
    throw new CompletionException(Causes.unwrap(failure));
  }

  /**
   * Plans the first transaction. It writes the record even if that stays the same, because the
   * record's revision tells this creation from earlier ones.
   */
  private void record(StoreView store, Optional<CreationRecord> recorded) {
    Key marker = Lifecycle.creationOf(keys);
    resumed = exists(store, marker);
    fence = fence.and(Lifecycle.untilChanged(store, List.of(marker, CreationRecord.keyOf(keys))));
    Set<String> profiles = new LinkedHashSet<>();
    recorded.ifPresent(one -> profiles.addAll(one.profiles()));
    if (profiles.addAll(request.layout().allProfiles())
        || recorded.isEmpty()
        || (!resumed && !steps.isEmpty())) {
      byte[] value = new CreationRecord(List.copyOf(profiles)).encode();
      first.add(Command.Put.of(CreationRecord.keyOf(keys), value));
      first.add(Command.Put.of(marker, new byte[0]));
    }
  }

  /**
   * Plans the write of the application's list of shared layers. It refuses if the application
   * already has values, an approval rule or another list, because {@code holdfast application use}
   * must then check the effect and may need an approval.
   */
  private void useSharedLayers(StoreView store, List<ApprovalRule> rules, boolean hasValues) {
    LayerChecks layers = new LayerChecks(context, store, caller, findings);
    List<String> recorded = new NamedLayers(store).recordOf(keys).uses();
    if (!recorded.equals(keys.uses())) {
      if (hasValues
          || !recorded.isEmpty()
          || rules.stream().anyMatch(rule -> rule.concerns(keys))) {
        findings.refuse(
            Kind.CONFLICT,
            keys.application() + " already has values, an approval rule or other shared layers",
            "Change its list with holdfast application use.");
        return;
      }
      layers.checkAdded(keys, keys.named());
      add(
          "shared layers " + String.join(",", keys.uses()),
          who -> LayerUse.run(context, who, keys, false, false));
    }
    if (!keys.uses().isEmpty()) {
      layers.warnOfEncryption(
          keys, !request.given().getSkipEncryption() || layers.isEncrypted(keys));
    }
  }

  /**
   * Creates a layer as an empty key that ends with a slash. That key shows the layer in the
   * console, and is not a property.
   */
  private void createLayer(
      StoreView store, String layer, List<ApprovalRule> rules, List<ApplicationStep> layers) {
    if (exists(store, Key.of(layer))) {
      return;
    }
    if (rules.stream()
        .filter(rule -> !wantedRules.contains(rule))
        .map(ApprovalRule::prefix)
        .anyMatch(prefix -> layer.startsWith(prefix) || keys.target().startsWith(prefix))) {
      response.addNotes(
          "An approval rule covers " + layer + ", so it has no key until it has a value.");
    } else {
      response.addParts("layer " + layer);
      // The request's own approval rules are stored by then. They protect values, and this is none.
      Set<Exemption> exempt = wantedRules.isEmpty() ? Set.of() : Set.of(Exemption.APPROVED);
      layers.add(who -> createKey(who.with(exempt), Key.of(layer)));
    }
  }

  private CompletionStage<?> createKey(Requester who, Key key) {
    Compare missing =
        Compare.number(KeyRange.single(key), Compare.Target.CREATE, Compare.Relation.EQUAL, 0);
    return Steps.write(context, who, List.of(missing), List.of(Command.Put.of(key, new byte[0])));
  }

  /**
   * Adds roles, approval rules, layers and users, in that order: a rule needs its roles, and must
   * exist before the layers that it protects and the users that it restricts.
   */
  private void grantAccess(
      StoreView store, AuthState auth, List<ApprovalRule> existing, List<ApplicationStep> layers) {
    AccessCreation access = new AccessCreation(context, request, auth, this);
    if (!request.given().getSkipRoles()) {
      access.addRoles();
    }
    for (ApprovalRule rule : wantedRules) {
      Optional<ApprovalRule> stored =
          existing.stream().filter(one -> one.prefix().equals(rule.prefix())).findFirst();
      if (stored.isEmpty()) {
        add(
            "approval rule " + rule.prefix(),
            who -> context.drafts().requireApproval(who.caller(), rule));
      }
      List<Stage> stages = stored.orElse(rule).policy().stages();
      note(
          "Changes under "
              + rule.prefix()
              + " need approval"
              + (stages.isEmpty()
                  ? "."
                  : ", and are rolled out in the stages " + Stage.format(stages) + "."));
    }
    steps.addAll(layers);
    if (!request.given().getSkipRoles()) {
      request.layout().profiles().forEach(profile -> access.addUsers(store, profile));
    }
  }

  /**
   * Adds something to create: its description for the response, such as {@code role shop-editors},
   * and the write that creates it.
   */
  void add(String part, ApplicationStep step) {
    response.addParts(part);
    steps.add(step);
  }

  void note(String sentence) {
    response.addNotes(sentence);
  }
}
