package io.holdfast.driver.admin;

/**
 * A violation or warning from a schema check. It never contains a value.
 *
 * @param property empty if it concerns the key as a whole
 * @param violation false for a warning
 */
public record SchemaFinding(String key, String property, String message, boolean violation) {}
