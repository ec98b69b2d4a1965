/**
 * Parses YAML, JSON, properties and .env files into trees and properties, named as SmallRye Config
 * names them. Not public API.
 */
package io.holdfast.formats.parse;
