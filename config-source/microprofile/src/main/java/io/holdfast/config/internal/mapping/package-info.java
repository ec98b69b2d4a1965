/**
 * Keeps injected {@code @ConfigMapping} objects current. SmallRye Config builds an immutable object
 * for each revision; the application gets a facade that returns the values of the latest one. Calls
 * run on the application's threads. Not public API.
 */
package io.holdfast.config.internal.mapping;
