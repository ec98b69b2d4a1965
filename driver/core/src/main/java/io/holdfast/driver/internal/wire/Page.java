package io.holdfast.driver.internal.wire;

import io.holdfast.driver.RangeResult;

/**
 * A part of a range, and which store it is from.
 *
 * @param result the keys
 * @param clusterId the id of the cluster that answered, or 0 if it does not say
 */
public record Page(RangeResult result, long clusterId) {}
