/**
 * Internal helpers that the driver's packages share. This is not public API, and may change at any
 * time.
 *
 * <p>The public packages must not depend on {@code io.holdfast.driver.internal}, so this package
 * uses only the driver's public API.
 */
package io.holdfast.driver.shared.internal;
