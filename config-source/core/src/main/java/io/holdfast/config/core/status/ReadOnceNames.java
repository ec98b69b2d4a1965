package io.holdfast.config.core.status;

import io.holdfast.config.core.keys.ConfigSnapshot;
import io.holdfast.config.core.log.Loggers;
import io.holdfast.driver.shared.internal.JsonText;
import io.holdfast.formats.keys.Dialect;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Lists, for the instance report, the properties that would need a restart if they changed. The
 * store marks them in its plans. Used by the report's thread.
 */
final class ReadOnceNames {
  private static final System.Logger LOG = Loggers.named("internal.ReadOnceNames");
  private static final Pattern REFERENCE = Pattern.compile("\\$\\{([^${}:]+)");
  static final int BYTES_MAX = 4096;

  /** A search examines all properties, so the next one waits this many times its duration. */
  private static final int PAUSE_FACTOR = 10;

  private final Dialect dialect;

  /**
   * The names that were looked up only because a stored value has referred to them. Such a name can
   * be part of a password, as {@code cd} is in <code>ab${cd}</code>.
   */
  private final Set<String> fromValues = new HashSet<>();

  private List<String> names = List.of();
  private long dueNanos = System.nanoTime();
  private boolean postponed;

  ReadOnceNames(Dialect dialect) {
    this.dialect = dialect;
  }

  /** Returns as many names as fit in a report, the stored ones first. */
  List<String> of(ConfigSnapshot snapshot, EvidenceSource source) {
    long startNanos = System.nanoTime();
    postponed = startNanos - dueNanos < 0;
    if (!postponed) {
      try {
        names = fitting(source.readOnce(), snapshot);
      } catch (RuntimeException | LinkageError failure) {
        // The search runs the application's config sources, which can throw once its container
        // has stopped. The last result is still true then.
        LOG.log(System.Logger.Level.DEBUG, "the search failed with " + failure.getClass());
      }
      dueNanos = System.nanoTime() + PAUSE_FACTOR * (System.nanoTime() - startNanos);
    }
    return names;
  }

  /** Makes a postponed search once it is due, and returns whether the last result was outdated. */
  boolean catchUp(ConfigSnapshot snapshot, EvidenceSource source) {
    List<String> reported = names;
    return postponed && !of(snapshot, source).equals(reported);
  }

  private List<String> fitting(Set<String> found, ConfigSnapshot snapshot) {
    if (found.isEmpty()) {
      return List.of();
    }
    Set<String> stored =
        snapshot.listedNames().stream().map(dialect::uniform).collect(Collectors.toSet());
    Set<String> all = found.stream().map(dialect::uniform).collect(Collectors.toSet());
    snapshot.properties().values().stream()
        .flatMap(property -> REFERENCE.matcher(property.value()).results())
        .map(reference -> dialect.uniform(reference.group(1)))
        .filter(all::contains)
        .forEach(fromValues::add);
    all.removeIf(name -> fromValues.contains(name) && !stored.contains(name));
    Comparator<String> storedFirst = Comparator.comparing(name -> !stored.contains(name));
    List<String> fitting = new ArrayList<>();
    int bytes = 0;
    for (String name : all.stream().sorted(storedFirst.thenComparing(one -> one)).toList()) {
      int more = JsonText.of(name).getBytes(StandardCharsets.UTF_8).length + 1;
      if (bytes + more <= BYTES_MAX) {
        bytes += more;
        fitting.add(name);
      }
    }
    return fitting;
  }
}
