package io.holdfast.server.audit;

import io.holdfast.server.logfile.LogSnapshot.Part;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The position at which an audit log ends: the Raft index and revision that it recorded last. They
 * need not be the highest in the log, because indexes start again after a restore.
 */
final class AuditEnd {
  private static final long UNKNOWN = -1;

  private long index = UNKNOWN;
  private long revision = UNKNOWN;

  private AuditEnd() {}

  /**
   * Finds the last Raft index and revision in the audit log, reading only as many of the newest
   * files as needed.
   *
   * @param files the audit log's files, oldest first
   */
  static AuditEnd of(List<Part> files) throws IOException {
    AuditEnd end = new AuditEnd();
    for (int place = files.size() - 1; place >= 0 && end.revision == UNKNOWN; place--) {
      AuditEnd ofFile = new AuditEnd();
      // Skip a line that a crash has truncated. It is written again when its Raft entry is
      // replayed.
      AuditSearch.lines(files.get(place), line -> AuditLine.parse(line).ifPresent(ofFile::pass));
      end.index = end.index == UNKNOWN ? ofFile.index : end.index;
      end.revision = ofFile.revision;
    }
    return end;
  }

  private void pass(AuditRecord record) {
    if (record.index() > 0 || record.origin().call().equals(AuditRecord.RESET)) {
      index = record.index();
    }
    if (record.revision() > 0) {
      revision = record.revision();
    }
  }

  long index() {
    return Math.max(0, index);
  }

  long revision() {
    return Math.max(0, revision);
  }

  /** Whether a file ends in the middle of a line. */
  static boolean isTorn(Path file) throws IOException {
    if (!Files.isRegularFile(file)) {
      return false;
    }
    try (SeekableByteChannel channel = Files.newByteChannel(file)) {
      ByteBuffer last = ByteBuffer.allocate(1);
      return channel.position(Math.max(0, channel.size() - 1)).read(last) == 1
          && last.get(0) != '\n';
    }
  }
}
