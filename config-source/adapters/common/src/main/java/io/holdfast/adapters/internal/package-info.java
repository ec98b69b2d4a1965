/** The logic that the adapters for Quarkus and Spring share. It is not public API. */
package io.holdfast.adapters.internal;
