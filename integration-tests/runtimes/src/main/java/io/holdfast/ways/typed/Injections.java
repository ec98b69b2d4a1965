package io.holdfast.ways.typed;

import io.holdfast.config.ConfigStatus;
import io.holdfast.config.ConfigWatch;
import io.holdfast.ways.Topic;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Instance;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import java.util.concurrent.locks.LockSupport;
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
        return inject();
      }
      LockSupport.parkNanos(1_000_000);
    }
    return "pending";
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
