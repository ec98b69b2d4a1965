package io.holdfast.server.undo;

import io.holdfast.server.mvcc.Key;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Who may see the earlier history under a prefix after it has passed to another tenant
 * (docs/adr/0073).
 *
 * @param revision the history up to this revision is hidden
 * @param roles the exceptions: the roles that could read the prefix before the change of tenant.
 *     Each maps to an earlier revision, and only the history up to that one is hidden from the role
 */
record Handover(long revision, SortedMap<String, Long> roles) {
  static final Handover NONE = new Handover(0, Collections.emptySortedMap());

  /**
   * Returns the access rules that apply after the prefix passes to yet another tenant. History up
   * to revision {@code now} becomes hidden, but the roles in {@code readers} keep access to the
   * part that they could already see.
   */
  Handover next(long now, Collection<String> readers) {
    SortedMap<String, Long> kept = new TreeMap<>();
    readers.forEach(role -> kept.put(role, roles.getOrDefault(role, revision)));
    return new Handover(now, kept);
  }

  long hiddenUntil(Predicate<String> readsAs) {
    return roles.entrySet().stream()
        .filter(role -> readsAs.test(role.getKey()))
        .mapToLong(Map.Entry::getValue)
        .min()
        .orElse(revision);
  }

  byte[] encode() {
    int bytes =
        roles.keySet().stream()
            .mapToInt(role -> Integer.BYTES + Key.of(role).bytes().length + Long.BYTES)
            .sum();
    ByteBuffer out = ByteBuffer.allocate(Long.BYTES + bytes).putLong(revision);
    roles.forEach(
        (role, since) -> {
          byte[] name = Key.of(role).bytes();
          out.putInt(name.length).put(name).putLong(since);
        });
    return out.array();
  }

  static Handover decode(byte[] record) {
    ByteBuffer in = ByteBuffer.wrap(record);
    Handover handover = new Handover(in.getLong(), new TreeMap<>());
    while (in.hasRemaining()) {
      handover.roles.put(UndoTable.text(in), in.getLong());
    }
    return handover;
  }
}
