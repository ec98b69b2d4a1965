package io.holdfast.formats.keys;

import io.holdfast.formats.text.Octets;
import java.util.Optional;

/**
 * The value and content type of a key, either stored or about to be written.
 *
 * @param contentType the type that was stored with this version of the value
 * @param modRevision 0 for a value that is not stored yet
 */
public record StoredValue(Octets value, Optional<String> contentType, long modRevision) {
  /**
   * The content type of a value that is used verbatim. Its trailing line break is kept, and it is
   * not parsed as a file even if its key ends with an extension such as {@code .yaml}.
   */
  public static final String VERBATIM = "text/plain; charset=utf-8; verbatim=true";

  /**
   * The content type of a value that applications read exactly as stored. It is treated like {@link
   * #VERBATIM}, and in addition expressions such as {@code ${...}} in it are not expanded or
   * evaluated.
   */
  public static final String LITERAL = "text/plain; charset=utf-8; literal=true";

  /** Whether a content type is {@link #VERBATIM} or {@link #LITERAL}. */
  public static boolean isVerbatim(String contentType) {
    return contentType.equals(VERBATIM) || contentType.equals(LITERAL);
  }

  public static StoredValue of(Octets value, Optional<String> contentType) {
    return new StoredValue(value, contentType, 0);
  }

  /** Returns a copy with another revision. */
  public StoredValue at(long revision) {
    return new StoredValue(value, contentType, revision);
  }

  public boolean isVerbatim() {
    return contentType.filter(type -> isVerbatim(type)).isPresent();
  }

  public boolean isLiteral() {
    return contentType.filter(LITERAL::equals).isPresent();
  }

  /**
   * Returns the text that an application reads for this value as a single property; empty if the
   * bytes are not text.
   */
  public Optional<String> plainText() {
    return isVerbatim() ? value.text() : StoredText.value(value);
  }

  /** Whether value and content type are equal. */
  public boolean sameAs(StoredValue other) {
    return value.equals(other.value) && contentType.equals(other.contentType);
  }
}
