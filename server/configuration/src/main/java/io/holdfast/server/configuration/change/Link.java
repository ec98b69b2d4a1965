package io.holdfast.server.configuration.change;

/**
 * A stored reference to another draft or rollout, which may have been deleted since.
 *
 * @param draftId empty in a revert that feature level 11 or lower has stored
 */
public record Link(String title, String draftId) {
  public static final Link NONE = new Link("", "");

  public static Link to(Rollout rollout) {
    return new Link(rollout.title(), rollout.draft().id());
  }

  public boolean exists() {
    return !title.isEmpty();
  }

  /** Returns {@code NAME@ID}, which selects exactly this draft. */
  public String reference() {
    return draftId.isEmpty() ? title : title + "@" + draftId;
  }
}
