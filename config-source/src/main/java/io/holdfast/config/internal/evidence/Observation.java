package io.holdfast.config.internal.evidence;

import java.util.List;

/**
 * What the lookups show about a property that a change concerns.
 *
 * @param changed whether the application had another value for it earlier in this run
 * @param derived whether it has changed only through an expression in its value
 * @param removed whether the store no longer has it
 * @param lookedUp whether the application has looked up the present value
 * @param readers the code that has read an earlier value, and will not read it again
 */
public record Observation(
    String name,
    boolean changed,
    boolean derived,
    boolean removed,
    boolean lookedUp,
    List<Reads.Reader> readers) {}
