/**
 * A MicroProfile ConfigSource whose values come from a store and stay current by themselves.
 *
 * <p>Add the dependency and set {@code holdfast.config.url}; nothing here is meant to be called.
 * Beans may observe {@link io.holdfast.config.ConfigChanged}. {@code docs/reference/settings.md}
 * lists the settings, and {@code docs/reference/resolution.md} explains how keys become properties.
 */
package io.holdfast.config;
