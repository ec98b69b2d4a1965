/**
 * Who may connect: the process's file descriptors go to its files first.
 *
 * <p>Any thread may ask; the event loops of the ports do, for each new connection.
 */
package io.holdfast.server.admission;
