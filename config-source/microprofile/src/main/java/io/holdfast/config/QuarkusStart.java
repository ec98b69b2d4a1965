package io.holdfast.config;

import java.lang.ref.WeakReference;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.ConfigProvider;

/**
 * Makes the mappings live as soon as Quarkus has registered its run-time Config. Beans can be
 * created before the first CDI event, and Quarkus has no callback for a plain dependency. But it
 * looks up its own settings in that Config first, so each lookup checks until then.
 */
final class QuarkusStart {
  /** Set during a check, which may itself cause lookups. */
  private static final ThreadLocal<Boolean> CHECKING = new ThreadLocal<>();

  private final WeakReference<Thread> starter = new WeakReference<>(Thread.currentThread());

  /** The Config that was registered at the last check. Only the starting thread uses it. */
  private WeakReference<Config> registered = new WeakReference<>(null);

  /** Checks before a lookup in a source that Quarkus has just created; returns true when done. */
  boolean check(HoldfastConfigSource source) {
    if (!starter.refersTo(Thread.currentThread()) || CHECKING.get() != null) {
      return false;
    } else if (source.store().needsEveryRevision()) {
      // The container has started with another Config.
      return true;
    }
    CHECKING.set(true);
    try {
      Config config = ConfigProvider.getConfig();
      if (registered.refersTo(config)) {
        return false;
      }
      registered = new WeakReference<>(config);
      boolean own = HoldfastConfigSource.among(config).contains(source);
      if (own) {
        MappingSources.install(config);
      }
      return own;
    } finally {
      CHECKING.remove();
    }
  }
}
