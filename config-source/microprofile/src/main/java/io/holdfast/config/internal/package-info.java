/**
 * The config source's background work and its support for runtimes. This package is not public API,
 * and may change in any release.
 */
package io.holdfast.config.internal;
