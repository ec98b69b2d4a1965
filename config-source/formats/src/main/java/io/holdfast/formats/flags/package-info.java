/**
 * Feature flags in flagd's JSON format: the one parser and validator, the comparison of two
 * documents, and the edits that the console offers. The OpenFeature provider bundles this package,
 * so it may use only Gson and {@code WorkMeter}. It starts no threads.
 */
package io.holdfast.formats.flags;
