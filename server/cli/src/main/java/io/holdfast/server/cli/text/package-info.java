/** Formats text for a terminal: escaped lines, notes, tables and shell words. Any thread. */
package io.holdfast.server.cli.text;
