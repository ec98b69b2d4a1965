/**
 * The only package that uses non-public parts of SmallRye Config, Quarkus and application servers.
 * Each such class, field or method is checked at startup. If one is missing, the application still
 * runs, without the feature that needs it.
 */
package io.holdfast.config.internal.framework;
