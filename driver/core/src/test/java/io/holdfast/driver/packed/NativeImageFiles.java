package io.holdfast.driver.packed;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** What the driver tells the builder of native images: names only, which no compiler checks. */
final class NativeImageFiles {
  private static final String FOLDER = "META-INF/native-image/io.holdfast/holdfast-driver/";

  private NativeImageFiles() {}

  /** Names that the files hold, but that the classes do not have. */
  static List<String> unknownNames(ClassLoader classes) throws IOException {
    List<String> unknown = new ArrayList<>();
    for (JsonNode described : read(classes, "reflect-config.json")) {
      String name = described.get("name").asText();
      try {
        Class<?> type = Class.forName(name, false, classes);
        missing(type, described).forEach(member -> unknown.add(name + "." + member));
      } catch (ClassNotFoundException missing) {
        unknown.add(name);
      }
    }
    JsonNode included = read(classes, "resource-config.json").get("resources").get("includes");
    for (JsonNode resource : included) {
      // The ConfigSource has the driver in another package.
      String name = resource.get("pattern").asText().replace("[.]", ".").replace("(.*/)?", "");
      if (classes.getResource(name) == null) {
        unknown.add(name);
      }
    }
    return unknown;
  }

  private static JsonNode read(ClassLoader classes, String file) throws IOException {
    try (InputStream in = classes.getResourceAsStream(FOLDER + file)) {
      return new ObjectMapper().readTree(in);
    }
  }

  private static Stream<String> missing(Class<?> type, JsonNode described) {
    List<String> missing = new ArrayList<>();
    for (JsonNode field : described.path("fields")) {
      String name = field.get("name").asText();
      if (Arrays.stream(type.getDeclaredFields()).noneMatch(has -> has.getName().equals(name))
          && !isHidden(type)) {
        missing.add(name);
      }
    }
    List<String> methods = new ArrayList<>();
    Arrays.stream(type.getDeclaredMethods())
        .forEach(has -> methods.add(has.getName() + names(has.getParameterTypes())));
    Arrays.stream(type.getDeclaredConstructors())
        .forEach(has -> methods.add("<init>" + names(has.getParameterTypes())));
    for (JsonNode method : described.path("methods")) {
      List<String> parameters = new ArrayList<>();
      method.get("parameterTypes").forEach(parameter -> parameters.add(parameter.asText()));
      String signature = method.get("name").asText() + parameters;
      if (!methods.contains(signature)) {
        missing.add(signature);
      }
    }
    return missing.stream();
  }

  private static List<String> names(Class<?>[] types) {
    return Arrays.stream(types).map(Class::getTypeName).toList();
  }

  /** The JDK shows the fields of its own classes to nobody who has not been let in. */
  private static boolean isHidden(Class<?> type) {
    return type.getName().startsWith("java.");
  }
}
