package io.holdfast.spring.internal.live;

/**
 * Thrown when Spring must not, or cannot, evaluate a stored value. The message never contains a
 * value.
 */
final class StoredCodeException extends IllegalStateException {
  private static final long serialVersionUID = 1;

  StoredCodeException(String property, String reason) {
    super(property + " " + reason);
  }

  static StoredCodeException withoutGuard(String property) {
    return new StoredCodeException(
        property,
        "could be part of an expression, which the starter cannot check with this version of Spring;"
            + " upgrade the starter, or list the property in holdfast.config.allow-expressions");
  }

  static StoredCodeException expandedAgain(String property) {
    return new StoredCodeException(
        property,
        "contains ${, which Spring would expand once more, because the application has several"
            + " placeholder configurers or copies the value to a bean definition; read it with"
            + " @ConfigurationProperties, or store a value without ${");
  }
}
