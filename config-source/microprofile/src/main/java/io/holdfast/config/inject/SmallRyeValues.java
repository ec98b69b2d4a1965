package io.holdfast.config.inject;

import io.holdfast.config.internal.SmallRyeArrays;
import io.holdfast.config.internal.evidence.RawValues;
import io.holdfast.config.internal.framework.SmallRyeMappings;
import io.holdfast.config.internal.mapping.LiveMapping;
import io.holdfast.config.internal.mapping.LiveMappings;
import io.holdfast.config.internal.schema.RuntimeMappings;
import io.smallrye.config.ConfigValue;
import io.smallrye.config.Expressions;
import io.smallrye.config.SecretKeys;
import io.smallrye.config.SmallRyeConfig;
import io.smallrye.config.inject.ConfigProducerUtil;
import java.lang.reflect.Type;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.eclipse.microprofile.config.Config;

/**
 * Reads values from SmallRye Config, as in Quarkus, Open Liberty and WildFly, with the same method
 * that its injection uses. Loaded only if SmallRye is present.
 */
final class SmallRyeValues implements ValueReader {
  private final SmallRyeConfig config;
  private final Optional<SmallRyeMappings> mappings;

  /**
   * The validator, created at the first change because it is slow to start. Guarded by {@code
   * this}.
   */
  private Optional<MappingRules> rules = Optional.empty();

  SmallRyeValues(Config config) {
    this.config = config.unwrap(SmallRyeConfig.class);
    mappings = SmallRyeMappings.of(this.config);
  }

  /**
   * Returns whether the Config is SmallRye's, in a release that has the {@code
   * ConfigProducerUtil.getValue} method that this class calls.
   */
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
  public Config config() {
    return config;
  }

  @Override
  public Optional<LiveMapping> live(ValuePoint point) {
    return point instanceof ValuePoint.Group group
        ? mappings.flatMap(all -> LiveMappings.find(all, group.type(), group.prefix()))
        : Optional.empty();
  }

  @Override
  public boolean canBeLive(ValuePoint point) {
    return point instanceof ValuePoint.Group group
        && mappings.isPresent()
        && LiveMappings.canBeLive(group.type());
  }

  @Override
  public List<String> profiles() {
    return config.getProfiles();
  }

  /**
   * Returns whether the application has declared the property a secret. SmallRye has no method for
   * this, so it is detected by the exception that a lookup of a locked secret throws.
   */
  @Override
  public boolean isDeclaredSecret(String name) {
    try {
      RawValues.unnoticed(
          () ->
              SecretKeys.doLocked(
                  () -> Expressions.withoutExpansion(() -> config.getConfigValue(name))));
      return false;
    } catch (SecurityException secret) {
      return true;
    }
  }

  @Override
  public Set<ValuePoint> mappings() {
    Set<ValuePoint> groups = new HashSet<>();
    mappings.ifPresent(
        all ->
            all.forEach(
                (type, prefix) -> {
                  if (!RuntimeMappings.isOfQuarkus(type) && ValuePoint.group(type).isPresent()) {
                    groups.add(new ValuePoint.Group(type, prefix));
                  }
                }));
    return groups;
  }

  @Override
  public Object read(ValuePoint point) {
    return point instanceof ValuePoint.Group group
        ? make(
            group,
            publication -> {
              if (!mappings.orElseThrow().has(group.type(), group.prefix())) {
                publication.run();
              }
            })
        : read((ValuePoint.Property) point);
  }

  @Override
  public Object renew(ValuePoint point, Consumer<Runnable> publications) {
    return point instanceof ValuePoint.Group group ? make(group, publications) : read(point);
  }

  private Object read(ValuePoint.Property property) {
    String defaultValue = property.defaultValue().orElse(null);
    if (org.eclipse.microprofile.config.ConfigValue.class.isAssignableFrom(
        ValuePoint.rawType(property.type()))) {
      ConfigValue value = SecretKeys.doUnlocked(() -> config.getConfigValue(property.name()));
      return value.getRawValue() == null ? value.withValue(defaultValue) : value;
    }
    if (SmallRyeArrays.getsElements(property.type())
        && !config.getIndexedProperties(property.name()).isEmpty()) {
      return SecretKeys.doUnlocked(
          () -> config.getValue(property.name(), ValuePoint.rawType(property.type())));
    }
    return ConfigProducerUtil.getValue(property.name(), property.type(), defaultValue, config);
  }

  private Object make(ValuePoint.Group group, Consumer<Runnable> publications) {
    if (mappings.isPresent()) {
      SmallRyeMappings.Made made = mappings.get().make(group.type(), group.prefix());
      check(group, made.value());
      publications.accept(
          live(group)
              .<Runnable>map(live -> () -> live.publish(made.value()))
              .orElse(made.publication()));
      return made.value();
    }
    if (group.type().isInterface()) {
      throw new IllegalStateException(
          "this release of SmallRye Config cannot recreate a mapping; restart the application");
    }
    return new SpecifiedValues(config).read(group);
  }

  private void check(ValuePoint.Group group, Object made) {
    if (OptionalDependencies.hasMappingRules()) {
      rules().check(group.type(), group.prefix(), made);
    } else if (!group.type().isInterface() && OptionalDependencies.hasValidation()) {
      ClassRules.check(made);
    }
  }

  @Override
  public boolean validates(ValuePoint.Group group) {
    return mappings.isPresent() && OptionalDependencies.hasMappingRules()
        ? ClassRules.followsAnnotations()
        : ValueReader.super.validates(group);
  }

  private synchronized MappingRules rules() {
    if (rules.isEmpty()) {
      rules = Optional.of(new MappingRules());
    }
    return rules.get();
  }
}
