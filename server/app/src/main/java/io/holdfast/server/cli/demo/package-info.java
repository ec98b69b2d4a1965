/**
 * The demonstration: a store and an application that follows it, in one command.
 *
 * <p>The main thread starts both as processes. One thread for each reads its output, and a shutdown
 * hook ends them.
 */
package io.holdfast.server.cli.demo;
