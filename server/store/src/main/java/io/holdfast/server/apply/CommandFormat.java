package io.holdfast.server.apply;

import io.holdfast.server.auth.Caller;
import io.holdfast.server.undo.Annotation;

/** How commands are written into log entries. Implementations are stateless and thread-safe. */
public interface CommandFormat {
  /**
   * @param requestId identifies the request on the member that proposes it; never 0
   */
  byte[] encode(
      long requestId,
      Caller caller,
      Annotation annotation,
      Precondition precondition,
      Command command);

  /** The same without a precondition. */
  default byte[] encode(long requestId, Caller caller, Annotation annotation, Command command) {
    return encode(requestId, caller, annotation, Precondition.NONE, command);
  }

  /** The same for a command that changes no application. */
  default byte[] encode(long requestId, Caller caller, Command command) {
    return encode(requestId, caller, Annotation.NONE, command);
  }

  /** The same for what the cluster does by itself. */
  default byte[] encode(long requestId, Command command) {
    return encode(requestId, Caller.CLUSTER, command);
  }

  /**
   * On whose behalf an entry is executed, read without decoding the command.
   *
   * @throws io.holdfast.server.error.InvariantViolation when the entry is malformed
   */
  Caller caller(byte[] entry);

  /** When and why an entry was proposed, as far as it says. Throws like {@link #caller}. */
  Annotation annotation(byte[] entry);

  /** Reads only a few bytes of an entry that has none. Throws like {@link #caller}. */
  Precondition precondition(byte[] entry);

  /**
   * The request id of an entry, read without decoding the command.
   *
   * @throws io.holdfast.server.error.InvariantViolation when the entry is malformed
   */
  long requestId(byte[] entry);

  /**
   * @throws io.holdfast.server.error.InvariantViolation when the entry is malformed: a committed
   *     entry that cannot be read cannot be skipped either
   */
  Command decode(byte[] entry);
}
