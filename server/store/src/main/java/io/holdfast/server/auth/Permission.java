package io.holdfast.server.auth;

import io.holdfast.server.mvcc.KeyRange;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Objects;

/** A right over the keys of a range. */
public record Permission(KeyRange range, AccessKind kind) {
  /** How those of a role are kept. */
  static final Comparator<Permission> BY_FIRST_KEY =
      Comparator.comparing(permission -> permission.range().start(), Arrays::compareUnsigned);

  public Permission {
    Objects.requireNonNull(range, "range");
    Objects.requireNonNull(kind, "kind");
  }
}
