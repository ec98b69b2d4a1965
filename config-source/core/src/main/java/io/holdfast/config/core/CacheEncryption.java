package io.holdfast.config.core;

import io.holdfast.config.core.log.Loggers;
import io.holdfast.config.core.settings.SourceSettings;
import io.holdfast.driver.Connection;
import io.holdfast.driver.shared.internal.ConnectionSecrets;
import io.holdfast.formats.saved.SavedFile;
import io.holdfast.formats.saved.SavedFile.UnusableException;
import io.holdfast.formats.saved.SavedValuesEnvelope;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Keeps the files of a local cache encrypted with the instance's current credentials. The next
 * process knows only those, so the files are encrypted again when the credentials are rotated.
 */
final class CacheEncryption implements AutoCloseable {
  private static final System.Logger LOG = Loggers.named("LocalCache");
  private static final long INTERVAL_SECONDS = 2;

  private final Path values;
  private final SavedValuesEnvelope seal;
  private CompletableFuture<Boolean> timer = CompletableFuture.completedFuture(false);
  private boolean closed;
  private boolean outdated = true;
  private boolean failing;

  CacheEncryption(Path values, SavedValuesEnvelope seal) {
    this.values = values;
    this.seal = seal;
    if (seal.followsCredentials()) {
      schedule();
    }
  }

  /** Encrypts with the passphrase, or else with the credentials, if the instance has either. */
  static SavedValuesEnvelope envelope(SourceSettings settings, Connection connection) {
    ConnectionSecrets secrets = connection.unwrap(ConnectionSecrets.class);
    return settings.savedValuesKey().isEmpty() && secrets.exist()
        ? SavedValuesEnvelope.ofCredentials(secrets::read)
        : new SavedValuesEnvelope(settings.savedValuesKey());
  }

  /** Completing the timer cancels it, so that it keeps no undeployed application in memory. */
  private synchronized void schedule() {
    if (!closed) {
      timer = new CompletableFuture<>();
      timer
          .completeOnTimeout(true, INTERVAL_SECONDS, TimeUnit.SECONDS)
          .thenRunAsync(this::update)
          .thenRun(this::schedule);
    }
  }

  /** Encrypts the files that are in plain text, or encrypted with earlier credentials. */
  synchronized void update() {
    if (closed || !seal.followsCredentials()) {
      return;
    }
    try {
      outdated |= seal.readCredentials();
      if (outdated) {
        for (Path file : SavedValues.files(values)) {
          encrypt(file, SavedFile.HEADER_BYTES);
        }
        encrypt(FileJournal.beside(values), FileJournal.HEADER_BYTES);
        for (Path file : SavedServices.files(values)) {
          encrypt(file, 0);
        }
      }
      outdated = false;
      failing = false;
    } catch (IOException failure) {
      if (!failing) {
        LOG.log(
            Level.WARNING,
            "cannot encrypt the local cache {0} with the current credentials; retrying: {1}",
            values,
            failure.toString());
      }
      failing = true;
    }
  }

  /** The last byte of a header says whether the file is encrypted. */
  private void encrypt(Path file, int headerBytes) throws IOException {
    // Every writer holds this lock, so that no newer content is replaced.
    synchronized (seal) {
      byte[] all = Files.exists(file) ? Files.readAllBytes(file) : new byte[0];
      if (all.length <= headerBytes) {
        return;
      }
      Optional<byte[]> renewed;
      try {
        renewed = seal.renew(Arrays.copyOfRange(all, headerBytes, all.length));
      } catch (UnusableException unusable) {
        LOG.log(Level.DEBUG, "leaving {0} as it is: {1}", file, unusable.getMessage());
        return;
      }
      if (renewed.isPresent()) {
        ByteBuffer next = ByteBuffer.allocate(headerBytes + renewed.get().length);
        if (headerBytes > 0) {
          next.put(all, 0, headerBytes - 1).put((byte) 1);
        }
        SavedValues.replace(file, next.put(renewed.get()).array());
      }
    }
  }

  @Override
  public synchronized void close() {
    update();
    closed = true;
    timer.complete(false);
  }
}
