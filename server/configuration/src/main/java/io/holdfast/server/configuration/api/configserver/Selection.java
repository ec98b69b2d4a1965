package io.holdfast.server.configuration.api.configserver;

import com.google.common.collect.Lists;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.Layer;
import io.holdfast.formats.parse.ProfileExpression;
import io.holdfast.formats.parse.Syntax;
import io.holdfast.server.rest.http.Problem;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The applications, profiles and label that a Config Server path asks for. In both lists, later
 * entries win.
 *
 * @param file the syntax of the merged file; empty if the client asks for Config Server's JSON
 *     {@code Environment}
 * @param uses for each of the names that has a list of shared layers, that list
 */
record Selection(
    List<String> names,
    List<String> profiles,
    Optional<String> label,
    Optional<Syntax> file,
    Map<String, List<String>> uses) {
  static final int LAYERS_MAX = 128;
  private static final Set<String> LABELS = Set.of("main", "master");
  private static final Pattern EXTENSION = Pattern.compile("\\.(?:properties|ya?ml|json)\\z");

  /** The escape with which clients write a slash within a path segment. */
  private static final String SLASH = "(_)";

  /** Parses the decoded path; throws a {@link Problem}. */
  static Selection of(String path) {
    // A client with an empty label ends the path with a slash.
    String[] segments = path.replaceFirst("/\\z", "").split("/", -1);
    String last = segments[segments.length - 1];
    Matcher extension = EXTENSION.matcher(last);
    if (segments.length <= 2 && extension.find()) {
      // As in Config Server, split NAME-PROFILES at the last hyphen: only the name may contain one.
      int hyphen = last.lastIndexOf('-');
      if (hyphen < 0) {
        throw unknownPath();
      }
      return of(
          last.substring(0, hyphen),
          last.substring(hyphen + 1, extension.start()),
          Optional.of(segments[0]).filter(any -> segments.length == 2),
          Syntax.ofName(last));
    }
    if (segments.length != 2 && segments.length != 3) {
      throw unknownPath();
    }
    return of(
        segments[0],
        segments[1],
        Optional.of(last).filter(any -> segments.length == 3),
        Optional.empty());
  }

  private static Selection of(
      String names, String profiles, Optional<String> label, Optional<Syntax> file) {
    label.ifPresent(Selection::checkLabel);
    return new Selection(
            split("application", names), split("profile", profiles), label, file, Map.of())
        .withUses(Map.of());
  }

  /**
   * Returns this selection with these lists. Throws a {@link Problem} if it has too many layers.
   */
  Selection withUses(Map<String, List<String>> lists) {
    long owners =
        Stream.concat(names.stream(), lists.values().stream().flatMap(List::stream))
            .distinct()
            .count();
    if ((owners + 1) * (profiles.size() + 1) > LAYERS_MAX) {
      throw Problem.badRequest(
          "too-many-layers",
          "These names and profiles select more than " + LAYERS_MAX + " layers. Request fewer.");
    }
    return new Selection(names, profiles, label, file, lists);
  }

  /**
   * Rejects a label (Config Server's Git branch) other than {@code main} or {@code master} with
   * status 400. It must not be 404: Spring's client would then try its next label, and the
   * application would start with other values.
   */
  private static void checkLabel(String label) {
    if (!Stream.of(label.split(",", -1)).map(String::strip).allMatch(LABELS::contains)) {
      throw Problem.badRequest(
          "unknown-label",
          "Unknown label \""
              + label.replace(SLASH, "/")
              + "\". The store has no branches: use main, master or no label.");
    }
  }

  private static List<String> split(String what, String list) {
    List<String> names = Stream.of(list.split(",", -1)).map(String::strip).distinct().toList();
    for (String name : names) {
      if (!Layer.isName(name.replace(SLASH, "/"))
          || name.chars().anyMatch(Character::isISOControl)) {
        throw Problem.badRequest(
            "invalid-name",
            "Invalid %s name \"%s\". It must not be empty, or contain (_) or a control character."
                .formatted(what, name));
      }
    }
    return names;
  }

  private static Problem unknownPath() {
    return new Problem(
        404,
        "no-such-address",
        "Unknown endpoint",
        "Use /NAME/PROFILES[/LABEL], or [/LABEL]/NAME-PROFILES with .properties, .yml or .json."
            + " Plain files are not served.");
  }

  /** Returns this selection with other profiles. Throws a {@link Problem} if they are invalid. */
  Selection withProfiles(List<String> others) {
    return of(String.join(",", names), String.join(",", others), label, file).withUses(uses);
  }

  /** Returns the profiles, highest precedence first. */
  List<String> activeProfiles() {
    return Lists.reverse(profiles);
  }

  /**
   * Returns the key prefixes of the selected layers, highest precedence first. As in Config Server,
   * every profile's layer wins over every base layer. The exception is the shared layers named
   * {@code application}, which come last, as they do in Holdfast's Java client libraries. For
   * example, {@code shop} with the profile {@code prod} gives {@code config/shop,prod/}, {@code
   * config/shop/}, {@code config/application,prod/} and {@code config/application/}. If a shared
   * value must win, {@code holdfast apply} copies it into the application's own layers.
   *
   * <p>An application that has a list of shared layers gets those in the libraries' order, wherever
   * the request names them.
   */
  List<String> layers() {
    Set<String> listed = uses.values().stream().flatMap(List::stream).collect(Collectors.toSet());
    List<List<String>> groups = new ArrayList<>();
    List<String> others = new ArrayList<>();
    for (String name : Lists.reverse(names)) {
      if (uses.containsKey(name)) {
        groups.add(List.copyOf(others));
        others.clear();
        new ApplicationKeys(Layer.DEFAULT_ROOT, name, uses.get(name), false)
            .owners().stream()
                .filter(owner -> !owner.isShared())
                .forEach(owner -> groups.add(List.of(owner.application())));
      } else if (!listed.contains(name) && !name.equals(Layer.SHARED)) {
        others.add(name);
      }
    }
    groups.addAll(List.of(others, List.of(Layer.SHARED)));
    Set<String> layers = new LinkedHashSet<>();
    for (List<String> group : groups) {
      Stream.concat(activeProfiles().stream(), Stream.of(""))
          .forEach(profile -> group.forEach(name -> layers.add(layer(name, profile))));
    }
    return List.copyOf(layers);
  }

  /** Returns the {@link #layers} that belong to the profile {@code default}. */
  List<String> defaultLayers() {
    return layers().stream()
        .filter(layer -> Layer.hasProfile(layer, ProfileExpression.DEFAULT))
        .toList();
  }

  private static String layer(String name, String profile) {
    return new ApplicationKeys(Layer.DEFAULT_ROOT, name).layer(profile);
  }
}
