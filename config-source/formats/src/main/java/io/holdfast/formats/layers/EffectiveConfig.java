package io.holdfast.formats.layers;

import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.keys.Precedence;
import io.holdfast.formats.keys.ProfileNames;
import io.holdfast.formats.keys.SpringNames;
import io.holdfast.formats.keys.StoredClaim;
import io.holdfast.formats.keys.StoredKey;
import io.holdfast.formats.keys.StoredProperty.Visibility;
import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.WorkMeter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** The properties that the store gives an application under one list of profiles. */
public final class EffectiveConfig {
  private static final Pattern INDEX = Pattern.compile("\\[\\d{1,9}]");

  private final List<String> layers;

  /**
   * How many layers, counted from the highest priority, were read in full before the first
   * incomplete one.
   */
  private final int knownLayers;

  /**
   * The property names that end with a bracket, such as {@code hosts[0]}, sorted so that a list's
   * elements can be looked up.
   */
  private final SortedSet<String> indexed = new TreeSet<>();

  private final List<StoredClaim> claims = new ArrayList<>();
  private final Map<String, StoredClaim> winners = new LinkedHashMap<>();
  private final SortedMap<Octets, String> unreadable = new TreeMap<>();
  private final List<StoredKey> documents = new ArrayList<>();

  private final Dialect dialect;
  private final Predicate<StoredClaim> markedSecrets;

  /**
   * For Spring, the winning values grouped by normalized name ({@link #identity}). Each keeps the
   * spelling that its key has.
   */
  private final Map<String, List<StoredClaim>> relaxed = new HashMap<>();

  private final Set<StoredClaim> bindable = new LinkedHashSet<>();

  EffectiveConfig(Application stored, List<String> layers, StoredKey.Profiles active) {
    dialect = stored.dialect();
    markedSecrets = stored.context().markedSecrets();
    this.layers = layers;
    Map<String, Integer> ranks = new HashMap<>();
    for (int rank = 0; rank < layers.size(); rank++) {
      ranks.putIfAbsent(layers.get(rank), rank);
    }
    knownLayers = (int) layers.stream().takeWhile(stored.context().unread().negate()).count();
    Map<String, List<StoredClaim>> byRoot = new LinkedHashMap<>();
    stored.forEach(
        parsed -> {
          Integer layer = ranks.get(parsed.layer());
          if (layer != null) {
            add(parsed.key(), parsed.key().read(layer, active, List::of), byRoot);
          }
        });
    byRoot.forEach((root, rivals) -> Precedence.winners(rivals, dialect).forEach(this::addWinner));
    if (dialect == Dialect.SPRING) {
      for (StoredClaim claim : claims) {
        if (claim.equals(winners.get(claim.name()))
            && claim.property().isListed()
            && !ProfileNames.isMarked(claim.name())) {
          relaxed.computeIfAbsent(identity(claim.name()), first -> new ArrayList<>(1)).add(claim);
          bindable.add(claim);
        }
      }
    }
  }

  public Dialect dialect() {
    return dialect;
  }

  /** Returns a form of the name that is equal for all spellings of a property. */
  public String identity(String name) {
    return dialect.uniform(name);
  }

  /**
   * Returns the winning values that Spring binds. It omits a spelling, such as {@code maxSize},
   * whose value is overridden by another spelling, such as {@code max-size}.
   */
  public Set<StoredClaim> bindable() {
    return bindable;
  }

  public Optional<StoredClaim> anySpelling(String name) {
    Optional<StoredClaim> exact = winner(name);
    // Prefer the value with exactly this name to other spellings. Relaxed binding treats node-1-1
    // and node-11 as the same name, but Spring keeps them apart if one property source has both.
    if (exact.filter(bindable::contains).isPresent()) {
      return exact;
    }
    List<StoredClaim> all = relaxed.getOrDefault(identity(name), List.of());
    WorkMeter.spend(all.size());
    return all.stream()
        .filter(other -> exact.isEmpty() || exact.get().property().equals(other.property()))
        .findFirst()
        .or(() -> exact);
  }

  /**
   * Returns all values that the Spring placeholder {@code ${name}} may resolve to. If only other
   * spellings of the name are set, Spring may pick any of them.
   */
  public List<StoredClaim> candidatesFor(String name) {
    return winner(name).isEmpty() && SpringNames.isCanonical(name)
        ? relaxed.getOrDefault(identity(name), List.of())
        : placeholder(name).stream().toList();
  }

  /**
   * Returns the value to which Spring resolves the placeholder {@code ${name}}; empty if there is
   * none. Only a name in kebab case also finds other spellings of the property.
   */
  public Optional<StoredClaim> placeholder(String name) {
    return SpringNames.isCanonical(name) ? anySpelling(name) : winner(name);
  }

  /** Returns the readable documents, such as {@code application.yaml}. */
  public List<StoredKey> documents() {
    return Collections.unmodifiableList(documents);
  }

  /** Returns whether all of the application's layers were read in full. */
  public boolean isWhole() {
    return knownLayers == layers.size();
  }

  private void add(
      StoredKey key, StoredKey.Reading reading, Map<String, List<StoredClaim>> byRoot) {
    if (reading.problem().isPresent()) {
      unreadable.put(key.key(), reading.problem().get());
    } else if (key.document().isPresent()) {
      documents.add(key);
    }
    for (StoredClaim claim : reading.claims()) {
      if (claim.property().visibility() != Visibility.EVENTS_ONLY) {
        claims.add(claim);
        byRoot.computeIfAbsent(dialect.root(claim.name()), root -> new ArrayList<>(1)).add(claim);
      }
    }
  }

  private void addWinner(String name, StoredClaim claim) {
    winners.put(name, claim);
    if (name.endsWith("]")) {
      indexed.add(name);
    }
  }

  /** Returns the prefixes of the layers, highest priority first. */
  public List<String> layers() {
    return layers;
  }

  /** Returns every value that a key sets for a property, including overridden values. */
  public List<StoredClaim> claims() {
    return claims;
  }

  public Optional<StoredClaim> winner(String name) {
    return Optional.ofNullable(winners.get(name));
  }

  /**
   * Returns the winning value of a property, unless it is hidden from the application's list of
   * property names.
   */
  public Optional<StoredClaim> listed(String name) {
    return winner(name).filter(claim -> claim.property().isListed());
  }

  /**
   * Whether the value of a name is {@link Application.Context#markedSecrets marked as a secret}.
   */
  public boolean isMarkedSecret(String name) {
    return winner(name).filter(markedSecrets).isPresent();
  }

  /**
   * Returns whether the application is certain to get the value that this object has for a
   * property, or to get none if it has none. That is not certain if some layer was read only in
   * part, and one of its unread keys could set or override the property.
   */
  public boolean isCertain(String name) {
    return winner(name).map(claim -> claim.rank().layer()).orElse(layers.size() - 1) < knownLayers;
  }

  /**
   * Returns all names that have a value, including those that can be looked up but are hidden from
   * {@link #names}.
   */
  public Set<String> allNames() {
    return winners.keySet();
  }

  /** The property names, as the application lists them. */
  public List<String> names() {
    List<String> names = new ArrayList<>(winners.size());
    winners.forEach(
        (name, claim) -> {
          if (claim.property().isListed() && !ProfileNames.isMarked(name)) {
            names.add(name);
          }
        });
    names.sort(null);
    return names;
  }

  /** The names of a list's indexed elements. */
  public List<String> elementsOf(String list) {
    if (indexed.isEmpty()) {
      return List.of();
    }
    return indexed.subSet(list + "[", list + "\\").stream()
        .filter(name -> isElement(name, list))
        .toList();
  }

  private static boolean isElement(String name, String list) {
    WorkMeter.spend(name.length());
    return INDEX.matcher(name).region(list.length(), name.length()).matches();
  }

  /**
   * Returns the keys that the application cannot read, such as one that holds invalid YAML, each
   * with the reason.
   */
  public SortedMap<Octets, String> unreadable() {
    return unreadable;
  }
}
