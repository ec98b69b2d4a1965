package io.holdfast.server.backupfile;

/** A backup file or a chain that was deleted to make room for a newer one. */
public record DeletedBackup(String name, long sizeBytes) {}
