/**
 * The parts of a schema that both libraries derive alike, and its publication on a thread of its
 * own.
 */
package io.holdfast.config.core.schema;
