package io.holdfast.formats.importing;

import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.keys.ListNames;
import io.holdfast.formats.keys.ProfileNames;
import io.holdfast.formats.keys.SpringNames;
import io.holdfast.formats.parse.Entry;
import io.holdfast.formats.parse.Section;
import io.holdfast.formats.text.Message;
import io.holdfast.formats.text.Remedy;
import io.holdfast.formats.text.ShortList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Finds the properties of an imported file that must also stay in the application's local file,
 * such as Quarkus build-time properties. The resulting warnings never quote a value.
 */
public final class LocalProperties {
  private static final int NAMES_MAX = 50;

  static final String TEST = "test";

  /**
   * Matches the properties that Spring reads before it connects to the store, except those that
   * activate profiles and import files, which {@link SpringChecks} reports.
   */
  private static final Pattern EARLY_IN_SPRING =
      Pattern.compile(
          "spring\\.(?:application\\.(?:name|json)|main\\.cloudplatform|config\\.(?!import$).+"
              + "|profiles\\.validate|cloud\\.(?:bootstrap|config(?!\\.server))\\..+)");

  private static final Pattern EARLY_IN_MICROPROFILE =
      Pattern.compile(
          "config_ordinal|quarkus\\.profile|(?:quarkus|smallrye|mp)\\.config\\."
              + "(?:profile(?:\\.parent)?|locations|property\\.expressions\\.enabled)");

  /** Matches the libraries' settings, except the one that they also read from the store. */
  private static final Pattern OF_LIBRARY =
      Pattern.compile("(?i)holdfast[._]config[._](?!follow$).+");

  private static final Pattern REFERENCE = Pattern.compile("\\$\\{([^${}:]++)");

  /** The text after the name of a property for which {@link #isSetting} is true. */
  public static final String READ_BEFORE_STORE =
      " is read before the store, so a stored value has no effect; set it in the application or its environment";

  /** The start of the note that names the properties which an import does not store. */
  public static final String LEFT_OUT =
      "left out, as the store cannot change them; keep them in the application's own file";

  private enum Reason {
    OMITTED(LEFT_OUT),
    BUILD("Quarkus fixes these at build time, so they must stay in the application's own file"),
    PERHAPS_BUILD("Quarkus may fix these at build time; see the reference of their extensions"),
    EARLY("these are read before the store, so they must stay in the application's own file"),
    TESTS(
        "tests without a store need these values of the test profile in the application's own file"),
    ORDER(
        "keys do not keep the order of a map's entries, which Spring then takes from the application's own file; keep these maps there, or make them lists");

    private final String text;

    Reason(String text) {
      this.text = text;
    }
  }

  private final Map<Reason, Set<String>> found = new EnumMap<>(Reason.class);
  private final Dialect dialect;
  private final Predicate<String> leftOut;

  private LocalProperties(Dialect dialect, Predicate<String> leftOut) {
    this.dialect = dialect;
    this.leftOut = leftOut;
  }

  /**
   * Returns the advice, shown on import, to keep the application's local configuration files,
   * because its build and tests still read them.
   */
  public static String advice(Dialect dialect) {
    return "keep the application's files as defaults: its build and its tests read them"
        + (dialect == Dialect.SPRING ? ", and keys take the order of map entries from them" : "")
        + ". Stored values override all of them, also those of a profile";
  }

  /**
   * Returns warnings about the properties of an imported file that would not work from the store,
   * such as Quarkus build-time properties. They must stay in the application's local file.
   *
   * @param test whether the whole file belongs to the test profile
   * @param asKeys true if each property gets its own key; false if the file is stored whole under
   *     one key
   * @param leftOut whether the caller leaves out a property, by its name as written
   */
  static List<Message> notes(
      List<Section> sections,
      boolean test,
      Optional<Dialect> dialect,
      boolean asKeys,
      Predicate<String> leftOut) {
    LocalProperties local = new LocalProperties(dialect.orElse(Dialect.SMALLRYE), leftOut);
    Set<String> names = new HashSet<>();
    sections.forEach(
        one -> one.entries().keySet().forEach(name -> names.add(ProfileNames.plain(name))));
    for (Section section : sections) {
      boolean ofTests =
          test
              || section
                  .condition()
                  .filter(one -> local.dialect.layersOf(one).contains(TEST))
                  .isPresent();
      section.entries().values().stream()
          .filter(entry -> !Section.isActivation(entry.name()))
          .forEach(entry -> local.examine(entry, ofTests, names));
      if (asKeys && !dialect.equals(Optional.of(Dialect.SMALLRYE))) {
        orderedMaps(section).forEach(map -> local.add(Reason.ORDER, map));
      }
    }
    return local.found.entrySet().stream().map(one -> note(one.getKey(), one.getValue())).toList();
  }

  private void examine(Entry entry, boolean ofTests, Set<String> inFile) {
    String written = ListNames.root(entry.name());
    boolean omitted = leftOut.test(written);
    if (omitted) {
      add(Reason.OMITTED, written);
    } else if (ofTests || ProfileNames.named(written).contains(TEST)) {
      add(Reason.TESTS, written);
    }
    Optional<Reason> reason = reasonFor(ProfileNames.plain(written));
    if (reason.isPresent()) {
      if (!omitted) {
        add(reason.get(), written);
      }
      // Properties that this value refers to with ${...} must stay in the local file too.
      REFERENCE
          .matcher(entry.value().toString())
          .results()
          .map(reference -> reference.group(1))
          .filter(inFile::contains)
          .forEach(name -> add(reason.get(), name));
    }
  }

  /**
   * Returns whether applications read a property before they connect to the store, and so ignore
   * its stored value.
   */
  public static boolean isReadEarly(String name) {
    return name.matches("spring\\.(?:profiles\\..+|config\\.import.*)")
        || reasonFor(name).equals(Optional.of(Reason.EARLY));
  }

  /**
   * Returns whether a property tells the library or MicroProfile Config what to read, as {@code
   * holdfast.config.url} and {@code quarkus.profile} do. Its stored value never has an effect.
   * Spring's early properties are not included, because a Config Server client obeys some of them.
   */
  public static boolean isSetting(String name) {
    String plain = SpringNames.unquoted(name);
    return OF_LIBRARY.matcher(plain).matches() || EARLY_IN_MICROPROFILE.matcher(plain).matches();
  }

  /** As {@link #isSetting}, for a name that may have a profile or an index. */
  static boolean isSettingAsWritten(String written) {
    return isSetting(ProfileNames.plain(ListNames.root(written)));
  }

  /** Returns whether a stored value certainly has no effect. The name may have a profile. */
  static boolean cannotChange(String written) {
    String name = ProfileNames.plain(ListNames.root(written));
    return isSetting(name) || reasonFor(name).equals(Optional.of(Reason.BUILD));
  }

  private static Optional<Reason> reasonFor(String name) {
    String plain = SpringNames.unquoted(name);
    if (isSetting(name)
        || (plain.startsWith("spring.")
            && EARLY_IN_SPRING.matcher(SpringNames.uniform(plain)).matches())) {
      return Optional.of(Reason.EARLY);
    }
    return switch (QuarkusBuildTime.phaseOf(name.startsWith("\"") ? plain : name)) {
      case BUILD -> Optional.of(Reason.BUILD);
      case UNKNOWN -> Optional.of(Reason.PERHAPS_BUILD);
      case RUN -> Optional.empty();
    };
  }

  /**
   * Finds the maps whose entry order probably matters, because separate keys lose that order. The
   * heuristic looks for URL patterns, either as map keys ({@code rules[/**]}) or in the same field
   * of several entries ({@code routes.all.path=/**}).
   */
  static List<String> orderedMaps(Section section) {
    Set<String> maps = new HashSet<>();
    Set<List<String>> members = new HashSet<>();
    for (Entry entry : section.entries().values()) {
      String name = SpringNames.unquoted(entry.name());
      SpringNames.mapOfRules(name).ifPresent(maps::add);
      if (entry.value().toString().contains("/**")) {
        List<String> ancestors = SpringNames.ancestors(name);
        for (int depth = 1; depth < ancestors.size(); depth++) {
          if (!members.add(
              List.of(ancestors.get(depth - 1), name.substring(ancestors.get(depth).length())))) {
            maps.add(ancestors.get(depth - 1));
          }
        }
      }
    }
    return maps.isEmpty()
        ? List.of()
        : entriesOf(maps, section).entrySet().stream()
            .filter(map -> map.getValue().size() > 1)
            .map(Map.Entry::getKey)
            .toList();
  }

  /**
   * Returns the entry keys of each of the named maps, such as {@code a} for {@code routes.a.path}
   * in the map {@code routes}. List indexes are not counted as keys.
   */
  private static Map<String, Set<String>> entriesOf(Set<String> maps, Section section) {
    Map<String, Set<String>> entries = new LinkedHashMap<>();
    for (String written : section.entries().keySet()) {
      String name = SpringNames.unquoted(written);
      List<String> ancestors = SpringNames.ancestors(name);
      List<String> elements = SpringNames.elements(name);
      for (int depth = 0; depth < ancestors.size(); depth++) {
        String key = elements.get(depth + 1);
        if (maps.contains(ancestors.get(depth)) && !SpringNames.isIndex(key)) {
          entries.computeIfAbsent(ancestors.get(depth), first -> new LinkedHashSet<>()).add(key);
        }
      }
    }
    return entries;
  }

  private void add(Reason reason, String name) {
    found.computeIfAbsent(reason, first -> new LinkedHashSet<>()).add(name);
  }

  private static Message note(Reason reason, Set<String> names) {
    String text = reason.text + ": " + ShortList.of(names, NAMES_MAX);
    return reason == Reason.ORDER
        ? new Message(text, Remedy.Option.DOCUMENT.to("store the file with its order"))
        : new Message(text);
  }
}
