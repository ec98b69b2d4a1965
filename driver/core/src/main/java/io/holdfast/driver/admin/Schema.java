package io.holdfast.driver.admin;

import io.holdfast.driver.Bytes;
import java.util.List;
import java.util.Optional;

/**
 * A schema that the store checks writes against: a JSON Schema, or one that an application has
 * published.
 *
 * @param target the key that it applies to, or a key prefix if it ends with a slash
 * @param id identifies an application's schema; empty for a JSON Schema, as are {@code version} and
 *     {@code profiles}
 * @param running the number of running instances that published it
 * @param active whether it is in effect
 * @param problem why the store ignores the schema, if it does
 * @param unchecked the application's validations that the store cannot perform, each with its
 *     reason. Filled only for an application's schema, and only if {@code document} is present
 */
public record Schema(
    String target,
    String id,
    String version,
    List<String> profiles,
    int running,
    boolean active,
    Schemas.Mode mode,
    long modRevision,
    Optional<String> problem,
    Optional<Bytes> document,
    List<String> unchecked) {
  public Schema {
    profiles = List.copyOf(profiles);
    unchecked = List.copyOf(unchecked);
  }
}
