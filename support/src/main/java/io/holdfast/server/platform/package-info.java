/**
 * Command lines and child processes, which differ between operating systems, and Git's ignore file.
 * The differences of files are in the driver's {@code PlatformFiles}. Stateless; any thread.
 */
package io.holdfast.server.platform;
