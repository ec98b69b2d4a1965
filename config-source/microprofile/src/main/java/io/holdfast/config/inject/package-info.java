/**
 * Applies configuration changes live to the beans of a CDI container. This package is not public
 * API.
 *
 * <p>A change arrives on a thread of the config source. On that thread, {@code BeanUpdater} reads
 * each affected value once, injects it into the beans that have it, and replaces {@code
 * RefreshScoped} beans. Events are fired on a second thread. {@link
 * io.holdfast.config.inject.PortableFollowing} and {@link io.holdfast.config.inject.LiteFollowing}
 * connect this to the two kinds of containers.
 */
package io.holdfast.config.inject;
