package io.holdfast.driver.rollout;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * When a temporary change is undone.
 *
 * @param duration from the publication
 * @param state {@code unpublished}, {@code pending}, {@code failing}, {@code restored} or {@code
 *     cancelled}; the store retries a failing restore
 * @param due empty until the change is published
 * @param detail why the restore fails, what it has left, or who has cancelled it
 * @param cancelRequestedBy who waits for an approval to cancel it
 * @param rollout only with an application's properties: the rollout as {@code NAME@ID}
 * @param properties only with an application's properties: those that the deadline will change
 */
public record Deadline(
    Duration duration,
    String state,
    Optional<Instant> due,
    Optional<String> detail,
    Optional<String> cancelRequestedBy,
    Optional<String> rollout,
    List<String> properties) {}
