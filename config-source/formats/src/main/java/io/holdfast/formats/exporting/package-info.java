/**
 * Exports stored keys to a file: as a flat list of keys, as an application's configuration file, or
 * as a lossless dump. Not public API.
 */
package io.holdfast.formats.exporting;
