/**
 * The schemas that applications publish, their JSON form, and the keys that schemas are stored
 * under. Not public API.
 */
package io.holdfast.formats.schema;
