/** The injection points on which the store and the runtime must reach the same verdict. */
package io.holdfast.ways.typed;
