/**
 * The commands that talk to a running store, each through the driver as any application does.
 *
 * <p>They run on the main thread; what a watch receives comes on a thread of the driver.
 */
package io.holdfast.server.cli;
