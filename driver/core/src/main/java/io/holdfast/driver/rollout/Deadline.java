package io.holdfast.driver.rollout;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The deadline at which a temporary change is undone.
 *
 * @param duration how long the change lasts, counted from its publication
 * @param state {@code unpublished}, {@code pending}, {@code failing}, {@code restored} or {@code
 *     cancelled}; the store retries a failing restore
 * @param due when the change is undone; empty until it is published
 * @param detail why the restore fails, what it did not restore, or who cancelled it
 * @param cancelRequestedBy the user whose request to cancel the deadline awaits approval
 * @param rollout the rollout as {@code NAME@ID}; set only when listed with an application's
 *     properties
 * @param properties the properties that the deadline will change; set only when listed with an
 *     application's properties
 */
public record Deadline(
    Duration duration,
    String state,
    Optional<Instant> due,
    Optional<String> detail,
    Optional<String> cancelRequestedBy,
    Optional<String> rollout,
    List<String> properties) {}
