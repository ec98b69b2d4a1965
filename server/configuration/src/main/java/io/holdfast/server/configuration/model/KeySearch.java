package io.holdfast.server.configuration.model;

import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.member.replica.StoreView;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.KeyValue;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Finds keys and folders in the store without reading the whole key range. */
public final class KeySearch {
  private static final long NAME_BYTES = 100;
  private static final long SEEK_STEPS = 1_000;

  /** Thrown to stop a scan at the first matching key. */
  private static final class Found extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient KeyValue pair;

    Found(KeyValue pair) {
      super(null, null, false, false);
      this.pair = pair;
    }
  }

  private KeySearch() {}

  /**
   * Returns the key prefixes that extend a prefix up to the next slash. For example, {@code
   * config/} and the key {@code config/shop/db/host} give {@code config/shop/}. It reads only one
   * key under each returned prefix.
   */
  public static List<String> folders(StoreView view, String prefix) {
    List<String> folders = new ArrayList<>();
    KeyRange all = KeyRange.prefix(prefix);
    int length = Octets.utf8(prefix).length();
    Optional<KeyValue> next = first(view, all, false, pair -> true);
    while (next.isPresent()) {
      byte[] key = next.get().key();
      int slash = length;
      while (slash < key.length && key[slash] != '/') {
        slash++;
      }
      KeyRange visited = KeyRange.single(key);
      if (slash < key.length) {
        byte[] folder = Arrays.copyOf(key, slash + 1);
        WorkMeter.hold(NAME_BYTES + folder.length);
        Octets.of(folder).text().ifPresent(folders::add);
        visited = KeyRange.prefix(folder);
      }
      next = first(view, KeyRange.of(visited.end(), all.rangeEnd()), false, pair -> true);
    }
    return folders;
  }

  public static boolean hasKey(StoreView view, String prefix) {
    return first(view, KeyRange.prefix(prefix), false, pair -> true).isPresent();
  }

  /** Returns the first key of a range that matches, and reads no further. */
  public static Optional<KeyValue> first(
      StoreView view, KeyRange range, boolean withValues, Predicate<KeyValue> wanted) {
    WorkMeter.spend(SEEK_STEPS);
    try {
      view.forEach(
          range,
          withValues,
          pair -> {
            if (wanted.test(pair)) {
              throw new Found(pair);
            }
          });
      return Optional.empty();
    } catch (Found found) {
      return Optional.of(found.pair);
    }
  }
}
