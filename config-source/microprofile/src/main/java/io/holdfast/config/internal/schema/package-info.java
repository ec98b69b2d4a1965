/**
 * Derives the schema of an application from its code and its Config, and publishes it to the store
 * or writes it to a file. Whatever is not known for certain is left unchecked, so that the store
 * refuses no value that the application accepts. Publishing runs on a thread of its own.
 */
package io.holdfast.config.internal.schema;
