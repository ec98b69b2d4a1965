package io.holdfast.driver.internal.wire;

import java.util.Optional;

/**
 * Puts events together to whole revisions.
 *
 * <p>A server cuts a large response into fragments anywhere, also inside a revision. Events of the
 * last revision in a fragment are therefore held back until it is certain that there are no more of
 * them. Not thread-safe.
 */
public final class EventAssembler {
  /** What waits for its rest; null between whole revisions, which is nearly always. */
  private Changes held;

  /**
   * Takes the events of one message.
   *
   * @param moreFragments whether the next message continues this one
   * @return what is complete now, if anything is
   */
  public Optional<Changes> add(Changes arrived, boolean moreFragments) {
    Changes all = held == null ? arrived : held.and(arrived);
    int complete = all.size();
    if (moreFragments && complete > 0) {
      long open = all.revision(complete - 1);
      while (complete > 0 && all.revision(complete - 1) == open) {
        complete--;
      }
    }
    held = complete == all.size() ? null : all.part(complete, all.size());
    return complete == 0 ? Optional.empty() : Optional.of(all.part(0, complete));
  }

  /** Drops what is incomplete: the stream ended, and its rest comes again on the next one. */
  public void reset() {
    held = null;
  }
}
