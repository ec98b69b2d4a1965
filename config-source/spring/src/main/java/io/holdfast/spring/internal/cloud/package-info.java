/**
 * Connects the store to Spring Cloud's refresh scope, its events and Gateway. These classes are
 * loaded only where the application has those libraries.
 */
package io.holdfast.spring.internal.cloud;
