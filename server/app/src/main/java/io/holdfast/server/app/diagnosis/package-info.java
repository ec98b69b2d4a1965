/**
 * Inspects a member's files and process without changing them, for {@code doctor} and {@code
 * debug}. Runs on the thread of the command, or of a metrics scrape.
 */
package io.holdfast.server.app.diagnosis;
