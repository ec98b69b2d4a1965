package io.holdfast.server.configuration.model;

import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.server.auth.Fence;
import io.holdfast.server.member.replica.StoreView;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.KeyValue;
import io.holdfast.server.reserved.RecordKeys;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The keys that record the creation and deletion of an application (docs/adr/0100). The
 * application's folder is URL-encoded in them, because a key that contains {@code /config/shop/}
 * would be taken for configuration.
 */
public final class Lifecycle {
  static final String GENERATIONS = RecordKeys.FOLDER + "generations/";
  private static final String DELETIONS = RecordKeys.FOLDER + "deletions/";
  private static final KeyRange ALL_DELETIONS = KeyRange.prefix(DELETIONS);

  private Lifecycle() {}

  /** Returns the key that exists while an application's creation is unfinished. */
  public static Key creationOf(ApplicationKeys application) {
    return keyOf(RecordKeys.FOLDER + "creations/", application);
  }

  /** Returns the key that exists while an application's deletion is unfinished. */
  public static Key deletionOf(ApplicationKeys application) {
    return keyOf(DELETIONS, application);
  }

  /** Returns the applications whose deletion is unfinished. */
  public static List<ApplicationKeys> beingDeleted(StoreView store) {
    List<ApplicationKeys> found = new ArrayList<>();
    store.forEach(
        ALL_DELETIONS,
        false,
        pair -> applicationOf(DELETIONS, Key.of(pair.key())).ifPresent(found::add));
    return found;
  }

  /**
   * Returns the key that each deletion writes when it begins and when it ends. It is never deleted,
   * so its revision tells two applications of the same name apart, even after a compaction.
   */
  public static Key generationOf(ApplicationKeys application) {
    return keyOf(GENERATIONS, application);
  }

  private static Key keyOf(String folder, ApplicationKeys application) {
    return Key.of(folder + URLEncoder.encode(application.target(), StandardCharsets.UTF_8));
  }

  /** Returns the application that a key names after a folder; empty if it names none. */
  static Optional<ApplicationKeys> applicationOf(String folder, Key key) {
    String encoded = key.toString().substring(folder.length());
    try {
      return ApplicationKeys.ofTarget(URLDecoder.decode(encoded, StandardCharsets.UTF_8))
          .filter(application -> keyOf(folder, application).equals(key));
    } catch (IllegalArgumentException malformed) {
      return Optional.empty();
    }
  }

  /** Returns the fence that holds until a deletion of the application begins or ends. */
  public static Fence untilDeleted(StoreView store, ApplicationKeys application) {
    return untilChanged(store, List.of(generationOf(application), deletionOf(application)));
  }

  /** Returns the fence that holds until one of the keys is put or deleted. */
  public static Fence untilChanged(StoreView store, List<Key> keys) {
    return new Fence(
        keys.stream().map(key -> new Fence.Version(key, modRevision(store, key))).toList());
  }

  /** Returns a key's modification revision, or 0 if it does not exist. */
  public static long modRevision(StoreView store, Key key) {
    return KeySearch.first(store, KeyRange.single(key), false, any -> true)
        .map(KeyValue::modRevision)
        .orElse(0L);
  }

  /**
   * Who has deleted an application, when and why. It is stored as JSON in {@link #generationOf}.
   */
  public record Deleted(String user, long millis, String message) {}

  /** The latest deletion of an application of this name. */
  public record Deletion(ApplicationKeys application, long revision, Deleted how) {}

  /** Returns the completed deletions, except those that feature level 11 or lower has made. */
  public static List<Deletion> deletions(StoreView store) {
    List<Deletion> found = new ArrayList<>();
    store.forEach(
        KeyRange.prefix(GENERATIONS),
        true,
        pair ->
            applicationOf(GENERATIONS, Key.of(pair.key()))
                .filter(any -> pair.value().length > 0)
                .flatMap(
                    one ->
                        LayerRecord.decode(pair.value(), Deleted.class)
                            .map(how -> new Deletion(one, pair.modRevision(), how)))
                .ifPresent(found::add));
    return found;
  }
}
