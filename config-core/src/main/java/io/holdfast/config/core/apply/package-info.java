/**
 * The loop that applies a change, and what it records. The CDI and Spring libraries each implement
 * its {@link io.holdfast.config.core.apply.Adapter}.
 */
package io.holdfast.config.core.apply;
