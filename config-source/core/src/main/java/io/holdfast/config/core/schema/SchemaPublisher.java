package io.holdfast.config.core.schema;

import io.holdfast.config.core.log.Loggers;
import io.holdfast.config.core.settings.ConfigSetting;
import io.holdfast.config.core.status.LeasedWriter;
import io.holdfast.config.core.status.OwnWrites;
import io.holdfast.driver.Connection;
import io.holdfast.driver.HoldfastException;
import io.holdfast.formats.schema.ApplicationSchema;
import io.holdfast.formats.schema.SchemaJson;
import io.holdfast.formats.schema.SchemaKey;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Publishes the schema of an application, and marks it as running with a lease. It is derived and
 * written in the background: startup neither waits for it nor fails because of it. Thread-safe.
 */
public final class SchemaPublisher implements AutoCloseable {
  private static final System.Logger LOG = Loggers.named("internal.schema.SchemaPublisher");

  /**
   * The interval, in seconds, at which an instance checks whether a more recent version of the
   * application has stopped, so that its own schema can become the latest again.
   */
  private static final int RECHECK_TURNS = 10;

  /**
   * The interval, in seconds, at which an instance checks whether the latest schema belongs to a
   * version of the application that no longer has any instance.
   */
  private static final int ABANDONED_TURNS = 600;

  /** How long an exiting program waits for its schema to be published. */
  private static final long FAREWELL_SECONDS = 10;

  private final CompletableFuture<Boolean> firstAttempt = new CompletableFuture<>();
  private final Connection connection;
  private final OwnWrites writes;
  private final SchemaTarget target;
  private final LeasedWriter writer;
  private final AtomicBoolean replaced = new AtomicBoolean();
  private volatile boolean started;

  // Accessed only by the writer's thread.
  private Optional<StoredSchemas> stored = Optional.empty();
  private boolean published;
  private boolean superseded;
  private boolean outdated;
  private int turns;
  private boolean warned;

  /** Derives the schema of the running application; may block. */
  public interface Derivation {
    ApplicationSchema of(SchemaTarget target) throws InterruptedException;
  }

  /** Creates a publisher, which does nothing until it is started. */
  public SchemaPublisher(OwnWrites writes, SchemaTarget target) {
    this.writes = writes;
    this.connection = writes.connection();
    this.target = target;
    this.writer = new LeasedWriter(connection, "holdfast-config-schema");
  }

  /** Begins to publish; a second call does nothing. */
  public synchronized void start(Derivation derivation) {
    if (!started) {
      started = true;
      ClassLoader loader = Thread.currentThread().getContextClassLoader();
      writer.execute(() -> derive(derivation, loader));
      writer.repeat(Duration.ZERO, this::turn, this::failed);
      writer.execute(() -> firstAttempt.complete(true));
    }
  }

  /** Waits until the schema has been published, or an attempt has failed. */
  public void awaitFirstAttempt() {
    if (started
        && !firstAttempt.completeOnTimeout(false, FAREWELL_SECONDS, TimeUnit.SECONDS).join()) {
      LOG.log(System.Logger.Level.WARNING, "the application ends before its schema is published");
    }
  }

  /** Replaces the published schema, after the application has added further contexts or beans. */
  public void replace(Derivation derivation) {
    ClassLoader loader = Thread.currentThread().getContextClassLoader();
    writer.execute(
        () -> {
          derive(derivation, loader);
          outdated = true;
        });
  }

  /**
   * Makes the publisher write the schema again under a new lease. Called when the store was wiped,
   * or restored from a backup in which the old lease may still exist.
   */
  public void storeReplaced() {
    replaced.set(true);
  }

  private void derive(Derivation derivation, ClassLoader loader) {
    if (writes.isRuledOut(ConfigSetting.PUBLISH_SCHEMA)) {
      return;
    }
    Thread thread = Thread.currentThread();
    ClassLoader own = thread.getContextClassLoader();
    thread.setContextClassLoader(loader);
    try {
      ApplicationSchema schema = derivation.of(target);
      String json = SchemaJson.write(schema);
      int bytes = json.getBytes(StandardCharsets.UTF_8).length;
      if (bytes <= ApplicationSchema.BYTES_MAX) {
        stored =
            Optional.of(
                new StoredSchemas(
                    connection, target.prefix(), schema.id(), schema.profiles(), json));
      } else {
        LOG.log(
            System.Logger.Level.WARNING,
            "the schema is not published: it has {0} KiB, and the limit is 512 KiB. Register a"
                + " JSON Schema instead, and set holdfast.config.publish-schema=false",
            Integer.toString(bytes / 1024));
      }
    } catch (InterruptedException closed) {
      thread.interrupt();
    } catch (RuntimeException | LinkageError failure) {
      LOG.log(
          System.Logger.Level.WARNING,
          "the schema is not published: it cannot be derived on this runtime. The configuration is"
              + " not affected; set holdfast.config.publish-schema=false",
          failure);
    } finally {
      thread.setContextClassLoader(own);
    }
  }

  private void turn() {
    if (stored.isEmpty() || !writes.applies(ConfigSetting.PUBLISH_SCHEMA)) {
      return;
    }
    if (replaced.getAndSet(false)) {
      writer.abandonLease();
    }
    if (outdated) {
      writer.revokeLease();
      outdated = false;
    }
    if (!published || !writer.hasLease()) {
      published = false;
      stored.get().register(writer.leaseId());
      superseded = !stored.get().supersedeOthers();
      stored.get().prune();
      published = true;
      warned = false;
      LOG.log(System.Logger.Level.INFO, "published the schema of {0}", target.prefix());
    } else if (++turns % RECHECK_TURNS == 0 && superseded) {
      superseded = !stored.get().supersedeOthers();
    } else if (turns % ABANDONED_TURNS == 0) {
      stored.get().supersedeAbandoned();
    }
  }

  private void failed(HoldfastException failure) {
    if (writes.handlesDenial(failure, SchemaKey.prefixOf(target.prefix()))) {
      return;
    }
    LOG.log(
        warned ? System.Logger.Level.DEBUG : System.Logger.Level.WARNING,
        "cannot publish the schema; retrying, the configuration is not affected: {0}",
        failure.getMessage());
    warned = true;
  }

  /** Stops marking the schema as running. The schema itself stays in the store. */
  @Override
  public void close() {
    writer.close();
    firstAttempt.complete(true);
  }
}
