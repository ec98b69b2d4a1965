package io.holdfast.spring.internal.live;

/** Spring was about to run stored text. The message never contains a value. */
final class StoredCodeException extends IllegalStateException {
  private static final long serialVersionUID = 1;

  StoredCodeException(String property, String reason) {
    super(property + " " + reason);
  }
}
