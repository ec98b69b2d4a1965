/** Recognizes a file, turns it into keys, and works out what an import changes. Not public API. */
package io.holdfast.formats.importing;
