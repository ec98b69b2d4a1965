/**
 * What the ConfigSource and the Spring Boot starter share. Each extends {@link LiveStore}, which
 * keeps a snapshot of the properties current on the thread of its watch, and {@link ChangeApplier},
 * which passes each {@link Change} to the application on a thread of its own. Not public API: both
 * jars contain a relocated copy.
 */
package io.holdfast.config.core;
