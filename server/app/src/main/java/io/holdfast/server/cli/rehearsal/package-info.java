/**
 * The rehearsal: a small cluster under all sorts of load, in which the JVM that records learns what
 * a member does. The classes that it has loaded and linked let later members start faster.
 *
 * <p>The main thread starts the members as processes and runs the loads; a shutdown hook ends the
 * members.
 */
package io.holdfast.server.cli.rehearsal;
