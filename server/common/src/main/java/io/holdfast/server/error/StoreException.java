package io.holdfast.server.error;

import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * A request was refused for a reason the protocol names; nothing of it took effect.
 *
 * <p>Carries no stack trace and no suppressed exceptions: it is an answer, thrown on hot paths.
 */
public final class StoreException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private static final Map<String, EtcdError> BY_TEXT =
      Arrays.stream(EtcdError.values())
          .collect(Collectors.toMap(EtcdError::text, error -> error, (first, second) -> first));

  private final EtcdError error;
  private final String detail;

  public StoreException(EtcdError error) {
    super(Objects.requireNonNull(error, "error").text(), null, false, false);
    this.error = error;
    this.detail = null;
  }

  /** For Holdfast's own errors only: clients compare the texts of etcd's. */
  public StoreException(EtcdError error, String detail) {
    super(error.text() + " (" + detail + ")", null, false, false);
    this.error = error;
    this.detail = detail;
  }

  /**
   * Decodes the description of a gRPC status. The protocol identifies errors by their text alone.
   *
   * @return empty for null, and for a text that no {@link EtcdError} has
   */
  public static Optional<StoreException> decode(String description) {
    if (description == null || BY_TEXT.containsKey(description)) {
      return Optional.ofNullable(description).map(BY_TEXT::get).map(StoreException::new);
    }
    int end = description.endsWith(")") ? description.indexOf(" (") : -1;
    return Optional.ofNullable(end < 0 ? null : BY_TEXT.get(description.substring(0, end)))
        .map(
            error ->
                new StoreException(
                    error, description.substring(end + 2, description.length() - 1)));
  }

  /** Whether the description of a gRPC status, which may be null, is that of an error. */
  public static boolean is(String description, EtcdError error) {
    return decode(description).filter(refusal -> refusal.error == error).isPresent();
  }

  /** What the message says beyond the error's text. */
  public Optional<String> detail() {
    return Optional.ofNullable(detail);
  }

  /** Whether the message says more than the error's text. */
  public boolean hasDetail() {
    return detail != null;
  }

  /** The message without the prefix that names its origin. */
  public String summary() {
    return error.summary() + (detail == null ? "" : " (" + detail + ")");
  }

  public EtcdError error() {
    return error;
  }
}
