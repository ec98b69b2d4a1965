package io.holdfast.config.inject;

import io.holdfast.config.internal.framework.SmallRyeVersions;
import io.smallrye.config.validator.BeanValidationConfigValidator;
import jakarta.validation.Validation;
import jakarta.validation.Validator;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Validates a config mapping against its Bean Validation constraints, which SmallRye Config does
 * only while it builds a Config. Loaded only if both libraries are present.
 */
final class MappingRules implements BeanValidationConfigValidator {
  private static final System.Logger LOG = System.getLogger(MappingRules.class.getName());

  private final Validator validator =
      Validation.byDefaultProvider().configure().buildValidatorFactory().getValidator();

  private final Set<Class<?>> unchecked = ConcurrentHashMap.newKeySet();

  /**
   * Validates the Bean Validation constraints of a {@code @ConfigMapping} instance. If its nested
   * interfaces are not public, SmallRye cannot validate it, and a warning is logged once instead.
   */
  void check(Class<?> type, String prefix, Object mapping) {
    try {
      SmallRyeVersions.validate(this, type, prefix, mapping);
    } catch (IllegalAccessError notPublic) {
      if (unchecked.add(type)) {
        LOG.log(
            System.Logger.Level.WARNING,
            "constraints of {0} are not validated on changes; make its interfaces public",
            type.getSimpleName());
      }
    }
  }

  @Override
  public Validator getValidator() {
    return validator;
  }
}
