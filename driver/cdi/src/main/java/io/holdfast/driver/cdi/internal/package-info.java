/**
 * Provides connections as CDI beans. This package is not public API.
 *
 * <p>{@link io.holdfast.driver.cdi.internal.ConnectionExtension} finds out which connections are
 * injected, on Quarkus while the application is built, elsewhere when it starts; {@link
 * io.holdfast.driver.cdi.internal.ApplicationConnections} opens and closes them.
 */
package io.holdfast.driver.cdi.internal;
