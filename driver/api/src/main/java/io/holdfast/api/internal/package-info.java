/**
 * Differences between operating systems; not public API. The driver and the store both need them,
 * and have only this artifact in common.
 */
package io.holdfast.api.internal;
