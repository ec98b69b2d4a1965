package io.holdfast.server.backupfile;

import io.holdfast.server.backupfile.etcd.EtcdStoreWriter;
import io.holdfast.server.node.port.SnapshotContent;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;

/**
 * A state in the format of {@code etcdctl snapshot save}: the database file, followed by its
 * SHA-256.
 */
public final class EtcdSnapshot implements StateFile {
  /**
   * Descriptions, for the user, of the data that a snapshot in etcd's format omits: etcd cannot
   * store it, or would discard it on restore.
   */
  public static final List<String> LEFT_OUT =
      List.of(
          "the members and the cluster version, which etcd recreates on restore",
          "when each password was last changed",
          "that a permission on a key also covers its content type");

  private static final int BUFFER_BYTES = 1 << 16;

  private final SnapshotContent content;
  private EtcdStoreWriter.Layout layout;

  /** Creates a snapshot of the content, which the caller must close. */
  public EtcdSnapshot(SnapshotContent content) {
    this.content = content;
  }

  @Override
  public long sizeBytes() throws IOException {
    return layout().bytes() + BackupFormat.DIGEST_BYTES;
  }

  @Override
  public void writeTo(OutputStream out) throws IOException {
    EtcdStoreWriter.Layout known = layout();
    DigestedOutput digested = new DigestedOutput(out);
    OutputStream buffered = new BufferedOutputStream(digested, BUFFER_BYTES);
    EtcdStoreWriter.write(content, known, buffered);
    buffered.flush();
    out.write(digested.digest());
    out.flush();
  }

  private EtcdStoreWriter.Layout layout() throws IOException {
    if (layout == null) {
      layout = EtcdStoreWriter.measure(content);
    }
    return layout;
  }
}
