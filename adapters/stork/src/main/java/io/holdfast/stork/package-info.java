/**
 * Service discovery for Stork, and the registration of a Quarkus application. Settings control
 * both.
 */
package io.holdfast.stork;
