/**
 * Reads and writes etcd's files: bbolt pages, the records in them, and the WAL. All input is
 * validated before use, and etcd's own tools accept the output. Runs on the caller's thread.
 */
package io.holdfast.server.backupfile.etcd;
