package io.holdfast.server.property;

/** Thrown if no writes to the layer can make an edit. The message is a sentence with the remedy. */
public final class RefusedUpdate extends RuntimeException {
  private static final long serialVersionUID = 1;

  /** Why the edit is refused. */
  public enum Reason {
    UNREADABLE_SOURCE,
    STILL_SET,
    CONTRADICTORY
  }

  private final Reason reason;
  private final String title;

  RefusedUpdate(Reason reason, String title, String detail) {
    super(detail, null, false, false);
    this.reason = reason;
    this.title = title;
  }

  public Reason reason() {
    return reason;
  }

  public String title() {
    return title;
  }
}
