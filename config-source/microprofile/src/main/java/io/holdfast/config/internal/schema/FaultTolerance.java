package io.holdfast.config.internal.schema;

import io.holdfast.config.internal.schema.PropertyPath.Flag;
import io.holdfast.formats.schema.Constraint;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the properties that override the annotations of MicroProfile Fault Tolerance, such as
 * {@code com.acme.Stock/count/Timeout/value}.
 */
final class FaultTolerance {
  private static final String PACKAGE = "org.eclipse.microprofile.faulttolerance";

  private final Set<Declaration> found = new LinkedHashSet<>();
  private final Implementation runtime;

  private FaultTolerance(Implementation runtime) {
    this.runtime = runtime;
  }

  static Set<Declaration> of(Application application) {
    FaultTolerance all = new FaultTolerance(application.implementation());
    for (Usage usage : application.usages()) {
      if (usage instanceof Usage.Bean bean) {
        for (Class<?> type = bean.type(); type != null; type = type.getSuperclass()) {
          all.addClass(type, bean);
        }
      }
    }
    return all.found;
  }

  /**
   * Adds the override properties of one class. An annotation's parameter can be overridden on the
   * class or method that has the annotation, or globally. Its {@code enabled} switch can be set for
   * a method, for a class or globally.
   */
  private void addClass(Class<?> type, Usage bean) {
    String ofClass =
        (runtime == Implementation.PAYARA ? type.getCanonicalName() : type.getName()) + "/";
    List<Class<?>> onClass = annotationsOn(type);
    onClass.forEach(annotation -> addParameters(ofClass, annotation, bean));
    for (Method method : type.getDeclaredMethods()) {
      String ofMethod = ofClass + method.getName() + "/";
      for (Class<?> annotation : annotationsOn(method)) {
        addParameters(ofMethod, annotation, bean);
        addSwitch(ofClass, annotation, bean);
      }
      if (!method.isSynthetic()) {
        onClass.forEach(annotation -> addSwitch(ofMethod, annotation, bean));
      }
    }
  }

  private static List<Class<?>> annotationsOn(AnnotatedElement element) {
    return Stream.of(element.getAnnotations())
        .<Class<?>>map(Annotation::annotationType)
        .filter(type -> type.getPackageName().equals(PACKAGE))
        .toList();
  }

  private void addParameters(String owner, Class<?> annotation, Usage bean) {
    for (String level : List.of(owner, "")) {
      addSwitch(level, annotation, bean);
      for (Method parameter : annotation.getDeclaredMethods()) {
        Class<?> type = parameter.getReturnType();
        if (type.isPrimitive() || type == ChronoUnit.class) {
          add(level + annotation.getSimpleName() + "/" + parameter.getName(), type, bean);
        }
      }
    }
  }

  private void addSwitch(String level, Class<?> annotation, Usage bean) {
    add(level + annotation.getSimpleName() + "/enabled", boolean.class, bean);
  }

  private void add(String name, Class<?> type, Usage bean) {
    boolean asText = runtime == Implementation.HELIDON && (type == boolean.class || type.isEnum());
    found.add(
        new Declaration(
            PropertyPath.of(name, bean).with(Flag.OPTIONAL).with(Flag.LOOKUP),
            asText ? String.class : type,
            type,
            Optional.empty(),
            Optional.empty(),
            Optional.empty()));
  }

  /**
   * Returns the pattern that a time unit or boolean parameter of a Fault Tolerance annotation must
   * match. Helidon parses these parameters more strictly than other configuration values.
   */
  static List<Constraint> constraints(Declaration parameter) {
    if (parameter.element() != String.class) {
      return List.of();
    }
    String words =
        parameter.declared().equals(boolean.class)
            ? "(?i)true|false|no|n|off|0"
            : Stream.of(ChronoUnit.values()).map(ChronoUnit::name).collect(Collectors.joining("|"));
    return List.of(new Constraint(Constraint.Rule.PATTERN, words));
  }
}
