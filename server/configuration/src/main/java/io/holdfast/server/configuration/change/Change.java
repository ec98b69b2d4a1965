package io.holdfast.server.configuration.change;

import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.rollout.SharedLayerList;
import io.holdfast.formats.text.Octets;
import io.holdfast.server.configuration.model.ListChange;
import io.holdfast.server.configuration.model.NamedLayers;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.reserved.CompanionKey;
import io.holdfast.server.service.Refusals;
import io.holdfast.server.service.WriteFinding;
import io.holdfast.server.service.WriteFinding.Kind;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A put or a delete of one key, in a client's request or in a stored draft.
 *
 * @param before in a draft, the key's value when the draft was created
 * @param after the new value; empty for a delete
 * @param modRevision in a request, the modification revision that the key must still have
 */
public record Change(
    Key key, Optional<Value> before, Optional<Value> after, OptionalLong modRevision) {
  public static final int COUNT_MAX = 10_000;
  public static final int BYTES_MAX = 8 << 20;

  /**
   * Validates the changes of a request, and returns them without invalid keys and repeated keys.
   * Each such key is reported to {@code refusals}, and so is a request that is too large.
   */
  public static List<Change> checkAll(List<Change> changes, Refusals refusals) {
    Map<Key, Change> valid = new LinkedHashMap<>();
    long bytes = 0;
    for (Change change : changes) {
      byte[] name = change.key.bytes();
      if (name.length == 0 || CompanionKey.owner(name).isPresent()) {
        refusals.add(
            Kind.RESERVED_KEY,
            change.key.toString(),
            invalid("a key must not be empty, or the key of a content type"));
      } else if (valid.putIfAbsent(change.key, change) != null) {
        String key = change.key.toString();
        refusals.add(
            Kind.OTHER, key, invalid("the key " + Texts.shortened(key) + " is changed twice"));
      }
      bytes += name.length + size(change.after);
    }
    if (changes.size() > COUNT_MAX || bytes > BYTES_MAX) {
      String cause =
          changes.size()
              + " keys with "
              + bytes
              + " bytes exceed the limit of one revision, 10,000 keys and 8 MiB";
      refusals.add(
          WriteFinding.refusal(Kind.SIZE, "", cause),
          invalid("more than 10,000 keys or 8 MiB; split the changes"));
    }
    return List.copyOf(valid.values());
  }

  /** Converts changes to a map from each key to its new value, which is empty for a delete. */
  public static Map<Octets, Optional<StoredValue>> asWrites(List<Change> changes) {
    Map<Octets, Optional<StoredValue>> writes = new LinkedHashMap<>();
    for (Change change : changes) {
      writes.put(Octets.of(change.key().bytes()), change.after().map(Change::stored));
    }
    return writes;
  }

  private static StoredValue stored(Value value) {
    return StoredValue.of(
        value.bytes(),
        Optional.of(value.contentType().toString().strip()).filter(type -> !type.isEmpty()));
  }

  /** Returns the error for an invalid request about a draft or rollout. */
  public static StoreException invalid(String detail) {
    return new StoreException(EtcdError.INVALID_ROLLOUT, detail);
  }

  static long size(Optional<Value> value) {
    return value.map(Value::sizeBytes).orElse(0L);
  }

  /** Returns the size of the key and both values. */
  public long sizeBytes() {
    return key.bytes().length + size(before) + size(after);
  }

  /** Returns the change that undoes this one. */
  public Change inverse() {
    return new Change(key, after, before, OptionalLong.empty());
  }

  /** Returns the application with its new list, if this changes a list of shared layers. */
  public Optional<ApplicationKeys> newList() {
    return SharedLayerList.ownerOf(key.toString()).map(owner -> owner.using(namesIn(after)));
  }

  /** Returns the application with its former list, if this changes a list of shared layers. */
  public Optional<ApplicationKeys> formerList() {
    return inverse().newList();
  }

  private static List<String> namesIn(Optional<Value> list) {
    return SharedLayerList.parse(list.map(one -> one.bytes().toString()).orElse(""));
  }

  /** Returns the change that gives an application its list of shared layers. */
  public static Change ofList(ApplicationKeys application) {
    Value names =
        new Value(Octets.utf8(SharedLayerList.format(application.uses())), Octets.utf8(""));
    return new Change(
        NamedLayers.listOf(application),
        Optional.empty(),
        Optional.of(names),
        OptionalLong.empty());
  }

  /** Returns this change with the value that it replaces. */
  public Change replacing(Optional<Value> present) {
    return new Change(key, present, after, OptionalLong.empty());
  }

  /** Describes the change of a list, such as "shared layers from none to kafka". */
  public Optional<String> describeList() {
    return newList()
        .map(list -> "shared layers " + ListChange.describe(namesIn(before), list.uses()));
  }
}
