package io.holdfast.config.internal.schema;

import io.holdfast.formats.schema.ValueRules;
import java.lang.reflect.Array;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.spi.Converter;

/** The implementation of MicroProfile Config that an application uses. */
public enum Implementation {
  /** SmallRye Config. Open Liberty uses it too, but hides its classes from applications. */
  SMALLRYE(
      ValueRules.SMALLRYE,
      "io.smallrye.config.",
      "[\\w$]*\\$(BuiltIn|StaticMethod|Constructor|HyphenateEnum|Array)Converter"),
  HELIDON(ValueRules.HELIDON, "io.helidon.config.mp.", "MpConfig(Builder|Impl)\\$\\$Lambda.*"),
  PAYARA(ValueRules.PAYARA, "fish.payara.nucleus.microprofile.config.", "converters\\..*"),
  OTHER(ValueRules.UNSTATED, "", "");

  private final ValueRules rules;
  private final String packagePrefix;
  private final Pattern converters;

  Implementation(ValueRules rules, String packagePrefix, String converters) {
    this.rules = rules;
    this.packagePrefix = packagePrefix;
    this.converters = Pattern.compile(Pattern.quote(packagePrefix) + converters);
  }

  public static Implementation of(Config config) {
    String name = config.getClass().getName();
    return Stream.of(values())
        .filter(one -> name.startsWith(one.packagePrefix))
        .findFirst()
        .orElseThrow();
  }

  ValueRules rules() {
    return rules;
  }

  /** Whether a converter is a built-in or an implicit one, and not the application's. */
  boolean provides(Converter<?> converter) {
    String name = converter.getClass().getName();
    // Helidon wraps each registered converter. The wrapper prints "type->converter".
    boolean wrapped = name.equals(packagePrefix + "MpConfigBuilder$NullCheckingConverter");
    return converters
        .matcher(wrapped ? converter.toString().replaceFirst(".*?->", "") : name)
        .matches();
  }

  /**
   * Returns whether the initial value of a field in a {@code @ConfigProperties} class serves as its
   * default. Null never does; with SmallRye, neither does a primitive's 0 or false.
   */
  public boolean isDefault(Class<?> type, Object initial) {
    boolean zero = type.isPrimitive() && initial.equals(Array.get(Array.newInstance(type, 1), 0));
    return initial != null && !(zero && this == SMALLRYE);
  }
}
