/** The commands that take turns with others: locks and elections. */
package io.holdfast.server.cli.coordination;
