package io.holdfast.config.inject;

import io.smallrye.config.ConfigMappings;
import io.smallrye.config.ConfigMappings.ConfigClass;
import io.smallrye.config.ConfigValidator;
import io.smallrye.config.SmallRyeConfig;
import io.smallrye.config.inject.ConfigProducerUtil;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Type;
import java.util.Optional;
import java.util.Set;
import org.eclipse.microprofile.config.Config;

/**
 * For SmallRye Config, as in Quarkus, Open Liberty and WildFly: by the very method that its
 * injection uses. Loaded only where SmallRye is present.
 */
final class SmallRyeValues implements ValueReader {
  private final SmallRyeConfig config;
  private final Optional<ConfigValidator> rules;
  private final Optional<SmallRyeMappings> mappings;

  SmallRyeValues(Config config) {
    this.config = config.unwrap(SmallRyeConfig.class);
    rules = OptionalParts.hasMappingRules() ? Optional.of(new MappingRules()) : Optional.empty();
    mappings = SmallRyeMappings.of(this.config);
  }

  /** Whether this Config is SmallRye's, and of a release that has what is needed here. */
  static boolean reads(Config config) {
    try {
      ConfigProducerUtil.class.getMethod(
          "getValue", String.class, Type.class, String.class, Config.class);
      return config instanceof SmallRyeConfig;
    } catch (NoSuchMethodException otherRelease) {
      return false;
    }
  }

  @Override
  public Object read(ValuePoint point) {
    if (point instanceof ValuePoint.Property property) {
      return ConfigProducerUtil.getValue(
          property.name(), property.type(), property.defaultValue().orElse(null), config);
    }
    return readAnew((ValuePoint.Group) point);
  }

  /** From then on the Config itself has the new object too, for whoever asks it. */
  private Object readAnew(ValuePoint.Group group) {
    if (mappings.isEmpty()) {
      register(group);
    } else if (mappings.get().has(group)) {
      return mappings.get().renew(group, made -> check(group, made));
    } else {
      mappings.get().keepingOthers(() -> register(group));
    }
    Object made = config.getConfigMapping(group.type(), group.prefix());
    check(group, made);
    return made;
  }

  private void check(ValuePoint.Group group, Object made) {
    if (rules.isPresent()) {
      rules.get().validateMapping(group.type(), group.prefix(), made);
    } else if (!group.type().isInterface() && OptionalParts.hasValidation()) {
      ClassRules.check(made);
    }
  }

  private void register(ValuePoint.Group group) {
    boolean mapping = group.type().isInterface();
    ConfigClass configClass = ConfigClass.configClass(group.type(), group.prefix());
    try {
      if (mapping) {
        ConfigMappings.registerConfigMappings(config, Set.of(configClass));
      } else {
        ConfigMappings.registerConfigProperties(config, Set.of(configClass));
      }
    } catch (NoSuchMethodError laterRelease) {
      registerByItsLaterName(configClass, mapping);
    }
  }

  /** SmallRye Config 3.16 has one method in place of two. */
  private void registerByItsLaterName(ConfigClass configClass, boolean validateUnknown) {
    try {
      ConfigMappings.class
          .getMethod("registerConfigClasses", SmallRyeConfig.class, Set.class, boolean.class)
          .invoke(null, config, Set.of(configClass), validateUnknown);
    } catch (InvocationTargetException ofMapping) {
      if (ofMapping.getCause() instanceof RuntimeException refused) {
        throw refused;
      }
      throw new IllegalStateException(ofMapping.getCause());
    } catch (ReflectiveOperationException unknownRelease) {
      throw new IllegalStateException(
          "this release of SmallRye Config cannot make a mapping anew", unknownRelease);
    }
  }
}
