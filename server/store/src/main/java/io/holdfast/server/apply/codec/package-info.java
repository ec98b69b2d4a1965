/**
 * The bytes of a command in the log: protobuf, and the only place of the room that knows it.
 *
 * <p>Stateless: commands are written on the threads that propose them, and read on the loop thread.
 */
package io.holdfast.server.apply.codec;
