package io.holdfast.server.auth;

/**
 * From where something was asked for: what an audit tells beside the user. Nothing is allowed or
 * refused by it.
 *
 * @param address the client's; empty when it is not known
 * @param call the method's name, such as {@code KV/Put}
 * @param timeMillis wall-clock time at which it was asked for; 0 when it is not known
 */
public record Origin(String address, String call, long timeMillis) {
  /** What is not audited. */
  public static final Origin UNKNOWN = new Origin("", "", 0);

  /** Whether this differs from {@link #UNKNOWN}. */
  public boolean isKnown() {
    return timeMillis != 0 || !address.isEmpty() || !call.isEmpty();
  }
}
