package io.holdfast.driver.rollout;

import io.holdfast.driver.Bytes;
import java.util.Optional;

/**
 * What a draft does to one key.
 *
 * @param before the value when the draft was created; empty if the key did not exist
 * @param after the new value; empty for a delete
 * @param conflict whether the key has changed since
 * @param masked whether the values are left empty because they contain a secret
 */
public record KeyDiff(
    Bytes key, Optional<Value> before, Optional<Value> after, boolean conflict, boolean masked) {}
