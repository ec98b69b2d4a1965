package io.holdfast.formats.saved;

import io.holdfast.formats.text.Octets;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;

/** The keys of an application's layers at one revision, as an instance starts with them. */
public record StartValues(long revision, List<Entry> entries) {
  public static final StartValues NONE = new StartValues(0, List.of());

  private static final int FORMAT = 1;
  private static final int FINGERPRINT_BYTES = 12;

  /** A key as the store had it. */
  public record Entry(Octets key, Octets value, long modRevision) {
    /** Omits the value, which may be a secret. */
    @Override
    public String toString() {
      return key.toString();
    }
  }

  /**
   * Returns a hash of the keys, their values and the order of their writes. The order matters
   * because the newer key wins if two keys set the same property.
   */
  public String fingerprint() {
    MessageDigest digest;
    try {
      digest = MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException missing) {
      throw new IllegalStateException("the JVM does not provide SHA-256", missing);
    }
    List<Entry> ordered = new ArrayList<>(entries);
    ordered.sort(Comparator.comparingLong(Entry::modRevision).thenComparing(Entry::key));
    long previous = 0;
    for (Entry entry : ordered) {
      digest.update((byte) (entry.modRevision == previous ? 0 : 1));
      previous = entry.modRevision;
      for (Octets part : List.of(entry.key, entry.value)) {
        digest.update(ByteBuffer.allocate(Integer.BYTES).putInt(part.length()).array());
        digest.update(part.toByteArray());
      }
    }
    return HexFormat.of().formatHex(digest.digest(), 0, FINGERPRINT_BYTES);
  }

  /**
   * Returns a hash of the keys and values that ignores the order of their writes, so that it still
   * matches after a rollback has rewritten them.
   */
  public String contentHash() {
    return new StartValues(
            0, entries.stream().map(one -> new Entry(one.key, one.value, 0)).toList())
        .fingerprint();
  }

  public void write(DataOutput out) throws IOException {
    out.writeByte(FORMAT);
    out.writeLong(revision);
    out.writeInt(entries.size());
    for (Entry entry : entries) {
      for (Octets part : List.of(entry.key, entry.value)) {
        out.writeInt(part.length());
        out.write(part.toByteArray());
      }
      out.writeLong(entry.modRevision);
    }
  }

  /**
   * Reads values that {@link #write} wrote.
   *
   * @throws IOException if the bytes are truncated, or in an unsupported format
   */
  public static StartValues read(DataInputStream in) throws IOException {
    if (in.readByte() != FORMAT) {
      throw new IOException("the values of a start have an unsupported format");
    }
    long revision = in.readLong();
    List<Entry> entries = new ArrayList<>();
    for (int left = in.readInt(); left > 0; left--) {
      entries.add(new Entry(readOctets(in), readOctets(in), in.readLong()));
    }
    return new StartValues(revision, entries);
  }

  private static Octets readOctets(DataInputStream in) throws IOException {
    int length = in.readInt();
    if (length < 0) {
      throw new IOException("the values of a start are corrupt");
    }
    return Octets.of(in.readNBytes(length));
  }
}
