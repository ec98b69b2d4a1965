package io.holdfast.formats.layers;

import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.keys.ListNames;
import io.holdfast.formats.keys.ProfileNames;
import io.holdfast.formats.keys.SpringNames;
import io.holdfast.formats.keys.StoredKey;
import io.holdfast.formats.text.WorkMeter;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Tracks which keys may affect properties other than their own: keys that hold a whole file, and
 * keys whose property a {@code ${...}} expression refers to. It covers all profiles. Any thread may
 * read it while one thread adds to it.
 */
public final class Dependencies {
  /**
   * Matches the name in a {@code ${name}} reference. Group 2 is set if another expression is nested
   * in the name.
   */
  private static final Pattern REFERENCE = Pattern.compile("\\$\\{([^:}$]*+)(?=(\\$)?)");

  /**
   * Matches the name in a {@code ${name}} or {@code ${name:default}} reference, but only if the
   * application looks up exactly that text. The name must have no nested expression. It must also
   * have no comma or backslash, because those get escaped when the elements of a list are joined
   * into one value, which changes the name.
   */
  private static final Pattern LITERAL = Pattern.compile("[^:}$,\\\\\\p{Cntrl}]*+[:}]");

  private static final long NAME_BYTES = 150;

  private final Set<String> documents = ConcurrentHashMap.newKeySet();
  private final Set<String> referenced = ConcurrentHashMap.newKeySet();

  /**
   * The hashes of the referenced names without their list indexes, normalized so that all of
   * Spring's relaxed spellings have the same hash.
   */
  private final Set<Integer> relaxed = ConcurrentHashMap.newKeySet();

  private volatile boolean computedNames;
  private boolean onlyLiterals = true;
  private long heapBytes;

  /** Returns the dependencies of the keys in one layer. */
  static Dependencies ofLayer(Application stored, String layer) {
    Dependencies found = new Dependencies();
    stored
        .valuesOf(layer)
        .forEach(
            (key, value) -> {
              stored.parse(key).ifPresent(parsed -> found.scan(parsed.key()));
              // Drop zero bytes, so that UTF-16 values are scanned too.
              found.scan(value.value().toString().replace("\0", ""));
            });
    return found;
  }

  /** Returns the approximate heap size of this object, in bytes. */
  public long heapBytes() {
    return heapBytes;
  }

  /**
   * Adds all dependencies of {@code other}. The memory for them is not charged to the {@link
   * WorkMeter}, which could throw at its limit and leave this object partly updated.
   */
  public void addAll(Dependencies other) {
    other.documents.forEach(key -> keep(documents, key));
    other.referenced.forEach(name -> keep(referenced, name));
    relaxed.addAll(other.relaxed);
    if (other.computedNames) {
      computedNames = true;
    }
    onlyLiterals &= other.onlyLiterals;
  }

  private void add(Set<String> names, String name) {
    WorkMeter.hold(keep(names, name));
  }

  /** Adds a name to a set, and returns the heap bytes that this adds. */
  private long keep(Set<String> names, String name) {
    long bytes = names.add(name) ? NAME_BYTES + name.length() : 0;
    heapBytes += bytes;
    return bytes;
  }

  private void scan(StoredKey key) {
    if (key.document().isPresent()) {
      add(documents, key.key().toString());
      key.entries().forEach(entry -> scan(entry.value().toString()));
    }
  }

  /**
   * Returns a name without its profile prefixes and list indexes: {@code %prod.hosts[0].port} gives
   * {@code hosts}.
   */
  public static String rootOf(String name) {
    return ListNames.root(ProfileNames.plain(name));
  }

  /** Records the properties that a value refers to with {@code ${...}}. */
  public void scan(String value) {
    WorkMeter.spend(value.length());
    Matcher reference = REFERENCE.matcher(value);
    while (reference.find()) {
      add(referenced, reference.group(1));
      relaxed.add(relaxedHash(reference.group(1)));
      if (reference.group(2) != null) {
        computedNames = true;
      }
      onlyLiterals &=
          !ProfileNames.isMarked(reference.group(1))
              && LITERAL.matcher(value).region(reference.start(1), value.length()).lookingAt();
    }
  }

  public boolean isDocument(String key) {
    return documents.contains(key);
  }

  public boolean mayBeReferenced(String name, Dialect dialect) {
    return computedNames
        || (dialect == Dialect.SPRING
            ? relaxed.contains(relaxedHash(name))
            : referenced.contains(name));
  }

  private static int relaxedHash(String name) {
    return SpringNames.letters(Dialect.SPRING.root(name)).hashCode();
  }

  /**
   * Returns the names that {@code ${...}} expressions refer to. The result is empty if an
   * expression such as {@code ${a.${b}}} computes its name, because it may refer to any property.
   */
  public Optional<Set<String>> referenced() {
    return computedNames ? Optional.empty() : Optional.of(referenced);
  }

  /**
   * Returns the property names that {@code ${...}} expressions refer to, each without profile
   * prefixes and list indexes (see {@link #rootOf}). The {@code Optional} is empty if the names
   * cannot be known, because a reference such as {@code ${a.${b}}} may look up a name other than
   * the one written.
   */
  public Optional<Set<String>> referencedRoots() {
    return onlyLiterals
        ? Optional.of(referenced.stream().map(Dependencies::rootOf).collect(Collectors.toSet()))
        : Optional.empty();
  }
}
