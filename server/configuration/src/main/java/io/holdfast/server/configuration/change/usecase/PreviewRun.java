package io.holdfast.server.configuration.change.usecase;

import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.layers.Layer;
import io.holdfast.formats.schema.SchemaKey;
import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.apply.Command;
import io.holdfast.server.auth.AccessKind;
import io.holdfast.server.configuration.change.ApprovalRule;
import io.holdfast.server.configuration.change.Change;
import io.holdfast.server.configuration.change.Preview;
import io.holdfast.server.configuration.change.Preview.Action;
import io.holdfast.server.configuration.change.Rollout;
import io.holdfast.server.configuration.change.RolloutKeys;
import io.holdfast.server.configuration.change.RolloutReader;
import io.holdfast.server.configuration.change.Transaction;
import io.holdfast.server.configuration.change.Value;
import io.holdfast.server.configuration.change.usecase.RolloutUseCases.Name;
import io.holdfast.server.configuration.change.usecase.RolloutUseCases.NewDraft;
import io.holdfast.server.configuration.model.Plan;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.member.replica.AssumedWrites;
import io.holdfast.server.member.replica.WritePreview;
import io.holdfast.server.member.replica.WriteRequest;
import io.holdfast.server.member.usecase.HiddenValues;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.service.Exemption;
import io.holdfast.server.service.Requester;
import io.holdfast.server.service.Response;
import io.holdfast.server.service.SecretService;
import io.holdfast.server.service.WriteFinding;
import io.holdfast.server.service.WriteFinding.Kind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Computes one preview of changes, without writing them. It first computes the property changes and
 * runs the checks of drafts, all at one revision, and then passes each previewed transaction
 * through the write checks. No check gets a key that the caller may not read, so none can reveal
 * anything about it. Each object is used once.
 */
final class PreviewRun {
  /**
   * The estimated memory overhead of each previewed change, which is also held as a transaction
   * operation with its comparison, and as a protobuf message.
   */
  private static final long CHANGE_BYTES = 400;

  /**
   * The limit on stored values held in memory at once. The size of a request does not bound the
   * values that it replaces.
   */
  private static final long STORED_BYTES_MAX = 1 << 20;

  private static final KeyRange SCHEMAS = KeyRange.prefix(SchemaKey.PREFIX);
  private static final KeyRange RESERVED = KeyRange.prefix(RolloutKeys.PREFIX);

  private record Revision(
      List<Preview.Write> writes, Command.Txn txn, WritePreview preview, boolean mayWrite) {}

  private final StepRunner steps;
  private final Requester who;
  private final Permissions permissions;
  private final Previews.Request request;
  private final Set<String> masked = new HashSet<>();
  private final AssumedWrites written = new AssumedWrites();
  private final WritePreview.Series series;
  private final List<Revision> revisions = new ArrayList<>();
  private final List<Map<Octets, Optional<StoredValue>>> planned = new ArrayList<>();
  private long storeRevision;
  private Plan plan;
  private Optional<String> draftId = Optional.empty();

  PreviewRun(StepRunner steps, Requester who, Previews.Request request) {
    this.steps = steps;
    this.who = who;
    this.permissions = steps.permissions(who.caller());
    this.request = request;
    this.series = new WritePreview.Series(written, request.usage());
  }

  /**
   * Runs the first half of a preview: computes which properties would change, and validates the
   * changes and any draft. The second half is {@link #passChain}, which runs the checks that every
   * write goes through. Must be called from a task of {@code ClientWork}.
   */
  PreviewRun prepare(RolloutReader reader) {
    storeRevision = reader.revision();
    if (!request.storedDraft().isEmpty()) {
      Queries queries = new Queries(steps, reader, permissions);
      Name name = new Name(request.storedDraft(), "");
      Rollout rollout = queries.find(name);
      addStored(reader, rollout);
      DraftPlans.DraftPlan ofDraft =
          new DraftPlans(steps, reader, permissions).forReview(name, rollout, request.options());
      plan = ofDraft.plan();
      draftId = ofDraft.idToApprove();
      return this;
    }
    for (List<Change> changes : request.assumed()) {
      WritePreview unreported = new WritePreview.Series(written, Map.of()).next();
      List<Change> valid = Change.checkAll(changes, unreported);
      assume(valid, transaction(unreported, reader, readable(valid)));
    }
    request.revisions().forEach(changes -> add(reader, changes));
    plan =
        steps.checks().plans().ofChanges(who.caller(), storeRevision, planned, request.options());
    return this;
  }

  PreviewRun editPlan(UnaryOperator<Plan> edit) {
    plan = edit.apply(plan);
    return this;
  }

  private void add(RolloutReader store, List<Change> changes) {
    WritePreview preview = request.draft().isPresent() ? series.separate() : series.next();
    RolloutReader reader = new RolloutReader(preview.over(store.view()));
    List<Change> valid = new ArrayList<>();
    for (Change change : Uploads.checkLimits(steps.member().config(), changes, preview)) {
      if (isHidden(change.key())) {
        preview.add(
            WriteFinding.refusal(
                Kind.RESERVED_KEY, change.key().toString(), ApprovalCheck.RESERVED_CAUSE));
      } else {
        valid.add(change);
      }
    }
    boolean mayWrite = checkPermissions(valid, preview);
    List<Change> readable = readable(valid);
    Map<Key, RolloutReader.Held> known = new HashMap<>();
    // Each key's stored value is needed twice: to build the previewed transaction, and to list the
    // key in the response. Cache small values, so that they are read only once.
    Function<Key, RolloutReader.Held> held =
        key -> {
          RolloutReader.Held found = known.containsKey(key) ? known.get(key) : reader.held(key);
          if (found.value().filter(value -> value.bytes().length() > CHANGE_BYTES).isEmpty()) {
            known.put(key, found);
          }
          return found;
        };
    Command.Txn txn;
    if (request.draft().isPresent()) {
      NewDraft draft = withTarget(request.draft().get(), valid);
      List<Change> effective =
          new Drafts(steps, reader).preview(permissions, draft, valid, preview);
      steps.gate().report(who, steps.approval(reader, effective), false, preview);
      txn = transaction(preview, store, effective);
    } else {
      Transaction transaction = new Transaction(reader);
      Uploads.change(held, readable, transaction).forEach(key -> preview.add(Drafts.conflict(key)));
      txn = transaction.build();
      for (Rollout altered : new ApprovedEffects(steps, reader).alteredBy(txn, permissions)) {
        String cause = "this rolls back " + ApprovedEffects.describe(altered, permissions);
        preview.add(
            new WriteFinding(Kind.OTHER, false, "", "", cause + ", whose effect it alters"));
      }
      if (steps.commands().isFullFor(txn)) {
        preview.add(WriteFinding.refusal(Kind.SPACE, "", "the store is full"));
      }
    }
    revisions.add(new Revision(writes(held, changes), txn, preview, mayWrite));
    assume(valid, txn);
  }

  /**
   * Previews the start of a stored draft, with the checks of {@link Controls#start}. For a rollout
   * that cannot start, it lists only the writes.
   */
  private void addStored(RolloutReader reader, Rollout rollout) {
    WritePreview preview = series.separate();
    List<Change> all = reader.changes(rollout.draft());
    List<Change> readable = readable(all);
    List<Change> checked = rollout.canStart() ? readable : List.of();
    boolean mayWrite = checkPermissions(checked, preview) && readable.size() == all.size();
    if (rollout.canStart()) {
      if (readable.size() < all.size()) {
        preview.add(
            WriteFinding.refusal(Kind.PERMISSION, "", "you may not read all keys of the draft"));
      }
      if (rollout.isRejected()) {
        preview.add(WriteFinding.refusal(Kind.OTHER, "", "the draft was rejected"));
      }
      new Publication(steps, reader)
          .conflicts(rollout, readable)
          .forEach(key -> preview.add(Drafts.conflict(key)));
      addApproval(rollout, steps.approval(reader, all, permissions::mayRead), preview);
    }
    List<Preview.Write> writes = readable.stream().map(one -> write(one, one.before())).toList();
    masked.addAll(
        MaskedKeys.among(steps.secrets(), who.caller(), Optional.of(rollout.root()), readable));
    revisions.add(
        new Revision(
            writes,
            transaction(preview, reader, Publication.ofValues(rollout, checked)),
            preview,
            mayWrite));
  }

  private void addApproval(Rollout draft, Approval approval, WritePreview preview) {
    Optional<String> invalid = approval.whyInvalid(permissions.auth(), draft);
    invalid.ifPresent(reason -> preview.add(new WriteFinding(Kind.OTHER, false, "", "", reason)));
    if (invalid.isPresent() || approval.lacksApprover(permissions.auth(), draft)) {
      steps.gate().report(who, approval, true, preview);
    } else if (!approval.effects().besideOthers(draft, approval).same()) {
      preview.add(
          new WriteFinding(Kind.OTHER, !who.has(Exemption.EMERGENCY), "", "", Approval.DISTURBED));
    }
  }

  /**
   * Whether a key's value is hidden from the caller despite read permission, so that nothing may be
   * compared with it.
   */
  private boolean isHidden(Key key) {
    return RESERVED.contains(key) && HiddenValues.areHiddenFrom(permissions.auth(), who.caller());
  }

  private List<Change> readable(List<Change> changes) {
    return changes.stream().filter(one -> permissions.mayRead(one.key())).toList();
  }

  private static Command.Txn transaction(
      WritePreview preview, RolloutReader store, List<Change> changes) {
    RolloutReader reader = new RolloutReader(preview.over(store.view()));
    Transaction transaction = new Transaction(reader);
    Uploads.change(reader::held, changes, transaction);
    return transaction.build();
  }

  private void assume(List<Change> changes, Command.Txn txn) {
    WorkMeter.hold(changes.stream().mapToLong(one -> CHANGE_BYTES + one.sizeBytes()).sum());
    written.add(txn.success());
    planned.add(Change.asWrites(changes));
    if (planned.size() < request.assumed().size() + request.revisions().size()
        && changes.stream().anyMatch(one -> SCHEMAS.contains(one.key()))) {
      series.notes().add("the stored schemas apply, not those that an earlier revision writes");
    }
  }

  /**
   * Adds a refusal to the preview for each layer with a key that the caller may not change. Returns
   * whether the caller may change all keys.
   */
  private boolean checkPermissions(List<Change> changes, WritePreview preview) {
    Map<String, List<Key>> denied = new LinkedHashMap<>();
    for (Change change : changes) {
      try {
        permissions.checkChanges(List.of(change));
      } catch (StoreException refusal) {
        if (refusal.error() != EtcdError.PERMISSION_DENIED) {
          throw refusal;
        }
        denied.computeIfAbsent(layerOf(change.key()), first -> new ArrayList<>()).add(change.key());
      }
    }
    denied.forEach(
        (layer, keys) -> {
          boolean readable = keys.stream().allMatch(permissions::mayRead);
          Key first =
              keys.stream()
                  .filter(key -> !permissions.mayRead(key))
                  .findFirst()
                  .orElse(keys.get(0));
          String others =
              keys.size() == 1
                  ? ""
                  : ", and lack a permission on "
                      + (keys.size() - 1)
                      + " more"
                      + (layer.isEmpty() ? "" : " in its layer");
          preview.add(
              WriteFinding.refusal(
                  Kind.PERMISSION,
                  first.toString(),
                  "you may not " + (readable ? "write" : "read") + " this key" + others));
          if (!readable) {
            preview.note("the changes to keys that you may not read were not checked");
          } else if (!layer.isEmpty()
              && !permissions.may(KeyRange.prefix(layer), AccessKind.READ)) {
            preview.note("approval rules for layers that you may not read are left out");
          }
        });
    return denied.isEmpty();
  }

  private Optional<Layer> layer(Key key) {
    return Layer.of(key.toString(), request.options().prefix());
  }

  private String layerOf(Key key) {
    return layer(key).map(Layer::prefix).orElse("");
  }

  private NewDraft withTarget(NewDraft draft, List<Change> changes) {
    return changes.stream()
        .findFirst()
        .filter(any -> draft.target().isEmpty())
        .flatMap(first -> layer(first.key()))
        .map(one -> one.owner().target())
        .map(target -> new NewDraft(draft.name(), target, draft.message(), draft.replace()))
        .orElse(draft);
  }

  private List<Preview.Write> writes(Function<Key, RolloutReader.Held> held, List<Change> changes) {
    List<Preview.Write> writes = new ArrayList<>();
    List<SecretService.Value> values = new ArrayList<>();
    long storedBytes = 0;
    for (Change one : changes) {
      if (one.key().bytes().length > 0 && permissions.mayRead(one.key()) && !isHidden(one.key())) {
        Optional<Value> before = held.apply(one.key()).value();
        writes.add(write(one, before));
        values.addAll(MaskedKeys.valuesOf(one.key(), before, one.after()));
        storedBytes += before.map(value -> value.bytes().length()).orElse(0);
      } else {
        writes.add(new Preview.Write(one.key(), Action.UNKNOWN, true, false));
      }
      if (storedBytes > STORED_BYTES_MAX || writes.size() == changes.size()) {
        masked.addAll(
            WorkMeter.part(
                () ->
                    MaskedKeys.of(
                        steps.secrets(), who.caller(), request.options().prefix(), values)));
        values.clear();
        storedBytes = 0;
      }
    }
    return writes;
  }

  private static Preview.Write write(Change change, Optional<Value> before) {
    Action changed = change.after().isEmpty() ? Action.DELETE : Action.UPDATE;
    Action action = before.isEmpty() ? Action.CREATE : changed;
    return new Preview.Write(
        change.key(), before.equals(change.after()) ? Action.NONE : action, false, false);
  }

  /**
   * Passes each previewed transaction through the write checks, and builds the response. The checks
   * are skipped when a later page of the property changes is requested, because only the first page
   * has refusals and warnings.
   */
  CompletionStage<Response<Preview>> passChain() {
    boolean direct = request.draft().isEmpty() && request.storedDraft().isEmpty();
    Requester writer =
        who.with(steps.exemptions()).with(direct ? Set.of() : Set.of(Exemption.APPROVED));
    boolean firstPage = request.options().after().isEmpty();
    CompletionStage<?> passed = CompletableFuture.completedStage(null);
    for (Revision one : revisions) {
      if (firstPage && !one.txn.success().isEmpty()) {
        WriteRequest write = new WriteRequest(writer, one.txn).previewedIn(one.preview);
        passed = passed.thenCompose(earlier -> steps.commands().chain().preview(write));
      }
    }
    return passed.thenApply(
        all ->
            new Response<>(
                steps.member().header(storeRevision),
                new Preview(
                    revisions.stream().map(this::maskedWrites).toList(),
                    plan.withNotes(series.notes()),
                    firstPage ? revisions.stream().map(this::findings).toList() : List.of(),
                    firstPage ? series.usage() : Map.of(),
                    draftId)));
  }

  private List<Preview.Write> maskedWrites(Revision revision) {
    return revision.writes.stream()
        .map(
            one ->
                new Preview.Write(
                    one.key(),
                    one.action(),
                    one.secret()
                        || masked.contains(one.key().toString())
                        || plan.secrets().keys().contains(one.key().toString()),
                    plan.secrets().unexamined().contains(one.key().toString())))
        .toList();
  }

  /**
   * Returns the refusals and warnings of one previewed transaction. A caller who may write its keys
   * sees every approval rule, because a refused write would name it too. Others see only the rules
   * that they may list.
   */
  private List<WriteFinding> findings(Revision revision) {
    return revision.preview.findings().stream()
        .filter(
            one ->
                one.kind() != Kind.APPROVAL
                    || revision.mayWrite
                    || Queries.maySee(permissions, new ApprovalRule(one.key(), "")))
        .toList();
  }
}
