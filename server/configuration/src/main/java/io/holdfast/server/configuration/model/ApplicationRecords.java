package io.holdfast.server.configuration.model;

import io.holdfast.server.auth.Caller;
import io.holdfast.server.mvcc.EarlierVersions;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Gives the purge of an application access to the keys in which a feature stores the application's
 * values outside its layers, such as drafts. A feature registers it as an extension. An application
 * is given by its prefix, such as {@code config/shop/}.
 */
public interface ApplicationRecords {
  /**
   * What a feature has deleted and kept when an application was purged.
   *
   * @param notes what was deleted that users may miss
   * @param remaining what is in use and was kept, each with its remedy
   */
  record Removal(int drafts, List<String> notes, List<String> remaining) {}

  /**
   * Deletes the feature's keys for an application, except those still in use. The caller is already
   * known to be root.
   */
  CompletionStage<Removal> remove(Caller caller, String application);

  /**
   * Returns the key prefixes under which the feature stores keys by application. For example, it
   * returns {@code holdfast/rollouts/alerts/} for keys under {@code
   * holdfast/rollouts/alerts/config/shop/}. The undo log records such keys as if they were
   * configuration, so a purge must remove those entries too.
   */
  List<String> folders();

  /**
   * Adds the key ranges in which this feature stores an application's data to {@code versions}. A
   * purge of the application then compacts the store far enough to remove the old versions of those
   * keys. It is called on a {@code ClientWork} thread.
   */
  void findEarlierVersions(String application, EarlierVersions versions);
}
