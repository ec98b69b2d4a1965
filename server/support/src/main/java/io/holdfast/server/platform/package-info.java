/**
 * Command lines and child processes, which differ between operating systems. The differences of
 * files are in the driver's {@code PlatformFiles}. Stateless; any thread.
 */
package io.holdfast.server.platform;
