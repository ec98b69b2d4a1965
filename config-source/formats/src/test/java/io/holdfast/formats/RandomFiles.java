package io.holdfast.formats;

import com.google.gson.GsonBuilder;
import io.holdfast.formats.exporting.Writers;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.parse.Syntax;
import io.holdfast.formats.text.Octets;
import io.smallrye.config.source.yaml.YamlConfigSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.Yaml;

/** Generates the files of an application from a seed. */
final class RandomFiles {
  private static final List<String> NAMES =
      List.of(
          "a",
          "b",
          "mail",
          "json",
          "properties",
          "org.acme",
          "/api/v1",
          "x/y",
          "two words",
          "ü",
          "on",
          "1",
          "a:b",
          "k=v",
          "#",
          "*",
          "app.yaml");
  private static final List<String> VALUES =
      List.of(
          "1",
          "1.10",
          "007",
          "true",
          "no",
          "null",
          "~",
          "",
          " padded ",
          "a,b",
          "C:\\temp",
          "x: y",
          "# no comment",
          "line\n",
          "two\nlines",
          "crlf\r\n",
          "\ufeffmark",
          "Grüße 😀",
          "'\"",
          "[1]",
          "{\"a\": 1}",
          "${other:x}",
          "\t",
          "\u2028",
          "2026-12-27");

  private final Random random;

  RandomFiles(long seed) {
    random = new Random(seed);
  }

  /** Profiles override scalars only: SmallRye Config would merge their lists by index. */
  String file(Syntax syntax) {
    Map<String, Object> tree = mapping(3, true);
    tree.put("always", Map.of("nested", pick(VALUES)));
    for (String profile : List.of("%dev", "%test", "%dev,test")) {
      if (random.nextBoolean()) {
        tree.put(
            profile,
            Map.of("always", mapping(1, false), "own" + profile.length(), mapping(2, true)));
      }
    }
    if (syntax == Syntax.JSON) {
      return new GsonBuilder().serializeNulls().create().toJson(tree);
    }
    DumperOptions options = new DumperOptions();
    options.setDefaultFlowStyle(pick(List.of(DumperOptions.FlowStyle.values())));
    options.setNonPrintableStyle(DumperOptions.NonPrintableStyle.ESCAPE);
    String yaml = new Yaml(options).dump(tree);
    if (syntax == Syntax.YAML) {
      return yaml;
    }
    return "# generated\n" + Writers.properties(new YamlConfigSource("tree", yaml).getProperties());
  }

  private Map<String, Object> mapping(int depth, boolean lists) {
    Map<String, Object> mapping = new LinkedHashMap<>();
    for (int count = random.nextInt(5); count > 0; count--) {
      Object value = value(depth - 1, lists);
      mapping.put(pick(NAMES), value);
      if (random.nextInt(8) == 0) {
        // The same object twice becomes an alias.
        mapping.put(pick(NAMES), value);
      }
    }
    if (depth < 3 && random.nextInt(6) == 0) {
      mapping.put(null, pick(VALUES));
    }
    return mapping;
  }

  private Object value(int depth, boolean lists) {
    int kind = random.nextInt(depth > 0 ? 10 : 6);
    if (kind < 6) {
      return kind == 0 ? null : pick(VALUES);
    }
    if (kind < 8 || !lists) {
      return mapping(depth, lists);
    }
    boolean scalars = random.nextBoolean();
    List<Object> list = new ArrayList<>();
    for (int count = random.nextInt(4); count > 0; count--) {
      list.add(scalars ? value(0, false) : Map.of(pick(NAMES), List.of(pick(VALUES))));
    }
    return list;
  }

  /** Keys with odd names and values, as other programs may have stored them. */
  Keys keys(boolean binary) {
    Keys keys = new Keys();
    for (int count = 1 + random.nextInt(6); count > 0; count--) {
      Octets name = Octets.utf8(Keys.SHOP + pick(NAMES) + "/" + pick(VALUES) + pick(NAMES));
      StoredValue value =
          StoredValue.of(Octets.utf8(pick(VALUES) + pick(VALUES)), Optional.empty());
      if (binary && random.nextBoolean()) {
        byte[] bytes = new byte[random.nextInt(6)];
        random.nextBytes(bytes);
        name = name.concat(Octets.of(bytes));
        value = StoredValue.of(Octets.of(bytes), Optional.of("image/png"));
      }
      keys.put(name, value);
    }
    return keys;
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
