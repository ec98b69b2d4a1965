package io.holdfast.spring.files;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;

/** What Spring Boot's own loader and binder make of files and property sources. */
final class BoundValues {
  private BoundValues() {}

  /** The sources that Spring loads from a folder, for the application orders. */
  static List<PropertySource<?>> load(Path folder, String profiles) {
    ConfigurableEnvironment environment = new AbstractEnvironment() {};
    environment
        .getPropertySources()
        .addFirst(
            new MapPropertySource(
                "settings",
                Map.of(
                    "spring.config.location",
                    folder.toUri().toString(),
                    "spring.config.name",
                    "application,orders",
                    "spring.profiles.active",
                    profiles)));
    ConfigDataEnvironmentPostProcessor.applyTo(environment);
    environment.getPropertySources().remove("settings");
    return environment.getPropertySources().stream().toList();
  }

  static void assertSame(
      List<PropertySource<?>> expected, List<PropertySource<?>> actual, String message) {
    Set<ConfigurationPropertyName> lists =
        Stream.concat(names(expected), names(actual))
            .filter(name -> name.contains("[0]"))
            .map(
                name ->
                    ConfigurationPropertyName.adapt(name.substring(0, name.indexOf("[0]")), '.'))
            .collect(Collectors.toSet());
    Set<ConfigurationPropertyName> outermost =
        lists.stream()
            .filter(list -> lists.stream().noneMatch(other -> other.isAncestorOf(list)))
            .collect(Collectors.toSet());
    assertEquals(bound(expected, outermost), bound(actual, outermost), message);
  }

  private static Stream<String> names(List<PropertySource<?>> sources) {
    return sources.stream()
        .flatMap(source -> Stream.of(((EnumerablePropertySource<?>) source).getPropertyNames()))
        .filter(name -> !name.startsWith("spring.config.activate."));
  }

  /** Each list as a whole, and each other property under every spelling, which a map would keep. */
  private static Map<String, Object> bound(
      List<PropertySource<?>> sources, Set<ConfigurationPropertyName> lists) {
    Binder binder = new Binder(ConfigurationPropertySources.from(sources));
    Map<String, Object> values = new TreeMap<>();
    lists.forEach(
        list ->
            values.put(
                list.toString(), asText(binder.bind(list, typeOf(list, sources)).orElse(null))));
    names(sources)
        .forEach(
            written -> {
              ConfigurationPropertyName name = ConfigurationPropertyName.adapt(written, '.');
              if (lists.stream().noneMatch(list -> list.equals(name) || list.isAncestorOf(name))) {
                values.put(written, binder.bind(name, Bindable.of(String.class)).get());
              }
            });
    return values;
  }

  /**
   * A list of maps if the strongest source's first name in it has members, and otherwise of texts.
   */
  private static Bindable<?> typeOf(
      ConfigurationPropertyName list, List<PropertySource<?>> sources) {
    boolean nested =
        names(sources)
            .map(name -> ConfigurationPropertyName.adapt(name, '.'))
            .filter(name -> list.equals(name) || list.isAncestorOf(name))
            .findFirst()
            .filter(name -> name.getNumberOfElements() > list.getNumberOfElements() + 1)
            .isPresent();
    return nested ? Bindable.listOf(Map.class) : Bindable.listOf(String.class);
  }

  private static Object asText(Object value) {
    if (value instanceof Map<?, ?> map) {
      Map<String, Object> texts = new TreeMap<>();
      map.forEach((key, member) -> texts.put(key.toString(), asText(member)));
      return texts;
    }
    return value instanceof List<?> list
        ? list.stream().map(BoundValues::asText).toList()
        : String.valueOf(value);
  }
}
