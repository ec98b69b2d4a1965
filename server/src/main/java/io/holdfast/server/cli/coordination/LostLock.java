package io.holdfast.server.cli.coordination;

import io.holdfast.driver.LeaseListener.Reason;

/** Why a lock was lost, for a person. */
final class LostLock {
  private LostLock() {}

  static String why(Reason reason) {
    return "the lock is lost: "
        + switch (reason) {
          case EXPIRED -> "the store could not be reached in time";
          case REVOKED -> "somebody has ended its lease or deleted its key";
        };
  }
}
