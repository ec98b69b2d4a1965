/** The cache file that applications write, and that the command line imports. */
package io.holdfast.formats.saved;
