/**
 * Provides connections like a {@code DataSource}: injected with CDI and MicroProfile Config, or
 * bound in JNDI.
 *
 * <p>Declare {@code @Inject Connection connection;} and set the property {@code holdfast.url}. Use
 * {@link io.holdfast.driver.cdi.HoldfastConnection} for additional connections.
 */
package io.holdfast.driver.cdi;
