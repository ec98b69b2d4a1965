package io.holdfast.server.configuration.check;

import io.holdfast.formats.schema.SchemaKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Decides which of an application's schemas for one list of profiles are in effect. */
final class Succession {
  /** The schemas of the versions that have been deployed, newest first. */
  private final List<StoredSchema> deployed = new ArrayList<>();

  private boolean hasNext;

  /**
   * Decides whether a schema is in effect, and returns a copy with that flag set. Call it for each
   * of the application's schemas, newest first, because the decision depends on the newer ones.
   *
   * @param running whether an instance that published this schema is still running
   */
  StoredSchema addOlder(StoredSchema schema, boolean running) {
    if (schema.name().isNext()) {
      boolean active = !hasNext && deployed.stream().noneMatch(newer -> replaces(newer, schema));
      hasNext = true;
      return schema.withActive(active);
    }
    StoredSchema decided = schema.withActive(deployed.isEmpty() || running);
    deployed.add(decided);
    return decided;
  }

  private static boolean replaces(StoredSchema newer, StoredSchema next) {
    return versionOf(next).isEmpty()
        ? next.name().id().equals(newer.name().id() + SchemaKey.NEXT)
        : versionOf(next).equals(versionOf(newer));
  }

  /**
   * Returns the newest schema of an earlier application version, or empty if there is none or it is
   * still in effect.
   *
   * <p>If no earlier version has a schema, the second newest schema of the current version is used.
   * One version has several schemas if its deployments set different environment variables.
   */
  Optional<StoredSchema> previous() {
    return deployed.stream()
        .filter(one -> !versionOf(one).equals(versionOf(deployed.get(0))))
        .findFirst()
        .or(() -> deployed.stream().skip(1).findFirst())
        .filter(one -> !one.isActive());
  }

  private static String versionOf(StoredSchema schema) {
    return schema.about().orElseThrow().version();
  }
}
