/**
 * Decides which member to use and how long to wait. Nothing here has a clock, a thread or a socket:
 * times are arguments, in nanoseconds, so the same events and seed give the same decisions.
 */
package io.holdfast.driver.internal.failover;
