/**
 * The only package that uses non-public parts of SmallRye Config, Quarkus and application servers.
 * Each is probed at startup, and the application runs without one that is missing.
 */
package io.holdfast.config.internal.framework;
