package io.holdfast.formats.saved;

import io.holdfast.formats.keys.EntryOrder;
import io.holdfast.formats.keys.StoredProperty;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.rollout.SharedLayerList;
import io.holdfast.formats.text.Octets;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The content of an application's local cache file.
 *
 * <p>The file begins with {@code holdfast-config}, a byte for the format's version and one for
 * whether the rest is encrypted. The rest is checksummed or encrypted by {@link
 * SavedValuesEnvelope}, and has three sections. The first holds the application's layers, the time
 * and revision of the values, and each property with its visibility. The second holds the store's
 * keys, and has its own version. The third holds the order of the entries in stored files such as
 * {@code application.yaml}.
 *
 * @param layers the application's layers, highest precedence first, with {@code " > "} between them
 * @param clusterId 0 if it is unknown, as in the file of an earlier release
 * @param keys the keys of the layers, including overridden keys and the keys that hold other keys'
 *     content types
 * @param retained describes the layers in which the application still uses keys that the store has
 *     lost, as after a restore. It has two kinds of entry: the prefix of each such layer, which
 *     ends with a slash, and the names of the keys that the store does have in those layers
 */
public record SavedFile(
    String layers,
    Instant at,
    long revision,
    Map<String, StoredProperty> properties,
    long clusterId,
    List<Key> keys,
    Set<String> retained) {
  /**
   * The key in the global shared layer that holds the store's name, such as {@code production}. An
   * application that sets {@code holdfast.config.store-name} ignores a store without that name.
   */
  public static final String STORE_NAME = "holdfast-store-name";

  private static final byte[] MARK = "holdfast-config".getBytes(StandardCharsets.US_ASCII);

  /** The length of the mark, the version and the byte that says whether the rest is encrypted. */
  public static final int HEADER_BYTES = MARK.length + 2;

  private static final int VERSION = 3;

  /**
   * The version of the cache file format that cannot mark a value as literal (exempt from {@code
   * ${...}} expansion).
   */
  private static final int VERSION_WITHOUT_LITERALS = 2;

  /**
   * The first file format, which does not record whether a property is hidden from the list of
   * property names. All its properties are read as listed.
   */
  private static final int VERSION_WITHOUT_VISIBILITY = 1;

  private static final int KEYS_VERSION = 1;
  private static final int ORDER_VERSION = 1;

  /**
   * The values of {@link StoredProperty.Visibility}, indexed by the byte that encodes each in the
   * file.
   */
  private static final List<StoredProperty.Visibility> VISIBILITIES =
      List.of(
          StoredProperty.Visibility.LISTED,
          StoredProperty.Visibility.UNLISTED,
          StoredProperty.Visibility.EVENTS_ONLY);

  /** A key as the store had it. */
  public record Key(
      String name, Octets value, long createRevision, long modRevision, long leaseId) {
    /** Omits the value, which may be a secret. */
    @Override
    public String toString() {
      return name;
    }
  }

  /** Thrown if the file cannot be used; the message says why. */
  public static final class UnusableException extends Exception {
    private static final long serialVersionUID = 1;

    public UnusableException(String reason) {
      super(reason);
    }
  }

  /** The prefix of each layer, highest precedence first, with those of the stored list. */
  public List<String> prefixes() {
    List<String> configured = prefixes(layers);
    return ApplicationKeys.ofLayers(configured)
        .flatMap(this::withStoredList)
        .map(
            own ->
                own.layers(
                    configured.stream().flatMap(layer -> own.profileOf(layer).stream()).toList()))
        .orElse(configured);
  }

  private Optional<ApplicationKeys> withStoredList(ApplicationKeys application) {
    String listKey = SharedLayerList.keyOf(application);
    return keys.stream()
        .filter(key -> key.name().equals(listKey))
        .findAny()
        .flatMap(list -> list.value().text())
        .flatMap(list -> SharedLayerList.applied(application, list));
  }

  private static List<String> prefixes(String layers) {
    return List.of(layers.split("(?<=/) > ", -1));
  }

  /**
   * Reads a local cache file that this or an earlier release wrote.
   *
   * @param seal verifies the content's checksum, or decrypts the content
   * @throws UnusableException if the file is corrupt, has an unsupported format version, or is
   *     encrypted with another key
   */
  public static SavedFile read(InputStream in, SavedValuesEnvelope seal)
      throws IOException, UnusableException {
    if (!Arrays.equals(in.readNBytes(MARK.length), MARK)) {
      throw new UnusableException("not a local cache file");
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
    byte[] content = seal.open(in.readAllBytes(), encrypted == 1);
    return parse(new DataInputStream(new ByteArrayInputStream(content)), version);
  }

  private static SavedFile parse(DataInputStream in, int version) throws IOException {
    String layers = readText(in);
    Instant at = Instant.ofEpochMilli(in.readLong());
    long revision = in.readLong();
    Map<String, StoredProperty> properties = new HashMap<>();
    for (int left = in.readInt(); left > 0; left--) {
      String name = readText(in);
      StoredProperty property = new StoredProperty(readText(in), readText(in), in.readLong());
      if (version > VERSION_WITHOUT_LITERALS && in.readBoolean()) {
        property = property.asLiteral(readText(in));
      }
      properties.put(
          name,
          version == VERSION_WITHOUT_VISIBILITY
              ? property
              : property.with(VISIBILITIES.get(in.readByte())));
    }
    if (in.read() != KEYS_VERSION) {
      List<Key> derived = DerivedKeys.of(prefixes(layers), properties);
      return new SavedFile(layers, at, revision, properties, 0, derived, Set.of());
    }
    long clusterId = in.readLong();
    List<Key> keys = new ArrayList<>();
    for (int left = in.readInt(); left > 0; left--) {
      String name = readText(in);
      Octets value = Octets.of(in.readNBytes(in.readInt()));
      keys.add(new Key(name, value, in.readLong(), in.readLong(), in.readLong()));
    }
    Set<String> retained = new HashSet<>();
    for (int left = in.readInt(); left > 0; left--) {
      retained.add(readText(in));
    }
    if (in.read() == ORDER_VERSION) {
      readOrder(in, properties);
    }
    return new SavedFile(layers, at, revision, properties, clusterId, keys, retained);
  }

  private static void readOrder(DataInputStream in, Map<String, StoredProperty> properties)
      throws IOException {
    for (int left = in.readInt(); left > 0; left--) {
      String name = readText(in);
      EntryOrder order =
          new EntryOrder(in.readInt(), in.readInt(), in.readLong(), in.readInt(), in.readInt());
      properties.computeIfPresent(name, (same, property) -> property.inOrder(order));
    }
  }

  private static String readText(DataInputStream in) throws IOException {
    return new String(in.readNBytes(in.readInt()), StandardCharsets.UTF_8);
  }

  /**
   * Returns the bytes of the whole cache file, with its content checksummed or encrypted by {@code
   * seal}.
   */
  public byte[] toBytes(SavedValuesEnvelope seal) throws IOException {
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    DataOutputStream out = new DataOutputStream(content);
    writeProperties(out);
    writeKeys(out);
    writeOrder(out);
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    all.write(MARK);
    all.write(VERSION);
    all.write(seal.encrypts() ? 1 : 0);
    all.write(seal.close(content.toByteArray()));
    return all.toByteArray();
  }

  private void writeProperties(DataOutputStream out) throws IOException {
    writeText(out, layers);
    out.writeLong(at.toEpochMilli());
    out.writeLong(revision);
    out.writeInt(properties.size());
    for (Map.Entry<String, StoredProperty> entry : properties.entrySet()) {
      writeText(out, entry.getKey());
      writeText(out, entry.getValue().value());
      writeText(out, entry.getValue().key());
      out.writeLong(entry.getValue().modRevision());
      out.writeBoolean(entry.getValue().isLiteral());
      if (entry.getValue().isLiteral()) {
        writeText(out, entry.getValue().text());
      }
      out.writeByte(VISIBILITIES.indexOf(entry.getValue().visibility()));
    }
  }

  private void writeKeys(DataOutputStream out) throws IOException {
    out.writeByte(KEYS_VERSION);
    out.writeLong(clusterId);
    out.writeInt(keys.size());
    for (Key key : keys) {
      writeText(out, key.name());
      out.writeInt(key.value().length());
      out.write(key.value().toByteArray());
      out.writeLong(key.createRevision());
      out.writeLong(key.modRevision());
      out.writeLong(key.leaseId());
    }
    out.writeInt(retained.size());
    for (String layer : retained) {
      writeText(out, layer);
    }
  }

  private void writeOrder(DataOutputStream out) throws IOException {
    Map<String, EntryOrder> ordered = new HashMap<>();
    properties.forEach((name, one) -> one.order().ifPresent(order -> ordered.put(name, order)));
    if (ordered.isEmpty()) {
      return;
    }
    out.writeByte(ORDER_VERSION);
    out.writeInt(ordered.size());
    for (Map.Entry<String, EntryOrder> entry : ordered.entrySet()) {
      EntryOrder order = entry.getValue();
      writeText(out, entry.getKey());
      out.writeInt(order.layer());
      out.writeInt(order.fileProfile());
      out.writeLong(order.revision());
      out.writeInt(order.sectionsAfter());
      out.writeInt(order.index());
    }
  }

  private static void writeText(DataOutputStream out, String text) throws IOException {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    out.writeInt(bytes.length);
    out.write(bytes);
  }
}
