package io.holdfast.config;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.KeyValue;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Reads what keys say of properties: each of its value, and a document of its entries too. What is
 * unusable is left out and told of, by its key and never by its value.
 */
final class KeyReader {
  private static final System.Logger LOG = System.getLogger(KeyReader.class.getName());

  /** What follows a key's name in that of the key with its content type. */
  private static final Bytes TYPE_OF = Bytes.utf8("\0content-type");

  private final Layers layers;
  private final boolean documents;

  /** The content types among the keys that are read together. */
  private final Map<Bytes, KeyValue> types = new HashMap<>();

  /**
   * @param together keys that are listed, or were changed, at once: a content type is written with
   *     the key that it is of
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

  private static boolean isType(Bytes key) {
    int length = key.length() - TYPE_OF.length();
    return length > 0 && key.byteAt(length) == 0 && key.dropFirst(length).equals(TYPE_OF);
  }

  /**
   * What a key gives the application.
   *
   * @param former what it gave before, by name: a document that cannot be read keeps its entries
   */
  List<StoredClaim> read(KeyValue keyValue, Supplier<Map<String, ConfigSnapshot.Property>> former) {
    Optional<Layers.Place> place = layers.place(keyValue.key());
    if (place.isEmpty() || isType(keyValue.key())) {
      return List.of();
    }
    Optional<String> path = StoredText.utf8(place.get().path());
    if (path.isEmpty()) {
      return leftOut(keyValue, "its name is not UTF-8");
    }
    Optional<String> name = PropertyName.of(path.get());
    if (name.isEmpty()) {
      return keyValue.value().isEmpty()
          ? List.of()
          : leftOut(keyValue, "it ends with a slash, as folders do; put its value without that");
    }
    Optional<String> value = StoredText.value(keyValue.value());
    if (value.isEmpty()) {
      return leftOut(keyValue, "its value is not text in UTF-8; put it again in that encoding");
    }
    StoredClaim own =
        new StoredClaim(
            place.get().layer(),
            false,
            name.get(),
            new ConfigSnapshot.Property(
                value.get(), keyValue.key().asUtf8(), keyValue.modRevision()));
    return StoredDocument.of(path.get(), name.get(), contentType(keyValue))
        .filter(document -> documents)
        .map(document -> withEntries(own, document, former))
        .orElse(List.of(own));
  }

  /** It counts only if nobody has written the key otherwise since. */
  private Optional<String> contentType(KeyValue keyValue) {
    return Optional.ofNullable(types.get(keyValue.key().concat(TYPE_OF)))
        .filter(type -> type.modRevision() == keyValue.modRevision())
        .flatMap(type -> StoredText.value(type.value()));
  }

  private static List<StoredClaim> withEntries(
      StoredClaim own,
      StoredDocument document,
      Supplier<Map<String, ConfigSnapshot.Property>> former) {
    List<StoredClaim> all = new ArrayList<>();
    all.add(own);
    String key = own.property().key();
    long revision = own.property().modRevision();
    try {
      document
          .entries(own.property().value())
          .forEach(
              (name, value) ->
                  all.add(
                      new StoredClaim(
                          own.layer(),
                          true,
                          name,
                          new ConfigSnapshot.Property(value, key, revision))));
    } catch (IOException unreadable) {
      LOG.log(
          System.Logger.Level.WARNING,
          "the key {0}, changed at revision {1}, is no {2} that can be read; its former entries"
              + " stay in force: {3}",
          key,
          Long.toString(revision),
          document.format(),
          unreadable.getMessage());
      former
          .get()
          .forEach(
              (name, entry) -> {
                if (!name.equals(own.name())) {
                  all.add(new StoredClaim(own.layer(), true, name, entry));
                }
              });
    }
    return all;
  }

  private static List<StoredClaim> leftOut(KeyValue keyValue, String reason) {
    LOG.log(
        System.Logger.Level.WARNING,
        "the key {0}, changed at revision {1}, is no property: {2}",
        keyValue.key(),
        Long.toString(keyValue.modRevision()),
        reason);
    return List.of();
  }
}
