/**
 * Service discovery. An instance and its address are listed while its process keeps a lease alive.
 *
 * <p>Start with {@link io.holdfast.driver.discovery.Services#of}.
 */
package io.holdfast.driver.discovery;
