/** The programs of {@code compare-with-config-stores.sh}. */
package io.holdfast.benchmarks.stores;
