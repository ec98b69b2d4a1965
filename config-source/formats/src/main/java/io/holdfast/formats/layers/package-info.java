/**
 * Models an application's layers, and computes writes that give them the wanted properties. If two
 * keys of equal precedence set one property, the more recently modified one wins. Two layers with
 * equal keys and values can therefore give different properties.
 */
package io.holdfast.formats.layers;
