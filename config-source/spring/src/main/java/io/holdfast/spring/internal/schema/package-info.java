/**
 * Derives the schema of a Spring Boot application from its code and from Boot's metadata. It runs
 * once, on a background thread after startup.
 */
package io.holdfast.spring.internal.schema;
