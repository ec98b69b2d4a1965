package io.holdfast.config.inject;

import io.smallrye.config.ConfigMappings.ConfigClass;
import io.smallrye.config.SmallRyeConfig;
import io.smallrye.config.SmallRyeConfigBuilder;
import java.lang.reflect.InaccessibleObjectException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The objects that a SmallRye Config hands out as mappings, by class and prefix. Its public way to
 * make one anew hands it out before anybody has checked it, and drops those of other prefixes; so
 * its two steps are called one by one here.
 */
record SmallRyeMappings(SmallRyeConfig config, Method build, Method all) {
  /** Empty for a release that has other steps. */
  static Optional<SmallRyeMappings> of(SmallRyeConfig config) {
    try {
      SmallRyeConfigBuilder.class.getMethod("withMapping", ConfigClass.class);
      Method build =
          SmallRyeConfig.class.getDeclaredMethod("buildMappings", SmallRyeConfigBuilder.class);
      Method all = SmallRyeConfig.class.getDeclaredMethod("getMappings");
      build.setAccessible(true);
      all.setAccessible(true);
      return Optional.of(new SmallRyeMappings(config, build, all));
    } catch (NoSuchMethodException | InaccessibleObjectException otherRelease) {
      return Optional.empty();
    }
  }

  /** Whether the Config has an object of this class, and so knows its defaults for this prefix. */
  boolean has(ValuePoint.Group group) {
    return call(all).values().stream()
        .anyMatch(byPrefix -> group.type().isInstance(byPrefix.get(group.prefix())));
  }

  /** Makes the object anew, and hands it out from then on, unless the check throws. */
  Object renew(ValuePoint.Group group, Consumer<Object> check) {
    SmallRyeConfigBuilder builder =
        new SmallRyeConfigBuilder()
            .withMapping(ConfigClass.configClass(group.type(), group.prefix()));
    if (!group.type().isInterface()) {
      // By MicroProfile, a class need not have a field for each property below its prefix.
      builder.withMappingIgnore(group.prefix().isEmpty() ? "**" : group.prefix() + ".**");
    }
    Map<Class<?>, Map<String, Object>> built = call(build, builder);
    Object made = built.values().iterator().next().get(group.prefix());
    check.accept(made);
    built.forEach((type, byPrefix) -> call(all).merge(type, byPrefix, SmallRyeMappings::joined));
    return made;
  }

  /** Runs SmallRye's own registration, and puts back what that drops. */
  void keepingOthers(Runnable registration) {
    Map<Class<?>, Map<String, Object>> before = Map.copyOf(call(all));
    registration.run();
    before.forEach((type, former) -> call(all).merge(type, former, (now, old) -> joined(old, now)));
  }

  private static Map<String, Object> joined(Map<String, Object> former, Map<String, Object> later) {
    Map<String, Object> both = new HashMap<>(former);
    both.putAll(later);
    return both;
  }

  @SuppressWarnings("unchecked") // Both methods are declared so.
  private Map<Class<?>, Map<String, Object>> call(Method method, Object... arguments) {
    try {
      return (Map<Class<?>, Map<String, Object>>) method.invoke(config, arguments);
    } catch (InvocationTargetException ofMapping) {
      if (ofMapping.getCause() instanceof RuntimeException refused) {
        throw refused;
      }
      throw new IllegalStateException(ofMapping.getCause());
    } catch (IllegalAccessException closed) {
      throw new IllegalStateException(method + " cannot be called", closed);
    }
  }
}
