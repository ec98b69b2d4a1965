package io.holdfast.config.core.schema;

import io.holdfast.formats.schema.Constraint;
import io.holdfast.formats.schema.Constraint.Rule;
import io.holdfast.formats.schema.ValueType;
import jakarta.validation.constraints.DecimalMax;
import jakarta.validation.constraints.DecimalMin;
import jakarta.validation.constraints.Max;
import jakarta.validation.constraints.Min;
import jakarta.validation.constraints.Negative;
import jakarta.validation.constraints.NegativeOrZero;
import jakarta.validation.constraints.NotBlank;
import jakarta.validation.constraints.Pattern;
import jakarta.validation.constraints.Positive;
import jakarta.validation.constraints.PositiveOrZero;
import jakarta.validation.constraints.Size;
import jakarta.validation.groups.Default;
import jakarta.validation.valueextraction.Unwrapping;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.AnnotatedParameterizedType;
import java.lang.reflect.AnnotatedType;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Reads the Bean Validation constraints that the store can check; others are left to the
 * application. Loaded only where Bean Validation is present.
 */
public final class Limits {
  private static final Set<ValueType> NUMBERS =
      EnumSet.of(
          ValueType.BYTE,
          ValueType.SHORT,
          ValueType.INT,
          ValueType.LONG,
          ValueType.FLOAT,
          ValueType.DOUBLE,
          ValueType.BIG_INTEGER,
          ValueType.BIG_DECIMAL);

  private static final Set<Class<?>> SUPPORTED =
      Set.of(
          Min.class,
          Max.class,
          DecimalMin.class,
          DecimalMax.class,
          Positive.class,
          PositiveOrZero.class,
          Negative.class,
          NegativeOrZero.class,
          Size.class,
          NotBlank.class,
          Pattern.class);

  private final List<Constraint> found = new ArrayList<>();

  private Limits() {}

  /**
   * Converts the Bean Validation annotations on the type of a field or getter to schema
   * constraints. For a list or set, the result covers both the elements and the size, as in
   * {@code @Size(max = 3) List<@Min(1) Integer>}.
   *
   * @param type the schema type of the value, or of each element
   */
  public static List<Constraint> of(AnnotatedType member, ValueType type) {
    return of(member, member, type);
  }

  /**
   * Like {@link #of(AnnotatedType, ValueType)}, but reads the constraints of the outermost type,
   * such as a list's {@code @Size}, from the field or getter {@code declaration}. Kotlin puts the
   * annotations there, and not on the type.
   */
  public static List<Constraint> of(
      AnnotatedElement declaration, AnnotatedType member, ValueType type) {
    AnnotatedElement annotated = declaration;
    Limits limits = new Limits();
    AnnotatedType inner = member;
    while (inner instanceof AnnotatedParameterizedType container) {
      Class<?> raw = Types.rawType(container.getType());
      if (raw == List.class || raw == Set.class) {
        // Only a list gets a maximum size: a set drops duplicates, so a longer stored value may
        // still be valid.
        limits.addSizes(annotated, Rule.MIN_SIZE, raw == List.class ? Rule.MAX_SIZE : null);
      } else if (raw != Map.class && raw != Optional.class) {
        return List.of();
      }
      inner = container.getAnnotatedActualTypeArguments()[raw == Map.class ? 1 : 0];
      annotated = inner;
    }
    if (NUMBERS.contains(type)) {
      limits.addBounds(annotated);
    } else if (type == ValueType.STRING) {
      limits.addSizes(annotated, Rule.MIN_LENGTH, Rule.MAX_LENGTH);
      enforced(annotated, NotBlank.class).forEach(one -> limits.add(Rule.NOT_BLANK, ""));
      enforced(annotated, Pattern.class)
          .filter(pattern -> pattern.flags().length == 0)
          .forEach(pattern -> limits.add(Rule.PATTERN, pattern.regexp()));
    }
    return Types.rawType(inner.getType()).isArray() ? List.of() : limits.found;
  }

  /**
   * Returns whether a field or getter has this constraint annotation in Bean Validation's default
   * group.
   */
  public static boolean has(AnnotatedElement member, Class<? extends Annotation> kind) {
    return enforced(member, kind).findAny().isPresent();
  }

  /**
   * Returns the names of the constraint annotations on a field or getter that the store cannot
   * check.
   */
  public static List<String> unsupported(AnnotatedElement member) {
    List<String> names = new ArrayList<>();
    for (Annotation annotation : member.getAnnotations()) {
      Class<? extends Annotation> kind = annotation.annotationType();
      if (kind.isAnnotationPresent(jakarta.validation.Constraint.class)
          && (!SUPPORTED.contains(kind)
              || (annotation instanceof Pattern pattern && pattern.flags().length > 0))) {
        names.add("@" + kind.getSimpleName());
      }
    }
    if (member instanceof AnnotatedParameterizedType container) {
      Stream.of(container.getAnnotatedActualTypeArguments())
          .forEach(argument -> names.addAll(unsupported(argument)));
    }
    return names;
  }

  private void addBounds(AnnotatedElement type) {
    enforced(type, Min.class).forEach(min -> add(Rule.MINIMUM, min.value()));
    enforced(type, Max.class).forEach(max -> add(Rule.MAXIMUM, max.value()));
    enforced(type, DecimalMin.class)
        .forEach(
            min ->
                add(
                    min.inclusive() ? Rule.MINIMUM : Rule.EXCLUSIVE_MINIMUM,
                    new BigDecimal(min.value())));
    enforced(type, DecimalMax.class)
        .forEach(
            max ->
                add(
                    max.inclusive() ? Rule.MAXIMUM : Rule.EXCLUSIVE_MAXIMUM,
                    new BigDecimal(max.value())));
    enforced(type, Positive.class).forEach(one -> add(Rule.EXCLUSIVE_MINIMUM, 0));
    enforced(type, PositiveOrZero.class).forEach(one -> add(Rule.MINIMUM, 0));
    enforced(type, Negative.class).forEach(one -> add(Rule.EXCLUSIVE_MAXIMUM, 0));
    enforced(type, NegativeOrZero.class).forEach(one -> add(Rule.MAXIMUM, 0));
  }

  /**
   * Adds a schema constraint for each limit that a {@code @Size} annotation on the type sets.
   *
   * @param min the kind of constraint for the lower limit, such as {@code MIN_SIZE}
   * @param max the kind of constraint for the upper limit; null to omit that limit
   */
  private void addSizes(AnnotatedElement type, Rule min, Rule max) {
    for (Size size : enforced(type, Size.class).toList()) {
      if (size.min() > 0) {
        add(min, size.min());
      }
      if (size.max() < Integer.MAX_VALUE && max != null) {
        add(max, size.max());
      }
    }
  }

  private void add(Rule rule, Object limit) {
    found.add(new Constraint(rule, limit.toString()));
  }

  /**
   * Returns the constraints of one kind that are in the default group and apply to the annotated
   * type itself.
   */
  private static <A extends Annotation> Stream<A> enforced(AnnotatedElement type, Class<A> kind) {
    return Stream.of(type.getAnnotationsByType(kind))
        .filter(
            one -> {
              List<Class<?>> groups = classes(one, "groups");
              return (groups.isEmpty() || groups.contains(Default.class))
                  && !classes(one, "payload").contains(Unwrapping.Unwrap.class);
            });
  }

  private static List<Class<?>> classes(Annotation constraint, String attribute) {
    try {
      return List.of(
          (Class<?>[]) constraint.annotationType().getMethod(attribute).invoke(constraint));
    } catch (ReflectiveOperationException impossible) {
      throw new IllegalStateException("every constraint has " + attribute, impossible);
    }
  }
}
