/**
 * Scheduled backups, the WAL archive and restore verification. Each is a background task with a
 * worker thread of its own. The file formats are in {@code backupfile}.
 */
package io.holdfast.server.backup;
