/** The command that keeps a copy of keys in another store. */
package io.holdfast.server.cli.mirror;
