package io.holdfast.server.configuration.check.usecase;

import io.holdfast.server.apply.CommandResult;
import io.holdfast.server.apply.Operation;
import io.holdfast.server.apply.WriteCost;
import io.holdfast.server.auth.AccessKind;
import io.holdfast.server.auth.AuthState;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.auth.Privilege;
import io.holdfast.server.configuration.check.Catalog;
import io.holdfast.server.configuration.check.DocumentCheck;
import io.holdfast.server.configuration.check.FlagCheck;
import io.holdfast.server.configuration.check.FullCheck;
import io.holdfast.server.configuration.check.PendingRestores;
import io.holdfast.server.configuration.check.QuickCheck;
import io.holdfast.server.configuration.check.SchemaCache;
import io.holdfast.server.configuration.check.Viewer;
import io.holdfast.server.configuration.check.Write;
import io.holdfast.server.configuration.check.rule.Finding;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.logging.SparseLog;
import io.holdfast.server.member.replica.ClientWork;
import io.holdfast.server.member.replica.MemberContext;
import io.holdfast.server.member.replica.Replica;
import io.holdfast.server.member.replica.StoreView;
import io.holdfast.server.member.replica.WriteCheck;
import io.holdfast.server.member.replica.WritePreview;
import io.holdfast.server.member.replica.WriteRequest;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.service.Exemption;
import io.holdfast.server.service.Requester;
import io.holdfast.server.service.Response;
import io.holdfast.server.service.WriteFinding;
import io.holdfast.server.service.WriteFinding.Kind;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * Checks writes against the schemas before they are proposed to Raft (docs/adr/0059). Nothing is
 * checked when an entry is applied, so members with different validators cannot diverge.
 * Thread-safe.
 */
public final class SchemaCheck implements WriteCheck {
  private static final System.Logger LOGGER = System.getLogger(SchemaCheck.class.getName());

  /**
   * The size limit of an error's detail. A status must fit in 8 KiB of metadata, where escaping can
   * triple each byte.
   */
  private static final int DETAIL_BYTES_MAX = 2_000;

  private static final int DETAIL_FINDINGS_MAX = 5;
  private static final int FINDING_CHARS_MAX = 450;
  private static final int LAYER_CHARS_MAX = 60;

  private record Checked(
      List<FullCheck.Result> results, Viewer viewer, Set<String> deletedTargets) {}

  private final MemberContext member;
  private final ClientWork work;
  private final SchemaCache cache;
  private final PendingRestores restores;
  private final SchemaUpdates updates;
  private final SparseLog warnings = SparseLog.of(LOGGER);
  private final SparseLog rollbacks = SparseLog.of(LOGGER);

  public SchemaCheck(Replica replica, SchemaCache cache, PendingRestores restores) {
    this.member = replica.context();
    this.work = replica.clientWork();
    this.cache = cache;
    this.restores = restores;
    this.updates = new SchemaUpdates(member, cache);
    member.applier().addListener(updates);
    replica.heap().include(cache.index()::heapBytes);
  }

  @Override
  public CompletionStage<Response<CommandResult>> check(WriteRequest request, Next next) {
    if (!(request.command() instanceof Operation write)) {
      return next.proceed(request);
    }
    updates.includeCurrentBatch();
    Set<KeyRange> documents = DocumentCheck.concerned(write, member.store(), cache.index());
    List<Write> writes = outcomesOf(write, documents);
    if (writes.isEmpty()) {
      return next.proceed(request);
    }
    if (request.preview().isPresent()) {
      return preview(request, request.preview().get(), write, writes)
          .thenCompose(reported -> next.proceed(request));
    }
    Requester who = request.requester();
    Caller viewer = who.viewer();
    QuickCheck quick = new QuickCheck(cache, new Viewer(member.applier().auth(), viewer));
    if (mayBeQuick(write, documents) && quick.accepts(writes)) {
      quick.viewer().notes().forEach(who.notes());
      return next.proceed(request);
    }
    return work.admit(
            viewer,
            WriteCost.requestBytes(write),
            () ->
                work.run(
                    viewer, request::isGone, store -> checkFully(store, who, write, documents)))
        .thenCompose(
            checked -> {
              Caller author = judge(who, checked.results);
              checked.viewer.notes().forEach(who.notes());
              warningsForWriter(checked.results).forEach(who.notes());
              checked
                  .viewer
                  .rollbackWarning()
                  .ifPresent(
                      text ->
                          rollbacks.say(
                              () ->
                                  "a write by "
                                      + author.describe()
                                      + " to "
                                      + names(
                                          writes.stream()
                                              .flatMap(Write::ranges)
                                              .map(range -> Key.of(range.start()).toString()))
                                      + " was accepted, but the previous version would no longer start"));
              return work.joinBatch()
                  .thenCompose(released -> next.proceed(request.by(author)))
                  .thenApply(
                      result -> {
                        written(who.caller(), writes, checked.deletedTargets);
                        return result;
                      });
            });
  }

  private List<Write> outcomesOf(Operation write, Set<KeyRange> documents) {
    return Write.outcomesOf(
        write,
        keys ->
            cache.index().concerns(keys)
                || FlagCheck.concerns(cache.index(), keys)
                || documents.contains(keys));
  }

  /** The quick check knows only the schemas and the present values. */
  private boolean mayBeQuick(Operation write, Set<KeyRange> documents) {
    return documents.isEmpty() && !restores.mayAffect(write);
  }

  /**
   * Adds all schema findings to the preview of a write; the error of a real write names only a few.
   * If the caller overrides the schemas, violations become warnings.
   */
  private CompletionStage<Void> preview(
      WriteRequest request, WritePreview preview, Operation write, List<Write> writes) {
    Requester who = request.requester();
    return work.run(
            who.viewer(),
            request::isGone,
            store -> {
              Viewer viewer = new Viewer(member.applier().auth(), who.viewer(), preview::over);
              FullCheck check = new FullCheck(store, cache, viewer);
              return Map.entry(check, check.withRestores(check.ofWrites(writes), write, restores));
            })
        .thenAccept(checked -> report(who, checked.getKey(), checked.getValue(), preview));
  }

  private void report(
      Requester who, FullCheck check, List<FullCheck.Result> results, WritePreview preview) {
    boolean override = who.has(Exemption.SCHEMA_OVERRIDE);
    if (override
        && results.stream().anyMatch(FullCheck.Result::refuses)
        && !mayOverride(who.caller(), vetoedLayer(results))) {
      preview.add(Kind.PERMISSION, "", EtcdError.SCHEMA_OVERRIDE_DENIED.asException());
    }
    check
        .shown(results)
        .forEach(
            one ->
                preview.add(
                    new WriteFinding(
                        Kind.SCHEMA,
                        one.violation() && !override,
                        one.key(),
                        one.property(),
                        one.message())));
    check
        .viewer()
        .rollbackWarning()
        .ifPresent(text -> preview.add(new WriteFinding(Kind.SCHEMA, false, "", "", text)));
    check.viewer().omissions().forEach(preview::note);
  }

  /**
   * Returns the prefix of the shared layer to which all schema violations of a write are due. That
   * applies if the write changes a shared layer, and violates only schemas of applications that
   * read it. Otherwise the result is empty. A user who may write the whole layer may override such
   * violations.
   */
  private static Optional<String> vetoedLayer(List<FullCheck.Result> results) {
    List<Optional<String>> vetoed =
        results.stream()
            .filter(FullCheck.Result::refuses)
            .map(FullCheck.Result::sharedLayer)
            .distinct()
            .toList();
    return vetoed.size() == 1 ? vetoed.get(0) : Optional.empty();
  }

  private boolean mayOverride(Caller caller, Optional<String> sharedLayer) {
    AuthState auth = member.applier().auth();
    return auth.hasPrivilege(caller, Privilege.OVERRIDE_SCHEMA)
        || sharedLayer
            .filter(layer -> auth.allows(caller, Catalog.keysOf(layer), AccessKind.WRITE))
            .isPresent();
  }

  /**
   * Returns the warnings for the response to a write. Only some kinds of findings are included (see
   * {@link Finding#noteForWriter}); {@code holdfast schema check} shows the others.
   */
  private static List<String> warningsForWriter(List<FullCheck.Result> results) {
    return results.stream()
        .map(FullCheck.Result::finding)
        .flatMap(finding -> finding.noteForWriter().stream())
        .map(note -> "accepted, but " + note)
        .distinct()
        .limit(DETAIL_FINDINGS_MAX)
        .toList();
  }

  private Checked checkFully(
      StoreView store, Requester who, Operation write, Set<KeyRange> documents) {
    FullCheck check = new FullCheck(store, cache, Viewer.of(member.applier().auth(), who));
    List<Write> writes = outcomesOf(write, documents);
    // Try the quick check again. It may have failed only because the cache lacked data, which the
    // check of another write may have loaded since.
    if (mayBeQuick(write, documents) && new QuickCheck(cache, check.viewer()).accepts(writes)) {
      return new Checked(List.of(), check.viewer(), Set.of());
    }
    return new Checked(
        check.withRestores(check.forWriter(writes), write, restores),
        check.viewer(),
        check.deletedBy(writes));
  }

  private void written(Caller caller, List<Write> writes, Set<String> deletedTargets) {
    updates.written(writes, deletedTargets);
    List<String> gone = deletedTargets.stream().filter(one -> !cache.index().has(one)).toList();
    if (!gone.isEmpty()) {
      LOGGER.log(
          System.Logger.Level.WARNING,
          "a range delete by "
              + caller.describe()
              + " has deleted the schemas of "
              + Finding.shortened(String.join(", ", gone), FINDING_CHARS_MAX)
              + "; writes there are unchecked until the schemas are set or published again");
    }
  }

  private Caller judge(Requester who, List<FullCheck.Result> results) {
    Caller caller = who.caller();
    List<Finding> refusing =
        results.stream().filter(FullCheck.Result::refuses).map(FullCheck.Result::finding).toList();
    if (refusing.isEmpty()) {
      List<Finding> tolerated =
          results.stream().map(FullCheck.Result::finding).filter(Finding::violation).toList();
      if (!tolerated.isEmpty()) {
        warnings.say(
            () ->
                "schema violation in warn mode, by "
                    + caller.describe()
                    + ": "
                    + names(tolerated.stream().map(Finding::key)));
      }
      return caller;
    }
    Optional<String> sharedLayer = vetoedLayer(results);
    String remedy =
        sharedLayer
            .map(
                layer ->
                    "; the owner of "
                        + Finding.shortened(layer, LAYER_CHARS_MAX)
                        + " can override this with --override-schema")
            .orElse("");
    if (!who.has(Exemption.SCHEMA_OVERRIDE)) {
      // Include name suggestions: if a rename has a typo, the violation only says that a property
      // is missing, and the suggestion points to the typo.
      List<Finding> all =
          results.stream()
              .sorted((one, other) -> Boolean.compare(other.refuses(), one.refuses()))
              .filter(one -> one.refuses() || one.finding().suggestsName())
              .map(FullCheck.Result::finding)
              .toList();
      throw new StoreException(EtcdError.SCHEMA_VIOLATION, text(all) + remedy);
    }
    if (!mayOverride(caller, sharedLayer)) {
      throw new StoreException(EtcdError.SCHEMA_OVERRIDE_DENIED, text(refusing) + remedy);
    }
    LOGGER.log(
        System.Logger.Level.WARNING,
        "schema override by "
            + caller.describe()
            + ": "
            + names(refusing.stream().map(Finding::key)));
    return caller.from(caller.origin().marked("+override-schema"));
  }

  /**
   * Lists keys for the server log. The text of findings is not logged, as it quotes documents and
   * schemas.
   */
  private static String names(Stream<String> keys) {
    return Finding.shortened(
        String.join(", ", keys.distinct().limit(FINDING_CHARS_MAX).toList()), FINDING_CHARS_MAX);
  }

  private static String text(List<Finding> findings) {
    StringBuilder text = new StringBuilder();
    int shown = 0;
    for (Finding finding : findings) {
      String next =
          (shown > 0 ? "; " : "") + Finding.shortened(finding.toString(), FINDING_CHARS_MAX);
      if (shown == DETAIL_FINDINGS_MAX
          || (text + next).getBytes(StandardCharsets.UTF_8).length > DETAIL_BYTES_MAX) {
        return text + "; and " + (findings.size() - shown) + " more";
      }
      text.append(next);
      shown++;
    }
    return text.toString();
  }
}
