package io.holdfast.config.core;

/** Receives configuration changes from a store, and processes them on a thread of its own. */
public interface ChangeListener {
  /** Called on the thread of a store's watch; must not block. */
  void changed(Change change);

  /**
   * Returns whether every change received so far has been applied to the application's fields and
   * beans. The application's observers may still be running.
   */
  boolean hasApplied();

  /**
   * Returns whether every change received so far has been applied, and the application's observers
   * have been notified of it.
   */
  boolean hasTold();
}
