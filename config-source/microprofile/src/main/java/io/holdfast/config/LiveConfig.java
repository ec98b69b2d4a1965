package io.holdfast.config;

import jakarta.enterprise.util.Nonbinding;
import jakarta.inject.Qualifier;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/** Specifies the property of an injected {@link Live}. */
@Qualifier
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.FIELD, ElementType.PARAMETER, ElementType.METHOD})
public @interface LiveConfig {
  /** The property name. Omit it for a mapping, whose class defines its properties. */
  @Nonbinding
  String name() default "";

  /** The value to convert if the property is not set. */
  @Nonbinding
  String defaultValue() default ConfigProperty.UNCONFIGURED_VALUE;
}
