package io.holdfast.config.core.status;

import io.holdfast.config.core.keys.Layers;
import io.holdfast.config.core.log.Loggers;
import io.holdfast.config.core.settings.ConfigSetting;
import io.holdfast.config.core.settings.SourceSettings;
import io.holdfast.driver.Connection;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.admin.Administration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * The store as the destination of this instance's report and schema. They are enabled by default,
 * but etcd has no use for them, and a role may lack the permissions. Thread-safe.
 */
public final class OwnWrites {
  private static final System.Logger LOG = Loggers.named("internal.OwnWrites");

  private final Connection connection;
  private final SourceSettings settings;
  private final Supplier<Layers> layers;
  private final AtomicBoolean denialLogged = new AtomicBoolean();

  /** Whether the store is etcd; empty until it has responded. */
  private volatile Optional<Boolean> etcd = Optional.empty();

  public OwnWrites(Connection connection, SourceSettings settings, Supplier<Layers> layers) {
    this.layers = layers;
    this.connection = connection;
    this.settings = settings;
  }

  public Connection connection() {
    return connection;
  }

  /** Returns the key prefixes that the application reads. */
  Layers layers() {
    return layers.get();
  }

  /**
   * Returns whether a setting that is not disabled applies to this store. The first call may ask
   * the store.
   *
   * @throws HoldfastException if the store does not respond
   */
  public boolean applies(ConfigSetting setting) {
    if (etcd.isEmpty() && !settings.requested().contains(setting)) {
      etcd = Optional.of(isEtcd());
    }
    return !isRuledOut(setting);
  }

  /** Returns whether a setting is already known not to apply. Does not block. */
  public boolean isRuledOut(ConfigSetting setting) {
    return etcd.orElse(false) && !settings.requested().contains(setting);
  }

  /** Makes a cheap call that etcd lacks, and that Holdfast allows every user. */
  private boolean isEtcd() {
    try {
      Administration.of(connection).encryption().readableRanges();
      return false;
    } catch (HoldfastException failure) {
      if (!InstanceReport.isRefusal(failure)) {
        throw failure;
      }
      return failure.errorState() == ErrorState.NOT_SUPPORTED;
    }
  }

  /**
   * Returns whether a failure is a missing permission. Only the first one is logged, because one
   * command grants them all.
   *
   * @param prefix the keys that the failed request has used
   */
  public boolean handlesDenial(Throwable failure, String prefix) {
    boolean denied =
        failure instanceof HoldfastException known
            && known.errorState() == ErrorState.PERMISSION_DENIED;
    if (denied && !denialLogged.getAndSet(true)) {
      LOG.log(
          System.Logger.Level.WARNING,
          "permission denied for {0}, so this instance may lack its schema, its report or staged"
              + " rollouts; its configuration is not affected. Grant the permissions with {1}",
          prefix,
          layers().grantCommand());
    }
    return denied;
  }
}
