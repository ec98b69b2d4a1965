package io.holdfast.formats.keys;

import io.holdfast.formats.text.WorkMeter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Decides which value wins when several stored keys set the same property or list.
 *
 * <p>A list is one value: a source that sets it as a whole, or sets its element 0, replaces the
 * elements of lower-priority files. The exception is a key such as {@code hosts[0]} in the same
 * layer as a stored file: it overrides only that element of the file's list.
 */
public final class Precedence {
  private static final long LIST_BYTES = 100;

  /**
   * For each list, the highest-priority value that sets it as a whole: a stored file, or a key with
   * a comma-separated value.
   */
  private final Map<String, StoredClaim> wholeLists = new HashMap<>();

  /**
   * Maps a list's name, such as {@code hosts}, to the highest-priority value for its first element
   * that has a key of its own, such as {@code hosts[0]}. Entries of stored files do not count.
   */
  private final Map<String, StoredClaim> indexedKeys = new HashMap<>();

  private Precedence(List<StoredClaim> claims) {
    for (StoredClaim claim : claims) {
      WorkMeter.hold(
          ListNames.elements(claim.name()).size() * (LIST_BYTES + claim.name().length()));
      if (claim.property().isListed()) {
        wholeLists.merge(claim.name(), claim, Precedence::stronger);
        Map<String, StoredClaim> owners = claim.rank().inDocument() ? wholeLists : indexedKeys;
        ListNames.elements(claim.name()).stream()
            .filter(ListNames.Element::first)
            .forEach(element -> owners.merge(element.list(), claim, Precedence::stronger));
      }
    }
  }

  /**
   * Returns the value that wins for each property name, by SmallRye Config's rules of precedence.
   *
   * @param claims the competing values; each is a value that one stored key gives one property
   */
  public static Map<String, StoredClaim> winners(List<StoredClaim> claims) {
    if (claims.size() == 1 && !claims.get(0).name().endsWith("]")) {
      return Map.of(claims.get(0).name(), claims.get(0));
    }
    Precedence precedence = new Precedence(claims);
    Map<String, StoredClaim> winners = new HashMap<>();
    claims.stream()
        .filter(claim -> !precedence.isReplaced(claim))
        .forEach(claim -> winners.merge(claim.name(), claim, Precedence::stronger));
    JoinedLists.addTo(winners);
    return winners;
  }

  /**
   * Returns the winning value for each property name, by the rules of the given dialect. Spring's
   * rules are in {@link SpringSources}.
   */
  public static Map<String, StoredClaim> winners(List<StoredClaim> claims, Dialect dialect) {
    return dialect == Dialect.SPRING ? SpringSources.winners(claims) : winners(claims);
  }

  private boolean isReplaced(StoredClaim claim) {
    for (ListNames.Element element : ListNames.elements(claim.name())) {
      StoredClaim whole = wholeLists.get(element.list());
      StoredClaim indexed = indexedKeys.get(element.list());
      if ((whole != null && whole.outranks(claim))
          || (indexed != null && indexed.outranks(claim) && !overridesEntry(indexed, claim))) {
        return true;
      }
    }
    return false;
  }

  private static boolean overridesEntry(StoredClaim key, StoredClaim entry) {
    return entry.rank().inDocument() && entry.rank().layer() == key.rank().layer();
  }

  private static StoredClaim stronger(StoredClaim one, StoredClaim other) {
    return StoredClaim.STRONGEST_FIRST.compare(one, other) <= 0 ? one : other;
  }
}
