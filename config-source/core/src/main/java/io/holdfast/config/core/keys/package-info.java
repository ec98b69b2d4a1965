/**
 * Keeps the properties of an application's layers current. Runs on the thread of the watch; the
 * snapshots it produces are immutable and read by any thread. Not public API.
 */
package io.holdfast.config.core.keys;
