package io.holdfast.server.rollout.usecase;

import io.holdfast.server.rollout.Rollout;
import io.holdfast.server.rollout.RolloutReader;
import io.holdfast.server.rollout.RolloutReader.Stored;
import io.holdfast.server.rollout.Texts;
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

  private static boolean hasNoValueOf(RolloutReader reader, Rollout done) {
    return reader.changes(done.draft()).stream()
        .filter(change -> !change.before().equals(change.after()))
        .allMatch(change -> reader.conflicts(change.inverse()));
  }
}
