package io.holdfast.server.member.replica;

import com.google.common.collect.Iterables;
import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.CommandResult;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.service.Exemption;
import io.holdfast.server.service.Requester;
import io.holdfast.server.service.Response;
import io.holdfast.server.service.ResponseHeader;
import io.holdfast.server.service.WritePhase;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The ordered checks that a command must pass before it is proposed to Raft (docs/adr/0070). They
 * run on the calling thread unless one of them has to wait. Checks are added before the member
 * starts.
 */
public final class WriteChain {
  private record Link(WritePhase phase, WriteCheck check) {}

  private static final Response<CommandResult> EMPTY =
      new Response<>(new ResponseHeader(0, 0, 0, 0), new CommandResult.Txn(0, true, List.of()));

  /** Ends a chain without proposing the write, for dry runs and previews. */
  static final WriteCheck.Next NOT_PROPOSED = passed -> CompletableFuture.completedStage(EMPTY);

  private final List<Link> links = new ArrayList<>();
  private final WriteCheck.Next log;
  private volatile WriteCheck.Next first;

  WriteChain(WriteCheck.Next log) {
    this.log = log;
    this.first = log;
  }

  /**
   * Adds a check that runs in the given phase, after the checks that were added to that phase
   * earlier.
   */
  public void add(WritePhase phase, WriteCheck check) {
    links.add(new Link(phase, check));
    links.sort(Comparator.comparing(Link::phase));
    first = connect(links, log);
  }

  /** Checks and proposes a write. The stage completes when this member has applied it. */
  public CompletionStage<Response<CommandResult>> submit(WriteRequest write) {
    return start(first, write);
  }

  /**
   * Runs a transaction through the write checks of all phases up to and including {@link
   * WritePhase#PACING}, without writing it.
   */
  public CompletionStage<?> dryRun(Requester requester, Command.Txn txn) {
    List<Link> checks =
        links.stream().filter(link -> link.phase.compareTo(WritePhase.PACING) <= 0).toList();
    return start(connect(checks, NOT_PROPOSED), new WriteRequest(requester, txn));
  }

  /**
   * Passes a transaction of puts and single deletes through every check up to {@link
   * WritePhase#QUOTA}, except the rate limits. Nothing is written. A refusal is recorded in the
   * request's {@link WritePreview}, and the next check still runs.
   */
  public CompletionStage<?> preview(WriteRequest write) {
    CompletionStage<WriteRequest> passed = CompletableFuture.completedStage(write);
    for (Link link : links) {
      if (link.phase != WritePhase.RATE_LIMIT
          && link.phase.compareTo(WritePhase.QUOTA) <= 0
          && !isExempt(write, link.phase)) {
        passed = passed.thenCompose(next -> new PreviewedCheck(link.check, next).run());
      }
    }
    return passed;
  }

  static CompletionStage<Response<CommandResult>> start(WriteCheck.Next chain, WriteRequest write) {
    try {
      return chain.proceed(write);
    } catch (StoreException refusal) {
      return CompletableFuture.failedStage(refusal);
    }
  }

  private static WriteCheck.Next connect(List<Link> links, WriteCheck.Next end) {
    if (links.isEmpty()) {
      return end;
    }
    Link link = links.get(0);
    WriteCheck.Next next = connect(links.subList(1, links.size()), end);
    return write ->
        isExempt(write, link.phase) ? next.proceed(write) : link.check.check(write, next);
  }

  private static boolean isExempt(WriteRequest write, WritePhase phase) {
    Set<Exemption> all = write.requester().exemptions();
    return !all.isEmpty() && Iterables.any(all, one -> one.skips(phase));
  }
}
