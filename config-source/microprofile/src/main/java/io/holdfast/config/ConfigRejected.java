package io.holdfast.config;

/**
 * A CDI event that reports that part of the application rejected a change. That part keeps its
 * previous values; everything else has the new ones.
 *
 * @param revision the store revision of the change
 * @param target what the change was not applied to: a field, a config mapping or a bean. It can
 *     also be a key that cannot be parsed, or a property that matches no config mapping
 * @param reason the reason, which never contains the value
 */
public record ConfigRejected(long revision, String target, String reason) {}
