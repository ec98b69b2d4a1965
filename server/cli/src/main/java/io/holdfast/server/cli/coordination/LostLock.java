package io.holdfast.server.cli.coordination;

import io.holdfast.driver.LeaseListener.Reason;

/** Why a lock was lost, for a person. */
final class LostLock {
  private LostLock() {}

  static String why(Reason reason) {
    return "lock lost: "
        + switch (reason) {
          case EXPIRED -> "the lease could not be renewed in time";
          case REVOKED -> "its lease was revoked or its key was deleted";
        };
  }
}
