/**
 * The few calls that the storage rooms make to the file system, so that tests can let each one fail
 * or lose what was not synced, the division of a disk's room, and the files of Unix sockets.
 *
 * <p>Any thread; calls block as long as the disk takes.
 */
package io.holdfast.server.disk;
