package io.holdfast.spring.internal.live;

import io.holdfast.spring.internal.Declaration;
import java.lang.reflect.Executable;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.PropertyValue;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.BeanDefinitionHolder;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.ConstructorArgumentValues;
import org.springframework.beans.factory.config.ConstructorArgumentValues.ValueHolder;
import org.springframework.beans.factory.config.TypedStringValue;
import org.springframework.core.MethodParameter;
import org.springframework.core.convert.TypeDescriptor;
import org.springframework.util.ClassUtils;
import org.springframework.util.function.SingletonSupplier;

/**
 * Finds the placeholders in the properties and constructor arguments of bean definitions, such as
 * those of XML files. Spring replaces them once, so they need a restart. Thread-safe.
 */
final class DefinitionPlaceholders implements BeanFactoryPostProcessor {
  /**
   * Supplies the type that a placeholder's value is converted to, if that is certain. It loads
   * classes, so it is called only after the context is refreshed.
   */
  private interface Destination extends Supplier<Optional<TypeDescriptor>> {}

  private record Site(String bean, String text, Destination destination) {}

  private final BeanTracker beans;
  private final List<Site> sites = new CopyOnWriteArrayList<>();
  private final Supplier<List<Target>> targets =
      SingletonSupplier.of(() -> sites.stream().map(this::targetOf).toList());

  DefinitionPlaceholders(BeanTracker beans) {
    this.beans = beans;
  }

  /** Collects the placeholders. It runs before the placeholder configurers, which replace them. */
  @Override
  public void postProcessBeanFactory(ConfigurableListableBeanFactory factory) {
    for (String name : factory.getBeanDefinitionNames()) {
      BeanDefinition own = factory.getBeanDefinition(name);
      if (!own.isAbstract()) {
        boolean inherits =
            own.getParentName() != null && factory.containsBeanDefinition(own.getParentName());
        addDefinition(name, inherits ? factory.getMergedBeanDefinition(name) : own);
      }
    }
  }

  /** Returns a validator for each placeholder. Call it only after the context is refreshed. */
  List<Target> targets() {
    return targets.get();
  }

  private Target targetOf(Site site) {
    TypeDescriptor type = site.destination.get().orElse(TypeDescriptor.valueOf(Object.class));
    return new DefinedTarget(
        beans, "the bean " + site.bean, new Declaration.Value(site.text, type, false), true);
  }

  private void addDefinition(String bean, BeanDefinition definition) {
    if (definition.hasPropertyValues()) {
      for (PropertyValue property : definition.getPropertyValues()) {
        addValue(bean, property.getValue(), () -> typeOfProperty(definition, property.getName()));
      }
    }
    if (definition.hasConstructorArgumentValues()) {
      ConstructorArgumentValues arguments = definition.getConstructorArgumentValues();
      Stream.concat(
              arguments.getIndexedArgumentValues().values().stream(),
              arguments.getGenericArgumentValues().stream())
          .forEach(one -> addValue(bean, one.getValue(), () -> typeOfArgument(definition, one)));
    }
  }

  private void addValue(String bean, Object value, Destination destination) {
    if (value instanceof String text && text.contains("${")) {
      sites.add(new Site(bean, text, destination));
    } else if (value instanceof TypedStringValue typed) {
      String type = typed.getTargetTypeName();
      addValue(
          bean,
          typed.getValue(),
          type == null ? destination : () -> classOf(type).map(TypeDescriptor::valueOf));
    } else if (value instanceof BeanDefinitionHolder inner) {
      addDefinition(bean, inner.getBeanDefinition());
    } else if (value instanceof BeanDefinition inner) {
      addDefinition(bean, inner);
    } else if (value instanceof Collection<?> elements) {
      Destination ofElement =
          () ->
              destination
                  .get()
                  .filter(one -> one.isCollection() || one.isArray())
                  .map(TypeDescriptor::getElementTypeDescriptor);
      elements.forEach(element -> addValue(bean, element, ofElement));
    } else if (value instanceof Map<?, ?> entries) {
      Destination ofEntry =
          () ->
              destination
                  .get()
                  .filter(TypeDescriptor::isMap)
                  .map(TypeDescriptor::getMapValueTypeDescriptor);
      entries.values().forEach(entry -> addValue(bean, entry, ofEntry));
    }
  }

  private Optional<Class<?>> classOf(String name) {
    ClassLoader loader = beans.factory.getBeanClassLoader();
    return name != null && ClassUtils.isPresent(name, loader)
        ? Optional.of(ClassUtils.resolveClassName(name, loader))
        : Optional.empty();
  }

  /**
   * Returns the type of a bean's property; empty with a factory method, which may return a subclass
   * with other setters.
   */
  private Optional<TypeDescriptor> typeOfProperty(BeanDefinition definition, String property) {
    return classOf(definition.getBeanClassName())
        .filter(any -> definition.getFactoryMethodName() == null)
        .map(type -> BeanUtils.getPropertyDescriptor(type, property))
        .filter(found -> found.getWriteMethod() != null)
        .map(found -> new TypeDescriptor(BeanUtils.getWriteMethodParameter(found)));
  }

  /**
   * Returns the type of a constructor argument, if only one overload matches. Spring chooses among
   * several by trying to convert the values.
   */
  private Optional<TypeDescriptor> typeOfArgument(BeanDefinition definition, ValueHolder argument) {
    ConstructorArgumentValues all = definition.getConstructorArgumentValues();
    List<Executable> candidates =
        classOf(definition.getBeanClassName()).stream()
            .flatMap(type -> creatorsOf(type, definition.getFactoryMethodName()))
            .filter(one -> one.getParameterCount() == all.getArgumentCount())
            .toList();
    if (argument.getType() != null) {
      return classOf(argument.getType()).map(TypeDescriptor::valueOf);
    }
    return candidates.size() == 1
        ? positionOf(argument, all, candidates.get(0))
            .map(
                index ->
                    new TypeDescriptor(MethodParameter.forExecutable(candidates.get(0), index)))
        : Optional.empty();
  }

  private static Stream<Executable> creatorsOf(Class<?> type, String factoryMethod) {
    return factoryMethod == null
        ? Stream.<Executable>of(type.getDeclaredConstructors())
        : Stream.<Executable>of(type.getMethods())
            .filter(
                one ->
                    Modifier.isStatic(one.getModifiers()) && one.getName().equals(factoryMethod));
  }

  private static Optional<Integer> positionOf(
      ValueHolder argument, ConstructorArgumentValues all, Executable creator) {
    List<Integer> free = new ArrayList<>();
    for (int index = 0; index < creator.getParameterCount(); index++) {
      ValueHolder indexed = all.getIndexedArgumentValues().get(index);
      if (argument.equals(indexed)
          || creator.getParameters()[index].getName().equals(argument.getName())) {
        return Optional.of(index);
      } else if (indexed == null
          && BeanUtils.isSimpleValueType(creator.getParameterTypes()[index])) {
        free.add(index);
      }
    }
    // String arguments without a name, type or index fill the remaining parameters of simple types,
    // in order.
    List<ValueHolder> texts =
        all.getGenericArgumentValues().stream()
            .filter(
                one ->
                    one.getValue() instanceof TypedStringValue || one.getValue() instanceof String)
            .toList();
    boolean inOrder =
        texts.size() == free.size()
            && texts.stream().allMatch(one -> one.getName() == null && one.getType() == null);
    return inOrder && texts.contains(argument)
        ? Optional.of(free.get(texts.indexOf(argument)))
        : Optional.empty();
  }
}
