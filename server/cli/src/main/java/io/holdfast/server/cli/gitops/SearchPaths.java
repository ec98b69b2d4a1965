package io.holdfast.server.cli.gitops;

import io.holdfast.formats.layers.Layer;
import io.holdfast.server.cli.access.CommandFailure;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Config Server's setting {@code search-paths}: the folders in which it looks for files, after the
 * top of the repository. Files in later folders win.
 */
final class SearchPaths {
  /**
   * A folder as one search path finds it.
   *
   * @param order the position of the search path; 0 for the top of the repository
   * @param application the only application for which it is searched; empty for all
   * @param profile the only profile for which it is searched; empty for all
   */
  record Place(int order, String application, String profile) {}

  private static final String APPLICATION = "application";
  private static final String PROFILE = "profile";
  private static final Pattern TOKEN = Pattern.compile("\\{\\w+}|(?<![^/])\\*\\*/|.");
  private static final Pattern UNDECIDABLE = Pattern.compile("}[*?{]|[*?]\\{|:|(?:^|/)\\.\\./");

  /** Each matches the path of a folder with a slash at its end, or nothing for the top. */
  private final List<Pattern> patterns = new ArrayList<>(List.of(Pattern.compile("")));

  private final List<String> paths;

  SearchPaths(List<String> paths) {
    this.paths = paths;
    paths.forEach(path -> patterns.add(compile(path)));
  }

  private static Pattern compile(String given) {
    String path = (given.strip() + "/").replaceAll("/+", "/").replaceFirst("^\\.?/", "");
    if (UNDECIDABLE.matcher(path).find()) {
      throw invalid(
          given, "Use a path within the folder, with no wildcard directly beside a placeholder.");
    }
    StringBuilder regex = new StringBuilder();
    for (Matcher token = TOKEN.matcher(path); token.find(); ) {
      String text = token.group();
      regex.append(
          switch (text) {
            case "{application}", "{profile}" -> {
              String name = text.substring(1, text.length() - 1);
              yield (path.indexOf(text) == token.start() ? "(?<%s>[^/]+)" : "\\k<%s>")
                  .formatted(name);
            }
            case "**/" -> "(?:[^/]+/)*";
            case "*" -> "[^/]*";
            case "?" -> "[^/]";
            default -> {
              if (text.matches("\\{\\w+}")) {
                throw invalid(given, "Replace " + text + " with its value.");
              }
              yield Pattern.quote(text);
            }
          });
    }
    return Pattern.compile(regex.toString());
  }

  private static CommandFailure invalid(String path, String remedy) {
    return CommandFailure.usage("unsupported search path: " + path, remedy);
  }

  /**
   * Returns the ways in which Config Server finds a folder; none if it never looks there.
   *
   * @param folder its path with a slash at the end, or an empty string for the top
   */
  List<Place> placesOf(String folder) {
    Map<List<String>, Place> places = new LinkedHashMap<>();
    for (int order = 0; order < patterns.size(); order++) {
      Matcher match = patterns.get(order).matcher(folder);
      if (match.matches()) {
        Place place = new Place(order, group(match, APPLICATION), group(match, PROFILE));
        // Config Server fills in only the requested names, and not the implied shared one.
        if (!place.application.equals(Layer.SHARED)) {
          places.putIfAbsent(List.of(place.application, place.profile), place);
        }
      }
    }
    return List.copyOf(places.values());
  }

  /** Returns whether the search path of a place names one folder, without any pattern. */
  boolean isNamed(Place place) {
    return place.order > 0 && !paths.get(place.order - 1).matches(".*[{*?].*");
  }

  private static String group(Matcher match, String name) {
    return match.pattern().pattern().contains("(?<" + name + ">") ? match.group(name) : "";
  }
}
