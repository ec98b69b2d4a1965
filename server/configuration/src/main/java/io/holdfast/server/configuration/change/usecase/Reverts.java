package io.holdfast.server.rollout.usecase;

import io.holdfast.server.rollout.Draft;
import io.holdfast.server.rollout.Rollout;
import io.holdfast.server.rollout.RolloutReader;
import io.holdfast.server.rollout.RolloutReader.Stored;
import io.holdfast.server.rollout.Texts;
import io.holdfast.server.rollout.machine.Run;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Names the revert of a rollout, and finds it again. Only its name and its message link a revert to
 * the rollout that it undoes.
 */
final class Reverts {
  private Reverts() {}

  static String nameFor(Rollout done) {
    return "revert-" + done.title();
  }

  /**
   * Returns the fallback name for the draft that reverts a rollout, for when the usual {@code
   * revert-NAME} is already in use or too long. It is the usual name, truncated if necessary,
   * followed by a hash of it.
   */
  static String otherNameFor(Rollout done) {
    String name = nameFor(done);
    String end = "-" + Texts.digest(name);
    return name.substring(0, Math.min(name.length(), Drafts.NAME_CHARS_MAX - end.length())) + end;
  }

  static String messageFor(Rollout done) {
    return "Revert " + done.title();
  }

  /**
   * Returns the revert that has undone a rollout. Returns empty if there is none, or if any key has
   * the value from that rollout again.
   */
  static Optional<Rollout> inEffect(RecordIndex index, RolloutReader reader, Rollout done) {
    if (done.state() != Rollout.State.COMPLETED) {
      return Optional.empty();
    }
    long published = reader.publicationOf(done.draft().id());
    return Stream.of(nameFor(done), otherNameFor(done))
        .flatMap(name -> index.named(reader, name).stream())
        .filter(one -> one.scope().equals(done.scope()))
        .filter(one -> reader.publicationOf(one.draftId()) > published)
        .flatMap(one -> reader.find(one.name()).stream())
        .map(Stored::rollout)
        .filter(one -> one.draft().message().equals(messageFor(done)))
        .findFirst()
        .filter(any -> hasNoValueOf(reader, done));
  }

  /**
   * Returns whether a repeated request to revert a rollout can keep the draft of the earlier
   * request, and with it the draft's ID and approval. The draft must need approval, and do exactly
   * what a new one would.
   *
   * @param approval the changes that a new draft would have, and the approval rules that cover them
   * @param options the restart options that a new draft would have
   */
  static boolean canReuse(
      RolloutReader reader, Rollout earlier, Approval approval, Run.Options options) {
    return !approval.rules().isEmpty()
        && earlier.state() == Rollout.State.DRAFT
        && !earlier.draft().isRejected()
        && !earlier.draft().deadline().exists()
        && earlier.run().options().equals(options)
        && reader.changes(earlier.draft()).equals(approval.changes())
        && !approval.isOutdated(earlier);
  }

  /**
   * Returns the warning that a new revert draft discards the rejection or approval of the earlier
   * one. Returns empty if nobody has reviewed the earlier draft, or if it was published.
   */
  static Optional<String> noteOnReplacing(Rollout earlier) {
    Draft draft = earlier.draft();
    if (earlier.state() != Rollout.State.DRAFT) {
      return Optional.empty();
    }
    if (draft.isRejected()) {
      return Optional.of(
          "this revert replaces the draft that "
              + Texts.shortened(draft.rejection().user())
              + " rejected: "
              + Texts.shortened(draft.rejection().message()));
    }
    return Optional.of(draft.approver())
        .filter(approver -> !approver.isEmpty())
        .map(
            approver ->
                "this revert replaces the earlier draft, so the approval by "
                    + Texts.shortened(approver)
                    + " has ended");
  }

  private static boolean hasNoValueOf(RolloutReader reader, Rollout done) {
    return reader.changes(done.draft()).stream()
        .filter(change -> !change.before().equals(change.after()))
        .allMatch(change -> reader.conflicts(change.inverse()));
  }
}
