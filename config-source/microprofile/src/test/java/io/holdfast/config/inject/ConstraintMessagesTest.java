package io.holdfast.config.inject;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import jakarta.validation.Constraint;
import jakarta.validation.ConstraintValidator;
import jakarta.validation.ConstraintValidatorContext;
import jakarta.validation.Payload;
import jakarta.validation.constraints.Size;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The validators of changes evaluate no expression in a value that a message quotes. */
@Tag("unit")
public class ConstraintMessagesTest {
  private static final String EXPRESSION = "${6*7}";

  /** Its validator builds the message template from the value. */
  @Retention(RetentionPolicy.RUNTIME)
  @Constraint(validatedBy = Quoting.class)
  public @interface Quoted {
    String message() default "";

    Class<?>[] groups() default {};

    Class<? extends Payload>[] payload() default {};
  }

  /** Rejects every value. */
  public static final class Quoting implements ConstraintValidator<Quoted, String> {
    public Quoting() {}

    @Override
    public boolean isValid(String value, ConstraintValidatorContext context) {
      context.buildConstraintViolationWithTemplate("built " + value).addConstraintViolation();
      return false;
    }
  }

  record Settings(@Quoted @Size(max = 1, message = "quoted ${validatedValue}") String text) {}

  @Test
  void aQuotedValueStaysText() {
    Settings settings = new Settings(EXPRESSION);
    for (String messages :
        List.of(
            assertThrows(IllegalArgumentException.class, () -> ClassRules.check(settings))
                .getMessage(),
            new MappingRules().getValidator().validate(settings).toString())) {
      assertTrue(messages.contains("built " + EXPRESSION), messages);
      assertTrue(messages.contains("quoted " + EXPRESSION), messages);
      assertFalse(messages.contains("42"), messages);
    }
  }
}
