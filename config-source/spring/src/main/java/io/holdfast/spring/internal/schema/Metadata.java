package io.holdfast.spring.internal.schema;

import io.holdfast.config.core.schema.Unchecked;
import io.holdfast.formats.parse.Syntax;
import io.holdfast.formats.parse.Tree;
import io.holdfast.formats.schema.BoundNames;
import io.holdfast.formats.schema.PropertySchema.Trait;
import io.holdfast.formats.schema.RuntimeSchema;
import io.holdfast.formats.schema.RuntimeSchema.Setting;
import io.holdfast.formats.schema.ValueType;
import io.holdfast.formats.text.InvalidFileException;
import io.holdfast.formats.text.Warnings;
import java.io.IOException;
import java.lang.annotation.Annotation;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.boot.logging.LogLevel;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.NativeDetector;
import org.springframework.core.ResolvableType;
import org.springframework.core.io.Resource;
import org.springframework.util.ClassUtils;

/** The settings that Boot and libraries describe for IDEs. */
final class Metadata {
  private static final String FILES = "classpath*:META-INF/spring-configuration-metadata.json";
  private static final Pattern CONTAINER =
      Pattern.compile("java\\.util\\.(?:List<|Set<|(Map)<[\\w.$]+,)([\\w.$]+)>");

  /**
   * Matches the properties that Spring Boot itself binds in every application, even though no
   * {@code @ConfigurationProperties} bean declares them.
   */
  private static final Pattern ALWAYS_READ =
      Pattern.compile(
          "spring\\.main\\.(?!show-banner|web-environment|cloud-platform).*|spring\\.output\\.ansi\\.enabled");

  /** Matches Boot's own prefixes, under which the store accepts any name as known. */
  static final Pattern OF_BOOT = Pattern.compile("(spring|server|management|logging)(\\..*)?");

  private final ClassLoader loader;
  private final Map<String, String> types = new TreeMap<>();
  private final Map<String, Boolean> present = new HashMap<>();
  private final Set<String> prefixes = new HashSet<>();

  Metadata(ConfigurableApplicationContext context, Unchecked unchecked) {
    loader = context.getClassLoader();
    try {
      for (Resource file : context.getResources(FILES)) {
        read(file.getContentAsString(StandardCharsets.UTF_8), unchecked);
      }
    } catch (IOException unreadable) {
      unchecked.add("the settings of some libraries", "their metadata is unreadable");
    }
  }

  private void read(String json, Unchecked unchecked) {
    try {
      for (Tree file : Syntax.JSON.trees(json, false, new Warnings())) {
        entries(file, "groups").forEach(group -> group.text("name").ifPresent(prefixes::add));
        entries(file, "properties")
            .filter(
                one ->
                    !one.mapping("deprecation")
                        .flatMap(why -> why.text("level"))
                        .equals(Optional.of("error")))
            .filter(one -> one.text("sourceType").map(this::isPresent).orElse(true))
            .forEach(
                one ->
                    one.text("name")
                        .filter(name -> !name.isBlank())
                        .ifPresent(name -> types.putIfAbsent(name, one.text("type").orElse(""))));
      }
    } catch (InvalidFileException invalid) {
      unchecked.add("the settings of some libraries", "their metadata is invalid");
    }
  }

  /**
   * Returns whether the class that reads a setting is on the class path. Boot's metadata also lists
   * the settings of absent libraries, which have no effect even after a restart.
   */
  private boolean isPresent(String type) {
    return present.computeIfAbsent(
        type,
        name ->
            loader == null
                || NativeDetector.inNativeImage()
                || loader.getResource(ClassUtils.convertClassNameToResourcePath(name) + ".class")
                    != null);
  }

  private static Stream<Tree.Mapping> entries(Tree file, String field) {
    return file instanceof Tree.Mapping root
        ? root.sequence(field).stream()
            .flatMap(list -> list.elements().stream())
            .filter(Tree.Mapping.class::isInstance)
            .map(Tree.Mapping.class::cast)
        : Stream.empty();
  }

  boolean describes(String prefix) {
    return prefixes.contains(prefix);
  }

  /**
   * Returns the properties that the configuration metadata of Boot and libraries describes, but
   * that no bean of the application binds.
   *
   * @param bound the properties that the application's beans bind, which are left out
   * @param closed the prefixes under which an unbound property makes startup fail; their properties
   *     are left out too
   */
  List<Setting> settings(Conversions conversions, RuntimeSchema bound, List<String> closed) {
    List<Setting> settings = new ArrayList<>();
    // The metadata declares log levels as strings, so add them as an enum.
    settings.add(
        Setting.of(
            "logging.level." + BoundNames.KEYS,
            ValueType.ENUM,
            Set.of(Trait.MAY_BE_EMPTY),
            Stream.of(LogLevel.values()).map(LogLevel::name).toList(),
            0));
    types.forEach(
        (name, type) -> {
          if (bound.findBound(BoundNames.pattern(name)).isEmpty()
              && closed.stream().noneMatch(prefix -> name.startsWith(prefix + "."))) {
            Draft draft = describe(name, type, conversions);
            draft.set(Trait.ADVISORY, !ALWAYS_READ.matcher(name).matches());
            draft.set(Trait.RESTART_REQUIRED, true);
            if (!OF_BOOT.matcher(name).matches()
                || (draft.type != ValueType.STRING && draft.type != ValueType.UNCHECKED)) {
              settings.add(draft.setting());
            }
          }
        });
    return settings;
  }

  private Draft describe(String name, String javaType, Conversions conversions) {
    Matcher container = CONTAINER.matcher(javaType);
    boolean isContainer = container.matches();
    boolean isMap = isContainer && container.group(1) != null;
    try {
      ResolvableType type =
          ResolvableType.forClass(
              ClassUtils.forName(isContainer ? container.group(2) : javaType, loader));
      Draft draft =
          conversions.describe(
              isMap ? BoundClass.entriesOf(name, type) : name,
              isContainer && !isMap ? ResolvableType.forClassWithGenerics(List.class, type) : type,
              new Annotation[0],
              true,
              new Unchecked());
      draft.type = draft.type == ValueType.GROUP ? ValueType.UNCHECKED : draft.type;
      return draft;
    } catch (ClassNotFoundException | LinkageError optionalLibrary) {
      return new Draft(name, ValueType.UNCHECKED, javaType);
    }
  }
}
