package io.holdfast.config.inject;

import jakarta.enterprise.inject.Any;
import jakarta.enterprise.inject.spi.Bean;
import jakarta.enterprise.inject.spi.BeanContainer;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The classes of an application whose beans are injected with configuration, as its deployment or
 * its build has found them.
 */
public class InjectedClasses {
  private final Supplier<List<Class<?>>> classes;

  /**
   * The classes whose new instances are reported to {@link Following}. An empty Optional means that
   * the instances of all classes are.
   */
  private final Optional<Set<String>> announced;

  private final Collection<Bean<?>> ofModules;

  /**
   * Creates the list of classes for a CDI container that notifies this library of every new bean
   * instance, so that no interceptor is needed to learn of them.
   *
   * @param classes the classes that are injected with configuration
   * @param ofModules the beans of the application's modules, such as the WARs in an EAR
   */
  InjectedClasses(Collection<Class<?>> classes, Collection<Bean<?>> ofModules) {
    this.ofModules = ofModules;
    this.classes = () -> List.copyOf(classes);
    this.announced = Optional.empty();
  }

  /**
   * Creates the list of classes for a CDI container that is generated at build time, as on Quarkus.
   *
   * @param names the names of the classes that are injected with configuration
   * @param announced the names of the classes whose new instances are reported to this library
   * @param loader loads those classes
   */
  InjectedClasses(List<String> names, Set<String> announced, ClassLoader loader) {
    this.ofModules = List.of();
    this.classes = () -> names.stream().flatMap(name -> find(name, loader).stream()).toList();
    this.announced = Optional.of(announced);
  }

  List<Class<?>> classes() {
    return classes.get();
  }

  /**
   * Returns all beans, including those of an EAR's modules, which this library's {@code
   * BeanContainer} cannot see.
   */
  Set<Bean<?>> beans(BeanContainer container) {
    Set<Bean<?>> all = new HashSet<>(container.getBeans(Object.class, Any.Literal.INSTANCE));
    all.addAll(ofModules);
    return all;
  }

  boolean areAllAnnounced() {
    return announced.isEmpty();
  }

  boolean isAnnounced(Class<?> type) {
    return announced.map(names -> names.contains(type.getName())).orElse(true);
  }

  private static Optional<Class<?>> find(String name, ClassLoader loader) {
    try {
      return Optional.of(Class.forName(name, false, loader));
    } catch (ClassNotFoundException leftOut) {
      // A build may leave out classes that turn out to be unused.
      return Optional.empty();
    }
  }
}
