package io.holdfast.config.core.keys;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.rollout.Value;
import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.keys.EntryOrder;
import io.holdfast.formats.keys.StoredClaim;
import io.holdfast.formats.keys.StoredClaim.Rank;
import io.holdfast.formats.keys.StoredKey;
import io.holdfast.formats.keys.StoredKey.Reading;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.text.Octets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** Finds the layer and the content type of a key, and reads the properties that it gives. */
final class KeyReader {
  /** The suffix that is appended to a key to form the key of its content type. */
  private static final Bytes TYPE_OF = Bytes.utf8("\0content-type");

  private final Layers layers;
  private final boolean documents;

  /**
   * Each key's content type is stored in a companion key. This map holds the companion keys found
   * in the listing or batch of events, by their own name.
   */
  private final Map<Bytes, KeyValue> types = new HashMap<>();

  /**
   * Creates a reader for the keys of one listing or batch of events.
   *
   * @param together those keys; they include the companion keys that hold content types, which are
   *     always written in the same revision as the value
   */
  KeyReader(Layers layers, boolean documents, List<KeyValue> together) {
    this.documents = documents;
    this.layers = layers;
    for (KeyValue keyValue : together) {
      if (isType(keyValue.key())) {
        types.put(keyValue.key(), keyValue);
      }
    }
  }

  /**
   * Removes the content-type suffix from a companion key, which gives the key that it describes.
   * Returns any other key unchanged.
   */
  static String ownerOf(String key) {
    return key.endsWith(TYPE_OF.asUtf8()) ? key.substring(0, key.length() - TYPE_OF.length()) : key;
  }

  static boolean isType(Bytes key) {
    int length = key.length() - TYPE_OF.length();
    return length > 0 && key.byteAt(length) == 0 && key.dropFirst(length).equals(TYPE_OF);
  }

  /**
   * Returns the properties that a key gives the application.
   *
   * @param former the properties that it gave before, which it keeps if it is unreadable now
   */
  Reading read(KeyValue keyValue, Supplier<List<StoredClaim>> former) {
    return read(
        keyValue.key(),
        () ->
            new StoredValue(
                octets(keyValue.value()), contentType(keyValue), keyValue.modRevision()),
        former);
  }

  /** Returns the properties that a key would give with a value that is not stored yet. */
  Reading read(Bytes key, Value value, long modRevision) {
    Optional<String> type = value.contentType().map(KeyReader::typeName);
    return read(key, () -> new StoredValue(octets(value.bytes()), type, modRevision), List::of);
  }

  private Reading read(Bytes key, Supplier<StoredValue> value, Supplier<List<StoredClaim>> former) {
    Optional<Layers.Place> place = layers.place(key);
    if (place.isEmpty() || isType(key)) {
      return Reading.of(List.of());
    }
    int layerLength = key.length() - place.get().path().length();
    Reading reading =
        new StoredKey(octets(key), layerLength, value.get(), documents, layers.dialect())
            .read(
                place.get().layer(),
                new StoredKey.Profiles(layers.profiles(), layers.runtimeProfiles()),
                former);
    return layers.dialect() == Dialect.SPRING && reading.problem().isEmpty()
        ? numbered(reading.claims())
        : reading;
  }

  /**
   * Records the position of each entry in its document, because Spring binds map entries in that
   * order.
   */
  private static Reading numbered(List<StoredClaim> asWritten) {
    List<StoredClaim> claims = new ArrayList<>(asWritten);
    for (int index = 0; index < claims.size(); index++) {
      StoredClaim claim = claims.get(index);
      Rank rank = claim.rank();
      if (rank.inDocument()) {
        EntryOrder order =
            new EntryOrder(
                rank.layer(),
                rank.fileProfile(),
                claim.property().modRevision(),
                rank.sectionsAfter(),
                index);
        claims.set(index, new StoredClaim(rank, claim.name(), claim.property().inOrder(order)));
      }
    }
    return Reading.of(claims);
  }

  private static Octets octets(Bytes bytes) {
    return Octets.of(bytes.toByteArray());
  }

  /**
   * Returns the properties that a key set in a snapshot from the local cache. The cache does not
   * record their precedence within the layer, so all get the same rank.
   */
  List<StoredClaim> claimsIn(ConfigSnapshot saved, Bytes key) {
    String text = key.asUtf8();
    int layer = layers.place(key).orElseThrow().layer();
    Rank rank = new Rank(layer, true, StoredClaim.NO_PROFILE, StoredClaim.NO_PROFILE, 0);
    return saved.properties().entrySet().stream()
        .filter(entry -> entry.getValue().key().equals(text))
        .map(entry -> new StoredClaim(rank, entry.getKey(), entry.getValue()))
        .toList();
  }

  /** Returns a key's content type, if it was written in the same revision as the key. */
  private Optional<String> contentType(KeyValue keyValue) {
    return Optional.ofNullable(types.get(keyValue.key().concat(TYPE_OF)))
        .filter(type -> type.modRevision() == keyValue.modRevision())
        .map(type -> typeName(type.value()));
  }

  private static String typeName(Bytes type) {
    return type.asUtf8().strip();
  }
}
