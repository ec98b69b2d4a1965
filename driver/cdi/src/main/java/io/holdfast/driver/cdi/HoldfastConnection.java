package io.holdfast.driver.cdi;

import jakarta.enterprise.util.AnnotationLiteral;
import jakarta.inject.Qualifier;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Selects a named connection: {@code @Inject @HoldfastConnection("orders") Connection orders;}.
 *
 * <p>Its URL is the property {@code holdfast.orders.url}. Other driver properties use the same
 * prefix, as in {@code holdfast.orders.requestTimeout}. Nothing is inherited from the default
 * connection.
 */
@Qualifier
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.FIELD, ElementType.PARAMETER, ElementType.METHOD, ElementType.TYPE})
public @interface HoldfastConnection {
  /** The name: the part between {@code holdfast.} and {@code .url}. */
  String value();

  /**
   * An instance of the qualifier for programmatic lookups: {@code
   * instance.select(HoldfastConnection.Literal.of("orders"))}.
   */
  final class Literal extends AnnotationLiteral<HoldfastConnection> implements HoldfastConnection {
    private static final long serialVersionUID = 1L;

    private final String value;

    private Literal(String value) {
      this.value = value;
    }

    /** Returns the qualifier for the connection with this name. */
    public static Literal of(String name) {
      return new Literal(name);
    }

    @Override
    public String value() {
      return value;
    }
  }
}
