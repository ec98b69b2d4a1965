package io.holdfast.server.history;

import io.holdfast.formats.keys.PropertyName;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.text.Octets;
import io.holdfast.server.input.Webhook;
import io.holdfast.server.member.replica.MemberContext;
import io.holdfast.server.member.replica.PinnedView;
import io.holdfast.server.member.usecase.Notice;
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
import java.util.function.Predicate;

/** Reports each entry of the undo log, which outlasts a compaction. */
record ChangeNotices(MemberContext member) implements Notice.Source {
  @Override
  public void scan(
      PinnedView view,
      long fromRevision,
      Predicate<ApplicationKeys> wanted,
      Consumer<Notice.Candidate> found) {
    for (Key layer : table().layersChangedSince(fromRevision)) {
      if (RecordKeys.contains(Key.of(ownerOf(layer).root()).bytes())
          || !wanted.test(ownerOf(layer))) {
        continue;
      }
      Consumer<UndoEntry> offer =
          entry -> {
            long revision = entry.firstRevision();
            if (revision >= fromRevision && revision <= view.revision()) {
              found.accept(
                  new Notice.Candidate(revision, layer.toString(), () -> describe(layer, entry)));
            }
          };
      table().forEachEntry(layer, offer);
      // One notice stands for all entries that were evicted or purged.
      long floor = table().floor(layer);
      offer.accept(
          new UndoEntry(floor, floor, "", Annotation.NONE.at(member.environment().wallMillis())));
    }
  }

  private UndoTable table() {
    return member.applier().undo().table();
  }

  private static ApplicationKeys ownerOf(Key layer) {
    return ApplicationKeys.of(layer.toString()).withoutProfile();
  }

  private Optional<Notice> describe(Key layer, UndoEntry entry) {
    PinnedView view = PinnedView.of(member.store());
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
    if (names.isEmpty() && !lost) {
      return Optional.empty();
    }
    Annotation note = entry.annotation();
    String prefix = layer.toString();
    return Optional.of(
        new Notice(
            Webhook.CHANGED,
            ownerOf(layer),
            List.of(prefix),
            "",
            entry.user(),
            names,
            note.message(),
            lost ? "the history no longer has the changes up to this revision" : note.origin(),
            note.timeMillis(),
            "history-of/" + prefix.substring(0, prefix.length() - 1)));
  }
}
