/**
 * The parts of schema derivation that the ConfigSource and the starter share, and its publication
 * on a background thread.
 */
package io.holdfast.config.core.schema;
