package io.holdfast.server.cli.gitops;

import io.holdfast.driver.Connection;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.History;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.server.cli.access.Access;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.access.ExitCodes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the keys whose current values {@code apply} wrote from this folder, by the messages in the
 * history. A key that the history does not explain counts as another writer's. Thread-safe.
 */
final class EarlierWrites {
  /** How many revisions of an application without files are looked up, as each takes a request. */
  private static final int SAMPLES_MAX = 3;

  private final Connection store;
  private final Checkout checkout;
  private final Map<Write, Boolean> own = new ConcurrentHashMap<>();

  private record Write(History.Scope scope, long revision) {}

  EarlierWrites(Connection store, Checkout checkout) {
    this.store = store;
    this.checkout = checkout;
  }

  /** Returns whether this folder made the write of a revision to a profile's layer. */
  boolean include(ApplicationKeys place, String profile, long revision) {
    return isOwn(write(place, profile, revision));
  }

  /**
   * Returns the stored applications that this folder wrote, and whose files are all gone. Only a
   * Git checkout has any, because the folders of two teams can have the same path.
   */
  List<String> applicationsWithoutFiles(
      ConfigurationFolder folder,
      StoredApplication.Reader reader,
      Access access,
      FolderOptions options) {
    if (checkout.commit().isEmpty()) {
      return List.of();
    }
    List<String> names = new ArrayList<>();
    for (String name : StoredApplication.names(store, options.root()).orElseGet(TreeSet::new)) {
      try {
        // A skipped file of that name can be a link to its folder, which Git has written as text.
        if (!folder.applications().contains(name)
            && !folder.skipped().contains(name)
            && !folder.excludedProfiles(name, false).contains("")
            && includeSomeOf(
                StoredApplication.read(store, reader, access, options, name, Set.of(), true))) {
          names.add(name);
        }
      } catch (CommandFailure failed) {
        // An application that the user may read only in part is named as missing from the folder.
        if (failed.exitCode() != ExitCodes.REFUSED) {
          throw failed;
        }
      }
    }
    return names;
  }

  /**
   * Returns whether this folder made one of the writes that gave an application most of its keys.
   */
  private boolean includeSomeOf(StoredApplication stored) {
    return stored.layers().values().stream()
        .flatMap(layer -> writesOf(stored.place(), layer))
        .collect(Collectors.groupingBy(write -> write, Collectors.counting()))
        .entrySet()
        .stream()
        .sorted(
            Map.Entry.<Write, Long>comparingByValue()
                .thenComparing(one -> one.getKey().revision)
                .reversed())
        .limit(SAMPLES_MAX)
        .anyMatch(one -> isOwn(one.getKey()));
  }

  private static Stream<Write> writesOf(ApplicationKeys place, StoredLayer layer) {
    return layer.all().values().stream()
        .map(value -> write(place, layer.profile(), value.modRevision()));
  }

  private static Write write(ApplicationKeys place, String profile, long revision) {
    Optional<String> named = Optional.of(profile).filter(name -> !name.isEmpty());
    return new Write(new History.Scope(place.root(), place.application(), named), revision);
  }

  private boolean isOwn(Write write) {
    return own.computeIfAbsent(
        write, one -> messageOf(one).filter(checkout::hasWritten).isPresent());
  }

  private Optional<String> messageOf(Write write) {
    try {
      return Administration.of(store)
          .history()
          .list(write.scope, write.revision + 1, 1, false)
          .entries()
          .stream()
          .filter(entry -> entry.revision() == write.revision)
          .findFirst()
          .flatMap(History.Entry::message);
    } catch (HoldfastException failed) {
      if (!CommitOrder.lacksHistory(failed)) {
        throw failed;
      }
      return Optional.empty();
    }
  }
}
