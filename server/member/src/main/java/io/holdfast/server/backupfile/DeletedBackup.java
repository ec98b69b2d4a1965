package io.holdfast.server.backupfile;

/**
 * A backup that was deleted to make room for a newer one: a backup file, or a base snapshot of the
 * WAL archive with the entries after it.
 */
public record DeletedBackup(String name, long sizeBytes) {}
