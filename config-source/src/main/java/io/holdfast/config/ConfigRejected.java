package io.holdfast.config;

/**
 * A CDI event that reports that part of the application rejected a change. That part keeps its
 * previous values; everything else has the new ones.
 *
 * @param revision the store revision of the change
 * @param target what is unchanged: a field, a mapping, a bean or an unreadable key; or a property
 *     that matches no mapping
 * @param reason the reason, which never contains the value
 */
public record ConfigRejected(long revision, String target, String reason) {}
