package io.holdfast.config.internal;

import io.smallrye.config.SmallRyeConfigBuilder;
import java.lang.reflect.Type;

/** Finds out how the runtime injects arrays. It is loaded only where SmallRye Config is present. */
public final class SmallRyeArrays {
  private SmallRyeArrays() {}

  /**
   * Whether an injection point of this type is an array that gets {@code name[0]}, {@code name[1]}
   * and so on. Quarkus' container reads only the comma-separated value. The others make a lookup,
   * which reads the elements in recent releases.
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
