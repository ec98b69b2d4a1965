/**
 * Keys, certificates and what is demanded of the other side's: read from files when a member
 * starts, and again when the files change.
 *
 * <p>Any thread may ask for the present material. Whoever asks looks for changed files, once a
 * second at most. Handshakes compute on threads of their own, beside the event loops.
 */
package io.holdfast.server.tls;
