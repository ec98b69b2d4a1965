package io.holdfast.server.configuration.history;

import io.holdfast.api.holdfastpb.HistoryEntry;
import io.holdfast.api.holdfastpb.HistoryListResponse;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.Layer;
import io.holdfast.formats.layers.Reach;
import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.configuration.change.usecase.RolloutActivity;
import io.holdfast.server.configuration.check.PlanMessages;
import io.holdfast.server.configuration.model.ListChange;
import io.holdfast.server.configuration.model.ListHistory;
import io.holdfast.server.configuration.model.Plan;
import io.holdfast.server.undo.UndoEntry;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * One page of an application's history, found by walking back from the present. Each object is used
 * once.
 */
public final class Listing {
  private static final int KEYS_MAX = 20;

  /**
   * The size limits of a history page. A page ends once its entries exceed {@code PAGE_BYTES}, or
   * once more than {@code PAGE_COMPARED_BYTES} of old and new configuration were compared to find
   * the changed properties.
   */
  private static final long PAGE_BYTES = 2 << 20;

  private static final long PAGE_COMPARED_BYTES = 32 << 20;

  /** A decoded protobuf message takes about this many times its wire size on the heap. */
  static final long HEAP_FACTOR = 4;

  private final HistoryReader reader;
  private final Scope scope;
  private final boolean reveal;
  private final NavigableSet<String> layers = new TreeSet<>();

  /**
   * The properties that are secret now, or in a history entry that was already visited. Their
   * values are also masked in all older entries.
   */
  static final class KnownSecrets {
    private final Set<String> names = new HashSet<>();
    private boolean includesPresent;
  }

  private final KnownSecrets secrets;

  private long pageBytes;
  private long comparedBytes;

  public Listing(HistoryReader reader, Scope scope, boolean reveal) {
    this(reader, scope, reveal, new KnownSecrets());
  }

  /**
   * Creates a listing of the history of an application or profile.
   *
   * @param reveal whether to show the values of secret properties instead of masking them
   * @param secrets the listing adds those that it finds, so several listings of one scope can share
   *     them
   */
  Listing(HistoryReader reader, Scope scope, boolean reveal, KnownSecrets secrets) {
    this.secrets = secrets;
    this.reader = reader;
    this.scope = scope;
    this.reveal = reveal;
  }

  public HistoryListResponse.Builder page(long before, int limit) {
    reader.checkReadable(scope.layer());
    if (!reader.isRecorded(scope)) {
      throw HistoryReader.unavailable(
          "changes under this prefix are not recorded; root can start that with holdfast config"
              + " record-history PREFIX");
    }
    layers.addAll(reader.layersReaching(scope));
    reader.requireProfile(scope);
    if (scope.profile().isEmpty() && !reader.mayRead(scope.keys().profilesPrefix())) {
      reader.note("the layers of profiles that you may not read are left out");
    }
    KeyVersions state = new KeyVersions(reader.store(), layers);
    notePresentSecrets(state);
    HistoryListResponse.Builder page = HistoryListResponse.newBuilder();
    Map<Long, List<DeclarationChanges>> declarations = reader.declarationsOf(scope);
    SortedMap<Long, Map<String, UndoEntry>> changes = byRevision();
    declarations.keySet().forEach(revision -> changes.putIfAbsent(revision, Map.of()));
    for (Map.Entry<Long, Map<String, UndoEntry>> change : changes.entrySet()) {
      long revision = change.getKey();
      if (revision >= before) {
        change
            .getValue()
            .forEach((layer, one) -> state.undo(reader.table(), layer, one, key -> {}));
      } else if (page.getEntriesCount() == limit || isFull(pageBytes, comparedBytes)) {
        return page.setBefore(revision + 1).addAllNotes(reader.notes());
      } else {
        Optional<HistoryEntry> entry =
            change.getValue().isEmpty() && listChangeAt(revision).isEmpty()
                ? Optional.empty()
                : undo(state, revision, change.getValue(), new TreeSet<>());
        for (DeclarationChanges declared : declarations.getOrDefault(revision, List.of())) {
          entry = Optional.of(with(entry, declared));
        }
        entry.ifPresent(page::addEntries);
      }
    }
    for (String layer : layers) {
      long floor = reader.floor(layer);
      if (floor > 1 && scope.keys().isOwn(layer)) {
        reader.note(
            "the history of "
                + layer
                + " starts after revision "
                + floor
                + (floor == reader.hiddenUntil(layer)
                    ? ", when its tenant changed; root can grant you a role that sees more"
                    : ""));
      }
    }
    return page.addAllNotes(reader.notes());
  }

  /**
   * Returns false if the application's history certainly does not list a revision, for example
   * because the application overrides what it changed. Do not also call {@link #page} on this
   * object.
   */
  boolean mayList(long revision) {
    layers.addAll(reader.layersReaching(scope));
    KeyVersions state = new KeyVersions(reader.store(), layers);
    for (Map.Entry<Long, Map<String, UndoEntry>> change : byRevision().entrySet()) {
      if (change.getKey() == revision) {
        return undo(state, revision, change.getValue(), new TreeSet<>()).isPresent()
            || !reader.notes().isEmpty();
      } else if (change.getKey() < revision) {
        break;
      }
      change.getValue().forEach((layer, one) -> state.undo(reader.table(), layer, one, key -> {}));
    }
    return true;
  }

  /**
   * One revision in an application's history: its entry for the API, its undo log entry, and
   * whether its changes are still in effect.
   */
  record Change(HistoryEntry entry, UndoEntry write, ChangeStatus status) {}

  /**
   * Describes one revision, or returns empty if the application's history does not list it. Do not
   * also call {@link #page} on this object.
   */
  Optional<Change> changeAt(long revision) {
    layers.addAll(reader.layersReaching(scope));
    SortedMap<Long, Map<String, UndoEntry>> changes = byRevision();
    Map<String, UndoEntry> entries = changes.get(revision);
    if (entries == null) {
      return Optional.empty();
    }
    KeyVersions present = new KeyVersions(reader.store(), layers);
    notePresentSecrets(present);
    KeyVersions after = new KeyVersions(present);
    for (Map<String, UndoEntry> later : changes.headMap(revision).values()) {
      later.forEach((layer, one) -> after.undo(reader.table(), layer, one, key -> {}));
    }
    KeyVersions before = new KeyVersions(after);
    NavigableSet<Octets> keys = new TreeSet<>();
    Optional<UndoEntry> list = listChangeAt(revision);
    if (list.isPresent()) {
      return undo(before, revision, entries, keys)
          .map(one -> new Change(one, list.get(), ChangeStatus.SHARED_LAYERS));
    }
    UndoEntry write = entries.values().iterator().next();
    return undo(before, revision, entries, keys)
        .map(
            one ->
                new Change(
                    one, write, ChangeStatus.of(write, layers, keys, before, after, present)));
  }

  /**
   * Returns how many bytes of old and new configuration were compared so far to find the changed
   * properties.
   */
  long comparedBytes() {
    return comparedBytes;
  }

  /**
   * Whether a history page must end, because its entries are too large or too much old and new
   * configuration was compared to compute them.
   */
  static boolean isFull(long pageBytes, long comparedBytes) {
    return pageBytes > PAGE_BYTES || comparedBytes > PAGE_COMPARED_BYTES;
  }

  private void notePresentSecrets(KeyVersions state) {
    if (!reveal && !secrets.includesPresent) {
      WorkMeter.part(() -> noteSecrets(reader.plan(scope, new TreeMap<>(), state.values(), false)));
      secrets.includesPresent = true;
    }
  }

  /**
   * Returns the undo log entries of the listed layers, grouped by revision, newest first. Each
   * inner map goes from a layer's prefix to its entry. It is empty for a revision that only changed
   * which shared layers the application uses.
   */
  private SortedMap<Long, Map<String, UndoEntry>> byRevision() {
    SortedMap<Long, Map<String, UndoEntry>> changes = new TreeMap<>(Comparator.reverseOrder());
    for (String layer : layers) {
      for (UndoEntry entry : reader.entriesOf(layer)) {
        changes
            .computeIfAbsent(reader.revisionOf(entry), first -> new TreeMap<>())
            .put(layer, entry);
      }
    }
    listChanges().keySet().forEach(revision -> changes.putIfAbsent(revision, Map.of()));
    return changes;
  }

  private Map<Long, ListChange> listChanges() {
    return reader.listChanges(reader.listsOf(scope.keys()));
  }

  /**
   * If a revision changed which shared layers the application uses, returns that change as an undo
   * log entry.
   */
  private Optional<UndoEntry> listChangeAt(long revision) {
    return Optional.ofNullable(listChanges().get(revision)).map(one -> one.asWrite(revision));
  }

  /** Whether the application used a layer just before or just after a revision. */
  private boolean isReadAt(long revision, String layer) {
    ListHistory lists = reader.listsOf(scope.keys());
    ApplicationKeys owner = Reach.ownerOf(layer);
    return lists.hasRead(owner, revision) || lists.hasRead(owner, revision - 1);
  }

  /**
   * Rewinds {@code state} by one revision. Returns the history entry for that revision, or empty if
   * it does not affect the listed application or profile.
   *
   * @param keys receives the keys that the revision changed
   */
  private Optional<HistoryEntry> undo(
      KeyVersions state, long revision, Map<String, UndoEntry> entries, SortedSet<Octets> keys) {
    long held = WorkMeter.heldBytes();
    long[] stateBytes = {0};
    Optional<HistoryEntry> entry =
        WorkMeter.part(
            () -> {
              SortedMap<Octets, StoredValue> after = state.values();
              long start = WorkMeter.heldBytes();
              entries.forEach(
                  (layer, one) -> state.undo(reader.table(), layer, one, key -> keys.add(key)));
              stateBytes[0] = WorkMeter.heldBytes() - start;
              Optional<UndoEntry> list = listChangeAt(revision);
              if (list.isEmpty()
                  && entries.keySet().stream().noneMatch(layer -> isReadAt(revision, layer))) {
                return Optional.empty();
              }
              Plan.Application changes = compare(revision, state.values(), after);
              comparedBytes += held * Math.max(1, changes.profiles().size());
              if (list.isPresent()) {
                return Optional.of(
                    entry(revision, Map.of(scope.keys().target(), list.get()), keys, changes)
                        .toBuilder()
                        .setSharedLayersChanged(true)
                        .build());
              }
              return isListed(changes, keys)
                  ? Optional.of(entry(revision, entries, keys, changes))
                  : Optional.empty();
            });
    long bytes = entry.map(HistoryEntry::getSerializedSize).orElse(0);
    pageBytes += bytes;
    WorkMeter.hold(stateBytes[0] + HEAP_FACTOR * bytes);
    return entry;
  }

  /**
   * Returns the properties that a revision changed, given the keys before and after it. A layer is
   * ignored if its history does not reach back to that revision. When all profiles are listed, the
   * profile of such a layer is left out too.
   */
  private Plan.Application compare(
      long revision, SortedMap<Octets, StoredValue> before, SortedMap<Octets, StoredValue> after) {
    Set<String> unknownProfiles = new HashSet<>();
    for (String layer : layers) {
      long floor = reader.floor(layer);
      if (floor >= revision && isReadAt(revision, layer)) {
        KeyVersions.within(before, layer).clear();
        KeyVersions.within(after, layer).clear();
        Layer.of(layer, scope.root()).flatMap(Layer::profile).ifPresent(unknownProfiles::add);
        reader.note("entries up to revision " + floor + " do not take " + layer + " into account");
      }
    }
    Plan plan = noteSecrets(reader.planAt(scope, revision, before, after, reveal));
    plan.notes().forEach(reader::note);
    Plan.Application all = HistoryReader.applicationOf(scope, plan);
    List<Plan.Profile> profiles = new ArrayList<>(all.profiles());
    if (scope.profile().isPresent()) {
      String profile = scope.profile().get();
      profiles = List.of(new Plan.Profile(List.of(profile), HistoryReader.changesIn(all, profile)));
    } else {
      profiles.removeIf(one -> one.profiles().stream().anyMatch(unknownProfiles::contains));
    }
    return new Plan.Application(
        all.prefix(),
        all.application(),
        Optional.empty(),
        profiles.stream().map(this::masked).toList(),
        all.problems());
  }

  private Plan noteSecrets(Plan plan) {
    HistoryReader.applicationOf(scope, plan).profiles().stream()
        .flatMap(profile -> profile.changes().stream())
        .filter(Plan.Change::secret)
        .forEach(change -> secrets.names.add(change.name()));
    return plan;
  }

  private Plan.Profile masked(Plan.Profile profile) {
    return new Plan.Profile(
        profile.profiles(),
        profile.changes().stream()
            .map(
                change ->
                    !reveal && secrets.names.contains(change.name()) ? change.masked() : change)
            .toList());
  }

  /**
   * Whether the history lists a revision. It does if a property changed, or if a key of the listed
   * application or profile changed, even one that another key overrides.
   */
  private boolean isListed(Plan.Application changes, SortedSet<Octets> keys) {
    return changes.profiles().stream().anyMatch(profile -> !profile.changes().isEmpty())
        || keys.stream()
            .map(Octets::toString)
            .anyMatch(
                key ->
                    scope.profile().isEmpty()
                        ? scope.keys().isOwn(key)
                        : key.startsWith(scope.layer()));
  }

  /**
   * Adds a summary such as "card.pin is declared secret" to a history entry, creating the entry if
   * needed. The summary is appended to the entry's free-text {@code origin} field, because clients
   * of every release display that field.
   */
  HistoryEntry with(Optional<HistoryEntry> known, DeclarationChanges declared) {
    HistoryEntry.Builder entry =
        known
            .orElseGet(() -> withoutProperties(scope.keys().target(), declared.entry()))
            .toBuilder();
    declared.changes().stream()
        .limit(KEYS_MAX - entry.getKeysCount())
        .forEach(one -> entry.addKeys(one.name().key()));
    return entry
        .setOrigin(
            (entry.getOrigin().isEmpty() ? "" : entry.getOrigin() + "; ") + declared.summary())
        .build();
  }

  /**
   * Returns a history entry for one write to a layer. The entry says who wrote, when and why, but
   * lists no changed properties.
   */
  HistoryEntry withoutProperties(String layer, UndoEntry write) {
    Plan.Application unchanged =
        new Plan.Application(
            scope.root(), scope.application(), Optional.empty(), List.of(), List.of());
    return entry(write.firstRevision(), Map.of(layer, write), new TreeSet<>(), unchanged);
  }

  private static HistoryEntry entry(
      long revision,
      Map<String, UndoEntry> byLayer,
      SortedSet<Octets> keys,
      Plan.Application changes) {
    UndoEntry entry = byLayer.values().iterator().next();
    return HistoryEntry.newBuilder()
        .setRevision(revision)
        .addAllLayers(byLayer.keySet())
        .setTimeMillis(entry.annotation().timeMillis())
        .setUser(RolloutActivity.authorOf(entry))
        .setMessage(entry.annotation().message())
        .setOrigin(entry.annotation().origin())
        .addAllKeys(keys.stream().limit(KEYS_MAX).map(Octets::toString).toList())
        .setChanges(PlanMessages.application(changes))
        .build();
  }
}
