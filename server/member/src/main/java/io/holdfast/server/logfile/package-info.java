/** Rotation of the server log and the audit log, on the thread that writes each. */
package io.holdfast.server.logfile;
