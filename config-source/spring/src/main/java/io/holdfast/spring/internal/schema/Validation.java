package io.holdfast.spring.internal.schema;

import io.holdfast.config.core.schema.Limits;
import io.holdfast.config.core.schema.Unchecked;
import io.holdfast.formats.schema.Constraint;
import io.holdfast.formats.schema.PropertySchema.Trait;
import io.holdfast.formats.schema.ValueType;
import jakarta.validation.GroupSequence;
import jakarta.validation.Valid;
import jakarta.validation.constraints.NotBlank;
import jakarta.validation.constraints.NotEmpty;
import jakarta.validation.constraints.NotNull;
import jakarta.validation.constraints.Size;
import jakarta.validation.groups.ConvertGroup;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.AnnotatedParameterizedType;
import java.lang.reflect.AnnotatedType;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.math.BigDecimal;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.springframework.util.ReflectionUtils;

/** Reads the constraints of a bound class. Loaded only where Bean Validation is present. */
final class Validation {
  private static final String UNKNOWN = "the store has no such constraint";

  private Validation() {}

  private static Stream<AnnotatedType> types(Member member) {
    return places(member).map(Validation::typeOf);
  }

  private static AnnotatedType typeOf(AnnotatedElement place) {
    return place instanceof Field field
        ? field.getAnnotatedType()
        : ((Method) place).getAnnotatedReturnType();
  }

  private static Stream<AnnotatedElement> places(Member member) {
    return Stream.concat(member.field().stream(), member.getter().stream());
  }

  private static boolean has(Member member, Class<? extends Annotation> kind) {
    return places(member).anyMatch(place -> Limits.has(place, kind));
  }

  /** Whether the objects in a property are validated too, because it has {@code @Valid}. */
  static boolean cascades(Member member) {
    Stream<AnnotatedType> arguments =
        types(member)
            .filter(AnnotatedParameterizedType.class::isInstance)
            .flatMap(
                one ->
                    Stream.of(
                        ((AnnotatedParameterizedType) one).getAnnotatedActualTypeArguments()));
    return Stream.concat(places(member), arguments)
        .anyMatch(
            one ->
                one.isAnnotationPresent(Valid.class)
                    && one.getAnnotationsByType(ConvertGroup.class).length == 0);
  }

  /**
   * Records that the store cannot check the constraints on an element. Called for a class, or for a
   * getter that computes its value.
   */
  static void skip(AnnotatedElement place, String name, Unchecked unchecked) {
    for (Annotation annotation : place.getAnnotations()) {
      if (annotation instanceof GroupSequence
          || annotation.annotationType().isAnnotationPresent(jakarta.validation.Constraint.class)) {
        unchecked.add("@" + annotation.annotationType().getSimpleName() + " on", name, UNKNOWN);
      }
    }
  }

  /**
   * Adds the constraints of a field or getter to the declaration of its property.
   *
   * @param blank supplies the enclosing object with its default values, if that is known
   */
  static void apply(
      Member member, Draft draft, Supplier<Optional<Object>> blank, Unchecked unchecked) {
    boolean isMap = Map.class.isAssignableFrom(member.type().toClass());
    boolean isList = Conversions.isList(member.type());
    if (draft.type != ValueType.UNCHECKED) {
      places(member)
          .flatMap(place -> Limits.of(place, typeOf(place), draft.type).stream())
          .distinct()
          .forEach(draft.constraints::add);
    }
    Stream.concat(places(member), types(member))
        .flatMap(place -> Limits.unsupported(place).stream())
        .distinct()
        .filter(
            one ->
                !(one.equals("@NotNull") && has(member, NotNull.class))
                    && !(one.equals("@NotEmpty") && has(member, NotEmpty.class)))
        .forEach(one -> unchecked.add(one + " on", draft.name, UNKNOWN));
    if (isMap
        || (!isList && draft.type == ValueType.GROUP)
        || (draft.constraints.isEmpty()
            && !has(member, NotEmpty.class)
            && !has(member, NotNull.class))
        || (member.type().isArray() && has(member, Size.class))) {
      places(member).forEach(place -> skip(place, draft.name, unchecked));
      return;
    }
    if (has(member, NotEmpty.class) && draft.type != ValueType.UNCHECKED) {
      draft.constraints.add(
          new Constraint(isList ? Constraint.Rule.MIN_SIZE : Constraint.Rule.MIN_LENGTH, "1"));
    }
    if (draft.is(Trait.REQUIRED)) {
      return;
    }
    Optional<Field> field = member.field().filter(Field::trySetAccessible);
    if (field.isEmpty() || blank.get().isEmpty()) {
      unchecked.add("whether a value is required for", draft.name, "its default is not known");
    } else if (violates(initial(member, blank.get().orElseThrow()), member, draft)) {
      draft.require();
    }
  }

  /**
   * Returns the value that a property has in {@code owner} before binding. If the getter has
   * annotations, it is called instead of reading the field, because it may supply its own default.
   */
  private static Object initial(Member member, Object owner) {
    Optional<Method> getter =
        member.getter().filter(one -> one.getAnnotations().length > 0 && one.trySetAccessible());
    return getter.isPresent() && !member.isLateinit()
        ? ReflectionUtils.invokeMethod(getter.get(), owner)
        : ReflectionUtils.getField(member.field().orElseThrow(), owner);
  }

  /**
   * Returns whether the initial value is null, zero or empty although a constraint forbids that.
   */
  private static boolean violates(Object initial, Member member, Draft draft) {
    if (initial == null) {
      return has(member, NotNull.class)
          || has(member, NotEmpty.class)
          || has(member, NotBlank.class);
    }
    boolean zero = initial instanceof Number number && number.doubleValue() == 0;
    return draft.constraints.stream()
        .anyMatch(
            one ->
                switch (one.rule()) {
                  case MINIMUM -> zero && new BigDecimal(one.limit()).signum() > 0;
                  case EXCLUSIVE_MINIMUM -> zero && new BigDecimal(one.limit()).signum() >= 0;
                  case MIN_LENGTH, NOT_BLANK -> initial.equals("");
                  case MIN_SIZE -> initial instanceof Collection<?> elements && elements.isEmpty();
                  default -> false;
                });
  }
}
