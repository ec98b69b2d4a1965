/**
 * The command that installs the Java libraries in a local Maven repository.
 *
 * <p>Everything runs on the main thread.
 */
package io.holdfast.server.cli.libraries;
