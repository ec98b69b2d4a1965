package io.holdfast.server.backupfile.archive;

import io.holdfast.server.raft.log.Entry;
import io.holdfast.server.raft.log.EntryType;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * The binary format of a WAL archive file with log entries: a version, the entries and a CRC32C.
 * The checksum also covers the file's name and folder, so a misplaced file counts as corrupt.
 */
final class PieceFormat {
  private static final int VERSION = 1;
  private static final int ENTRY_HEAD_BYTES = 4 * Long.BYTES + 1 + Integer.BYTES;

  private PieceFormat() {}

  static byte[] encode(String chain, Piece piece, List<ArchivedEntry> entries) {
    int entryBytes =
        entries.stream().mapToInt(one -> ENTRY_HEAD_BYTES + one.entry().data().length).sum();
    byte[] bytes = new byte[2 * Integer.BYTES + entryBytes];
    ByteBuffer out = ByteBuffer.wrap(bytes).putInt(VERSION);
    for (ArchivedEntry archived : entries) {
      Entry entry = archived.entry();
      out.putLong(entry.index()).putLong(entry.term());
      out.put((byte) (entry.type() == EntryType.CONFIG_CHANGE ? 1 : 0));
      out.putInt(entry.data().length).put(entry.data());
      out.putLong(archived.revision()).putLong(archived.millis());
    }
    out.putInt(checksum(chain, piece, bytes));
    return bytes;
  }

  static List<ArchivedEntry> decode(String chain, Piece piece, byte[] bytes) throws IOException {
    ByteBuffer in = ByteBuffer.wrap(bytes);
    if (bytes.length < 2 * Integer.BYTES
        || in.getInt(bytes.length - Integer.BYTES) != checksum(chain, piece, bytes)) {
      throw new IOException(piece.name() + " is corrupt");
    }
    if (in.getInt() != VERSION) {
      throw new IOException(piece.name() + " has a newer format: use the release that wrote it");
    }
    List<ArchivedEntry> entries = new ArrayList<>();
    while (in.remaining() > Integer.BYTES) {
      long index = in.getLong();
      long term = in.getLong();
      EntryType type = in.get() == 1 ? EntryType.CONFIG_CHANGE : EntryType.NORMAL;
      byte[] data = new byte[in.getInt()];
      in.get(data);
      entries.add(
          new ArchivedEntry(new Entry(index, term, type, data), in.getLong(), in.getLong()));
    }
    return entries;
  }

  private static int checksum(String chain, Piece piece, byte[] bytes) {
    CRC32C sum = new CRC32C();
    sum.update((chain + "/" + piece.name()).getBytes(StandardCharsets.UTF_8));
    sum.update(bytes, 0, bytes.length - Integer.BYTES);
    return (int) sum.getValue();
  }
}
