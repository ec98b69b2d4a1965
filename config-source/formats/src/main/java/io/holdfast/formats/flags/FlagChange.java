package io.holdfast.formats.flags;

import java.util.Optional;

/**
 * How one flag differs between two documents, in short texts such as {@code 10%} and {@code 25%}.
 *
 * @param name the name of a flag, or of another part of the document, such as {@code
 *     $evaluators.staff}
 * @param before empty if it is new
 * @param after empty if it is removed
 */
public record FlagChange(String name, Optional<String> before, Optional<String> after) {}
