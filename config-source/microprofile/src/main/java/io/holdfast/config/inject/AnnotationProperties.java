package io.holdfast.config.inject;

import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the properties that annotations refer to, as in {@code @RolesAllowed("${admin.role}")} or
 * {@code @Scheduled(every = "{interval}")}. Quarkus resolves them once.
 */
final class AnnotationProperties {
  private static final String SCHEDULED = "io.quarkus.scheduler.Scheduled";
  private static final String LOOKUP = "io.quarkus.arc.lookup.Lookup";

  /**
   * Matches the annotations to ignore: their expressions are evaluated at each use, or do not refer
   * to configuration.
   */
  private static final Pattern OTHERS =
      Pattern.compile(
          "(jakarta\\.validation|org\\.hibernate\\.validator|io\\.holdfast\\.config|io\\.quarkus\\.rest\\.client"
              + "|org\\.eclipse\\.microprofile\\.(config|rest\\.client|openapi)|kotlin)\\..*");

  private static final Pattern EXPRESSION = Pattern.compile("\\$\\{([^:{}$\"]+)[:}]");
  private static final Pattern IN_BRACES = Pattern.compile("\\{([^:{}$\"@]+)[:}]");
  private static final Pattern NAME_MEMBER = Pattern.compile("\\bname ?= ?\"([^\"]+)\"");

  private AnnotationProperties() {}

  /** Returns the properties that one annotation refers to, given its type name and its text. */
  static List<String> in(String type, String text) {
    if (OTHERS.matcher(type).matches()) {
      return List.of();
    }
    Pattern pattern = type.startsWith(SCHEDULED) ? IN_BRACES : EXPRESSION;
    return (type.startsWith(LOOKUP) ? NAME_MEMBER : pattern)
        .matcher(text)
        .results()
        .map(match -> match.group(1).strip())
        .toList();
  }

  /**
   * Returns the properties that annotations refer to on a class, its superclasses and their
   * members.
   */
  static List<LiveClass.Fixed> of(Class<?> beanClass) {
    List<LiveClass.Fixed> found = new ArrayList<>();
    for (Class<?> type = beanClass;
        type != null && type != Object.class;
        type = type.getSuperclass()) {
      String owner = type.getSimpleName();
      add(type, owner, found);
      Stream.of(type.getDeclaredFields())
          .forEach(one -> add(one, owner + "." + one.getName(), found));
      Stream.of(type.getDeclaredMethods())
          .forEach(one -> add(one, owner + "." + one.getName() + "()", found));
    }
    return found;
  }

  private static void add(AnnotatedElement element, String where, List<LiveClass.Fixed> found) {
    for (Annotation annotation : element.getDeclaredAnnotations()) {
      Class<? extends Annotation> type = annotation.annotationType();
      Set<ValuePoint> points =
          in(type.getName(), annotation.toString()).stream()
              .map(ValuePoint.Property::anyValueOf)
              .collect(Collectors.toSet());
      if (!points.isEmpty()) {
        found.add(new LiveClass.Fixed("@" + type.getSimpleName() + " on " + where, points));
      }
    }
  }
}
