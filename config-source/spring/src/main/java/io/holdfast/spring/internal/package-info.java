/** Connects a Spring Boot application to its store. Not public API. */
package io.holdfast.spring.internal;
