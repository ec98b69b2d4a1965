package io.holdfast.spring.internal.boot;

import io.holdfast.formats.text.ShortList;
import io.holdfast.spring.internal.live.StorePropertySource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.springframework.boot.env.OriginTrackedMapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.support.ResourcePropertySource;

/** Determines the position of the store among Spring's property sources. */
final class Precedence {
  private static final int NAMES_MAX = 5;

  private Precedence() {}

  /**
   * Inserts the store's property source above all configuration files, whichever of them imports
   * it. Sources that are not files and are imported after the store, such as config trees, must
   * override it, so they are moved above it.
   */
  static void insert(StorePropertySource store, MutablePropertySources sources) {
    // Nothing to do if this store is already present, as when a child context shares its parent's
    // environment.
    if (StorePropertySource.unwrapped(sources.get(store.getName()))
            instanceof StorePropertySource present
        && present.provenance().equals(store.provenance())) {
      return;
    }
    sources.remove(store.getName());
    List<PropertySource<?>> below =
        sources.stream()
            .dropWhile(one -> !isFile(one) && !(one instanceof StoreImport.Marker))
            .toList();
    if (below.isEmpty()) {
      sources.addLast(store);
      return;
    }
    sources.addBefore(below.get(0).getName(), store);
    if (below.stream().anyMatch(StoreImport.Marker.class::isInstance)) {
      below.stream()
          .takeWhile(one -> !(one instanceof StoreImport.Marker))
          .filter(one -> !isFile(one))
          .forEach(later -> sources.addBefore(store.getName(), later));
    }
  }

  /**
   * Keeps the store above the configuration files in a child context. Spring appends the parent's
   * property sources to the child's, so a file that both have loaded would override the parent's
   * store. This moves the store, and the sources that override it, above that file.
   */
  static void inherit(
      PropertySource<?> store, MutablePropertySources parent, MutablePropertySources child) {
    Optional<PropertySource<?>> shared =
        child.stream().filter(one -> isFile(one) && parent.contains(one.getName())).findFirst();
    shared.ifPresent(
        file ->
            parent.stream()
                .limit(parent.precedenceOf(store) + 1L)
                .filter(one -> child.precedenceOf(one) > child.precedenceOf(file))
                .forEach(one -> child.addBefore(file.getName(), child.get(one.getName()))));
  }

  /**
   * Returns a warning for each file that the application's code has put above the store and that
   * overrides stored values. Tests get no warning, because their files are meant to do that.
   */
  static List<String> warningsOfFilesAbove(
      StorePropertySource store, MutablePropertySources sources) {
    List<String> lines = new ArrayList<>();
    if (sources.contains(store.getName()) && !sources.contains(SpringSettings.TEST_PROPERTIES)) {
      for (PropertySource<?> source :
          sources.stream().limit(sources.precedenceOf(store)).toList()) {
        if (source instanceof OriginTrackedMapPropertySource
            || source instanceof ResourcePropertySource) {
          List<String> hidden = hiddenBy(source, store);
          if (!hidden.isEmpty()) {
            lines.add(
                "the stored values of "
                    + ShortList.of(hidden, NAMES_MAX)
                    + " have no effect, because the property source '"
                    + source.getName()
                    + "' is above the store. Load that file with spring.config.import, or remove these properties from it");
          }
        }
      }
    }
    return lines;
  }

  private static List<String> hiddenBy(PropertySource<?> file, StorePropertySource store) {
    return Stream.of(store.getPropertyNames())
        .filter(file::containsProperty)
        .filter(
            name ->
                !String.valueOf(file.getProperty(name))
                    .equals(String.valueOf(store.getProperty(name))))
        .toList();
  }

  private static boolean isFile(PropertySource<?> source) {
    return source.getName().startsWith("Config resource ")
        || source.getName().equals("defaultProperties");
  }
}
