package io.holdfast.server.history;

import io.holdfast.formats.keys.PropertyName;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.Reach;
import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.input.Webhook;
import io.holdfast.server.member.FeatureContext;
import io.holdfast.server.member.replica.PinnedView;
import io.holdfast.server.member.usecase.ListHistory;
import io.holdfast.server.member.usecase.NamedLayers;
import io.holdfast.server.member.usecase.Notice;
import io.holdfast.server.member.usecase.RolloutActivity;
import io.holdfast.server.member.usecase.SkippedApproval;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.reserved.CompanionKey;
import io.holdfast.server.reserved.RecordKeys;
import io.holdfast.server.undo.Annotation;
import io.holdfast.server.undo.UndoEntry;
import io.holdfast.server.undo.UndoTable;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Creates a webhook notification for each change in the undo log. Unlike old revisions, the undo
 * log survives compaction.
 */
record ChangeNotices(FeatureContext context) implements Notice.Source {
  private static final long COMPARED_BYTES_MAX = 16 << 20;

  @Override
  public void scan(
      PinnedView view,
      long fromRevision,
      Optional<ApplicationKeys> audience,
      Consumer<Notice.Candidate> found) {
    Optional<ListHistory> lists =
        audience.map(one -> new NamedLayers(view).historyOf(one, fromRevision));
    for (Key layer : table().layersChangedSince(fromRevision)) {
      ApplicationKeys owner = Reach.ownerOf(layer.toString());
      ApplicationKeys told = lists.map(ListHistory::withAllLayers).orElse(owner);
      if (RecordKeys.contains(Key.of(owner.root()).bytes()) || !told.owners().contains(owner)) {
        continue;
      }

      String subject = layer + (told.equals(owner) ? "" : " " + told.target());
      Consumer<UndoEntry> offer =
          entry -> {
            long revision = entry.firstRevision();
            if (revision >= fromRevision
                && revision <= view.revision()
                && lists.map(all -> all.hasRead(owner, revision)).orElse(true)) {
              found.accept(
                  new Notice.Candidate(
                      revision, subject, () -> describe(Webhook.CHANGED, layer, entry, told)));
              // Report a skipped approval only for a direct write. A rollout sends its own
              // notification about that; a staged rollout does so even before it writes the keys.
              if (SkippedApproval.isDirect(entry.annotation())) {
                String event = Webhook.APPROVAL_SKIPPED;
                found.accept(
                    new Notice.Candidate(
                        revision,
                        subject + " " + event,
                        () -> describe(event, layer, entry, told)));
              }
            }
          };
      table().forEachEntry(layer, offer);
      // The undo log has lost this layer's entries up to the revision "floor", by eviction or a
      // purge. Offer one placeholder entry at that revision, so that a single webhook notification
      // stands for all the lost changes.
      long floor = table().floor(layer);
      offer.accept(
          new UndoEntry(
              floor, floor, "", Annotation.NONE.at(context.member().environment().wallMillis())));
    }
  }

  private UndoTable table() {
    return context.member().applier().undo().table();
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
            RolloutActivity.isByDeadline(note.origin()) ? "" : entry.user(),
            names,
            note.message(),
            lost ? "the history no longer has the changes up to this revision" : note.origin(),
            note.timeMillis(),
            "history-of/" + page.substring(0, page.length() - 1),
            "",
            SkippedApproval.in(note),
            Notice.Restarts.NONE));
  }
}
