package io.holdfast.server.cli.plan;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import io.holdfast.driver.Connection;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.Schemas;
import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.keys.KnownDialect;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.schema.SchemaKey;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Asks the store for the dialect of each application (whether it reads its keys as Spring Boot or
 * as SmallRye Config does), and caches the answers. Thread-safe.
 */
public final class PublishedDialects {
  private static final int BATCH = 100;

  private final Connection store;
  private final Schemas schemas;
  private final Map<String, KnownDialect> found = new ConcurrentHashMap<>();
  private volatile boolean recordable;

  public PublishedDialects(Connection store) {
    this.store = store;
    schemas = Administration.of(store).schemas();
  }

  /**
   * Requests and caches the dialects (Spring Boot or SmallRye Config) of many applications at once,
   * so that {@link #of} needs no request for them.
   *
   * @param targets the applications' key prefixes
   */
  public void load(List<String> targets) {
    Optional<Map<String, KnownDialect>> answer = ask(targets);
    recordable = answer.isPresent();
    found.putAll(answer.orElseGet(() -> Maps.toMap(targets, target -> KnownDialect.NONE)));
  }

  public KnownDialect of(String target) {
    if (!found.containsKey(target)) {
      load(List.of(target));
    }
    return found.get(target);
  }

  /**
   * Stores each application's dialect (Spring Boot or SmallRye Config) if the store would otherwise
   * assume another. The keys are written by then, so a failure is only a warning.
   *
   * @param used the dialect of each application, by its key prefix
   * @param overrule whether to replace a dialect that the store only presumes. One that the
   *     application has declared is never replaced.
   */
  public void record(Map<String, Dialect> used, boolean overrule, Consumer<String> notes) {
    ask(List.copyOf(used.keySet()))
        .orElse(Map.of())
        .forEach(
            (target, known) -> {
              if (differs(target, known, used.get(target), overrule)) {
                notes.accept(put(target, used.get(target)));
              }
            });
  }

  /**
   * Returns whether {@link #record} would store {@code used} as an application's dialect (Spring
   * Boot or SmallRye Config). It would if the store assumes another dialect, and supports recording
   * one.
   *
   * @param target the application's key prefix
   * @param overrule whether to replace a dialect that the store only presumes. One that the
   *     application has declared is never replaced.
   */
  public boolean isNew(String target, Dialect used, boolean overrule) {
    return differs(target, of(target), used, overrule) && recordable;
  }

  private static boolean differs(
      String target, KnownDialect known, Dialect used, boolean overrule) {
    return (overrule ? known.published() : known.effective()).isEmpty()
        && known.presumed().orElse(Dialect.SMALLRYE) != used
        && !ApplicationKeys.of(target).isShared();
  }

  private String put(String target, Dialect dialect) {
    String key = SchemaKey.dialectOf(target).key();
    try {
      store.put(key, dialect.toString());
      return "recorded the dialect " + dialect + " for " + target;
    } catch (HoldfastException failed) {
      return ("warning: the dialect %s of %s is not recorded, so the console may show other values"
              + " (%s); have an administrator run: holdfast put %s %1$s")
          .formatted(dialect, target, failed.getMessage(), key);
    }
  }

  /** Requests the dialects of applications; empty for etcd and for a guest. */
  private Optional<Map<String, KnownDialect>> ask(List<String> targets) {
    return Plans.ifAvailable(
        () -> {
          Map<String, KnownDialect> all = new TreeMap<>();
          for (List<String> batch : Lists.partition(targets, BATCH)) {
            Iterator<String> target = batch.iterator();
            for (Schemas.ApplicationDialect known : schemas.dialects(batch)) {
              all.put(target.next(), KnownDialect.of(known.published(), known.presumed()));
            }
          }
          return all;
        });
  }
}
