package io.holdfast.server.backupfile.archive;

import java.io.IOException;

/**
 * A callback that a long archive operation calls periodically, for example after each file. It can
 * do other urgent work, or abort the operation by throwing.
 */
@FunctionalInterface
public interface Interlude {
  void run() throws IOException;
}
