/** The use of the Quarkus scheduler's non-public parts. It is not public API. */
package io.holdfast.scheduler.internal.framework;
