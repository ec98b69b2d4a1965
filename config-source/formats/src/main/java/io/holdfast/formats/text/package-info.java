/** Bytes as text: encodings, positions in a file, errors and warnings. Not public API. */
package io.holdfast.formats.text;
