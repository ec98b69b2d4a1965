package io.holdfast.config.internal.schema;

import io.holdfast.config.core.schema.Unchecked;
import io.holdfast.config.internal.schema.PropertyPath.Flag;
import io.holdfast.formats.parse.Syntax;
import io.holdfast.formats.parse.Tree;
import io.holdfast.formats.text.Warnings;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.eclipse.microprofile.config.Config;

/**
 * Reads the settings of Helidon from the config metadata in its jars. It takes only the options
 * that Helidon is certain to convert at startup. Each instance is used for one read.
 */
final class HelidonMetadata {
  private static final String RESOURCE = "META-INF/helidon/config-metadata.json";

  /**
   * The marker interfaces of Helidon types with a generated builder, which converts every option.
   * Other types may skip some options. Helidon 4.4's metadata names only the type that is built.
   */
  private static final List<String> GENERATED =
      List.of("io.helidon.builder.api.Prototype$Api", "io.helidon.builder.api.RuntimeType$Api");

  /**
   * The prefixes that Helidon MP reads, each mapped to the CDI extension that reads it. The
   * metadata lists other prefixes, such as {@code clients}, which an application may use for
   * anything.
   */
  private static final Map<String, String> READERS =
      Map.of(
          "server", "io.helidon.microprofile.server.ServerCdiExtension",
          "metrics", "io.helidon.microprofile.metrics.MetricsCdiExtension",
          "health", "io.helidon.microprofile.health.HealthCdiExtension",
          "openapi", "io.helidon.microprofile.openapi.OpenApiCdiExtension");

  private final ClassLoader loader;
  private final Map<String, Tree.Mapping> types = new TreeMap<>();
  private final Set<String> enclosing = new HashSet<>();
  private final List<Declaration> found = new ArrayList<>();

  private HelidonMetadata(ClassLoader loader) {
    this.loader = loader;
  }

  /**
   * Returns the declarations of Helidon's settings. Unreadable metadata is skipped and recorded as
   * unchecked.
   */
  static List<Declaration> read(Config config, Unchecked unchecked) {
    HelidonMetadata metadata = new HelidonMetadata(config.getClass().getClassLoader());
    try {
      metadata.loadTypes();
    } catch (IOException | IllegalArgumentException unreadable) {
      unchecked.add(
          "the settings of Helidon",
          "its config metadata cannot be read (" + unreadable.getClass().getName() + ")");
      return List.of();
    }
    metadata.types.forEach(
        (name, type) ->
            type.text("prefix")
                .filter(prefix -> isSet(type, "standalone") && metadata.isRead(prefix, config))
                .ifPresent(
                    prefix ->
                        metadata.addType(
                            name,
                            new PropertyPath(prefix, Optional.empty(), Set.of(Flag.OPTIONAL))
                                .with(Flag.RESTART_REQUIRED))));
    unchecked.add(
        "the lists, providers and optional components in the settings of Helidon",
        "its config metadata does not show whether they are read");
    return metadata.found;
  }

  private void loadTypes() throws IOException {
    for (URL resource : Collections.list(loader.getResources(RESOURCE))) {
      try (InputStream in = resource.openStream()) {
        String text = new String(in.readAllBytes(), StandardCharsets.UTF_8);
        Syntax.JSON.trees(text, true, new Warnings()).stream()
            .flatMap(modules -> elements(modules, Tree.Mapping.class))
            .flatMap(module -> members(module, "types", Tree.Mapping.class))
            .forEach(type -> type.text("type").ifPresent(name -> types.putIfAbsent(name, type)));
      }
    }
  }

  /**
   * Returns whether Helidon reads the settings under a top-level prefix, such as {@code server}. It
   * does not if the CDI extension for that prefix is absent, or if the application configures the
   * same feature under {@code server.features} instead.
   */
  private boolean isRead(String prefix, Config config) {
    return READERS.containsKey(prefix)
        && load(READERS.get(prefix)).isPresent()
        && StreamSupport.stream(config.getPropertyNames().spliterator(), false)
            .noneMatch(
                name -> name.startsWith("server.features.") && name.contains("." + prefix + "."));
  }

  private void addType(String name, PropertyPath place) {
    Tree.Mapping type = types.get(name);
    if (type != null
        && isGenerated(type.text("annotatedType").orElse(name))
        && enclosing.add(name)) {
      members(type, "inherits", Tree.Scalar.class)
          .forEach(parent -> addType(parent.value().toString(), place));
      members(type, "options", Tree.Mapping.class)
          .filter(option -> !isSet(option, "provider"))
          .forEach(option -> addOption(option, place));
      enclosing.remove(name);
    }
  }

  private void addOption(Tree.Mapping option, PropertyPath parent) {
    String type = option.text("type").orElse(String.class.getName());
    String kind = option.text("kind").orElse("VALUE");
    PropertyPath place =
        isSet(option, "merge") ? parent : parent.member(option.text("key").orElse(""));
    if (kind.equals("MAP")) {
      addType(type, place.mapEntry());
    } else if (kind.equals("VALUE") && types.containsKey(type)) {
      addType(type, place);
    } else if (kind.equals("VALUE")) {
      load(type)
          .filter(one -> !one.isInterface())
          .ifPresent(
              one ->
                  found.add(
                      new Declaration(
                          place, one, one, Optional.empty(), Optional.empty(), Optional.empty())));
    }
  }

  private boolean isGenerated(String type) {
    return GENERATED.stream()
        .flatMap(name -> load(name).stream())
        .anyMatch(marker -> load(type).filter(marker::isAssignableFrom).isPresent());
  }

  private Optional<Class<?>> load(String name) {
    try {
      return Optional.of(Class.forName(name, false, loader));
    } catch (ClassNotFoundException | LinkageError absent) {
      return Optional.empty();
    }
  }

  private static boolean isSet(Tree.Mapping node, String flag) {
    return node.text(flag).filter("true"::equals).isPresent();
  }

  private static <T> Stream<T> members(Tree.Mapping node, String list, Class<T> kind) {
    return node.get(list).stream().flatMap(tree -> elements(tree, kind));
  }

  private static <T> Stream<T> elements(Tree tree, Class<T> kind) {
    return tree instanceof Tree.Sequence list
        ? list.elements().stream().filter(kind::isInstance).map(kind::cast)
        : Stream.empty();
  }
}
