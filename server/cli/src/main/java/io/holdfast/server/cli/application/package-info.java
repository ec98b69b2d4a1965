/**
 * The commands for applications. The server decides and changes everything; these classes send its
 * requests and print its responses, on the main thread.
 */
package io.holdfast.server.cli.application;
