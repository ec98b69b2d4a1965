package io.holdfast.formats.layers;

import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.keys.ProfileNames;
import io.holdfast.formats.keys.PropertyName;
import io.holdfast.formats.keys.SpringNames;
import io.holdfast.formats.keys.StoredClaim;
import io.holdfast.formats.keys.StoredDocument;
import io.holdfast.formats.keys.StoredKey;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.parse.Entry;
import io.holdfast.formats.parse.Section;
import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.WorkMeter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Finds the properties of one layer whose value depends on which key was modified last, under any
 * profiles. Keys are given without the layer's prefix. The results of methods that take no dialect
 * hold for both Spring's and SmallRye's rules.
 */
public final class Overlaps {
  private static final long ENTRY_BYTES = 400;

  /**
   * Two keys that set the same property, so that the newer one wins.
   *
   * @param property its name, or that of its list
   */
  public record Overlap(String property, Octets winner, Octets loser) {
    /**
     * Returns a copy with a layer's folder, such as {@code config/shop/}, prepended to both keys.
     */
    Overlap in(Octets layer) {
      return new Overlap(property, layer.concat(winner), layer.concat(loser));
    }
  }

  /**
   * Keys that set the same property with equal precedence, even if their values are equal.
   *
   * @param inDocuments true if the keys hold whole files that set the property; false if they are
   *     spellings of its name, such as {@code a.b} and {@code a/b}
   * @param keys the keys, highest priority first
   */
  public record Rivals(String property, boolean inDocuments, List<Octets> keys) {}

  /**
   * A map key that groups the values of one property that have equal precedence. Within such a
   * group, the most recently modified store key wins.
   */
  private record Contest(String name, boolean inDocument, String fileProfile, String profile) {}

  /**
   * The values that one store key gives one property or list.
   *
   * <p>The field {@code conditional} is true if the values do not always apply, for example only
   * under some profiles. The field {@code whole} is true if the key sets the name itself, such as
   * {@code hosts}, and not just elements such as {@code hosts[0]}.
   */
  private static final class Share {
    final Set<List<String>> entries = new HashSet<>(2);
    boolean conditional;
    boolean whole;

    boolean sameAs(Share other) {
      return entries.equals(other.entries)
          && (entries.size() == 1 || !(conditional || other.conditional));
    }
  }

  /**
   * For each property and precedence level, the keys that set it and their values, newest key
   * first.
   */
  private final Map<Contest, Map<Octets, Share>> contests = new LinkedHashMap<>();

  private final Dialect dialect;

  private Overlaps(Map<Octets, StoredValue> keys, Dialect dialect) {
    this.dialect = dialect;
    keys.keySet().stream().sorted(strongestFirst(keys)).forEach(key -> read(key, keys.get(key)));
  }

  /**
   * Returns a comparator that orders keys by precedence: newest revision first, and then by name.
   */
  public static Comparator<Octets> strongestFirst(Map<Octets, StoredValue> keys) {
    return Comparator.<Octets>comparingLong(key -> -keys.get(key).modRevision())
        .thenComparing(Octets::toString);
  }

  /**
   * Returns the pairs of keys that set the same property, so that the newer key decides its value.
   * Any write order that keeps the order within each pair gives the same properties.
   */
  public static List<Overlap> of(Map<Octets, StoredValue> keys) {
    List<Overlap> ofSpring = WorkMeter.part(() -> of(springCandidates(keys), Dialect.SPRING));
    List<Overlap> found = new ArrayList<>(of(keys, Dialect.SMALLRYE));
    Set<List<Octets>> pairs = new HashSet<>();
    found.forEach(one -> pairs.add(List.of(one.winner, one.loser)));
    for (Overlap one : ofSpring) {
      if (pairs.add(List.of(one.winner, one.loser))) {
        found.add(new Overlap(one.property + " (in Spring Boot)", one.winner, one.loser));
      }
    }
    return found;
  }

  /**
   * Returns the pairs of keys whose write order decides a property in one dialect. Property names
   * are normalized by {@link Dialect#visible}.
   */
  public static List<Overlap> of(Map<Octets, StoredValue> keys, Dialect dialect) {
    Overlaps overlaps = new Overlaps(keys, dialect);
    List<Overlap> found = new ArrayList<>();
    overlaps.contests.forEach(
        (contest, shares) -> {
          if (shares.size() > 1 && !overlaps.isOverridden(contest)) {
            collect(contest.name(), List.copyOf(shares.entrySet()), found);
          }
        });
    return found;
  }

  /**
   * Returns, for each property that several keys set with equal precedence, those keys. It includes
   * keys whose order does not matter yet, for example because their values are equal.
   */
  public static List<Rivals> rivals(Map<Octets, StoredValue> keys) {
    List<Rivals> ofSpring = WorkMeter.part(() -> rivals(springCandidates(keys), Dialect.SPRING));
    List<Rivals> found = new ArrayList<>(rivals(keys, Dialect.SMALLRYE));
    Set<List<Octets>> groups = found.stream().map(Rivals::keys).collect(Collectors.toSet());
    ofSpring.stream().filter(one -> !groups.contains(one.keys)).forEach(found::add);
    return found;
  }

  /**
   * Returns, for each property that several keys set with equal precedence in one dialect, those
   * keys. Property names are normalized by {@link Dialect#visible}.
   */
  public static List<Rivals> rivals(Map<Octets, StoredValue> keys, Dialect dialect) {
    return new Overlaps(keys, dialect)
        .contests.entrySet().stream()
            .filter(one -> one.getValue().size() > 1)
            .map(
                one ->
                    new Rivals(
                        one.getKey().name(),
                        one.getKey().inDocument(),
                        List.copyOf(one.getValue().keySet())))
            .distinct()
            .toList();
  }

  /**
   * Returns all the keys if two of them might set the same property under Spring's relaxed binding,
   * and otherwise an empty map. Two might if their normalized names are equal, or if both hold a
   * whole file.
   */
  private static Map<Octets, StoredValue> springCandidates(Map<Octets, StoredValue> keys) {
    Set<String> names = new HashSet<>();
    int documents = 0;
    for (Map.Entry<Octets, StoredValue> key : keys.entrySet()) {
      String path = key.getKey().toString();
      String name = PropertyName.of(path).orElse(path);
      documents += StoredDocument.of(path, key.getValue().contentType()).isPresent() ? 1 : 0;
      if (documents > 1 || !names.add(SpringNames.visible(ProfileNames.plain(name)))) {
        return keys;
      }
    }
    return Map.of();
  }

  /**
   * Returns the property names that a key's value sets, without parsing it as a file; none if it is
   * unreadable.
   */
  static List<String> namesOf(Octets key, StoredValue value) {
    return new StoredKey(key, 0, value, false)
        .read().claims().stream().map(StoredClaim::name).toList();
  }

  private void read(Octets key, StoredValue value) {
    StoredKey stored = new StoredKey(key, 0, value, true, dialect);
    for (StoredClaim claim : stored.read().claims()) {
      if (!claim.rank().inDocument()) {
        // Decide whether the key's value is an ordinary one, which always applies. It is if the
        // application finds it among its property names; the whole text of a stored file, for
        // example, is not among them. Spring does not list a name such as %dev.name either, but
        // such a value is ordinary unless its key holds a file.
        boolean plain =
            claim.property().isListed()
                || (dialect == Dialect.SPRING && stored.document().isEmpty());
        add(key, claim.name(), claim.property().value(), null, !plain);
      }
    }
    List<Section> sections = stored.validSections();
    for (Section section : sections) {
      StoredDocument document = stored.document().orElseThrow();
      boolean conditional = sections.size() > 1 || section.condition().isPresent();
      for (Entry entry : section.entries().values()) {
        document
            .name(entry.name())
            .filter(name -> !Section.isCondition(entry.name()))
            .ifPresent(name -> add(key, name, entry.value().toString(), document, conditional));
      }
    }
  }

  /**
   * Records that a key sets a property to a value. {@code document} is the stored file that
   * contains the entry, or null if it is the key's own value.
   */
  private void add(
      Octets key, String name, String value, StoredDocument document, boolean conditional) {
    WorkMeter.hold(ENTRY_BYTES + name.length() + value.length());
    List<String> profiles = new ArrayList<>(1);
    List<ProfileNames.Prefix> prefixes = ProfileNames.prefixes(name);
    for (ProfileNames.Prefix prefix : prefixes) {
      // Append the number of profiles in the prefix, so that %dev.x and %dev,test.x do not count as
      // having equal precedence: %dev.x wins, whichever was written last.
      prefix.profiles().forEach(profile -> profiles.add(profile + " " + prefix.profiles().size()));
    }
    String plain = dialect.visible(ProfileNames.plain(name));
    // The name under which this value competes with those of other keys. For an entry hosts[1] of a
    // stored file it is hosts, because a file replaces a list as a whole. For a key of its own it
    // is hosts[1], because such keys override single elements.
    String contested = document == null ? plain : dialect.visibleRoot(plain);
    String fileProfile = document == null ? "" : document.profile().orElse("");
    for (String profile : prefixes.isEmpty() ? List.of("") : profiles) {
      Share share =
          contests
              .computeIfAbsent(
                  new Contest(contested, document != null, fileProfile, profile),
                  first -> new LinkedHashMap<>(2))
              .computeIfAbsent(key, first -> new Share());
      share.entries.add(List.of(plain, value));
      share.conditional |= conditional || prefixes.size() > 1;
      share.whole |= plain.equals(contested);
    }
  }

  /**
   * Returns whether a property that stored files (such as {@code application.yaml}) set is
   * overridden under all profiles by a key that holds just that property's value. It then does not
   * matter which of the files is newer.
   */
  private boolean isOverridden(Contest contest) {
    return contest.inDocument()
        && contests
            .getOrDefault(new Contest(contest.name(), false, "", ""), Map.of())
            .values()
            .stream()
            .anyMatch(share -> !share.conditional);
  }

  private static void collect(
      String property, List<Map.Entry<Octets, Share>> shares, List<Overlap> found) {
    // shares has the keys that set this property, newest first. The oldest keys may all set the
    // same values, so that their order does not matter. Move same to the index of the first of
    // those.
    int same = shares.size() - 1;
    while (same > 0 && shares.get(same - 1).getValue().sameAs(shares.get(same).getValue())) {
      same--;
    }
    for (int index = 0; index < same; index++) {
      Octets key = shares.get(index).getKey();
      Share share = shares.get(index).getValue();
      boolean decides = share.whole && !share.conditional;
      int end = decides || index + 1 == same ? shares.size() : index + 2;
      for (Map.Entry<Octets, Share> weaker : shares.subList(index + 1, end)) {
        if (!(decides && share.sameAs(weaker.getValue()))) {
          found.add(new Overlap(property, key, weaker.getKey()));
        } else if (index > 0) {
          // key and the older weaker key set the same value, so their order does not matter. Record
          // only that the weaker key must stay older than the key at index - 1, which is newer than
          // both.
          found.add(new Overlap(property, shares.get(index - 1).getKey(), weaker.getKey()));
        }
      }
      if (decides) {
        return;
      }
    }
  }
}
