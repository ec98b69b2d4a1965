package io.holdfast.server.configuration.change.usecase;

import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.server.configuration.change.Change;
import io.holdfast.server.configuration.change.Draft;
import io.holdfast.server.configuration.change.Rollout;
import io.holdfast.server.configuration.change.RolloutReader;
import io.holdfast.server.configuration.change.RolloutReader.Stored;
import io.holdfast.server.configuration.change.Texts;
import io.holdfast.server.configuration.change.usecase.RolloutUseCases.Name;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Finds the rollout that a caller means, among those that they may see. A name can be qualified:
 * {@code NAME@shop}, {@code NAME@shop,prod} or {@code NAME@DRAFT_ID}.
 */
record RolloutFinder(RecordIndex index, RolloutReader reader, Permissions permissions) {
  private static final int SUGGESTIONS_MAX = 5;

  /**
   * Finds a rollout by name. If several have that name, it prefers those that the caller may
   * change, and then those that match {@code applicable}. It throws if more than one remains.
   */
  Stored find(Name name, Predicate<Rollout> applicable) {
    return choose(name, matching(name, this::isVisible), applicable);
  }

  Stored findToAbort(Name name) {
    return choose(
        name,
        matching(
            name,
            one -> permissions.mayReport(one) || permissions.mayWriteLayers(one) || isVisible(one)),
        Rollout::isActive);
  }

  private boolean isVisible(Rollout rollout) {
    return permissions.maySee(rollout)
        || (rollout.draft().layers().stream()
                .allMatch(layer -> permissions.mayReadSome(List.of(layer)))
            && reader.changes(rollout.draft()).stream()
                .allMatch(one -> permissions.mayRead(one.key())));
  }

  private List<Stored> matching(Name name, Predicate<Rollout> visible) {
    String[] parts = name.name().split("@", 2);
    String qualifier = parts.length == 2 ? parts[1] : "";
    List<Stored> found =
        index.named(reader, parts[0]).stream()
            .filter(
                one ->
                    qualifier.isEmpty()
                        || Draft.ownId(qualifier).equals(one.draftId())
                        || qualifier.startsWith(ApplicationKeys.of(one.target()).application()))
            .filter(permissions::mayKnow)
            .flatMap(reader::recordOf)
            .filter(one -> isQualifiedBy(one.rollout(), qualifier) && visible.test(one.rollout()))
            .toList();
    return preferring(found, one -> one.environment().equals(qualifier));
  }

  private static boolean isQualifiedBy(Rollout one, String qualifier) {
    return List.of("", one.place().application(), one.environment()).contains(qualifier)
        || Draft.ownId(qualifier).equals(one.draft().id());
  }

  private Stored choose(Name name, List<Stored> all, Predicate<Rollout> applicable) {
    if (all.isEmpty()) {
      throw index.named(reader, name.name()).stream()
              .anyMatch(one -> one.modRevision() <= reader.revision())
          ? EtcdError.PERMISSION_DENIED.asException()
          : new StoreException(EtcdError.NO_SUCH_ROLLOUT, Texts.shortened(name.name()));
    }
    List<Stored> reviewed =
        all.stream()
            .filter(
                one ->
                    name.draftId().isEmpty()
                        || Draft.ownId(name.draftId()).equals(one.rollout().draft().id()))
            .toList();
    if (reviewed.isEmpty()) {
      throw new StoreException(
          EtcdError.ROLLOUT_STATE,
          all.get(0).rollout().title() + " was replaced meanwhile; review it again");
    }
    List<Stored> found = preferring(preferring(reviewed, permissions::mayWriteLayers), applicable);
    if (found.size() > 1) {
      throw ambiguous(found.stream().limit(SUGGESTIONS_MAX).map(Stored::rollout).toList());
    }
    return found.get(0);
  }

  private static List<Stored> preferring(List<Stored> all, Predicate<Rollout> wanted) {
    List<Stored> some = all.stream().filter(one -> wanted.test(one.rollout())).toList();
    return some.isEmpty() ? all : some;
  }

  private static StoreException ambiguous(List<Rollout> some) {
    boolean distinct = some.stream().map(Rollout::environment).distinct().count() == some.size();
    return Change.invalid(
        "several applications or environments use this name; specify one, such as "
            + some.stream()
                .map(
                    one ->
                        one.title()
                            + "@"
                            + (distinct ? Texts.shortened(one.environment()) : one.draft().id()))
                .sorted()
                .collect(Collectors.joining(" or ")));
  }
}
