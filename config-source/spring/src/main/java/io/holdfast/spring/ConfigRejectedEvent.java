package io.holdfast.spring;

/**
 * An application event: a change was rejected, and its properties keep their previous values.
 *
 * @param target the property and the bean or field that has rejected it, or an unreadable key
 * @param reason never contains the value
 */
public record ConfigRejectedEvent(long revision, String target, String reason) {}
