package io.holdfast.driver.data;

import io.holdfast.driver.Bytes;

/**
 * Converts values of one type to and from bytes. Must be thread-safe and must not block.
 *
 * <p>{@link Codecs} has the common ones. A key codec must return equal bytes for equal values.
 *
 * @param <T> the type of the values, which are never null
 */
public interface Codec<T> {
  /** Returns the bytes to store for {@code value}. */
  Bytes encode(T value);

  /**
   * Decodes stored bytes.
   *
   * <p>Any exception marks the bytes as unreadable. The message of a {@link
   * io.holdfast.driver.HoldfastException} is reported, so it must not include the content. For
   * other exceptions, only the type is reported.
   */
  T decode(Bytes stored);
}
