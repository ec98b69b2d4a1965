package io.holdfast.server.configuration.change.usecase;

import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.Layer;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.apply.Command;
import io.holdfast.server.configuration.change.Change;
import io.holdfast.server.configuration.change.ChangeCodec;
import io.holdfast.server.configuration.change.Draft;
import io.holdfast.server.configuration.change.Event;
import io.holdfast.server.configuration.change.Link;
import io.holdfast.server.configuration.change.Purpose;
import io.holdfast.server.configuration.change.Retention;
import io.holdfast.server.configuration.change.Rollout;
import io.holdfast.server.configuration.change.RolloutKeys;
import io.holdfast.server.configuration.change.RolloutReader;
import io.holdfast.server.configuration.change.RolloutReader.Stored;
import io.holdfast.server.configuration.change.Summary;
import io.holdfast.server.configuration.change.Texts;
import io.holdfast.server.configuration.change.Transaction;
import io.holdfast.server.configuration.change.machine.Run;
import io.holdfast.server.configuration.change.usecase.RolloutUseCases.Name;
import io.holdfast.server.configuration.change.usecase.RolloutUseCases.NewDraft;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.member.replica.WritePreview;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.service.Exemption;
import io.holdfast.server.service.Refusals;
import io.holdfast.server.service.Requester;
import io.holdfast.server.service.WriteFinding;
import io.holdfast.server.service.WriteFinding.Kind;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Creates and deletes drafts. */
record Drafts(StepRunner steps, RolloutReader reader) {
  static final int NAME_CHARS_MAX = 100;
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,99}");
  static final int MESSAGE_CHARS_MAX = 1_000;
  private static final int LAYERS_MAX = 32;
  private static final String NOTHING_TO_CHANGE =
      "nothing to change: the keys already have these values";

  StepRunner.Attempt<Status> create(Requester who, NewDraft request, List<Change> wanted) {
    return create(who, request, wanted, Purpose.KEYS, Run.Options.NONE);
  }

  /**
   * Creates a draft of any kind. Unless it is a plain one, a repeated request keeps the draft of
   * the earlier request, and with it the approval.
   *
   * @param options the restart options with which a revert will be published
   */
  StepRunner.Attempt<Status> create(
      Requester who, NewDraft request, List<Change> wanted, Purpose purpose, Run.Options options) {
    Permissions permissions = steps.permissions(who.caller());
    checkTexts(request, Refusals.THROWN);
    ApplicationKeys target = targetOf(request);
    permissions.checkChanges(wanted);
    List<Change> changes = effective(permissions, target, wanted, purpose);
    WorkMeter.hold(changes.stream().mapToLong(Change::sizeBytes).sum());
    List<byte[]> parts = ChangeCodec.encodeInParts(changes);
    List<String> layers =
        purpose.kind() == Purpose.Kind.SHARED_LAYERS
            ? List.of(target.target())
            : layers(target, changes, Refusals.THROWN);
    Draft draft = draft(permissions, request, purpose, changes, parts.size(), layers);
    Rollout plain =
        WideDrafts.withReach(reader, who, Rollout.of(request.name(), target, draft), changes);
    new TemporaryChanges(steps, reader).admit(plain, changes);
    boolean derived = !purpose.equals(Purpose.KEYS);
    Optional<Stored> replaced = namesake(permissions, plain, derived);
    replaced.ifPresent(old -> checkReplaceable(permissions, request, old.rollout()));
    Approval approval = steps.approval(reader, changes);
    Optional<Rollout> earlier =
        replaced.map(Stored::rollout).filter(old -> derived && old.state() == Rollout.State.DRAFT);
    if (!who.has(Exemption.EMERGENCY)
        && earlier.filter(old -> isSame(old, draft, approval, options)).isPresent()) {
      approval.whyInvalid(permissions.auth(), earlier.get()).ifPresent(who.notes());
      return steps.nothing(reader, Status.of(permissions, earlier.get(), approval));
    }
    earlier
        .flatMap(old -> old.timeline().last(Event.Kind.APPROVED, Event.Kind.REJECTED))
        .ifPresent(
            review ->
                who.notes()
                    .accept(
                        "this replaces the earlier draft, which was "
                            + Texts.shortened(review.describe())));
    if (plain.is(Purpose.Kind.SHARED_LAYERS) && approval.rules().isEmpty()) {
      // It is published at once, and a refusal of that must leave no draft behind.
      new Publication(steps, reader).writes(who, plain, changes);
    }
    Transaction transaction = new Transaction(reader).storeParts(draft.id(), parts);
    if (!request.note().isEmpty()) {
      transaction.put(Command.Put.of(RolloutKeys.note(draft.id()), Key.of(request.note()).bytes()));
    }
    Rollout rollout =
        store(
            transaction,
            plain.at(Run.of("", List.of(), 0, options), plain.updatedMillis()),
            replaced);
    Set<String> rewritten = new HashSet<>(Set.of(rollout.name()));
    replaced.ifPresent(old -> rewritten.add(old.rollout().name()));
    replaced.ifPresent(old -> new Restarting(steps, reader).detach(old.rollout(), transaction));
    expire(permissions, rollout, rewritten, transaction);
    if (!approval.rules().isEmpty()) {
      awaitApproval(who, rollout, approval, transaction);
    }
    StepRunner.Attempt<Status> step =
        steps.write(
            permissions.elevated(who, false),
            transaction,
            Status.of(permissions, rollout, approval));
    return steps.ifValid(who, reader, Publication.ofValues(rollout, changes), step);
  }

  private List<Change> effective(
      Permissions permissions, ApplicationKeys target, List<Change> wanted, Purpose purpose) {
    List<Change> changes =
        purpose.kind() == Purpose.Kind.KEEP
            ? wanted
            : againstPresent(
                reader, wanted, new LayerOrder(reader, permissions, target), Refusals.THROWN);
    if (changes.isEmpty()) {
      throw Change.invalid(NOTHING_TO_CHANGE);
    }
    return changes;
  }

  /** Whether a draft that needs approval does exactly what a new one would. */
  private boolean isSame(Rollout earlier, Draft added, Approval approval, Run.Options options) {
    return !approval.rules().isEmpty()
        && !earlier.isRejected()
        && earlier.is(added.purpose().kind())
        && earlier.draft().message().equals(added.message())
        && earlier.run().options().equals(options)
        && reader.changes(earlier.draft()).equals(approval.changes())
        && !approval.isOutdated(earlier);
  }

  private void awaitApproval(
      Requester who, Rollout draft, Approval approval, Transaction transaction) {
    String id = draft.draft().id();
    recordEffect(RolloutKeys.createdEffect(id), draft, approval, transaction);
    if ((!draft.draft().purpose().equals(Purpose.KEYS) || draft.draft().deadline().exists())
        && steps.gate().wouldSkip(who, approval)) {
      transaction.put(Command.Put.of(RolloutKeys.emergency(id), new byte[0]));
    } else if (draft.is(Purpose.Kind.KEEP)) {
      Stored temporary = new Publication(steps, reader).originalOf(draft).orElseThrow();
      StepRunner.requireRoomForEvent(temporary.rollout());
      Event asked =
          Event.of(Event.Kind.KEEP_REQUESTED, draft.draft().author(), draft.updatedMillis(), "");
      transaction.store(
          temporary.rollout().with(asked.about(Link.to(draft))), temporary.modRevision());
    }
    if (draft.isWide() && approval.roles().size() > 1) {
      who.notes()
          .accept(
              "accepted, but only root, or a user with all of the roles "
                  + Texts.keys(approval.roles())
                  + ", can approve it; create one draft for each application instead");
    }
  }

  /**
   * Adds to the transaction the deletion of old, ended rollouts, so that storing the rollout {@code
   * added} stays within the retention limits.
   *
   * @param rewritten the names of records that the transaction already writes, which are left alone
   */
  void expire(
      Permissions permissions, Rollout added, Set<String> rewritten, Transaction transaction) {
    List<Summary> others =
        sharingLimits(permissions, added)
            .filter(one -> !rewritten.contains(one.name()))
            .sorted(Summary.NEWEST_FIRST)
            .toList();
    Retention.expired(added, others).forEach(transaction::deleteWhole);
  }

  static void recordEffect(Key key, Rollout rollout, Approval approval, Transaction transaction) {
    transaction.put(Command.Put.of(key, approval.effects().record(rollout, approval)));
  }

  /**
   * Runs the checks of {@link #create} for a preview, on the keys that the caller may read. Returns
   * the changes that the draft would have.
   */
  List<Change> preview(
      Permissions permissions, NewDraft request, List<Change> wanted, WritePreview preview) {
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
      preview.add(WriteFinding.refusal(Kind.OTHER, "", NOTHING_TO_CHANGE));
    }
    Draft draft =
        draft(permissions, request, Purpose.KEYS, changes, 0, layers(target, changes, preview));
    Optional<Rollout> old =
        namesake(permissions, Rollout.of(request.name(), target, draft), false)
            .map(Stored::rollout)
            .filter(
                one ->
                    permissions.maySee(one)
                        || (!changes.isEmpty() && permissions.mayChange(changes)));
    try {
      old.ifPresent(one -> checkReplaceable(permissions, request, one));
    } catch (StoreException refusal) {
      preview.add(
          refusal.error() == EtcdError.PERMISSION_DENIED
              ? WriteFinding.refusal(
                  Kind.PERMISSION, target.target(), "you may not replace the draft of that name")
              : WriteFinding.refusal(Kind.DRAFT_NAME, target.target(), refusal));
    }
    return changes;
  }

  private Draft draft(
      Permissions permissions,
      NewDraft request,
      Purpose purpose,
      List<Change> changes,
      int parts,
      List<String> layers) {
    return Draft.of(
            steps.newId(),
            purpose,
            request.message(),
            permissions.identity(),
            steps.nowMillis(),
            changes,
            parts,
            layers)
        .with(request.deadline());
  }

  /**
   * Returns the existing rollout with the same name and target that a new draft would replace. A
   * rollout that changes exactly the same layers is preferred.
   *
   * <p>If there is none and {@code exactly} is false, it looks for rollouts that affect some of the
   * same profiles and whose layers the caller may write. It returns one only if it is the only
   * match.
   */
  Optional<Stored> namesake(Permissions permissions, Rollout added, boolean exactly) {
    List<Stored> named =
        steps.index().named(reader, added.name()).stream()
            .filter(one -> one.target().equals(added.target()))
            .flatMap(reader::recordOf)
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
  private Rollout store(Transaction transaction, Rollout plain, Optional<Stored> replaced) {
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
  private Stream<Summary> sharingLimits(Permissions permissions, Rollout added) {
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
          Change.invalid(
              "a name has up to 100 ASCII letters, digits, dots, hyphens and underscores, and starts"
                  + " with a letter or digit"));
    }
    if (request.message().length() > MESSAGE_CHARS_MAX) {
      refusals.add(Kind.OTHER, "", Change.invalid("a message can have up to 1,000 characters"));
    }
  }

  private static ApplicationKeys targetOf(NewDraft request) {
    ApplicationKeys target = RolloutKeys.parseTarget(request.target());
    if (Layer.hasProfile(target.application())) {
      throw Change.invalid("the target is an application's prefix, without a profile");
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
        changes.add(change.replacing(held.value()));
        int replaced = held.value().map(value -> value.bytes().length()).orElse(0);
        WorkMeter.hold(replaced);
        bytes += replaced;
      }
      if (bytes > Change.BYTES_MAX) {
        refusals.add(
            Kind.SIZE,
            "",
            Change.invalid("the values that it replaces exceed 8 MiB; split the changes"));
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

  static WriteFinding conflict(Key key) {
    return WriteFinding.refusal(
        Kind.CONFLICT, key.toString(), "another client has modified this key");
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
                      Change.invalid(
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
          Change.invalid("a draft can change up to 32 layers, of up to 1,000 characters each"));
    }
    return List.copyOf(layers);
  }

  private void checkReplaceable(Permissions permissions, NewDraft request, Rollout old) {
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
   * Deletes a draft or an ended rollout. A pending deadline prevents that, unless {@code
   * valuesDeleted} says that the application's values are gone, so that there is nothing to
   * restore.
   */
  StepRunner.Attempt<Status> delete(Requester who, Name name, boolean valuesDeleted) {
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
