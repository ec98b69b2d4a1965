package io.holdfast.config.internal.schema;

import java.lang.reflect.Type;
import java.util.Optional;

/** An injection point or a mapping of the application. */
public sealed interface Usage {
  /** Returns whether the value is read only once, so that a change requires a restart. */
  boolean restartRequired();

  /**
   * One property.
   *
   * @param lazy whether it is looked up only on demand, as by a {@code Provider}
   */
  record Value(
      String name, Type type, Optional<String> defaultValue, boolean lazy, boolean restartRequired)
      implements Usage {}

  /**
   * A {@code @ConfigMapping} interface or a {@code @ConfigProperties} class.
   *
   * @param validated whether the application enforces its Bean Validation constraints
   */
  record Group(Class<?> type, String prefix, boolean validated, boolean restartRequired)
      implements Usage {}

  /** The class of a bean, whose annotations may refer to properties. */
  record Bean(Class<?> type) implements Usage {
    @Override
    public boolean restartRequired() {
      return true;
    }
  }
}
