package io.holdfast.driver.rollout;

import io.holdfast.driver.Bytes;
import java.util.Optional;

/** A key's value and content type. */
public record Value(Bytes bytes, Optional<Bytes> contentType) {}
