package io.holdfast.spring.internal.live;

import io.holdfast.config.core.pool.LoginFailedException;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.beans.TypeMismatchException;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.UnboundConfigurationPropertiesException;
import org.springframework.boot.context.properties.bind.validation.BindValidationException;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.convert.ConversionFailedException;
import org.springframework.util.PlaceholderResolutionException;
import org.springframework.validation.FieldError;

/**
 * The rejection of new values by a bean, field or other {@link Target}.
 *
 * @param names the stored properties that keep their previous values
 * @param reason the reason, which unlike Spring's own messages never contains a value
 */
record TargetFailure(Target target, SortedSet<String> names, String reason) {
  private static final int NAMES_MAX = 5;

  static TargetFailure of(Update update, RuntimeException failure) {
    SortedSet<String> names = new TreeSet<>();
    update.effects.forEach(effect -> names.addAll(effect.causes()));
    return new TargetFailure(update.target, names, reasonFor(failure));
  }

  /**
   * Returns a title such as {@code pool.size (PoolProperties)}. It must start with a property name,
   * because rollouts find the rejected property by it.
   */
  String title() {
    return names.stream().limit(NAMES_MAX).collect(Collectors.joining(" and "))
        + " ("
        + target.title()
        + ")";
  }

  static String reasonFor(RuntimeException failure) {
    String property =
        failure instanceof BindException binding ? binding.getName().toString() : "the value";
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof StoredCodeException || cause instanceof LoginFailedException) {
        return cause.getMessage();
      } else if (cause instanceof BindValidationException invalid) {
        return invalid.getValidationErrors().getAllErrors().stream()
            .map(
                error ->
                    error.getObjectName()
                        + (error instanceof FieldError field
                            ? "." + Names.dashed(field.getField())
                            : "")
                        + " violates the constraint "
                        + error.getCode())
            .sorted()
            .collect(Collectors.joining("; "));
      } else if (cause instanceof UnboundConfigurationPropertiesException unbound) {
        return "unknown property, or a gap in a list: "
            + unbound.getUnboundProperties().stream()
                .map(one -> one.getName().toString())
                .collect(Collectors.joining(", "));
      } else if (cause instanceof PlaceholderResolutionException) {
        return "a required property is missing, or a placeholder is circular";
      } else if (cause instanceof TypeMismatchException mismatch
          && mismatch.getRequiredType() != null) {
        return property + " cannot be converted to " + mismatch.getRequiredType().getSimpleName();
      } else if (cause instanceof ConversionFailedException mismatch) {
        return property
            + " cannot be converted to "
            + mismatch.getTargetType().getType().getSimpleName();
      }
    }
    Throwable root = NestedExceptionUtils.getMostSpecificCause(failure);
    return property
        + " caused "
        + root.getClass().getName()
        + Stream.of(root.getStackTrace()).findFirst().map(frame -> " at " + frame).orElse("");
  }
}
