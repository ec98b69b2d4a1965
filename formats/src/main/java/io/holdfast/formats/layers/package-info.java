/**
 * Writes to an application's layer that keep the promised properties. Among keys of equal rank the
 * most recently modified one wins, so equal keys and values do not yet mean equal properties.
 */
package io.holdfast.formats.layers;
