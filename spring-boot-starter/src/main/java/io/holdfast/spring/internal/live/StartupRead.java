package io.holdfast.spring.internal.live;

/**
 * Code that has read a property, and will not read it again.
 *
 * @param values those at the time
 */
record StartupRead(String title, Values values) {}
