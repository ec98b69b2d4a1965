package io.holdfast.formats.rollout;

/**
 * Decides whether an application instance obeys the leader's request to exit for a restart. The
 * instance answers each readiness check with a random token, the consent, which the exit request
 * must quote. The token expires, and a reconnect invalidates it, so a request that is late,
 * repeated or restored from a backup has no effect. Thread-safe.
 */
public final class RestartConsent {
  /**
   * How long after a readiness check an instance still accepts a request to exit. It also limits
   * how old the other instances' readiness results can be when it exits.
   */
  public static final long VALID_MILLIS = 30_000;

  /**
   * An instance's answer to a readiness check, as it appears in its status report. {@code consent}
   * is the token that a request to exit must quote.
   */
  public record Answer(String run, int check, boolean ready, String consent) {
    public static final Answer NONE = new Answer("", 0, false, "");
  }

  private Answer answer = Answer.NONE;
  private long askedMillis;
  private boolean exiting;

  public synchronized Answer answer() {
    return answer;
  }

  /**
   * Records this instance's answer to the leader's readiness check, unless the instance is already
   * exiting.
   *
   * @param ready whether the instance is ready to serve requests
   * @param random a random number. It becomes the token in the answer, which the leader must send
   *     back when it asks the instance to exit
   * @param arrivedMillis when the check arrived, on a monotonic clock
   */
  public synchronized void checked(
      RestartRequest request, boolean ready, long random, long arrivedMillis) {
    if (!exiting) {
      answer = new Answer(request.run(), request.check(), ready, Long.toHexString(random));
      askedMillis = arrivedMillis;
    }
  }

  /**
   * Invalidates the token that an exit request must quote, unless the instance is already exiting.
   * The leader learns this from the instance's next status report.
   */
  public synchronized void withdraw() {
    if (!exiting) {
      answer = Answer.NONE;
    }
  }

  /**
   * Returns whether this application instance should exit for a restart, as the leader requests. It
   * returns true at most once, and only if the request has the unexpired token from the instance's
   * last readiness check. An instance that was not ready at that check but is ready now declines,
   * because it may be the only ready instance.
   *
   * @param ready whether the instance is ready to serve requests now
   */
  public synchronized boolean accepts(RestartRequest exit, boolean ready, long nowMillis) {
    boolean accepted =
        !exiting
            && exit.isExit()
            && exit.consent().equals(answer.consent())
            && nowMillis - askedMillis < VALID_MILLIS
            && (answer.ready() || !ready);
    exiting |= accepted;
    withdraw();
    return accepted;
  }
}
