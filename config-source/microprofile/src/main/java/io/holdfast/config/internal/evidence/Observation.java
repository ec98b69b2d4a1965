package io.holdfast.config.internal.evidence;

import java.util.List;

/**
 * What the application's recorded lookups show about a property that a configuration change
 * affects.
 *
 * @param changed whether the application has had a different value for it since it started
 * @param derived whether it has changed only because its expression refers to a changed property
 * @param removed whether the store no longer has it
 * @param lookedUp whether the application has looked up the current value
 * @param readers the code that has read an earlier value, and will not read it again
 */
public record Observation(
    String name,
    boolean changed,
    boolean derived,
    boolean removed,
    boolean lookedUp,
    List<Reads.Reader> readers) {}
