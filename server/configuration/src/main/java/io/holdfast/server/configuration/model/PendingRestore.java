package io.holdfast.server.configuration.model;

import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.text.Octets;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The writes that will undo a temporary change at its deadline.
 *
 * @param reference identifies the rollout that made the change, as {@code NAME@DRAFT-ID}
 * @param detail why undoing the change fails or will fail; otherwise empty
 * @param writes the value to restore for each key; an empty value deletes the key
 */
public record PendingRestore(
    String reference,
    List<String> layers,
    long durationMillis,
    long dueMillis,
    boolean failing,
    String detail,
    Map<Octets, Optional<StoredValue>> writes) {}
