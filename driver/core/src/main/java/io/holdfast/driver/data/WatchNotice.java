package io.holdfast.driver.data;

import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.WatchBatch;
import io.holdfast.driver.WatchResync;
import java.util.Objects;

/** A watch notification, equivalent to one call of a {@link io.holdfast.driver.WatchListener}. */
public sealed interface WatchNotice {
  /**
   * Keys have changed.
   *
   * @param batch the changes
   */
  record Events(WatchBatch batch) implements WatchNotice {
    /** Rejects null arguments. */
    public Events {
      Objects.requireNonNull(batch, "batch");
    }
  }

  /**
   * A notification with the whole state of the range, sent instead of individual events.
   *
   * @param resync the state
   */
  record Resync(WatchResync resync) implements WatchNotice {
    /** Rejects null arguments. */
    public Resync {
      Objects.requireNonNull(resync, "resync");
    }
  }

  /**
   * Every event up to and including a revision has been delivered.
   *
   * @param revision the revision
   */
  record Progress(long revision) implements WatchNotice {}

  /**
   * The watch is established, initially or after an interruption.
   *
   * @param endpoint the member's address, as {@code host:port}
   */
  record Connected(String endpoint) implements WatchNotice {
    /** Rejects null arguments. */
    public Connected {
      Objects.requireNonNull(endpoint, "endpoint");
    }
  }

  /**
   * The watch was interrupted or could not be established, and is being resumed.
   *
   * @param cause the reason
   */
  record Disconnected(HoldfastException cause) implements WatchNotice {
    /** Rejects null arguments. */
    public Disconnected {
      Objects.requireNonNull(cause, "cause");
    }
  }
}
