package io.holdfast.server.configuration.check;

import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.keys.StoredDocument;
import io.holdfast.formats.keys.StoredKey;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.Layer;
import io.holdfast.formats.layers.Reach;
import io.holdfast.formats.rollout.ReportKey;
import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.Operation;
import io.holdfast.server.configuration.check.rule.Finding;
import io.holdfast.server.configuration.model.InstanceReports;
import io.holdfast.server.configuration.model.KeySearch;
import io.holdfast.server.configuration.model.NamedLayers;
import io.holdfast.server.member.replica.PinnedView;
import io.holdfast.server.member.replica.StoreView;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.MvccStore;
import io.holdfast.server.reserved.CompanionKey;
import java.nio.charset.StandardCharsets;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Checks the syntax of the documents that a known application without a schema reads. An
 * application is known if it was created, has a running instance or uses a named shared layer. The
 * documents of an application with a schema are left to {@link ApplicationCheck}.
 */
public record DocumentCheck(FullCheck check) {
  /** Whether a put stores a document, judging by its key or by the content type that it sets. */
  static boolean isDocument(Command.Put put) {
    Optional<byte[]> typed = CompanionKey.owner(put.key().bytes());
    return StoredDocument.of(
            Key.of(typed.orElse(put.key().bytes())).toString(),
            typed.map(any -> new String(put.value(), StandardCharsets.UTF_8).strip()))
        .isPresent();
  }

  /**
   * Returns the keys of an operation's documents that a known application may read. It reads only
   * the key index, and nothing for a write without documents.
   */
  public static Set<KeyRange> concerned(Operation write, MvccStore store, SchemaIndex index) {
    List<KeyRange> documents =
        Write.allPuts(write).stream()
            .filter(DocumentCheck::isDocument)
            .map(put -> Write.ownerOf(put.key().bytes()))
            .toList();
    return documents.isEmpty()
        ? Set.of()
        : PinnedView.retrying(() -> concerned(documents, PinnedView.of(store), index));
  }

  private static Set<KeyRange> concerned(List<KeyRange> keys, StoreView store, SchemaIndex index) {
    CreatedLayers created = new CreatedLayers(store);
    return keys.stream()
        .filter(
            key ->
                layerOf(Octets.of(key.start()), created, index)
                    .map(Layer::owner)
                    .filter(
                        owner ->
                            created.isCreatedOrShared(owner)
                                || KeySearch.hasKey(store, ReportKey.prefixOf(owner.application()))
                                || KeySearch.hasKey(store, NamedLayers.keyOf(owner).toString()))
                    .isPresent())
        .collect(Collectors.toSet());
  }

  private static Optional<Layer> layerOf(Octets key, CreatedLayers created, SchemaIndex index) {
    Optional<Layer> underCreated = created.layerOf(key.toString());
    return underCreated
        .filter(layer -> created.isCreated(layer.owner()))
        .or(() -> Planner.layerOf(index, Optional.empty(), key))
        .or(() -> underCreated);
  }

  /** Reports the documents of a write that an application could not read. */
  void check(Write write, Consumer<FullCheck.Result> results) {
    if (write.puts().stream().noneMatch(DocumentCheck::isDocument)) {
      return;
    }
    CreatedLayers created = new CreatedLayers(check.store());
    KeyState.EMPTY
        .after(write)
        .values()
        .forEach(
            (key, value) ->
                layerOf(key, created, check.cache().index())
                    .flatMap(layer -> WorkMeter.part(() -> check(key, value, layer, created)))
                    .ifPresent(results));
  }

  private Optional<FullCheck.Result> check(
      Octets key, StoredValue value, Layer layer, CreatedLayers created) {
    Map<Dialect, String> problems = new EnumMap<>(Dialect.class);
    for (Dialect dialect : Dialect.values()) {
      WorkMeter.part(() -> problemOf(key, value, layer, dialect))
          .ifPresent(problem -> problems.put(dialect, problem));
    }
    ApplicationKeys owner = layer.owner();
    if (problems.isEmpty() || isUnchanged(key, value)) {
      return Optional.empty();
    }
    Mode mode = Catalog.modeOf(check.store(), owner.target());
    // Whether a document is valid must not depend on which applications the writer may read.
    FullCheck all = new FullCheck(check.store(), check.cache(), check.viewer().unrestricted());
    return all.directory().reachedBy(Reach.of(List.of(owner.target()))).stream()
        .filter(one -> mode != Mode.OFF && isKnown(one, created))
        .filter(one -> all.catalog(one.target()).place().isEmpty())
        .flatMap(one -> problemFor(all.dialectOf(one.target()).effective(), problems).stream())
        .findFirst()
        .map(
            problem ->
                new FullCheck.Result(
                    Finding.violation(key.toString(), "", problem),
                    mode,
                    Optional.of(owner.target())
                        .filter(any -> check.resolve(owner).isReadByOthers())));
  }

  private static Optional<String> problemOf(
      Octets key, StoredValue value, Layer layer, Dialect dialect) {
    StoredKey stored =
        new StoredKey(key, Octets.utf8(layer.prefix()).length(), value, true, dialect);
    return stored
        .document()
        .map(document -> StoredKey.Profiles.of(document.profile().stream().toList()))
        .flatMap(profiles -> stored.read(0, profiles, List::of).problem().or(stored::problemAsNew));
  }

  /** An application whose framework is not known gets the benefit of the doubt. */
  private static Optional<String> problemFor(
      Optional<Dialect> dialect, Map<Dialect, String> problems) {
    return dialect.isPresent() || problems.size() == Dialect.values().length
        ? Optional.ofNullable(problems.get(dialect.orElse(Dialect.SMALLRYE)))
        : Optional.empty();
  }

  private boolean isUnchanged(Octets key, StoredValue value) {
    return Optional.ofNullable(
            KeyState.read(check.viewer().restrict(check.store()), key).values().get(key))
        .filter(value::sameAs)
        .isPresent();
  }

  private boolean isKnown(ApplicationKeys place, CreatedLayers created) {
    return !place.isShared()
        && (created.isCreated(place)
            || !check.resolve(place).uses().isEmpty()
            || new InstanceReports(check.store()).dialect(place).isPresent());
  }
}
