/**
 * Test support: runs a real store as a child process, without Docker, and lets tests set keys.
 * Start with {@link io.holdfast.testing.HoldfastTest} and {@link io.holdfast.testing.WithConfig}.
 */
package io.holdfast.testing;
