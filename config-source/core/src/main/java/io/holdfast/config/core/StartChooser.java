package io.holdfast.config.core;

import io.holdfast.config.core.keys.ConfigSnapshot;
import io.holdfast.config.core.keys.SourceKeys;
import io.holdfast.config.core.keys.StoredKeys;
import io.holdfast.config.core.log.Loggers;
import io.holdfast.config.core.settings.ConfigSetting;
import io.holdfast.config.core.settings.SourceSettings;
import io.holdfast.config.core.settings.StartSettings;
import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.shared.internal.StartCalls;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.saved.SavedValuesEnvelope;
import io.holdfast.formats.saved.StartRecord.Verdict;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Begins a {@link StartAttempt}, and chooses whether to record it in the store or in a local file.
 * The record includes configuration values. So the file is not used with a store that can purge old
 * values, because a purge would miss the copies in the file.
 */
record StartChooser(Connection connection, SourceSettings settings, SavedValuesEnvelope seal) {
  private static final System.Logger LOG = Loggers.named("StartAttempt");

  /**
   * Begins recording an attempt of the application to start. Blocks. If the attempt cannot be
   * recorded, the application starts anyway.
   *
   * @param ofStore whether {@code current} holds the values that the store has now
   * @param inRollout whether {@code current} includes the changes of a rollout
   * @return empty if the instance starts without the fallback that {@code on-failed-start} provides
   */
  Optional<StartAttempt> begin(ConfigSnapshot current, boolean ofStore, boolean inRollout) {
    if (inRollout) {
      return unrecorded(current);
    }
    try {
      if (ofStore) {
        return beginInStore(current);
      }
      if (hasFile()) {
        return beginInFile(current);
      }
      unprotected("the store cannot be read, or has lost the application's values");
      return unrecorded(current);
    } catch (HoldfastException failure) {
      boolean denied = failure.errorState() == ErrorState.PERMISSION_DENIED;
      return unprotected(
          failure.getMessage()
              + (denied ? ". Grant the permission with " + settings.layers().grantCommand() : ""));
    } catch (IOException failure) {
      return unprotected(failure.toString());
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return unprotected("the thread was interrupted");
    }
  }

  private Optional<StartAttempt> unrecorded(ConfigSnapshot values) {
    return attempt(storeJournal(values), StartAttempt.Kind.UNRECORDED, values, values);
  }

  private Optional<StartAttempt> attempt(
      StartJournal journal, StartAttempt.Kind kind, ConfigSnapshot values, ConfigSnapshot current) {
    StartAttempt attempt =
        new StartAttempt(journal, settings.lastGoodStart().orElseThrow(), kind, values, current);
    attempt.begin();
    return Optional.of(attempt);
  }

  private StoreJournal storeJournal(ConfigSnapshot values) {
    ApplicationKeys own = settings.layers().listedIn(values.source()).application();
    return new StoreJournal(
        connection.unwrap(StartCalls.class),
        new StartCalls.Attempt(
            own.root(),
            own.application(),
            settings.layers().profiles(),
            version(),
            newId(),
            MainProgram.className().orElse(""),
            own.uses()),
        settings);
  }

  private Optional<StartAttempt> beginInStore(ConfigSnapshot current)
      throws IOException, InterruptedException {
    StoreJournal journal = storeJournal(current);
    try {
      return begin(journal, current, true);
    } catch (HoldfastException failure) {
      if (failure.errorState() != ErrorState.NOT_SUPPORTED) {
        throw failure;
      }
    }
    return settings.savedValues().isPresent()
        ? beginInFile(current)
        : unprotected("this store cannot record starts; set " + ConfigSetting.SAVED_VALUES.key());
  }

  private Optional<StartAttempt> beginInFile(ConfigSnapshot current)
      throws IOException, InterruptedException {
    String name = settings.layers() + "\n" + version();
    return begin(
        new FileJournal(settings.savedValues().orElseThrow(), seal, name, newId(), current),
        current,
        false);
  }

  private Optional<StartAttempt> begin(
      StartJournal journal, ConfigSnapshot current, boolean inStore)
      throws IOException, InterruptedException {
    StartJournal.Choice choice = journal.begin();
    if (inStore) {
      deleteFile();
    }
    if (choice.verdict() == Verdict.KNOWN_GOOD) {
      LOG.log(Level.INFO, "the current values are those of the last good start");
      return attempt(journal, StartAttempt.Kind.KNOWN_GOOD, current, current);
    }
    if (choice.verdict() == Verdict.JOB) {
      LOG.log(
          Level.INFO,
          "this program has ended by itself before, so it counts as a job and always gets the current"
              + " values; if it is a service, set {0}=true",
          ConfigSetting.SERVICE.key());
      return Optional.empty();
    }
    boolean fallsBack = choice.verdict() == Verdict.FALL_BACK;
    // The store records starts for each list of shared layers, so its keys lack the list.
    Bytes listKey = settings.layers().listKey();
    List<KeyValue> chosen = new ArrayList<>(choice.keys());
    if (chosen.stream().noneMatch(key -> key.key().equals(listKey))) {
      current.source().find(listKey).ifPresent(chosen::add);
    }
    SourceKeys source = SourceKeys.of(chosen);
    ConfigSnapshot values = current;
    if (fallsBack || !source.hasContentOf(current.source())) {
      StoredKeys keys = new StoredKeys(settings.layers(), settings.documents());
      keys.replaceAll(chosen, List.of(), ConfigSnapshot.EMPTY);
      values = ConfigSnapshot.EMPTY.with(choice.revision(), keys.takeUpdates()).from(source);
    }
    return fallsBack
        ? attempt(journal, StartAttempt.Kind.FALLBACK, values, current)
        : attempt(journal, StartAttempt.Kind.UNTRIED, values, values);
  }

  /**
   * Returns the application version under which start attempts are recorded. It gets a suffix if
   * the settings declare the program to be a service. This gives it a fresh history, in case it
   * once exited by itself and was recorded as a batch job, which never falls back to earlier
   * values.
   */
  private String version() {
    StartSettings own = settings.lastGoodStart().orElseThrow();
    return own.version() + (own.service() ? "\nservice" : "");
  }

  private static long newId() {
    return ThreadLocalRandom.current().nextLong();
  }

  private boolean hasFile() {
    return settings.savedValues().map(FileJournal::beside).filter(Files::exists).isPresent();
  }

  /**
   * Deletes the local file of start attempts that is left from before a migration to a store that
   * records them. It holds old values, which a purge of the store would not remove.
   */
  private void deleteFile() throws IOException {
    if (hasFile()) {
      Files.delete(FileJournal.beside(settings.savedValues().orElseThrow()));
    }
  }

  private static Optional<StartAttempt> unprotected(String reason) {
    LOG.log(
        Level.WARNING,
        "{0}=last-good has no effect on this start: {1}",
        ConfigSetting.ON_FAILED_START.key(),
        reason);
    return Optional.empty();
  }
}
