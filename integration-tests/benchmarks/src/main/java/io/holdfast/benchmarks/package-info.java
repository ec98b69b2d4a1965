/**
 * Benchmarks of what the ConfigSource costs an application; run by {@code
 * integration-tests/benchmarks/measure-config.sh}.
 */
package io.holdfast.benchmarks;
