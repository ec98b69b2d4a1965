/**
 * Service discovery for Stork and service registration for Quarkus applications. Both are
 * controlled by configuration properties.
 */
package io.holdfast.stork;
