package io.holdfast.config.core;

import io.holdfast.api.internal.PlatformFiles;
import io.holdfast.config.core.keys.ConfigSnapshot;
import io.holdfast.formats.keys.StoredProperty;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The last good values in a file, for a start without the store.
 *
 * <p>The file begins with {@code holdfast-config}, a byte for the format's version and one for
 * whether the rest is encrypted. The rest is sealed, see {@link SavedValuesEnvelope}, and holds
 * whose values they are, when they were saved, their revision and each property with its
 * visibility. It is replaced as a whole, and only its owner may read it.
 */
final class SavedValues {
  private static final byte[] MARK = "holdfast-config".getBytes(StandardCharsets.US_ASCII);
  private static final int VERSION = 3;

  /** Format 2 has no literal values. It is written while there are none. */
  private static final int VERSION_WITHOUT_LITERALS = 2;

  /** Format 1 has no visibility: each property is listed. */
  private static final int VERSION_WITHOUT_VISIBILITY = 1;

  /** By the byte that stands for each in the file. */
  private static final List<StoredProperty.Visibility> VISIBILITIES =
      List.of(
          StoredProperty.Visibility.LISTED,
          StoredProperty.Visibility.UNLISTED,
          StoredProperty.Visibility.EVENTS_ONLY);

  private final Path file;
  private final String owner;
  private final SavedValuesEnvelope seal;

  /**
   * @param owner whose values they are: those of another application are not used
   */
  SavedValues(Path file, String owner, SavedValuesEnvelope seal) {
    this.file = file;
    this.owner = owner;
    this.seal = seal;
  }

  /** What a file holds. */
  record Saved(ConfigSnapshot snapshot, Instant at) {}

  /** The file cannot be used, and why. */
  static final class UnusableException extends Exception {
    private static final long serialVersionUID = 1;

    UnusableException(String reason) {
      super(reason);
    }
  }

  /**
   * What was saved last; empty if nothing was.
   *
   * @throws UnusableException if the file is damaged, another's, or encrypted with another key
   */
  Optional<Saved> read() throws IOException, UnusableException {
    if (!Files.exists(file)) {
      return Optional.empty();
    }
    try (DataInputStream in = new DataInputStream(Files.newInputStream(file))) {
      byte[] mark = in.readNBytes(MARK.length);
      if (!Arrays.equals(mark, MARK)) {
        throw new UnusableException("not a saved values file");
      }
      int version = in.read();
      if (version < VERSION_WITHOUT_VISIBILITY || version > VERSION) {
        throw new UnusableException(
            "unsupported format version " + version + "; supported versions are 1 to " + VERSION);
      }
      int encrypted = in.read();
      if (encrypted != 0 && encrypted != 1) {
        throw new UnusableException("the file is corrupt");
      }
      return Optional.of(parse(seal.open(in.readAllBytes(), encrypted == 1), version));
    }
  }

  private Saved parse(byte[] content, int version) throws IOException, UnusableException {
    try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(content))) {
      String savedOwner = readText(in);
      if (!savedOwner.equals(owner)) {
        throw new UnusableException("the file belongs to " + savedOwner);
      }
      Instant at = Instant.ofEpochMilli(in.readLong());
      long revision = in.readLong();
      int count = in.readInt();
      Map<String, Optional<StoredProperty>> properties = new HashMap<>();
      for (int index = 0; index < count; index++) {
        String name = readText(in);
        StoredProperty property = new StoredProperty(readText(in), readText(in), in.readLong());
        if (version == VERSION && in.readBoolean()) {
          property = property.asLiteral(readText(in));
        }
        properties.put(
            name,
            Optional.of(
                version == VERSION_WITHOUT_VISIBILITY
                    ? property
                    : property.with(VISIBILITIES.get(in.readByte()))));
      }
      return new Saved(ConfigSnapshot.EMPTY.with(revision, properties), at);
    }
  }

  private static String readText(DataInputStream in) throws IOException {
    return new String(in.readNBytes(in.readInt()), StandardCharsets.UTF_8);
  }

  /** Takes the place of what was saved before, or leaves it as it is. */
  void write(ConfigSnapshot snapshot) throws IOException {
    int version =
        snapshot.properties().values().stream().anyMatch(StoredProperty::isLiteral)
            ? VERSION
            : VERSION_WITHOUT_LITERALS;
    byte[] sealed = seal.close(content(snapshot, version));
    Path directory = file.toAbsolutePath().getParent();
    Files.createDirectories(directory);
    Path next =
        PlatformFiles.createPrivateTempFile(directory, file.getFileName().toString(), ".next");
    try {
      try (FileChannel channel = FileChannel.open(next, StandardOpenOption.WRITE)) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        all.write(MARK);
        all.write(version);
        all.write(seal.encrypts() ? 1 : 0);
        all.write(sealed);
        ByteBuffer buffer = ByteBuffer.wrap(all.toByteArray());
        while (buffer.hasRemaining()) {
          channel.write(buffer);
        }
        channel.force(true);
      }
      PlatformFiles.move(next, file);
    } finally {
      Files.deleteIfExists(next);
    }
  }

  private byte[] content(ConfigSnapshot snapshot, int version) throws IOException {
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    DataOutputStream out = new DataOutputStream(content);
    writeText(out, owner);
    out.writeLong(System.currentTimeMillis());
    out.writeLong(snapshot.revision());
    out.writeInt(snapshot.properties().size());
    for (Map.Entry<String, StoredProperty> entry : snapshot.properties().entrySet()) {
      writeText(out, entry.getKey());
      writeText(out, entry.getValue().value());
      writeText(out, entry.getValue().key());
      out.writeLong(entry.getValue().modRevision());
      if (version == VERSION) {
        out.writeBoolean(entry.getValue().isLiteral());
        if (entry.getValue().isLiteral()) {
          writeText(out, entry.getValue().text());
        }
      }
      out.writeByte(VISIBILITIES.indexOf(entry.getValue().visibility()));
    }
    return content.toByteArray();
  }

  private static void writeText(DataOutputStream out, String text) throws IOException {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    out.writeInt(bytes.length);
    out.write(bytes);
  }

  @Override
  public String toString() {
    return file.toString();
  }
}
