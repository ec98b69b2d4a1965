package io.holdfast.testing;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Repeatable;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Sets a property in the store for one test, or for all tests of a class. It takes effect in the
 * running application, including injected fields, before the test, and is removed afterwards.
 *
 * <p>Requires a test store, from {@link HoldfastTest} or Quarkus Dev Services. Tests that run in
 * parallel in one JVM see each other's properties.
 */
@Documented
@Inherited
@Repeatable(WithConfig.Several.class)
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD})
@ExtendWith(ConfigExtension.class)
public @interface WithConfig {
  /** The property name that the application uses. */
  String name();

  /** The value, as in a properties file. */
  String value();

  /** The container for repeated annotations. */
  @Documented
  @Inherited
  @Retention(RetentionPolicy.RUNTIME)
  @Target({ElementType.TYPE, ElementType.METHOD})
  @ExtendWith(ConfigExtension.class)
  @interface Several {
    /** The repeated annotations. */
    WithConfig[] value();
  }
}
