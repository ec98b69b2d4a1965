package io.holdfast.server.configuration.change.usecase;

import com.google.common.base.Ascii;
import io.holdfast.server.configuration.change.Change;
import io.holdfast.server.configuration.change.Event;
import io.holdfast.server.configuration.change.Link;
import io.holdfast.server.configuration.change.Purpose;
import io.holdfast.server.configuration.change.Rollout;
import io.holdfast.server.configuration.change.RolloutReader;
import io.holdfast.server.configuration.change.Texts;
import io.holdfast.server.configuration.change.machine.Run;
import io.holdfast.server.configuration.change.usecase.RolloutUseCases.Name;
import io.holdfast.server.configuration.change.usecase.RolloutUseCases.NewDraft;
import io.holdfast.server.configuration.change.usecase.RolloutUseCases.RevertRestarts;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.service.Requester;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Creates the revert of a rollout, and finds it again. */
record Reverts(StepRunner steps, RolloutReader reader) {

  /** Creates a draft like any other, so that a revert cannot be used to avoid an approval. */
  StepRunner.Attempt<Status> create(
      Requester who, String name, boolean force, RevertRestarts restarts) {
    Permissions permissions = steps.permissions(who.caller());
    Rollout done =
        steps
            .lookup(reader, permissions)
            .find(new Name(name, ""), one -> one.state() == Rollout.State.COMPLETED)
            .rollout();
    if (done.state() != Rollout.State.COMPLETED) {
      throw StepRunner.wrongState(done, "only a completed rollout can be reverted");
    }
    if (!done.draft().purpose().changesValues()) {
      throw StepRunner.wrongState(done, "it has changed no key, so there is nothing to revert");
    }
    // An instance keeps its list if the key is deleted, so the revert of a first list is an empty
    // one.
    List<Change> inverse =
        reader.changes(done.draft()).stream()
            .map(
                one ->
                    one.formerList()
                        .map(list -> Change.ofList(list).replacing(one.after()))
                        .orElseGet(one::inverse))
            .toList();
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
    Run.Options options =
        restarts == RevertRestarts.ALWAYS || done.run().options().restart()
            ? new Restarting(steps, reader).restartingAfter(done)
            : Run.Options.NONE;
    return new Drafts(steps, reader)
        .create(
            who,
            new NewDraft(nameFor(done, permissions), done.target(), "Revert " + done.title(), true),
            revert.changes(),
            new Purpose(
                done.is(Purpose.Kind.SHARED_LAYERS)
                    ? Purpose.Kind.SHARED_LAYERS
                    : Purpose.Kind.KEYS,
                Link.to(done)),
            restarts == RevertRestarts.NEVER ? options.with(Run.Exits.NONE) : options);
  }

  /** Returns revert-NAME, followed by a digest if that is too long or names another draft. */
  private String nameFor(Rollout done, Permissions permissions) {
    String name = "revert-" + done.title();
    boolean taken =
        new Drafts(steps, reader)
            .namesake(permissions, Rollout.of(name, done.place(), done.draft()), true)
            .map(other -> other.rollout().draft().purpose())
            .filter(other -> !other.reverts() || !other.original().title().equals(done.title()))
            .isPresent();
    String end = "-" + Texts.digest(name);
    return taken || name.length() > Drafts.NAME_CHARS_MAX
        ? Ascii.truncate(name, Drafts.NAME_CHARS_MAX - end.length(), "") + end
        : name;
  }

  /** Returns the name of the revert that has undone a rollout, unless a key has its value again. */
  Optional<String> inEffect(Rollout done) {
    if (done.state() != Rollout.State.COMPLETED) {
      return Optional.empty();
    }
    return done.timeline()
        .last(Event.Kind.REVERTED)
        .map(one -> one.other().title())
        .or(() -> withoutEvent(done))
        .filter(
            any ->
                reader.changes(done.draft()).stream()
                    .filter(change -> !change.before().equals(change.after()))
                    .allMatch(change -> reader.conflicts(change.inverse())));
  }

  /** Finds a revert of feature level 11 or lower, which has only the name of its original. */
  private Optional<String> withoutEvent(Rollout done) {
    Purpose undoing = new Purpose(Purpose.Kind.KEYS, new Link(done.title(), ""));
    return steps
        .index()
        .of(reader, done.target())
        .filter(one -> one.purpose().equals(undoing) && one.scope().equals(done.scope()))
        .filter(
            one -> reader.publicationOf(one.draftId()) > reader.publicationOf(done.draft().id()))
        .flatMap(reader::rolloutOf)
        .map(Rollout::title)
        .findFirst();
  }
}
