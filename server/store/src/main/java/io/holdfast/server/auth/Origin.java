package io.holdfast.server.auth;

/**
 * The origin of a request, which the audit log records beside the user. It never affects
 * authorization.
 *
 * @param address the client's address; empty if it is unknown
 * @param call the method's name, such as {@code KV/Put}
 * @param timeMillis the wall-clock time of the request; 0 if it is unknown
 * @param fence what makes the request's writes fail once it is superseded. It travels here because
 *     every feature passes the origin on, even if it acts with another role. The log does not carry
 *     it
 */
public record Origin(String address, String call, long timeMillis, Fence fence) {
  /** The origin of a request that is not audited. */
  public static final Origin UNKNOWN = new Origin("", "", 0);

  public Origin(String address, String call, long timeMillis) {
    this(address, call, timeMillis, Fence.NONE);
  }

  /** Appends a mark such as {@code +emergency} to the call's name, if the request is audited. */
  public Origin marked(String mark) {
    return isKnown() ? new Origin(address, call + mark, timeMillis, fence) : this;
  }

  public Origin fenced(Fence other) {
    return new Origin(address, call, timeMillis, other);
  }

  /** Whether the request is audited. */
  public boolean isKnown() {
    return timeMillis != 0 || !address.isEmpty() || !call.isEmpty();
  }
}
