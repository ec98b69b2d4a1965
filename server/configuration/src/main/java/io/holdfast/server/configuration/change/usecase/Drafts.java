package io.holdfast.server.rollout.usecase;

import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.Layer;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.apply.Command;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.member.replica.WritePreview;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.rollout.Change;
import io.holdfast.server.rollout.ChangeCodec;
import io.holdfast.server.rollout.Draft;
import io.holdfast.server.rollout.Rejection;
import io.holdfast.server.rollout.Retention;
import io.holdfast.server.rollout.Rollout;
import io.holdfast.server.rollout.RolloutKeys;
import io.holdfast.server.rollout.RolloutReader;
import io.holdfast.server.rollout.RolloutReader.Stored;
import io.holdfast.server.rollout.Signature;
import io.holdfast.server.rollout.Summary;
import io.holdfast.server.rollout.Texts;
import io.holdfast.server.rollout.Transaction;
import io.holdfast.server.rollout.machine.Run;
import io.holdfast.server.rollout.usecase.RolloutUseCases.Name;
import io.holdfast.server.rollout.usecase.RolloutUseCases.NewDraft;
import io.holdfast.server.rollout.usecase.RolloutUseCases.RevertRestarts;
import io.holdfast.server.rollout.usecase.RolloutUseCases.Status;
import io.holdfast.server.service.Exemption;
import io.holdfast.server.service.Preview.Finding;
import io.holdfast.server.service.Preview.Kind;
import io.holdfast.server.service.Refusals;
import io.holdfast.server.service.Requester;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Creates, approves, rejects and deletes drafts. */
record Drafts(StepRunner steps) {
  static final int NAME_CHARS_MAX = 100;
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,99}");
  private static final int MESSAGE_CHARS_MAX = 1_000;
  private static final int LAYERS_MAX = 32;
  private static final String NOTHING_TO_CHANGE =
      "nothing to change: the keys already have these values";

  StepRunner.Attempt<Status> create(
      RolloutReader reader, Requester who, NewDraft request, List<Change> wanted) {
    return create(reader, who, request, wanted, Optional.empty());
  }

  /**
   * Creates a draft. If it reverts a rollout, {@code revert} holds the restart options with which
   * it will be published.
   */
  private StepRunner.Attempt<Status> create(
      RolloutReader reader,
      Requester who,
      NewDraft request,
      List<Change> wanted,
      Optional<Run.Options> revert) {
    Permissions permissions = steps.permissions(who.caller());
    checkTexts(request, Refusals.THROWN);
    ApplicationKeys target = targetOf(request);
    permissions.checkChanges(wanted);
    List<Change> changes =
        againstPresent(
            reader, wanted, new LayerOrder(reader, permissions, target), Refusals.THROWN);
    if (changes.isEmpty()) {
      throw StepRunner.invalid(NOTHING_TO_CHANGE);
    }
    WorkMeter.hold(changes.stream().mapToLong(Change::sizeBytes).sum());
    List<byte[]> parts = ChangeCodec.encodeInParts(changes);
    Draft draft =
        draft(
            permissions, request, changes, parts.size(), layers(target, changes, Refusals.THROWN));
    Rollout plain =
        WideDrafts.withReach(reader, who, Rollout.of(request.name(), target, draft), changes);
    new TemporaryChanges(steps, reader).admit(plain, changes);
    Optional<Stored> replaced = namesake(reader, permissions, plain, revert.isPresent());
    replaced.ifPresent(old -> checkReplaceable(reader, permissions, request, old.rollout()));
    Approval approval = steps.approval(reader, changes);
    Optional<Rollout> waiting =
        replaced
            .map(Stored::rollout)
            .filter(old -> revert.isPresent() && !who.has(Exemption.EMERGENCY))
            .filter(old -> old.draft().message().equals(request.message()))
            .filter(old -> Reverts.canReuse(reader, old, approval, revert.orElseThrow()));
    if (waiting.isPresent()) {
      boolean needsApproval = approval.lacksApprover(permissions.auth(), waiting.get());
      approval.whyInvalid(permissions.auth(), waiting.get()).ifPresent(who.notes());
      Rollout kept = approval.withValidApproval(permissions.auth(), waiting.get());
      return steps.nothing(reader, new Status(permissions.shown(kept), needsApproval, false));
    }
    if (revert.isPresent()) {
      replaced.flatMap(old -> Reverts.noteOnReplacing(old.rollout())).ifPresent(who.notes());
    }
    Transaction transaction = new Transaction(reader).storeParts(draft.id(), parts);
    if (!request.note().isEmpty()) {
      transaction.put(Command.Put.of(RolloutKeys.note(draft.id()), Key.of(request.note()).bytes()));
    }
    Run run = Run.of("", List.of(), 0, revert.orElse(Run.Options.NONE));
    Rollout rollout = store(reader, transaction, plain.at(run, plain.updatedMillis()), replaced);
    Set<String> rewritten = new HashSet<>(Set.of(rollout.name()));
    replaced.ifPresent(old -> rewritten.add(old.rollout().name()));
    replaced.ifPresent(old -> new Restarting(steps, reader).detach(old.rollout(), transaction));
    expire(reader, permissions, rollout, rewritten, transaction);
    if (!approval.rules().isEmpty()) {
      recordEffect(RolloutKeys.createdEffect(draft.id()), rollout, approval, transaction);
      if (revert.isPresent() && steps.gate().wouldSkip(who, approval)) {
        transaction.put(Command.Put.of(RolloutKeys.emergency(draft.id()), new byte[0]));
      }
    }
    if (rollout.isWide() && approval.roles().size() > 1) {
      who.notes()
          .accept(
              "accepted, but only root, or a user with all of the roles "
                  + Texts.keys(approval.roles().stream().map(Key::of).toList())
                  + ", can approve it; create one draft for each application instead");
    }
    Status status = new Status(rollout, !approval.rules().isEmpty(), false);
    StepRunner.Attempt<Status> step =
        steps.write(permissions.elevated(who, false), transaction, status);
    return steps.ifValid(who, new Transaction(reader).changeAll(changes).build(), step);
  }

  /**
   * Adds to the transaction the deletion of old, ended rollouts, so that storing the rollout {@code
   * added} stays within the retention limits.
   *
   * @param rewritten the names of records that the transaction already writes, which are left alone
   */
  void expire(
      RolloutReader reader,
      Permissions permissions,
      Rollout added,
      Set<String> rewritten,
      Transaction transaction) {
    List<Summary> others =
        sharingLimits(reader, permissions, added)
            .filter(one -> !rewritten.contains(one.name()))
            .sorted(Summary.NEWEST_FIRST)
            .toList();
    Retention.expired(added, others).forEach(transaction::deleteWhole);
  }

  private static void recordEffect(
      Key key, Rollout rollout, Approval approval, Transaction transaction) {
    transaction.put(Command.Put.of(key, approval.effects().record(rollout, approval)));
  }

  /**
   * Runs the checks of {@link #create} for a preview, on the keys that the caller may read. Returns
   * the changes that the draft would have.
   */
  List<Change> preview(
      RolloutReader reader,
      Permissions permissions,
      NewDraft request,
      List<Change> wanted,
      WritePreview preview) {
    checkTexts(request, preview);
    List<Change> readable = wanted.stream().filter(one -> permissions.mayRead(one.key())).toList();
    ApplicationKeys target;
    try {
      target = targetOf(request);
    } catch (StoreException invalid) {
      preview.add(Kind.OTHER, request.target(), invalid);
      return readable;
    }
    List<Change> changes =
        againstPresent(reader, readable, new LayerOrder(reader, permissions, target), preview);
    if (changes.isEmpty() && readable.size() == wanted.size()) {
      preview.add(Finding.refusal(Kind.OTHER, "", NOTHING_TO_CHANGE));
    }
    Draft draft = draft(permissions, request, changes, 0, layers(target, changes, preview));
    Optional<Rollout> old =
        namesake(reader, permissions, Rollout.of(request.name(), target, draft), false)
            .map(Stored::rollout)
            .filter(
                one ->
                    permissions.maySee(one)
                        || (!changes.isEmpty() && permissions.mayChange(changes)));
    try {
      old.ifPresent(one -> checkReplaceable(reader, permissions, request, one));
    } catch (StoreException refusal) {
      preview.add(
          refusal.error() == EtcdError.PERMISSION_DENIED
              ? Finding.refusal(
                  Kind.PERMISSION, target.target(), "you may not replace the draft of that name")
              : Finding.refusal(Kind.DRAFT_NAME, target.target(), refusal));
    }
    return changes;
  }

  private Draft draft(
      Permissions permissions,
      NewDraft request,
      List<Change> changes,
      int parts,
      List<String> layers) {
    return new Draft(
        steps.newId(),
        request.message(),
        permissions.user(),
        permissions.identity().subject(),
        steps.nowMillis(),
        changes.size(),
        changes.stream().mapToLong(Change::sizeBytes).sum(),
        parts,
        layers,
        List.of(),
        "",
        List.of(),
        Signature.NONE,
        Rejection.NONE,
        request.deadline(),
        List.of());
  }

  /**
   * Returns the existing rollout with the same name and target that a new draft would replace. A
   * rollout that changes exactly the same layers is preferred.
   *
   * <p>If there is none and {@code exactly} is false, it looks for rollouts that affect some of the
   * same profiles and whose layers the caller may write. It returns one only if it is the only
   * match.
   */
  private Optional<Stored> namesake(
      RolloutReader reader, Permissions permissions, Rollout added, boolean exactly) {
    List<Stored> named =
        steps.index().named(reader, added.name()).stream()
            .filter(one -> one.target().equals(added.target()))
            .flatMap(one -> reader.find(one.name()).stream())
            .toList();
    List<Stored> overlapping =
        named.stream()
            .filter(
                one ->
                    one.rollout().meets(added.draft().layers())
                        && permissions.mayWriteLayers(one.rollout()))
            .toList();
    return named.stream()
        .filter(one -> one.rollout().scope().equals(added.scope()))
        .findFirst()
        .or(
            () ->
                overlapping.stream()
                    .findFirst()
                    .filter(one -> !exactly && overlapping.size() == 1));
  }

  /**
   * Adds a new draft's record to the transaction. Its key is the draft's name if that is free,
   * because members of earlier releases look only there. Otherwise a digest of its layers is
   * appended.
   */
  private static Rollout store(
      RolloutReader reader, Transaction transaction, Rollout plain, Optional<Stored> replaced) {
    Key plainKey = RolloutKeys.record(plain.name());
    String scoped = plain.name() + RolloutKeys.SCOPE_MARK + plain.scope();
    String former = replaced.map(old -> old.rollout().name()).orElse("");
    String name =
        reader.modRevision(plainKey) == 0 || former.equals(plain.name()) ? plain.name() : scoped;
    Rollout rollout =
        Rollout.of(name, plain.place(), plain.draft()).at(plain.run(), plain.updatedMillis());
    transaction.unlessChanged(plainKey).unlessChanged(RolloutKeys.record(scoped));
    if (former.equals(name)) {
      Stored old = replaced.orElseThrow();
      transaction.deleteData(old.rollout().draft()).store(rollout, old.modRevision());
    } else {
      replaced.map(Summary::of).ifPresent(transaction::deleteWhole);
      transaction.store(rollout, 0);
    }
    return rollout;
  }

  /**
   * Returns the rollout records that count against the same retention limits as a new one. Normally
   * these are the records that change the same layers.
   *
   * <p>Within a tenant, they are all of the tenant's records. Drafts do not count against a
   * tenant's storage quota, so it could otherwise store unlimited drafts by using new layers.
   */
  private Stream<Summary> sharingLimits(
      RolloutReader reader, Permissions permissions, Rollout added) {
    String scope = added.scope();
    return permissions
        .auth()
        .tenants()
        .ownerOf(KeyRange.prefix(added.target()))
        .map(tenant -> steps.index().under(reader, tenant.prefix().toString()))
        .orElseGet(
            () ->
                steps.index().of(reader, added.target()).filter(one -> one.scope().equals(scope)));
  }

  private static void checkTexts(NewDraft request, Refusals refusals) {
    if (!NAME.matcher(request.name()).matches()) {
      refusals.add(
          Kind.DRAFT_NAME,
          "",
          StepRunner.invalid(
              "a name has up to 100 ASCII letters, digits, dots, hyphens and underscores, and starts"
                  + " with a letter or digit"));
    }
    if (request.message().length() > MESSAGE_CHARS_MAX) {
      refusals.add(Kind.OTHER, "", StepRunner.invalid("a message can have up to 1,000 characters"));
    }
  }

  private static ApplicationKeys targetOf(NewDraft request) {
    ApplicationKeys target = RolloutKeys.parseTarget(request.target());
    if (Layer.hasProfile(target.application())) {
      throw StepRunner.invalid("the target is an application's prefix, without a profile");
    }
    return target;
  }

  /**
   * Returns the wanted changes in key order, each with the key's current value as its {@code
   * before}. Changes that have no effect are left out.
   */
  static List<Change> againstPresent(
      RolloutReader reader, List<Change> wanted, LayerOrder order, Refusals refusals) {
    Set<Key> overtaking = order.overtaking(wanted);
    List<Change> changes = new ArrayList<>();
    List<Key> conflicts = new ArrayList<>();
    long bytes = 0;
    for (Change change : wanted) {
      RolloutReader.Held held = reader.held(change.key());
      long present = held.present().modRevision();
      boolean conflict = change.modRevision().orElse(present) != present;
      if (conflict) {
        conflicts.add(change.key());
      }
      if (conflict || !held.value().equals(change.after()) || overtaking.contains(change.key())) {
        changes.add(new Change(change.key(), held.value(), change.after(), OptionalLong.empty()));
        int replaced = held.value().map(value -> value.bytes().length()).orElse(0);
        WorkMeter.hold(replaced);
        bytes += replaced;
      }
      if (bytes > Change.BYTES_MAX) {
        refusals.add(
            Kind.SIZE,
            "",
            StepRunner.invalid("the values that it replaces exceed 8 MiB; split the changes"));
        break;
      }
    }
    if (!conflicts.isEmpty()) {
      StoreException modified =
          new StoreException(
              EtcdError.DRAFT_CONFLICT,
              "another client modified " + Texts.keys(conflicts) + "; review the values and retry");
      conflicts.forEach(key -> refusals.add(conflict(key), modified));
    }
    changes.sort(Comparator.comparing(Change::key));
    return changes;
  }

  static Finding conflict(Key key) {
    return Finding.refusal(Kind.CONFLICT, key.toString(), "another client has modified this key");
  }

  static List<String> layers(ApplicationKeys target, List<Change> changes, Refusals refusals) {
    Set<String> layers = new LinkedHashSet<>();
    for (Change change : changes) {
      String key = change.key().toString();
      target
          .ownLayerOf(key)
          .ifPresentOrElse(
              layers::add,
              () ->
                  refusals.add(
                      Kind.OTHER,
                      key,
                      StepRunner.invalid(
                          Texts.shortened(key)
                              + " is not a key under "
                              + Texts.shortened(target.target())
                              + " or its profiles")));
    }
    if (layers.size() > LAYERS_MAX
        || layers.stream().anyMatch(layer -> layer.length() > MESSAGE_CHARS_MAX)) {
      refusals.add(
          Kind.SIZE,
          "",
          StepRunner.invalid("a draft can change up to 32 layers, of up to 1,000 characters each"));
    }
    return List.copyOf(layers);
  }

  private void checkReplaceable(
      RolloutReader reader, Permissions permissions, NewDraft request, Rollout old) {
    if (!request.replace()) {
      throw new StoreException(
          EtcdError.ROLLOUT_STATE,
          "the name " + old.title() + " is in use; choose another one, or replace it");
    }
    permissions.checkMayChange(reader, old);
    new TemporaryChanges(steps, reader).requireRestored(old);
    if (old.state() == Rollout.State.ACTIVE) {
      throw StepRunner.wrongState(old, "abort it first");
    }
  }

  /**
   * Creates the draft that reverts a rollout. It is a draft like any other, so that it cannot be
   * used to avoid an approval.
   */
  StepRunner.Attempt<Status> createInverse(
      RolloutReader reader, Requester who, String name, boolean force, RevertRestarts restarts) {
    Permissions permissions = steps.permissions(who.caller());
    Rollout done =
        steps
            .lookup(reader, permissions)
            .find(new Name(name, ""), one -> one.state() == Rollout.State.COMPLETED)
            .rollout();
    if (done.state() != Rollout.State.COMPLETED) {
      throw StepRunner.wrongState(done, "only a completed rollout can be reverted");
    }
    if (done.isRestartOnly()) {
      throw StepRunner.wrongState(done, "it has changed no key, so there is nothing to revert");
    }
    List<Change> inverse = reader.changes(done.draft()).stream().map(Change::inverse).toList();
    permissions.checkChanges(inverse);
    List<Key> conflicts =
        inverse.stream()
            .filter(one -> reader.conflicts(one) && reader.conflicts(one.inverse()))
            .map(Change::key)
            .toList();
    LayerOrder.Revert revert =
        new LayerOrder(reader, permissions, done.place())
            .revert(done, inverse, steps.member().store());
    List<String> objections = new ArrayList<>(revert.objections());
    if (!conflicts.isEmpty()) {
      objections.add(
          0,
          Texts.keys(conflicts) + " changed after the rollout; force the revert to overwrite that");
    }
    if (!force && !objections.isEmpty()) {
      throw new StoreException(EtcdError.DRAFT_CONFLICT, String.join(". Also, ", objections));
    }
    String undo = Reverts.nameFor(done);
    String message = Reverts.messageFor(done);
    boolean taken =
        namesake(reader, permissions, Rollout.of(undo, done.place(), done.draft()), true)
            .filter(other -> !other.rollout().draft().message().equals(message))
            .isPresent();
    if (taken || undo.length() > NAME_CHARS_MAX) {
      undo = Reverts.otherNameFor(done);
    }
    boolean needed = restarts == RevertRestarts.ALWAYS || done.run().options().restart();
    boolean restart = restarts != RevertRestarts.NEVER;
    Run.Options options =
        needed ? new Restarting(steps, reader).restartingAfter(done) : Run.Options.NONE;
    if (restart && needed && !options.restart()) {
      who.notes()
          .accept("accepted, but a revert restarts instances only once all members are upgraded");
    }
    return create(
        reader,
        who,
        new NewDraft(undo, done.target(), message, true),
        revert.changes(),
        Optional.of(restart ? options : options.with(Run.Exits.NONE)));
  }

  StepRunner.Attempt<Status> approve(RolloutReader reader, Requester who, Name name) {
    Permissions permissions = steps.permissions(who.caller());
    Signature signature = Signature.of(permissions.auth(), who.caller());
    return review(
        reader,
        permissions,
        name,
        (draft, approval) -> draft.approvedBy(permissions.user(), approval.roles(), signature));
  }

  StepRunner.Attempt<Status> reject(RolloutReader reader, Requester who, Name name, String why) {
    if (why.isBlank() || why.length() > MESSAGE_CHARS_MAX) {
      throw StepRunner.invalid("a rejection needs a message of up to 1,000 characters");
    }
    Permissions permissions = steps.permissions(who.caller());
    Rejection rejection = new Rejection(permissions.user(), why, steps.nowMillis());
    return review(reader, permissions, name, (draft, approval) -> draft.rejected(rejection));
  }

  private StepRunner.Attempt<Status> review(
      RolloutReader reader,
      Permissions permissions,
      Name name,
      BiFunction<Draft, Approval, Draft> verdict) {
    Stored stored = steps.lookup(reader, permissions).find(name, Rollout::canStart);
    Rollout rollout = stored.rollout();
    if (!rollout.canStart()) {
      throw StepRunner.wrongState(rollout, "only a draft can be approved or rejected");
    }
    List<Change> changes = reader.changes(rollout.draft());
    if (permissions.user().isEmpty()) {
      permissions.checkChanges(changes);
    }
    Approval approval = steps.approval(reader, changes);
    Optional<String> objection = approval.objection(permissions, rollout);
    if (objection.isPresent()) {
      throw new StoreException(EtcdError.APPROVAL_DENIED, objection.get());
    }
    Rollout reviewed = rollout.with(verdict.apply(rollout.draft(), approval));
    boolean rejected = reviewed.draft().isRejected();
    String id = approval.effects().reviewId(rollout, approval, permissions);
    Transaction transaction = new Transaction(reader).store(reviewed, stored.modRevision());
    if (!rejected) {
      requireReviewed(name, rollout, id, approval, permissions);
      recordEffect(
          RolloutKeys.approvedEffect(rollout.draft().id()), rollout, approval, transaction);
    }
    return steps.write(
        permissions.elevated(false),
        transaction,
        new Status(permissions.shown(reviewed), id, rejected, rejected));
  }

  /**
   * Refuses an approval if the draft's property changes differ from the reviewed ones, or if the
   * approver's own writes may have altered them. An approver who could shape the result would
   * bypass the review by a second person.
   */
  private static void requireReviewed(
      Name name, Rollout draft, String currentId, Approval approval, Permissions approver) {
    if (!name.reviewedId(draft).map(currentId::equals).orElse(true)) {
      throw new StoreException(
          EtcdError.ROLLOUT_STATE,
          "other changes have altered what "
              + draft.title()
              + " does; review it again, which gives you a new ID");
    }
    if (!currentId.equals(draft.draft().id())
        && approval.effects().hasWrittenSince(draft, approver.user())) {
      throw new StoreException(
          EtcdError.APPROVAL_DENIED,
          "the effect of "
              + draft.title()
              + " has changed since it was created, and you have written its base or shared layer"
              + " meanwhile; ask another approver, or have its author create it again");
    }
  }

  /**
   * Deletes a draft or an ended rollout. A pending deadline prevents that, unless {@code
   * valuesDeleted} says that the application's values are gone, so that there is nothing to
   * restore.
   */
  StepRunner.Attempt<Status> delete(
      RolloutReader reader, Requester who, Name name, boolean valuesDeleted) {
    Permissions permissions = steps.permissions(who.caller());
    Stored stored = steps.lookup(reader, permissions).find(name, any -> true);
    permissions.checkMayChange(reader, stored.rollout());
    if (!valuesDeleted) {
      new TemporaryChanges(steps, reader).requireRestored(stored.rollout());
    }
    if (stored.rollout().state() == Rollout.State.ACTIVE) {
      throw StepRunner.wrongState(stored.rollout(), "abort it first");
    }
    AutomaticRestarts.requireEnded(stored.rollout());
    return steps.write(
        permissions.elevated(false),
        new Transaction(reader).deleteWhole(Summary.of(stored)),
        Status.of(permissions.shown(stored.rollout())));
  }
}
