package io.holdfast.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Random content for the layers of the application {@code demo}, as keys and as files. */
final class RandomContent {
  /** The strongest first, under the profiles {@code eu,prod}. */
  static final List<String> LAYERS =
      List.of("demo,prod", "demo,eu", "demo", "application,prod", "application,eu", "application");

  /** Stands for the plain keys of a layer, which are one properties file. */
  static final String KEYS = "keys.properties";

  /** The files of a layer, the strongest first. */
  static final List<String> FILES =
      List.of(
          KEYS,
          "application-prod.yaml",
          "application-eu.properties",
          "application-dev.yaml",
          "application.yaml");

  private static final List<String> PROFILES =
      List.of("", "", "", "%prod.", "%dev.", "%prod,test.");
  private static final List<String> SCALARS = List.of("first", "second", "third");

  private final Random random;

  /** The text of each document, by its key below {@code config/}. */
  private final Map<String, String> documents = new TreeMap<>();

  /** The plain keys of each layer, by property name. */
  private final Map<String, Map<String, String>> keys = new TreeMap<>();

  private int counter;

  RandomContent(long seed) {
    random = new Random(seed);
  }

  /** Replaces or deletes one document, or some plain keys of one layer. */
  void change() {
    String layer = pick(LAYERS);
    String file = random.nextBoolean() ? KEYS : pick(FILES);
    boolean delete = random.nextInt(4) == 0;
    if (file.equals(KEYS)) {
      String name = pick(List.of("first", "second", "third", "hosts", "doors", "labels"));
      Map<String, String> own = keys.computeIfAbsent(layer, key -> new TreeMap<>());
      own.keySet().removeIf(property -> property.contains("p." + name));
      if (!delete) {
        own.putAll(properties(name));
      }
    } else if (delete) {
      documents.remove(layer + "/" + file);
    } else {
      documents.put(layer + "/" + file, file.endsWith(".yaml") ? yaml() : lines(properties()));
    }
  }

  /** What the store is to hold. */
  Map<String, String> stored() {
    Map<String, String> stored = new TreeMap<>();
    documents.forEach((key, text) -> stored.put("config/" + key, text));
    keys.forEach(
        (layer, own) ->
            own.forEach(
                (name, value) ->
                    stored.put("config/" + layer + "/" + name.replace("p.", "p/"), value)));
    return stored;
  }

  /** The text of a file; empty if there is none. */
  Optional<String> file(String layer, String file) {
    return file.equals(KEYS)
        ? Optional.ofNullable(keys.get(layer)).map(RandomContent::lines)
        : Optional.ofNullable(documents.get(layer + "/" + file));
  }

  private static String lines(Map<String, String> properties) {
    return properties.entrySet().stream().map(line -> line + "\n").collect(Collectors.joining());
  }

  private Map<String, String> properties() {
    Map<String, String> all = new TreeMap<>();
    Stream.of("first", "second", "third", "hosts", "doors", "labels")
        .filter(name -> random.nextInt(3) == 0)
        .forEach(name -> all.putAll(properties(name)));
    return all;
  }

  /** A list appears once in a file: SmallRye Config would merge its variants by index. */
  private Map<String, String> properties(String name) {
    Map<String, String> all = new TreeMap<>();
    String profiled = pick(PROFILES) + "p." + name;
    int size = 1 + random.nextInt(3);
    switch (name) {
      case "hosts" -> {
        if (random.nextBoolean()) {
          all.put(profiled, String.join(",", values(size - 1)));
        } else {
          IntStream.range(0, size).forEach(index -> all.put(profiled + "[" + index + "]", value()));
        }
      }
      case "doors" ->
          IntStream.range(0, size)
              .forEach(index -> all.put(profiled + "[" + index + "]." + doorField(), value()));
      case "labels" -> all.put(profiled + ".k" + size, value());
      default -> {
        all.put(profiled, scalar(name));
        if (random.nextInt(3) == 0) {
          all.put(pick(PROFILES) + "p." + name, scalar(name));
        }
      }
    }
    return all;
  }

  private String yaml() {
    Map<String, List<String>> sections = new TreeMap<>();
    for (String name : List.of("first", "second", "third", "hosts", "doors", "labels")) {
      if (random.nextInt(3) == 0) {
        sections.computeIfAbsent(pick(PROFILES), key -> new ArrayList<>()).add(yaml(name));
      }
    }
    StringBuilder text = new StringBuilder();
    sections.forEach(
        (profile, entries) -> {
          String body = "p: {" + String.join(", ", entries) + "}";
          text.append(
              profile.isEmpty()
                  ? body + "\n"
                  : "\"%s\": {%s}\n".formatted(profile.replace(".", ""), body));
        });
    return text.toString();
  }

  private String yaml(String name) {
    int size = random.nextInt(4);
    return name
        + ": "
        + switch (name) {
          case "hosts" -> values(size).toString();
          case "doors" ->
              values(size + 1).stream().map(one -> "{" + doorField() + ": " + one + "}").toList();
          case "labels" -> "{k" + size + ": " + value() + "}";
          default -> "\"" + scalar(name) + "\"";
        };
  }

  /** May refer to a later one, so that there are no cycles. */
  private String scalar(String name) {
    int next = SCALARS.indexOf(name) + 1;
    return next < SCALARS.size() && random.nextInt(3) == 0
        ? value() + "-${p." + SCALARS.get(next) + ":none}"
        : value();
  }

  private String doorField() {
    return pick(List.of("width", "color"));
  }

  private List<String> values(int count) {
    return Stream.generate(this::value).limit(count).toList();
  }

  /** Each value is unique, so a wrong winner cannot look right. */
  private String value() {
    counter++;
    return "v" + counter;
  }

  private String pick(List<String> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
