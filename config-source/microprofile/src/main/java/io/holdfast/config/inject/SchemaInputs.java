package io.holdfast.config.inject;

import io.holdfast.config.internal.schema.Application;
import io.holdfast.config.internal.schema.Usage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.Config;

/**
 * Collects the properties and mappings that the application and its libraries read, from which the
 * application's schema is derived.
 */
final class SchemaInputs {
  private final ValueReader reader;
  private final Set<ValuePoint> eager = new HashSet<>();
  private final Set<ValuePoint> lazy = new HashSet<>();
  private final Set<ValuePoint> eagerInLibraries = new HashSet<>();
  private final Set<ValuePoint> lazyInLibraries = new HashSet<>();
  private final List<Usage> beans = new ArrayList<>();

  private SchemaInputs(ValueReader reader) {
    this.reader = reader;
    for (ValuePoint mapping : reader.mappings()) {
      (BeanCatalog.isOwn(((ValuePoint.Group) mapping).type()) ? eager : eagerInLibraries)
          .add(mapping);
    }
  }

  /**
   * Returns the schema input for each Config of the application. Each module of an EAR may have its
   * own Config.
   */
  static List<Application> of(BeanCatalog catalog, LiveValues values) {
    Map<Config, SchemaInputs> modules = new HashMap<>();
    ValueReader main = values.reader();
    SchemaInputs ofMain = new SchemaInputs(main);
    modules.put(main.config(), ofMain);
    for (Class<?> type : catalog.frameworkClasses()) {
      ofMain.eagerInLibraries.addAll(LiveClass.of(type).points());
      LiveClass.addHolders(type, ofMain.eagerInLibraries, ofMain.lazyInLibraries);
    }
    catalog
        .ownClasses()
        .forEach(
            (type, points) -> {
              ValueReader reader = values.readerOf(type.getClassLoader());
              SchemaInputs module =
                  modules.computeIfAbsent(reader.config(), first -> new SchemaInputs(reader));
              module.eager.addAll(points);
              if (catalog.isInstantiated(type)) {
                LiveClass.addHolders(type, module.eager, module.lazy);
                module.beans.add(new Usage.Bean(type));
              }
            });
    return modules.values().stream().map(module -> module.describe(catalog)).toList();
  }

  private Application describe(BeanCatalog catalog) {
    return new Application(
        reader.config(),
        !(reader instanceof SpecifiedValues),
        Stream.concat(beans.stream(), usages(catalog, eager, lazy).stream()).toList(),
        usages(catalog, eagerInLibraries, lazyInLibraries),
        reader::isDeclaredSecret,
        IgnoredProperties.isValidated(reader.config()));
  }

  private List<Usage> usages(BeanCatalog catalog, Set<ValuePoint> eager, Set<ValuePoint> lazy) {
    lazy.removeAll(eager);
    Set<ValuePoint> readOnce = new HashSet<>();
    catalog.fixedUses().forEach(use -> readOnce.addAll(use.points()));
    List<Usage> usages = new ArrayList<>();
    for (ValuePoint point : Stream.concat(eager.stream(), lazy.stream()).toList()) {
      boolean restart = readOnce.contains(point);
      if (point instanceof ValuePoint.Property one) {
        usages.add(
            new Usage.Value(
                one.name(), one.type(), one.defaultValue(), lazy.contains(point), restart));
      } else if (point instanceof ValuePoint.Group group) {
        usages.add(new Usage.Group(group.type(), group.prefix(), reader.validates(group), restart));
      }
    }
    return usages;
  }
}
