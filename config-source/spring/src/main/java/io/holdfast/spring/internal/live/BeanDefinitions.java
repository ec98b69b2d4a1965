package io.holdfast.spring.internal.live;

import io.holdfast.config.Live;
import io.holdfast.spring.internal.Declaration;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.springframework.beans.BeansException;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.DependencyDescriptor;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.BindMethod;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.core.MethodParameter;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Finds which properties will be read by beans that do not exist yet, such as lazy and
 * request-scoped ones, without creating them. Thread-safe.
 */
final class BeanDefinitions {
  private static final System.Logger LOG = System.getLogger(BeanDefinitions.class.getName());

  private final BeanTracker beans;
  private final Map<String, List<Target>> byName = new ConcurrentHashMap<>();

  BeanDefinitions(BeanTracker beans) {
    this.beans = beans;
  }

  List<Target> targetsExcept(Set<String> created) {
    return Stream.of(beans.factory.getBeanDefinitionNames())
        .filter(name -> !created.contains(name))
        .flatMap(name -> byName.computeIfAbsent(name, this::targetsOf).stream())
        .toList();
  }

  private List<Target> targetsOf(String name) {
    try {
      Optional<RootBeanDefinition> definition =
          beans.definition(name).filter(one -> !one.isAbstract());
      if (definition.isEmpty()) {
        return List.of();
      }
      // Getting the type also resolves the bean's factory method.
      Class<?> type =
          beans.factory.getType(
              beans.factory.isFactoryBean(name) ? BeanFactory.FACTORY_BEAN_PREFIX + name : name,
              false);
      return type == null
          ? List.of()
          : targetsOf(name, definition.get(), ClassUtils.getUserClass(type));
    } catch (BeansException
        | IllegalStateException
        | TypeNotPresentException
        | LinkageError missingClass) {
      LOG.log(
          System.Logger.Level.INFO,
          "the values of the bean {0} are not validated until it is created, because its class cannot be loaded: {1}",
          name,
          missingClass);
      return List.of();
    }
  }

  private List<Target> targetsOf(String name, RootBeanDefinition definition, Class<?> type) {
    beans.noteIfScanned(name, definition, type);
    Optional<Method> factoryMethod = Optional.ofNullable(definition.getResolvedFactoryMethod());
    List<Target> found = new ArrayList<>();
    for (Member member : beans.injectedMembers(type, factoryMethod)) {
      boolean creates =
          member instanceof Constructor<?> || factoryMethod.equals(Optional.of(member));
      boolean live = !definition.isSingleton() || (!creates && beans.mayUpdate(type));
      ValueTarget target = new ValueTarget(beans, type, member, creates);
      for (Declaration declared : target.declarations()) {
        Declaration.Value value = (Declaration.Value) declared;
        found.add(
            new DefinedTarget(
                beans,
                target.title(),
                new Declaration.Value(value.expression(), value.type(), live),
                true));
      }
    }
    for (DependencyDescriptor point : livePoints(type, factoryMethod)) {
      point.setContainingClass(type);
      LiveFactory.declarationOf(point)
          .ifPresent(
              one ->
                  found.add(
                      new DefinedTarget(beans, ValueTarget.titleOf(point.getMember()), one, true)));
    }
    Binders.bindable(
            factoryMethod
                .map(ResolvableType::forMethodReturnType)
                .orElseGet(() -> ResolvableType.forClass(type)),
            factoryMethod)
        .ifPresent(one -> found.add(ofGroup(one, definition, type)));
    return found;
  }

  private Target ofGroup(Bindable<?> bindable, RootBeanDefinition definition, Class<?> type) {
    boolean immutable =
        definition.getAttribute(BindMethod.class.getName()) == BindMethod.VALUE_OBJECT;
    return new DefinedTarget(
        beans,
        type.getSimpleName(),
        new Declaration.Group(
            bindable.getAnnotation(ConfigurationProperties.class).prefix(),
            bindable.withBindMethod(immutable ? BindMethod.VALUE_OBJECT : BindMethod.JAVA_BEAN),
            // true: the schema declares this @ConfigurationProperties bean as updated live. Whether
            // a change needs a restart depends on the beans that inject it.
            true),
        immutable || (definition.getResolvedFactoryMethod() == null && GroupTarget.isPlain(type)));
  }

  private static List<DependencyDescriptor> livePoints(
      Class<?> type, Optional<Method> factoryMethod) {
    List<DependencyDescriptor> points = new ArrayList<>();
    ReflectionUtils.doWithFields(
        type,
        field -> points.add(new DependencyDescriptor(field, true)),
        field -> field.getType() == Live.class);
    List<Executable> executables = new ArrayList<>();
    factoryMethod.ifPresentOrElse(
        executables::add, () -> Collections.addAll(executables, type.getDeclaredConstructors()));
    ReflectionUtils.doWithMethods(type, executables::add, StartupCode::isAutowired);
    executables.stream()
        .flatMap(one -> Stream.of(one.getParameters()))
        .filter(one -> one.getType() == Live.class)
        .forEach(
            one -> points.add(new DependencyDescriptor(MethodParameter.forParameter(one), true)));
    return points;
  }
}
