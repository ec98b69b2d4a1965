package io.holdfast.ways.typed;

import io.holdfast.config.ConfigPin;
import io.holdfast.config.ConfigStatus;
import io.holdfast.config.ConfigWatch;
import io.holdfast.ways.Topic;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Instance;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.StreamSupport;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.ConfigProvider;

/** Reports whether the runtime can inject the values of a revision into a new bean. */
@Named("injections")
@ApplicationScoped
public class Injections implements Topic {
  @Inject Instance<Typed> beans;

  @Override
  public String read(String what) {
    if (what.equals("end")) {
      return String.valueOf(System.clearProperty(TypedSource.STORE_ONLY));
    }
    Config config = ConfigProvider.getConfig();
    for (int millis = 0; millis < 1_000; millis++) {
      if (ConfigStatus.of(config).get(0).revision() >= Long.parseLong(what)
          && ConfigWatch.isQuiet(config)) {
        String visible = inject();
        try {
          ConfigPin pin = pinToStoredValues(config);
          try {
            return inject() + (visible.startsWith("accepted") ? "" : ", but a new bean fails");
          } finally {
            pin.close();
          }
        } catch (ReflectiveOperationException failure) {
          throw new IllegalStateException(failure);
        }
      }
      LockSupport.parkNanos(1_000_000);
    }
    return "pending";
  }

  /** The library hides rejected values, so the runtime's own verdict needs its internals. */
  private static ConfigPin pinToStoredValues(Config config) throws ReflectiveOperationException {
    Class<?> type = Class.forName("io.holdfast.config.HoldfastConfigSource");
    Method getter = type.getDeclaredMethod("store");
    Method pin = ConfigPin.class.getDeclaredMethod("at", Map.class);
    getter.setAccessible(true);
    pin.setAccessible(true);
    Object store =
        getter.invoke(
            StreamSupport.stream(config.getConfigSources().spliterator(), false)
                .filter(type::isInstance)
                .findFirst()
                .orElseThrow());
    return (ConfigPin)
        pin.invoke(null, Map.of(store, store.getClass().getMethod("snapshot").invoke(store)));
  }

  private String inject() {
    try {
      Typed bean = beans.get();
      try {
        return "accepted " + bean.provider.get() + " " + bean.supplier.get();
      } finally {
        beans.destroy(bean);
      }
    } catch (RuntimeException invalid) {
      return "rejected " + invalid;
    }
  }
}
