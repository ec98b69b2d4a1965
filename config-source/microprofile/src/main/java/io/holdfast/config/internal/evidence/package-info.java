/**
 * Records who looks up which property and when, so that an instance can report whether a change has
 * taken effect or needs a restart. Lookups are recorded on the application's threads. Needs no CDI.
 * Not public API.
 */
package io.holdfast.config.internal.evidence;
