package io.holdfast.config.internal;

import io.smallrye.config.SmallRyeConfigBuilder;
import java.lang.reflect.Type;

/** Finds out how the runtime injects arrays. It is loaded only where SmallRye Config is present. */
public final class SmallRyeArrays {
  private SmallRyeArrays() {}

  /**
   * Returns whether this is an array type that the runtime fills from indexed properties such as
   * {@code name[0]}. Quarkus reads only the comma-separated value. Other runtimes use a Config
   * lookup, which reads indexed properties in recent SmallRye releases.
   */
  public static boolean getsElements(Type type) {
    return type instanceof Class<?> raw
        && raw.isArray()
        && SmallRyeArrays.class.getResource("/io/quarkus/arc/Arc.class") == null
        && new SmallRyeConfigBuilder()
            .withDefaultValue("probe[0]", "element")
            .build()
            .getOptionalValue("probe", String[].class)
            .isPresent();
  }
}
