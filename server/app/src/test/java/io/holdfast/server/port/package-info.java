/** Ports for the processes that tests start. Any thread. */
package io.holdfast.server.port;
