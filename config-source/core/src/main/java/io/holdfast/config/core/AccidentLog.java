package io.holdfast.config.core;

import io.holdfast.config.core.keys.ConfigSnapshot;
import io.holdfast.config.core.keys.Retention.Accident;
import io.holdfast.config.core.log.Loggers;
import io.holdfast.config.core.settings.ConfigSetting;
import io.holdfast.driver.Bytes;
import io.holdfast.formats.keys.ProfileNames;
import io.holdfast.formats.keys.StoredProperty;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Logs how an accident, such as a restored or replaced store, affects the properties. Never logs
 * values. Not thread-safe.
 */
final class AccidentLog {
  private static final System.Logger LOG = Loggers.named("AccidentLog");
  private static final int NAMES_MAX = 100;

  /** The number of properties from which the deletion of a layer is always logged. */
  private static final int MANY_NAMES = 10;

  private final String store;

  /** The first revision that was read from the store. */
  private long startRevision = Long.MAX_VALUE;

  // The layers that were last logged as lost by the store, and the IDs of the clusters that were
  // logged as the wrong store. They keep the same message from being repeated.
  private Set<String> retained = Set.of();
  private final Set<Long> wrongClusters = new HashSet<>();

  AccidentLog(String endpoints) {
    this.store = "the configuration store at " + endpoints;
  }

  /**
   * Logs the change from one snapshot to the next if it results from an accident, such as a restore
   * or mass deletion. Also logs when the application starts or stops retaining values that the
   * store has lost.
   */
  void followed(Optional<Accident> accident, ConfigSnapshot before, ConfigSnapshot after) {
    wrongClusters.clear();
    accident
        .filter(kind -> kind != Accident.DELETED || isMassDeletion(before, after))
        .ifPresent(kind -> logAccident(kind, before, after));
    startRevision = Math.min(startRevision, after.revision());
    if (retained.equals(after.source().retainedLayers())) {
      return;
    }
    retained = after.source().retainedLayers();
    if (retained.isEmpty()) {
      LOG.log(System.Logger.Level.INFO, "all values come from " + store + " again");
    } else {
      LOG.log(
          System.Logger.Level.WARNING,
          store
              + " has lost keys under "
              + String.join(" and ", new TreeSet<>(retained))
              + ", and has no record of their deletion"
              + clause("retaining the last known values", after.retainedNames())
              + ". Restore a backup, or write the cache back with `holdfast import --saved-values`");
    }
  }

  /**
   * Returns whether a deletion changes many properties, or most of those that the instance has
   * started with. The end of a temporary change or of a test also empties a layer, but with a few.
   */
  private boolean isMassDeletion(ConfigSnapshot before, ConfigSnapshot after) {
    List<StoredProperty> lost =
        before.differences(after).stream()
            .filter(
                name ->
                    before.isListed(name)
                        && !ProfileNames.isMarked(name)
                        && before.differsIn(name, after))
            .flatMap(name -> before.property(name).stream())
            .toList();
    long ofStart = lost.stream().filter(one -> one.modRevision() <= startRevision).count();
    return lost.size() >= MANY_NAMES || (ofStart > 1 && 2 * ofStart > before.listedNames().size());
  }

  private void logAccident(Accident accident, ConfigSnapshot before, ConfigSnapshot after) {
    Map<String, List<String>> names = new TreeMap<>();
    for (String name : new TreeSet<>(before.differences(after))) {
      if (before.differsIn(name, after)) {
        String present = before.property(name).isPresent() ? "changed" : "added";
        String kind = after.property(name).isPresent() ? present : "removed";
        names.computeIfAbsent(kind, absent -> new ArrayList<>()).add(name);
      }
    }
    if (names.isEmpty() && accident != Accident.REPLACED) {
      return;
    }
    StringBuilder message =
        new StringBuilder(
            switch (accident) {
              case REPLACED ->
                  store
                      + " was replaced or restored "
                      + clusters(before.source().clusterId(), after.source().clusterId());
              case REFILLED -> store + " was refilled";
              case DELETED -> "a whole layer or most keys were deleted from " + store;
            });
    message.append("; going from revision " + before.revision() + " to " + after.revision());
    names.forEach((kind, properties) -> message.append(clause(kind, properties)));
    LOG.log(System.Logger.Level.WARNING, message.toString());
  }

  /**
   * Logs, once per cluster, that the store is ignored because its name differs from the one in the
   * application's settings. Returns the reason, for the connection status.
   */
  String wrongStore(String expected, Bytes nameKey, long formerId, long clusterId) {
    String reason =
        "the store "
            + clusters(formerId, clusterId)
            + " is not named "
            + expected
            + ", as "
            + ConfigSetting.STORE_NAME.key()
            + " requires; if it is the right store, put that name into the key "
            + nameKey;
    if (wrongClusters.add(clusterId)) {
      LOG.log(System.Logger.Level.WARNING, "ignoring " + store + ": " + reason);
    }
    return reason;
  }

  private static String clusters(long formerId, long id) {
    return "(cluster ID "
        + Long.toHexString(id)
        + (formerId == 0 || formerId == id ? "" : ", previously " + Long.toHexString(formerId))
        + ")";
  }

  private static String clause(String label, List<String> names) {
    int shown = Math.min(names.size(), NAMES_MAX);
    return "; "
        + label
        + (names.isEmpty() ? "" : ": " + String.join(", ", names.subList(0, shown)))
        + (shown < names.size() ? " and " + (names.size() - shown) + " more" : "");
  }
}
