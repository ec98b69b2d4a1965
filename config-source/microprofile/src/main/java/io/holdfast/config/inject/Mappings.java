package io.holdfast.config.inject;

import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Recognises SmallRye's {@code @ConfigMapping} by its name: other runtimes do not have the class.
 */
final class Mappings {
  static final String ANNOTATION = "io.smallrye.config.ConfigMapping";

  /**
   * The annotation that marks a config mapping as belonging to Quarkus or one of its extensions.
   * Quarkus reads such mappings at startup.
   */
  static final String OF_QUARKUS = "io.quarkus.runtime.annotations.ConfigRoot";

  private Mappings() {}

  static boolean isMapping(Class<?> type) {
    return on(type, ANNOTATION).isPresent();
  }

  /** Returns whether a mapping has {@code @ConfigRoot}, which an application's own may have too. */
  static boolean isRoot(Class<?> type) {
    return on(type, OF_QUARKUS).isPresent();
  }

  /**
   * Returns the non-empty {@code prefix} of the {@code @ConfigMapping} annotation on an injection
   * point or an interface.
   */
  static Optional<String> prefixAt(AnnotatedElement element) {
    return on(element, ANNOTATION).map(one -> text(one, "prefix")).filter(text -> !text.isEmpty());
  }

  /**
   * Returns the segment that a mapping's method adds to the property name: the value of
   * {@code @WithName}, or else the method's name. Empty for {@code @WithParentName}.
   */
  static Optional<String> segmentOf(Method member) {
    return on(member, "io.smallrye.config.WithParentName").isPresent()
        ? Optional.empty()
        : on(member, "io.smallrye.config.WithName")
            .map(name -> text(name, "value"))
            .or(() -> Optional.of(member.getName()));
  }

  private static Optional<Annotation> on(AnnotatedElement element, String type) {
    return Stream.of(element.getAnnotations())
        .filter(annotation -> annotation.annotationType().getName().equals(type))
        .findFirst();
  }

  private static String text(Annotation annotation, String member) {
    try {
      return (String) annotation.annotationType().getMethod(member).invoke(annotation);
    } catch (ReflectiveOperationException otherRelease) {
      throw new IllegalStateException(annotation + " has no " + member, otherRelease);
    }
  }
}
