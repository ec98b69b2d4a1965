package io.holdfast.driver.admin;

import io.holdfast.driver.KeyRange;
import java.util.Objects;

/**
 * A permission on a range of keys.
 *
 * @param kind the allowed access
 * @param range the keys
 */
public record Permission(Kind kind, KeyRange range) {
  /** What a permission allows. */
  public enum Kind {
    /** Reading and watching. */
    READ,
    /** Writing and deleting, without reading previous values. */
    WRITE,
    /** Reading and writing. */
    READ_WRITE
  }

  /** Rejects null arguments. */
  public Permission {
    Objects.requireNonNull(kind, "kind");
    Objects.requireNonNull(range, "range");
  }

  /** Returns a permission to read and watch {@code range}. */
  public static Permission read(KeyRange range) {
    return new Permission(Kind.READ, range);
  }

  /** Returns a permission to write and delete in {@code range}. */
  public static Permission write(KeyRange range) {
    return new Permission(Kind.WRITE, range);
  }

  /** Returns a permission to read and write {@code range}. */
  public static Permission readWrite(KeyRange range) {
    return new Permission(Kind.READ_WRITE, range);
  }
}
