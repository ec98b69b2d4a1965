/**
 * What the node needs of the world, as interfaces: log, state machine, transport, snapshots, clock
 * and threads. The rooms above implement them; a simulation has its own.
 */
package io.holdfast.server.node.port;
