package io.holdfast.config.inject;

import jakarta.validation.Constraint;
import jakarta.validation.NoProviderFoundException;
import jakarta.validation.Validation;
import jakarta.validation.ValidatorFactory;
import java.lang.reflect.AnnotatedElement;
import java.util.List;
import java.util.stream.Stream;

/**
 * Checks an object of a {@code @ConfigProperties} class by the rules of Bean Validation, where
 * SmallRye's validator does not. Loaded only where Bean Validation is present.
 */
final class ClassRules {
  private static final System.Logger LOG = System.getLogger(ClassRules.class.getName());

  private ClassRules() {}

  /**
   * Validates an object.
   *
   * @throws IllegalArgumentException if constraints are violated; the message names them
   */
  static void check(Object filled) {
    // Skip classes without constraints, as most are, because a validator is slow to start.
    if (!hasRules(filled.getClass())) {
      return;
    }
    try (ValidatorFactory factory = Validation.buildDefaultValidatorFactory()) {
      List<String> broken =
          factory.getValidator().validate(filled).stream()
              .map(violation -> violation.getPropertyPath() + " " + violation.getMessage())
              .sorted()
              .toList();
      if (!broken.isEmpty()) {
        throw new IllegalArgumentException(String.join(", ", broken));
      }
    } catch (NoProviderFoundException onlyItsInterfaces) {
      LOG.log(
          System.Logger.Level.WARNING,
          "constraints of {0} are not validated: no Bean Validation provider was found",
          filled.getClass().getSimpleName());
    }
  }

  /**
   * Returns whether a validation provider exists, and no XML mapping could make it ignore
   * annotations.
   */
  static boolean followsAnnotations() {
    try {
      return Validation.byDefaultProvider()
          .configure()
          .getBootstrapConfiguration()
          .getConstraintMappingResourcePaths()
          .isEmpty();
    } catch (NoProviderFoundException onlyItsInterfaces) {
      return false;
    }
  }

  static boolean hasRules(Class<?> type) {
    return Stream.<AnnotatedElement[]>of(
            new AnnotatedElement[] {type}, type.getDeclaredFields(), type.getDeclaredMethods())
        .flatMap(Stream::of)
        .flatMap(element -> Stream.of(element.getAnnotations()))
        .anyMatch(annotation -> annotation.annotationType().isAnnotationPresent(Constraint.class));
  }
}
