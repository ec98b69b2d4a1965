/**
 * The calls for which the driver has no API, and their results. They run on the command's thread.
 */
package io.holdfast.server.cli.rpc;
