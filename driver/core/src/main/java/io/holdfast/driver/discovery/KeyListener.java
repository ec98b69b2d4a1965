package io.holdfast.driver.discovery;

import io.holdfast.driver.WatchBatch;
import io.holdfast.driver.WatchEvent;
import io.holdfast.driver.WatchListener;
import io.holdfast.driver.WatchResync;
import java.util.Optional;

/** Forwards the watch events of an instance's key to its registration. */
final class KeyListener implements WatchListener {
  private final LeasedRegistration registration;

  KeyListener(LeasedRegistration registration) {
    this.registration = registration;
  }

  @Override
  public void onEvents(WatchBatch batch) {
    for (WatchEvent event : batch.events()) {
      if (event.type() == WatchEvent.Type.DELETE) {
        registration.keyMissing(event.keyValue().modRevision());
      } else {
        registration.keySeen(event.keyValue());
      }
    }
  }

  @Override
  public void onResync(WatchResync resync) {
    if (resync.storeReplaced()) {
      registration.storeReplaced();
    }
    if (resync.keyValues().isEmpty()) {
      registration.keyMissing(resync.revision());
    } else {
      registration.keySeen(resync.keyValues().get(0));
    }
  }

  @Override
  public void onClosed(Optional<Throwable> cause) {
    registration.unwatched(cause);
  }
}
