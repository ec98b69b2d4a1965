/**
 * A fleet of generated instances in one process, and its measurements. Each instance uses the real
 * driver, on the threads of a {@link io.holdfast.benchmarks.fleet.SharedTransport}.
 */
package io.holdfast.benchmarks.fleet;
