package io.holdfast.config.inject;

import io.holdfast.config.RefreshScoped;
import jakarta.enterprise.context.ConversationScoped;
import jakarta.enterprise.context.RequestScoped;
import jakarta.enterprise.context.SessionScoped;
import jakarta.inject.Inject;
import java.lang.annotation.Annotation;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Parameter;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Where a class of beans gets configuration.
 *
 * @param members where a new value can be put in place of the former one
 * @param fixed what stays as it was when the bean was made, for people: final fields, and
 *     parameters of constructors and of methods that also take other things
 * @param points all that it is injected with, also where nothing is put in again: a mapping has to
 *     be kept current for the beans to come, and a value that they cannot use is no good one
 */
record LiveClass(List<LiveMember> members, List<String> fixed, Set<ValuePoint> points) {
  private static final LiveClass NONE = new LiveClass(List.of(), List.of(), Set.of());

  /** Their beans do not live long, or are made anew. */
  private static final List<Class<? extends Annotation>> MADE_ANEW =
      List.of(
          RequestScoped.class, SessionScoped.class, ConversationScoped.class, RefreshScoped.class);

  /** What there is in a class and those above it. */
  static LiveClass of(Class<?> beanClass) {
    Set<ValuePoint> points = pointsOf(beanClass);
    if (points.isEmpty()) {
      return NONE;
    }
    if (MADE_ANEW.stream().anyMatch(beanClass::isAnnotationPresent)) {
      return new LiveClass(List.of(), List.of(), points);
    }
    List<LiveMember> members = new ArrayList<>();
    List<String> fixed = new ArrayList<>();
    for (Constructor<?> constructor : beanClass.getDeclaredConstructors()) {
      fixedIn(constructor, fixed);
    }
    Set<String> overridden = new HashSet<>();
    for (Class<?> one = beanClass; one != null && one != Object.class; one = one.getSuperclass()) {
      for (Field field : one.getDeclaredFields()) {
        addField(field, members, fixed);
      }
      for (Method method : one.getDeclaredMethods()) {
        String signature = method.getName() + List.of(method.getParameterTypes());
        boolean seen = !Modifier.isPrivate(method.getModifiers()) && !overridden.add(signature);
        if (!seen && method.isAnnotationPresent(Inject.class) && !method.isBridge()) {
          addMethod(method, members, fixed);
        }
      }
    }
    return new LiveClass(members, fixed, points);
  }

  private static Set<ValuePoint> pointsOf(Class<?> beanClass) {
    Set<ValuePoint> points = new HashSet<>();
    Constructor<?>[] constructors = beanClass.getDeclaredConstructors();
    // Quarkus injects the only constructor without being asked to.
    List<Executable> injected =
        Stream.of(constructors)
            .filter(one -> constructors.length == 1 || one.isAnnotationPresent(Inject.class))
            .collect(Collectors.toCollection(ArrayList::new));
    for (Class<?> one = beanClass; one != null && one != Object.class; one = one.getSuperclass()) {
      Stream.of(one.getDeclaredFields())
          .filter(field -> !Modifier.isStatic(field.getModifiers()))
          .forEach(field -> ValuePoint.of(field).ifPresent(points::add));
      Stream.of(one.getDeclaredMethods())
          .filter(
              method ->
                  method.isAnnotationPresent(Inject.class)
                      || method.isAnnotationPresent(RefreshScoped.class))
          .forEach(injected::add);
    }
    injected.stream()
        .flatMap(executable -> Stream.of(executable.getParameters()))
        .forEach(parameter -> point(parameter).ifPresent(points::add));
    return points;
  }

  private static void addField(Field field, List<LiveMember> members, List<String> fixed) {
    if (Modifier.isStatic(field.getModifiers())) {
      return;
    }
    Optional<ValuePoint> point = ValuePoint.of(field);
    if (point.isPresent() && Modifier.isFinal(field.getModifiers())) {
      fixed.add(field.getDeclaringClass().getSimpleName() + "." + field.getName() + " (final)");
    } else if (point.isPresent()) {
      field.setAccessible(true);
      members.add(new LiveMember.OfField(field, point.get()));
    }
  }

  private static void addMethod(Method method, List<LiveMember> members, List<String> fixed) {
    List<ValuePoint> points =
        Stream.of(method.getParameters()).flatMap(parameter -> point(parameter).stream()).toList();
    if (points.isEmpty()) {
      return;
    }
    if (points.size() < method.getParameterCount()) {
      // To call it again, the other things would have to be looked up again, too.
      fixed.add(method.getDeclaringClass().getSimpleName() + "." + method.getName() + "()");
      return;
    }
    method.setAccessible(true);
    members.add(new LiveMember.OfMethod(method, points));
  }

  private static void fixedIn(Constructor<?> constructor, List<String> fixed) {
    if (Stream.of(constructor.getParameters()).anyMatch(one -> point(one).isPresent())) {
      fixed.add("the constructor of " + constructor.getDeclaringClass().getSimpleName());
    }
  }

  private static Optional<ValuePoint> point(Parameter parameter) {
    return ValuePoint.of(parameter, parameter.getParameterizedType(), parameter.getName());
  }
}
