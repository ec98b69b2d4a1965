/**
 * Checks single values against a JSON Schema, with bounded work and without any network access. Any
 * thread.
 */
package io.holdfast.server.configuration.check.json;
