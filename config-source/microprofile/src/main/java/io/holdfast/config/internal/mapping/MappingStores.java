package io.holdfast.config.internal.mapping;

import io.holdfast.config.internal.StoreView;
import io.holdfast.config.internal.evidence.Reads;
import java.util.Map;

/** What live mappings need from the Holdfast sources of their Config. Thread-safe. */
public interface MappingStores {
  /** Returns the objects that this thread's {@code ConfigPin} keeps, or null without a pin. */
  Map<Object, Object> keptByPin();

  /** Returns the values that this thread's lookups see. */
  StoreView view();

  /** Returns the record that knows whether the application is still starting. */
  Reads reads();
}
