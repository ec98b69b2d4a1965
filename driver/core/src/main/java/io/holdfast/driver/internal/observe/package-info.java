/**
 * How what connections do can be seen: in the JDK's Flight Recorder, and where the application has
 * them, in Micrometer and OpenTelemetry.
 *
 * <p>{@link io.holdfast.driver.internal.observe.Observers} is the only door. The names of events,
 * metrics, tags and spans never change. None of them holds keys, values, users or secrets.
 */
package io.holdfast.driver.internal.observe;
