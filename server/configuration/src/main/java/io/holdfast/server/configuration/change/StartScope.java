package io.holdfast.server.configuration.change;

import com.google.common.hash.Hashing;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.Layer;
import io.holdfast.formats.layers.ProfileLayers;
import io.holdfast.formats.rollout.ReportKey;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.mvcc.KeyRange;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Identifies a group of instances with the same application and profiles. The store saves the
 * values of the group's last successful start, so that an instance that cannot start can fall back
 * to them. This record builds the names of the keys for that:
 *
 * <pre>
 * holdfast/rollouts/data/starts/records/{scope}{uses}{version}
 * holdfast/rollouts/data/starts/values/{scope}{uses}{version}.{part}
 * holdfast/rollouts/data/starts/fallbacks/{scope}
 * </pre>
 *
 * <p>The scope has four fields: the full key prefix of all applications (namespace and prefix), the
 * application, the profiles, and the namespace again, so that it can be split from the prefix. Each
 * ends with an at sign, and is URL-encoded so that the key is not mistaken for a configuration key.
 * The version is a hash of the application's version. The values can take several keys, one for
 * each part.
 *
 * @param namespace the prefix that the instances' driver puts before all keys; may be empty
 * @param profiles the active profiles, the one with the highest precedence first
 * @param uses the named shared layers that the instances read. They are in the key, so that the
 *     purge of a shared layer finds the saved copies of its values
 */
public record StartScope(
    String namespace, String prefix, String application, List<String> profiles, List<String> uses) {
  /**
   * The prefix of the keys that record the values with which applications last started
   * successfully. It is under {@link RolloutKeys#DATA}, so that these values are hidden and
   * encrypted like those of drafts.
   */
  public static final String PREFIX = RolloutKeys.DATA + "starts/";

  public static final String RECORDS = PREFIX + "records/";
  public static final String VALUES = PREFIX + "values/";
  public static final String FALLBACKS = PREFIX + "fallbacks/";

  private static final int CHARS_MAX = 1_000;
  private static final int VERSION_DIGITS = 16;

  /**
   * Validates the names of the application, its profiles and its shared layers. Throws
   * INVALID_ROLLOUT if one is invalid, or if they are too long in total.
   */
  public StartScope {
    prefix = ProfileLayers.asFolder(prefix);
    profiles = profiles.stream().distinct().toList();
    String names = application + String.join("", profiles) + String.join("", uses);
    if (application.isEmpty()
        || profiles.contains("")
        || !Layer.isName(names)
        || namespace.length() + prefix.length() + names.length() > CHARS_MAX) {
      throw Change.invalid(
          "expected the names of an application and its profiles, without slashes and commas, and"
              + " with up to 1,000 characters in all");
    }
    RolloutKeys.parseTarget(namespace + prefix + application + "/");
    new ApplicationKeys(prefix, application)
        .using(uses)
        .problemWithUses()
        .ifPresent(
            problem -> {
              throw Change.invalid(problem);
            });
  }

  /**
   * Returns the location of the application's configuration: its prefix, name and shared layers,
   * without the namespace.
   */
  public ApplicationKeys place() {
    return new ApplicationKeys(prefix, application).using(uses);
  }

  public List<KeyRange> layers() {
    return place().layers(profiles).stream()
        .map(layer -> KeyRange.prefix(namespace + layer))
        .toList();
  }

  /**
   * Returns the key range in which the instances of this application and these profiles store their
   * status reports.
   */
  public KeyRange reports() {
    return KeyRange.prefix(namespace + ReportKey.prefixOf(application, profiles));
  }

  /**
   * Returns the prefix, application, profiles and namespace in the URL-encoded form that follows
   * {@link #RECORDS}, {@link #VALUES} or {@link #FALLBACKS} in a key.
   */
  public String name() {
    return encoded(namespace + prefix, application, String.join(",", profiles), namespace);
  }

  /**
   * Returns {@link #name()} followed by the shared layers and a digest of the application version.
   * It names the keys that record that version's starts.
   */
  public String name(String version) {
    String hash = Hashing.sha256().hashString(version, StandardCharsets.UTF_8).toString();
    return name()
        + URLEncoder.encode(
            uses.stream().map(one -> one + ",").collect(Collectors.joining()),
            StandardCharsets.UTF_8)
        + hash.substring(0, VERSION_DIGITS);
  }

  /**
   * Parses the application and profiles from a key under {@link #RECORDS}, {@link #VALUES} or
   * {@link #FALLBACKS}. Returns empty for a malformed key, which only a direct write can create.
   */
  public static Optional<StartScope> of(String key) {
    try {
      List<String> parts =
          Stream.of(key.substring(key.lastIndexOf('/') + 1).split("@", -1))
              .map(part -> URLDecoder.decode(part, StandardCharsets.UTF_8))
              .toList();
      if (parts.size() != 5 || !parts.get(0).startsWith(parts.get(3))) {
        return Optional.empty();
      }
      List<String> usesAndVersion = List.of(parts.get(4).split(",", -1));
      return Optional.of(
          new StartScope(
              parts.get(3),
              parts.get(0).substring(parts.get(3).length()),
              parts.get(1),
              parts.get(2).isEmpty() ? List.of() : List.of(parts.get(2).split(",", -1)),
              usesAndVersion.subList(0, usesAndVersion.size() - 1)));
    } catch (IllegalArgumentException | StoreException malformed) {
      return Optional.empty();
    }
  }

  /**
   * Whether a key under {@link #PREFIX} records the starts of instances that read the layers of
   * {@code owner}, as their own or as shared layers.
   */
  public static boolean concerns(String key, ApplicationKeys owner) {
    String readers =
        owner.isShared() ? encoded(owner.root()) : encoded(owner.root(), owner.application());
    return key.startsWith(readers, key.lastIndexOf('/') + 1)
        || of(key)
            .filter(
                scope ->
                    owner.root().equals(scope.namespace + scope.prefix)
                        && scope.uses.contains(owner.application()))
            .isPresent();
  }

  private static String encoded(String... parts) {
    return Arrays.stream(parts)
        .map(part -> URLEncoder.encode(part, StandardCharsets.UTF_8) + "@")
        .collect(Collectors.joining());
  }
}
