package io.holdfast.server.configuration.api;

import com.google.protobuf.ByteString;
import io.holdfast.api.mvccpb.KeyValue;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.text.Octets;
import io.holdfast.server.rest.http.Exchange;
import io.holdfast.server.rest.http.Problem;
import io.holdfast.server.rest.v1.KeyName;
import io.holdfast.server.rest.v1.PagedRange;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Reads all keys of some prefixes at one revision, with their content types, up to a limit. It
 * waits for the request's turn, and keeps the keys until the response body is built.
 */
public final class PrefixReader {
  private static final int MEBIBYTES_MAX = 8;
  private static final int KEYS_MAX = 10_000;

  /** The memory of the objects that hold one key, without its name and value. */
  private static final int KEY_BYTES = 160;

  private final Exchange exchange;
  private final Function<String, Problem> tooLarge;
  private final Deque<String> prefixes;
  private SortedMap<Octets, StoredValue> values = new TreeMap<>();
  private long revision;

  /**
   * Whether this member is known to have applied {@code revision}, so that further reads can be
   * serializable.
   */
  private boolean hasRevision;

  private long bytes;
  private long typeBytes;

  /**
   * Creates a reader for an export or an import. If the prefixes hold too much data, reading fails
   * with status 413 and the advice to use the command line instead.
   *
   * @param command "export" or "import": the {@code holdfast} command that this advice names
   * @param revision the revision to read at; 0 for the current one
   */
  public PrefixReader(Exchange exchange, String command, List<String> prefixes, long revision) {
    this(
        exchange,
        limits ->
            new Problem(
                413,
                command + "-too-large",
                "The prefix is too large",
                "An %1$s reads at most %2$s. Use holdfast %1$s.".formatted(command, limits)),
        prefixes,
        revision);
  }

  /**
   * Creates a reader with a custom error, which {@code tooLarge} builds from a description of the
   * limits.
   */
  public PrefixReader(
      Exchange exchange, Function<String, Problem> tooLarge, List<String> prefixes, long revision) {
    prefixes.forEach(KeyName::checkPrefix);
    this.exchange = exchange;
    this.tooLarge = tooLarge;
    this.prefixes = new ArrayDeque<>(prefixes);
    this.revision = revision;
    exchange.onBuilt(() -> values = new TreeMap<>());
  }

  /** Returns the revision that was read. */
  public long revision() {
    return revision;
  }

  /** Returns the prefix that is being read, or whose read has failed. */
  public String prefix() {
    return prefixes.element();
  }

  /** Returns the number of bytes read so far. */
  public long bytes() {
    return bytes + typeBytes;
  }

  /** Reads all prefixes, and returns the values by their full keys. */
  public CompletionStage<SortedMap<Octets, StoredValue>> read() {
    if (prefixes.isEmpty()) {
      return CompletableFuture.completedStage(values);
    }
    PagedRange range = new PagedRange(exchange, prefixes.element(), revision, true);
    range.setSerializable(hasRevision);
    return exchange
        .takeTurn()
        .thenCompose(turn -> range.read(PagedRange.STEP_KEYS, this::take))
        .thenCompose(
            more -> {
              revision = range.revision();
              hasRevision = true;
              prefixes.remove();
              return read();
            });
  }

  /** Adds the keys of further prefixes to what has been read, at the same revision. */
  public CompletionStage<SortedMap<Octets, StoredValue>> readAlso(List<String> further) {
    prefixes.addAll(further);
    return read();
  }

  private boolean take(KeyValue pair) {
    if (KeyName.isCompanion(pair.getKey())) {
      addType(pair);
    } else {
      add(pair);
    }
    if (values.size() > KEYS_MAX || Math.max(bytes, typeBytes) > MEBIBYTES_MAX << 20) {
      throw tooLarge.apply(KEYS_MAX + " keys and " + MEBIBYTES_MAX + " MiB");
    }
    exchange.page().retain(KEY_BYTES + (long) pair.getSerializedSize());
    exchange.page().checkRetained();
    return true;
  }

  private void add(KeyValue pair) {
    values.put(
        octets(pair.getKey()),
        new StoredValue(octets(pair.getValue()), Optional.empty(), pair.getModRevision()));
    bytes += pair.getSerializedSize();
  }

  /**
   * Attaches the content type from a companion key to the value that was read just before it. A
   * type that was not written in the same revision as the value is ignored.
   */
  private void addType(KeyValue type) {
    int length = type.getKey().size() - KeyName.companionSuffix().size();
    values.computeIfPresent(
        octets(type.getKey().substring(0, length)),
        (key, stored) -> {
          if (stored.modRevision() != type.getModRevision()) {
            return stored;
          }
          typeBytes += type.getValue().size();
          return new StoredValue(
              stored.value(), Optional.of(type.getValue().toStringUtf8()), stored.modRevision());
        });
  }

  private static Octets octets(ByteString bytes) {
    return Octets.of(bytes.toByteArray());
  }
}
