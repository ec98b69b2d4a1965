/**
 * The commands for many keys at once: as files, in an editor, beside each other, and as they were.
 */
package io.holdfast.server.cli.content;
