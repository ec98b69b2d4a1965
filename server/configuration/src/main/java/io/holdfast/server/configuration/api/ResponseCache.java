package io.holdfast.server.configuration.api;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.primitives.Ints;
import io.holdfast.server.apply.AppliedListener;
import io.holdfast.server.apply.Command;
import io.holdfast.server.auth.AccessKind;
import io.holdfast.server.auth.AuthState;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.member.replica.Replica;
import io.holdfast.server.memory.MemoryBudget;
import io.holdfast.server.mvcc.CommittedRevision;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.MvccStore;
import io.holdfast.server.rest.http.Exchange;
import io.holdfast.server.rest.identity.Identities;
import jakarta.ws.rs.core.Response;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Keeps the encoded responses of the routes that resolve a whole application (docs/adr/0107). Each
 * use is confirmed by a linearizable read and a check of the caller, so no write has to invalidate
 * an entry. Thread-safe.
 */
public final class ResponseCache implements AppliedListener {
  private static final long ENTRY_BYTES = 1_000;
  private static final long RANGE_BYTES = 400;

  /** One response may take a quarter of the cache. */
  private static final int ENTRY_SHARE = 4;

  private static final long APPLYING = -1;

  /** What a response was built from. */
  public interface Inputs {
    /** Returns the keys that a caller must be allowed to read. */
    List<KeyRange> required();

    /** Returns how many bytes this object takes beside those ranges. */
    long heapBytes();

    /** Whether the inputs are unchanged in this member's own state, which may be stale. */
    boolean seemUnchanged();

    /**
     * Authenticates the caller and makes a linearizable read. Returns the revision of that read, or
     * empty if the response has to be built again. Completes on the request's event loop.
     */
    CompletionStage<OptionalLong> confirm(Exchange exchange);
  }

  /**
   * A response that was built at a revision.
   *
   * @param inputs empty if it must not be cached
   */
  public record Built(EncodedBody body, long revision, Optional<Inputs> inputs) {}

  private record Entry(EncodedBody body, Inputs inputs, long heapBytes) {}

  private final Replica replica;
  private final long bytesMax;

  /** Replaced instead of cleared, so that a request in progress cannot add an earlier response. */
  private volatile Cache<List<?>, Entry> entries;

  /** The number of applied batches. Only the Raft loop uses it. */
  private long batches;

  /** The same for any thread, or {@link #APPLYING} from a batch's first command to its end. */
  private volatile long settled;

  /** Creates a cache. Add it as the last listener of the indexes that its responses depend on. */
  public ResponseCache(Replica replica, long bytesMax) {
    this.replica = replica;
    this.bytesMax = bytesMax;
    entries = newEntries();
  }

  private Cache<List<?>, Entry> newEntries() {
    return CacheBuilder.newBuilder()
        .concurrencyLevel(1)
        .maximumWeight(bytesMax)
        .<List<?>, Entry>weigher((key, entry) -> Ints.saturatedCast(entry.heapBytes))
        .build();
  }

  /**
   * Responds from the cache, or else with what {@code build} returns in the request's turn.
   *
   * @param keyOf returns the route, and all parts of a request that the body depends on. It is kept
   *     for later requests with the same URL and Accept header, so it must take any other header,
   *     and the caller, from its argument
   */
  public CompletionStage<Response> serve(
      Exchange exchange,
      Function<Exchange, List<?>> keyOf,
      Supplier<CompletionStage<Built>> build) {
    forbidStoring(exchange);
    List<?> key = keyOf.apply(exchange);
    Optional<Entry> withoutTurn = findSmall(exchange, key);
    if (withoutTurn.isPresent()) {
      exchange.offer(later -> repeat(later, keyOf.apply(later)));
    }
    // The requests before this one may build the response while it waits for its turn.
    Supplier<CompletionStage<Response>> inTurn =
        () ->
            exchange
                .takeTurn()
                .thenCompose(
                    turn ->
                        reuse(exchange, find(exchange, key), () -> build(exchange, key, build)));
    return reuse(exchange, withoutTurn, inTurn);
  }

  /** The responses can have secrets, and an ETag would make browsers and proxies keep them. */
  private static void forbidStoring(Exchange exchange) {
    exchange.setHeader("Cache-Control", "no-store");
  }

  private CompletionStage<Optional<Response>> repeat(Exchange exchange, List<?> key) {
    forbidStoring(exchange);
    Optional<Entry> found = findSmall(exchange, key);
    if (found.isEmpty()) {
      return CompletableFuture.completedStage(Optional.empty());
    }
    Entry entry = found.get();
    return entry
        .inputs
        .confirm(exchange)
        .thenApply(
            revision ->
                revision.isEmpty() || needsMemory(exchange, entry)
                    ? Optional.empty()
                    : Optional.of(entry.body.respond(exchange, revision.getAsLong())));
  }

  private Optional<Entry> findSmall(Exchange exchange, List<?> key) {
    return find(exchange, key).filter(entry -> !needsMemory(exchange, entry));
  }

  /**
   * Returns an entry that is likely to be confirmed. A caller without permission gets none, so that
   * the error and its audit record are the same as without a cache.
   */
  private Optional<Entry> find(Exchange exchange, List<?> key) {
    AuthState auth = replica.context().applier().auth();
    Caller caller = Identities.callerOf(exchange.identity());
    return Optional.ofNullable(entries.getIfPresent(key))
        .filter(
            entry ->
                auth.isUnrestricted(caller)
                    || entry.inputs.required().stream()
                        .allMatch(keys -> auth.allows(caller, keys, AccessKind.READ)))
        .filter(entry -> entry.inputs.seemUnchanged());
  }

  /** A crowd waits for the memory of large responses in turns, instead of being refused. */
  private static boolean needsMemory(Exchange exchange, Entry entry) {
    long smallBytes = MemoryBudget.SMALL_BYTES / (exchange.memory().budget().isHalfUsed() ? 2 : 1);
    return entry.body.bytes() > smallBytes && !entry.body.isKnownTo(exchange);
  }

  private static CompletionStage<Response> reuse(
      Exchange exchange, Optional<Entry> found, Supplier<CompletionStage<Response>> otherwise) {
    if (found.isEmpty()) {
      return otherwise.get();
    }
    Entry entry = found.get();
    return entry
        .inputs
        .confirm(exchange)
        .thenCompose(
            revision ->
                revision.isEmpty() ? otherwise.get() : send(exchange, entry, revision.getAsLong()));
  }

  private static CompletionStage<Response> send(Exchange exchange, Entry entry, long revision) {
    return needsMemory(exchange, entry)
        ? exchange
            .awaitBodyMemory(entry.heapBytes)
            .thenApply(reserved -> entry.body.respond(exchange, revision))
        : CompletableFuture.completedStage(entry.body.respond(exchange, revision));
  }

  private CompletionStage<Response> build(
      Exchange exchange, List<?> key, Supplier<CompletionStage<Built>> build) {
    Cache<List<?>, Entry> target = entries;
    return build
        .get()
        .thenApply(
            built -> {
              built
                  .inputs
                  .map(inputs -> new Entry(built.body, inputs, heapBytes(key, built.body, inputs)))
                  .filter(entry -> entry.heapBytes <= bytesMax / ENTRY_SHARE)
                  .ifPresent(entry -> target.put(key, entry));
              return built.body.respond(exchange, built.revision);
            });
  }

  private static long heapBytes(List<?> key, EncodedBody body, Inputs inputs) {
    return ENTRY_BYTES
        + (long) Character.BYTES * key.toString().length()
        + body.bytes()
        + heapBytes(inputs.required())
        + inputs.heapBytes();
  }

  static long heapBytes(List<KeyRange> ranges) {
    return ranges.stream().mapToLong(range -> RANGE_BYTES + 4L * range.start().length).sum();
  }

  /**
   * Returns the inputs of a response that depends only on some keys, and is the same for every
   * caller who may read them.
   *
   * @param revision the revision at which they were read
   * @param required the prefixes that a caller must be allowed to read; at least one
   * @param unchecked further keys that the response depends on
   */
  public Inputs keysAt(long revision, List<KeyRange> required, List<KeyRange> unchecked) {
    return new KeyInputs(replica.context(), revision, required, unchecked);
  }

  /**
   * Returns the inputs of a response that may depend on all replicated state, including permissions
   * and encryption. Call it before that state is read, and put {@link Exchange#credentialsDigest}
   * into the key. Returns empty while a batch is applied, because indexes lag behind the store
   * then.
   */
  public Optional<Inputs> wholeState(KeyRange required) {
    long batch = settled;
    long revision = replica.context().store().currentRevision();
    return batch == APPLYING
        ? Optional.empty()
        : Optional.of(new WholeState(List.of(required), batch, revision));
  }

  private final class WholeState implements Inputs {
    private final List<KeyRange> required;
    private final long batch;
    private final long revision;

    WholeState(List<KeyRange> required, long batch, long revision) {
      this.required = required;
      this.batch = batch;
      this.revision = revision;
    }

    @Override
    public List<KeyRange> required() {
      return required;
    }

    @Override
    public long heapBytes() {
      return 0;
    }

    @Override
    public boolean seemUnchanged() {
      // A snapshot replaces the store before the listeners are called.
      return settled == batch && replica.context().store().currentRevision() == revision;
    }

    @Override
    public CompletionStage<OptionalLong> confirm(Exchange exchange) {
      return exchange
          .asUser()
          .thenCompose(
              user -> exchange.here(replica.reads().read(true, false, store -> seemUnchanged())))
          .thenApply(unchanged -> unchanged ? OptionalLong.of(revision) : OptionalLong.empty());
    }
  }

  @Override
  public void executing(Command command) {
    settled = APPLYING;
  }

  @Override
  public void batchApplied(List<CommittedRevision> committed) {
    settled = ++batches;
  }

  /** Drops all entries, so that no purged value stays in memory. */
  @Override
  public void compacting() {
    entries = newEntries();
  }

  @Override
  public void stateReplaced(MvccStore store) {
    entries = newEntries();
  }
}
