package io.holdfast.server.member.usecase;

import io.holdfast.server.backupfile.StateFile;
import io.holdfast.server.node.port.SnapshotContent;
import io.holdfast.server.service.Backup;
import io.holdfast.server.service.ResponseHeader;
import java.io.IOException;
import java.io.OutputStream;
import java.util.concurrent.atomic.AtomicBoolean;

/** A backup of the state pinned on the loop. */
final class PinnedBackup implements Backup {
  private final ResponseHeader header;
  private final String version;
  private final SnapshotContent content;
  private final StateFile file;
  private final Runnable released;
  private final AtomicBoolean closed = new AtomicBoolean();

  /**
   * @param file what is made of the content
   * @param released told once when it is closed
   */
  PinnedBackup(
      ResponseHeader header,
      String version,
      SnapshotContent content,
      StateFile file,
      Runnable released) {
    this.header = header;
    this.version = version;
    this.content = content;
    this.file = file;
    this.released = released;
  }

  @Override
  public ResponseHeader header() {
    return header;
  }

  @Override
  public String version() {
    return version;
  }

  @Override
  public long sizeBytes() throws IOException {
    return file.sizeBytes();
  }

  @Override
  public void writeTo(OutputStream out) throws IOException {
    file.writeTo(out);
  }

  @Override
  public void close() {
    if (closed.compareAndSet(false, true)) {
      content.close();
      released.run();
    }
  }
}
