package io.holdfast.server.configuration.history;

import io.holdfast.formats.keys.PropertyName;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.Reach;
import io.holdfast.formats.schema.SchemaKey;
import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.configuration.change.usecase.RolloutActivity;
import io.holdfast.server.configuration.extension.Notice;
import io.holdfast.server.configuration.model.ListHistory;
import io.holdfast.server.configuration.model.NamedLayers;
import io.holdfast.server.configuration.model.SkippedApproval;
import io.holdfast.server.input.Webhook;
import io.holdfast.server.member.replica.PinnedView;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.reserved.CompanionKey;
import io.holdfast.server.reserved.RecordKeys;
import io.holdfast.server.undo.Annotation;
import io.holdfast.server.undo.UndoEntry;
import io.holdfast.server.undo.UndoLog;
import io.holdfast.server.undo.UndoTable;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Creates a webhook notification for each change in the undo log, be it of a value or of whether a
 * property is declared secret. Unlike old revisions, the undo log survives compaction.
 */
public record ChangeNotices(HistoryContext context) implements Notice.Source {
  private static final long COMPARED_BYTES_MAX = 16 << 20;

  @Override
  public void scan(
      PinnedView view,
      long fromRevision,
      Optional<ApplicationKeys> audience,
      Consumer<Notice.Candidate> found) {
    Optional<ListHistory> lists =
        audience.map(one -> new NamedLayers(view).historyOf(one, fromRevision));
    for (Key layer : undo().layersChangedSince(fromRevision)) {
      boolean declarations = holdsDeclarations(layer);
      ApplicationKeys owner = ownerOf(layer);
      ApplicationKeys told = lists.map(ListHistory::withAllLayers).orElse(owner);
      if ((!declarations && RecordKeys.contains(Key.of(owner.root()).bytes()))
          || !told.owners().contains(owner)) {
        continue;
      }
      String subject = layer + (told.equals(owner) && !declarations ? "" : " " + told.target());
      Consumer<UndoEntry> offer =
          entry -> {
            long revision = entry.firstRevision();
            if (revision < fromRevision
                || revision > view.revision()
                || !lists.map(all -> all.hasRead(owner, revision)).orElse(true)) {
              return;
            }
            found.accept(
                new Notice.Candidate(
                    revision,
                    subject,
                    () ->
                        declarations
                            ? describeDeclarations(layer, entry, owner, told)
                            : describe(Webhook.CHANGED, layer, entry, told)));
            // Report a skipped approval only for a direct write. A rollout sends its own
            // notification about that; a staged rollout does so even before it writes the keys.
            if (!declarations && SkippedApproval.isDirect(entry)) {
              String event = Webhook.APPROVAL_SKIPPED;
              found.accept(
                  new Notice.Candidate(
                      revision, subject + " " + event, () -> describe(event, layer, entry, told)));
            }
          };
      table().forEachEntry(layer, offer);
      if (!declarations) {
        // The undo log has lost this layer's entries up to the revision "floor", by eviction or a
        // purge. Offer one placeholder entry at that revision, so that a single webhook
        // notification stands for all the lost changes.
        long floor = table().floor(layer);
        offer.accept(
            new UndoEntry(
                floor, floor, "", Annotation.NONE.at(context.member().environment().wallMillis())));
      }
    }
  }

  @Override
  public Set<ApplicationKeys> ownersSince(PinnedView view, long fromRevision) {
    return undo().layersChangedSince(fromRevision).stream()
        .map(ChangeNotices::ownerOf)
        .collect(Collectors.toSet());
  }

  private static boolean holdsDeclarations(Key layer) {
    return layer.toString().startsWith(SchemaKey.PREFIX);
  }

  private static ApplicationKeys ownerOf(Key layer) {
    return holdsDeclarations(layer)
        ? ApplicationKeys.of(layer.toString().substring(SchemaKey.PREFIX.length()))
        : Reach.ownerOf(layer.toString());
  }

  private UndoLog undo() {
    return context.member().applier().undo();
  }

  private UndoTable table() {
    return undo().table();
  }

  /**
   * Whether the change that a revision made to a shared layer affects an application. It does not
   * if the application overrides the changed properties. Returns true if the data is too large to
   * compare.
   *
   * @param told the application whose webhooks would be notified
   */
  private boolean reaches(PinnedView view, String layer, long revision, ApplicationKeys told) {
    if (context
        .directory(view, Caller.CLUSTER)
        .layersReaching(told, Reach.of(List.of(layer)))
        .isEmpty()) {
      return false;
    }
    Scope scope = new Scope(told.root(), told.application(), Reach.profileOf(layer));
    try {
      return WorkMeter.run(
          COMPARED_BYTES_MAX,
          (bytes, steps) -> {},
          () ->
              new Listing(new HistoryReader(context, view, Caller.CLUSTER), scope, true)
                  .mayList(revision));
    } catch (WorkMeter.Exceeded tooLarge) {
      return true;
    }
  }

  private Optional<Notice> describe(
      String event, Key layer, UndoEntry entry, ApplicationKeys told) {
    PinnedView view = PinnedView.of(context.member().store());
    long revision = entry.firstRevision();
    Set<String> names = new TreeSet<>();
    table()
        .forEachUndo(
            layer,
            revision,
            (name, undo) -> {
              if (!undo.isRewrite()) {
                String path = Key.of(CompanionKey.owner(name).orElse(name)).toString();
                boolean comparable =
                    revision >= view.store().compactRevision()
                        && CompanionKey.owner(name).isEmpty();
                if (comparable) {
                  names.addAll(
                      Notice.propertiesOf(
                          path,
                          undo.value().map(Octets::of),
                          view.versionAt(Key.of(layer + path), revision)
                              .map(pair -> Octets.of(pair.value()))));
                } else {
                  PropertyName.of(path).ifPresent(names::add);
                }
              }
            });
    boolean lost = table().floor(layer) >= revision;
    String prefix = layer.toString();
    if ((names.isEmpty() && !lost && event.equals(Webhook.CHANGED))
        || !(told.isOwn(prefix) || reaches(view, prefix, revision, told))) {
      return Optional.empty();
    }
    Annotation note = entry.annotation();
    String page = told.layer(Reach.profileOf(prefix).orElse(""));
    return Optional.of(
        new Notice(
            event,
            told,
            List.of(prefix),
            "",
            RolloutActivity.authorOf(entry),
            names,
            note.message(),
            lost ? "the history no longer has the changes up to this revision" : note.origin(),
            note.timeMillis(),
            "history-of/" + page.substring(0, page.length() - 1),
            "",
            SkippedApproval.in(entry),
            Notice.Restarts.NONE));
  }

  private Optional<Notice> describeDeclarations(
      Key layer, UndoEntry entry, ApplicationKeys owner, ApplicationKeys told) {
    return DeclarationChanges.of(table(), PinnedView.of(context.member().store()), layer, entry)
        .map(
            found ->
                new Notice(
                    Webhook.CHANGED,
                    told,
                    List.of(owner.target()),
                    "",
                    entry.user(),
                    found.changes().stream().map(one -> one.name().id()).distinct().toList(),
                    entry.annotation().message(),
                    found.summary(),
                    entry.annotation().timeMillis(),
                    "history-of/" + told.root() + told.application(),
                    "",
                    Optional.empty(),
                    Notice.Restarts.NONE));
  }
}
