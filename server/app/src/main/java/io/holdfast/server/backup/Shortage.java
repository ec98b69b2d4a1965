package io.holdfast.server.backup;

import io.holdfast.server.disk.NoSpaceException;

/**
 * A lack of space for a new backup or archive file.
 *
 * @param neededBytes the new file's size, plus the space that must stay free
 * @param freeBytes the free space if that is measured, and otherwise what could be written
 * @param isMeasured false for a bucket or a quota, where only a failed write shows the limit
 */
record Shortage(long neededBytes, long freeBytes, boolean isMeasured) {
  NoSpaceException asException() {
    return new NoSpaceException(
        "it needs " + neededBytes + " free bytes, including those reserved for writes", null);
  }
}
