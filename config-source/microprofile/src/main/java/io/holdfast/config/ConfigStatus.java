package io.holdfast.config;

import java.time.Instant;
import java.util.List;
import org.eclipse.microprofile.config.Config;

/**
 * The status of an application's connection to a configuration store.
 *
 * @param store the store's endpoints
 * @param revision the revision of the current values; 0 if the store has never provided any
 * @param current whether the store is connected, so that every change arrives, and no value is
 *     retained from a store that was replaced
 * @param since when this status began
 */
public record ConfigStatus(String store, long revision, boolean current, Instant since) {
  /** Returns the status of each store of a Config. */
  public static List<ConfigStatus> of(Config config) {
    return HoldfastConfigSource.among(config).stream().map(HoldfastConfigSource::status).toList();
  }
}
