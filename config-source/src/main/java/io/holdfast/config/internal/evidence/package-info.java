/**
 * Records who looks up which property and when, so that an instance can report what has become of a
 * change. Lookups are recorded on the application's threads. Needs no CDI. Not public API.
 */
package io.holdfast.config.internal.evidence;
