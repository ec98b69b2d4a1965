package io.holdfast.spring.internal;

import java.util.function.Predicate;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.core.convert.TypeDescriptor;

/** One way in which the application's code asks for configuration. */
public sealed interface Declaration {
  /** Whether a change takes effect without a restart. */
  boolean live();

  /** A field or parameter with {@code @Value} or {@code @LiveValue}. */
  record Value(String expression, TypeDescriptor type, boolean live) implements Declaration {}

  /**
   * A {@code @ConfigurationProperties} bean.
   *
   * @param target its type and annotations, without an instance
   * @param liveNames matches the uniform names that need no restart even if the others do
   */
  record Group(String prefix, Bindable<?> target, boolean live, Predicate<String> liveNames)
      implements Declaration {
    public Group(String prefix, Bindable<?> target, boolean live) {
      this(prefix, target, live, name -> false);
    }
  }
}
