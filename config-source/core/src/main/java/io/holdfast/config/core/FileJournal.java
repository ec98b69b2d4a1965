package io.holdfast.config.core;

import io.holdfast.config.core.keys.ConfigSnapshot;
import io.holdfast.config.core.log.Loggers;
import io.holdfast.driver.Bytes;
import io.holdfast.driver.KeyValue;
import io.holdfast.formats.saved.SavedFile.UnusableException;
import io.holdfast.formats.saved.SavedValuesEnvelope;
import io.holdfast.formats.saved.StartRecord;
import io.holdfast.formats.saved.StartRecord.Verdict;
import io.holdfast.formats.saved.StartValues;
import io.holdfast.formats.text.Octets;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Records start attempts in a file beside the local cache, for a store that cannot record them. One
 * instance uses the file at a time, so every unfinished attempt in it has failed.
 *
 * <p>The file has one byte for its format and one for whether it is encrypted. The rest is
 * protected like the cache. For each version of the application, oldest first, it holds the name,
 * the start attempts and the values of the last successful start.
 */
final class FileJournal implements StartJournal {
  private static final System.Logger LOG = Loggers.named("FileJournal");
  private static final int FORMAT = 1;
  static final int HEADER_BYTES = 2;

  private record Version(StartRecord record, StartValues good) {}

  private final Path file;
  private final SavedValuesEnvelope seal;
  private final String name;
  private final long id;
  private final ConfigSnapshot current;
  private final Map<String, Version> versions = new LinkedHashMap<>();

  /**
   * Creates the journal for one start attempt.
   *
   * @param name identifies the layers and the application's version
   */
  FileJournal(Path cache, SavedValuesEnvelope seal, String name, long id, ConfigSnapshot current) {
    this.file = beside(cache);
    this.seal = seal;
    this.name = name;
    this.id = id;
    this.current = current;
  }

  static Path beside(Path cache) {
    return cache.resolveSibling(cache.getFileName() + ".starts");
  }

  @Override
  public StartJournal.Choice begin() throws IOException {
    try {
      read();
    } catch (UnusableException unusable) {
      LOG.log(
          System.Logger.Level.WARNING,
          "ignoring the last good start in {0}: {1}",
          file,
          unusable.getMessage());
    }
    Version own = versions.getOrDefault(name, new Version(StartRecord.NONE, StartValues.NONE));
    StartValues values = currentValues();
    StartRecord.Decision decision = own.record.begin(id, values, 0, true);
    if (decision.verdict() != Verdict.KNOWN_GOOD || !own.record.attempts().isEmpty()) {
      write(new Version(decision.next(), own.good));
    }
    StartValues chosen = decision.verdict() == Verdict.FALL_BACK ? own.good : values;
    List<KeyValue> keys = new ArrayList<>();
    for (StartValues.Entry entry : chosen.entries()) {
      Bytes key = Bytes.of(entry.key().toByteArray());
      Bytes value = Bytes.of(entry.value().toByteArray());
      keys.add(new KeyValue(key, value, entry.modRevision(), entry.modRevision(), 1, 0));
    }
    return new StartJournal.Choice(decision.verdict(), chosen.revision(), keys);
  }

  /**
   * Records a successful start and forgets all failed attempts. That includes those at a higher
   * revision, which can only date from before the store was restored.
   */
  @Override
  public void started() throws IOException {
    StartValues values = currentValues();
    List<String> proven = versions.get(name).record.proven();
    write(
        new Version(
            new StartRecord(values.fingerprint(), 0, List.of(), proven, false).proving(values),
            values));
  }

  @Override
  public void ended() throws IOException {
    write(new Version(StartRecord.JOB, StartValues.NONE));
  }

  private StartValues currentValues() {
    return new StartValues(
        current.revision(),
        current.source().toSaved().stream()
            .map(
                key ->
                    new StartValues.Entry(Octets.utf8(key.name()), key.value(), key.modRevision()))
            .toList());
  }

  private void read() throws IOException, UnusableException {
    if (!Files.exists(file)) {
      return;
    }
    byte[] all = Files.readAllBytes(file);
    if (all.length < HEADER_BYTES || all[0] != FORMAT) {
      throw new UnusableException("the file is corrupt, or from a later release");
    }
    byte[] content = seal.open(Arrays.copyOfRange(all, HEADER_BYTES, all.length), all[1] == 1);
    DataInputStream in = new DataInputStream(new ByteArrayInputStream(content));
    while (in.available() > 0) {
      versions.put(in.readUTF(), new Version(StartRecord.read(in), StartValues.read(in)));
    }
  }

  /**
   * Saves the start history of this application version. The file keeps a limited number of
   * versions, and one that has never started successfully does not evict one that has.
   */
  private void write(Version own) throws IOException {
    versions.remove(name);
    versions.values().removeIf(other -> other.record.good().isEmpty());
    if (versions.size() >= StartRecord.VERSIONS_MAX && !own.record.good().isEmpty()) {
      versions.remove(versions.keySet().iterator().next());
    }
    versions.put(name, own);
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    DataOutputStream out = new DataOutputStream(content);
    for (Map.Entry<String, Version> version : versions.entrySet()) {
      out.writeUTF(version.getKey());
      version.getValue().record.write(out);
      version.getValue().good.write(out);
    }
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    all.write(FORMAT);
    all.write(seal.encrypts() ? 1 : 0);
    synchronized (seal) {
      all.write(seal.close(content.toByteArray()));
      SavedValues.replace(file, all.toByteArray());
    }
  }
}
