package io.holdfast.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.beans.factory.annotation.Autowired;

/**
 * Gives a {@link io.holdfast.config.Live} field or parameter the current value of an expression.
 *
 * <pre>{@code
 * Pool(@LiveValue("${pool.size:10}") Live<Integer> size) { ... }
 * }</pre>
 *
 * <p>A {@code Live} of a {@code @ConfigurationProperties} class or record is injected like any
 * bean, without this annotation.
 */
@Autowired
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.FIELD, ElementType.PARAMETER})
public @interface LiveValue {
  /** The expression, as for {@code @Value}. */
  String value();
}
