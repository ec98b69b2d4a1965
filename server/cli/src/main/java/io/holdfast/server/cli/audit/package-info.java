/**
 * The command that tells who did what, from the audits of the members.
 *
 * <p>It runs on the main thread, and asks one member after the other.
 */
package io.holdfast.server.cli.audit;
