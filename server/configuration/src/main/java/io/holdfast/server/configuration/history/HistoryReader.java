package io.holdfast.server.configuration.history;

import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.Layers;
import io.holdfast.formats.layers.Reach;
import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.auth.AccessKind;
import io.holdfast.server.auth.AuthState;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.configuration.check.PlanService;
import io.holdfast.server.configuration.model.ApplicationDirectory;
import io.holdfast.server.configuration.model.DeclaredProfiles;
import io.holdfast.server.configuration.model.DeletedApplications;
import io.holdfast.server.configuration.model.ListChange;
import io.holdfast.server.configuration.model.ListHistory;
import io.holdfast.server.configuration.model.Plan;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.member.replica.MemberContext;
import io.holdfast.server.member.replica.PinnedView;
import io.holdfast.server.member.replica.StoreView;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.MvccStore;
import io.holdfast.server.undo.UndoEntry;
import io.holdfast.server.undo.UndoTable;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Reads, for one request, the history of the layers that its caller may read in full. */
public final class HistoryReader {
  private static final long ENTRY_BYTES = 300;
  private static final int NOTES_MAX = 50;

  private final StoreView store;
  private final MvccStore versions;
  private final UndoTable table;
  private final AuthState auth;
  private final Caller caller;
  private final DeletedApplications deleted;
  private final PlanService plans;
  private final ApplicationDirectory directory;
  private final DeclaredProfiles profiles;
  private final Map<String, Long> hidden = new HashMap<>();
  private final Map<ApplicationKeys, ListHistory> lists = new HashMap<>();
  private final Set<String> notes = new LinkedHashSet<>();

  public HistoryReader(HistoryContext context, StoreView store, Caller caller) {
    MemberContext member = context.member();
    this.directory = context.directory(store, caller);
    this.profiles = new DeclaredProfiles(member, context.directories(), store, caller);
    this.store = store;
    this.versions = member.store();
    this.table = member.applier().undo().table();
    this.auth = member.applier().auth();
    this.caller = caller;
    this.deleted = new DeletedApplications(context.member());
    this.plans = context.plans();
  }

  StoreView store() {
    return store;
  }

  Caller caller() {
    return caller;
  }

  UndoTable table() {
    return table;
  }

  void note(String text) {
    if (notes.size() < NOTES_MAX) {
      notes.add(text);
    }
  }

  List<String> notes() {
    return List.copyOf(notes);
  }

  void requireProfile(Scope scope) {
    profiles.requireForRead(scope.keys(), scope.profile().stream().toList());
  }

  boolean mayWriteSome(String layer) {
    return auth.isUnrestricted(caller)
        || auth.allowsSome(caller, KeyRange.prefix(layer), AccessKind.WRITE);
  }

  boolean mayRead(String prefix) {
    return auth.isUnrestricted(caller)
        || auth.allows(caller, KeyRange.prefix(prefix), AccessKind.READ);
  }

  void checkReadable(String prefix) {
    auth.checkKeys(caller, KeyRange.prefix(prefix), AccessKind.READ);
  }

  boolean isRecorded(Scope scope) {
    return table.records(Key.of(scope.keys().target()));
  }

  static StoreException unavailable(String detail) {
    return new StoreException(EtcdError.HISTORY_UNAVAILABLE, detail);
  }

  /**
   * Returns the prefixes of the application's or profile's own layers that the caller may read.
   * Without a profile in the scope, it includes every profile that has keys or a history.
   */
  SortedSet<String> layersOf(Scope scope) {
    NavigableSet<String> layers = new TreeSet<>(List.of(scope.keys().target(), scope.layer()));
    if (scope.profile().isEmpty()) {
      Layers names = Layers.under(scope.root());
      Consumer<byte[]> add =
          key ->
              names
                  .prefixOf(Octets.of(key))
                  .map(Octets::toString)
                  .filter(this::mayRead)
                  .filter(layers::add)
                  .ifPresent(layer -> WorkMeter.hold(ENTRY_BYTES + layer.length()));
      store.forEach(
          KeyRange.prefix(scope.keys().profilesPrefix()), false, pair -> add.accept(pair.key()));
      table.layersOf(Key.of(scope.keys().target())).forEach(layer -> add.accept(layer.bytes()));
    }
    layers.removeIf(layer -> !mayRead(layer));
    return layers;
  }

  /** Returns the application together with the named shared layers that it currently uses. */
  ApplicationKeys resolve(ApplicationKeys application) {
    return listsOf(application).present();
  }

  ListHistory listsOf(ApplicationKeys application) {
    return lists.computeIfAbsent(application, directory::listsOf);
  }

  /**
   * Returns the changes to an application's list of shared layers, by revision. Changes from before
   * the start of the application's available history are left out.
   *
   * @param all every stored change to that list
   */
  NavigableMap<Long, ListChange> listChanges(ListHistory all) {
    return all.changes().tailMap(floor(all.present().target()), false);
  }

  /**
   * Returns each change to an application's list of shared layers as an undo log entry, which has
   * the change's revision, author, time and message. The list's changes are not cached in this
   * reader.
   */
  List<UndoEntry> listWritesOf(ApplicationKeys application) {
    return listChanges(directory.listsOf(application)).entrySet().stream()
        .map(one -> one.getValue().asWrite(one.getKey()))
        .toList();
  }

  /**
   * Returns the given scope, followed by a scope for each shared layer that its application reads.
   * All have the same profile. For example, {@code shop} with the profile {@code prod} is followed
   * by {@code kafka} with {@code prod} if it uses the shared layer {@code kafka}.
   */
  List<Scope> ownersOf(Scope scope) {
    return ownersOf(scope, resolve(scope.keys()));
  }

  private static List<Scope> ownersOf(Scope scope, ApplicationKeys application) {
    return application.owners().stream()
        .map(one -> new Scope(scope.root(), one.application(), scope.profile()))
        .toList();
  }

  /**
   * Returns the prefixes of the layers, own and shared, from which an application or profile gets
   * its properties. Omits those that the caller may not read.
   */
  SortedSet<String> layersReadBy(Scope scope) {
    return layersOf(ownersOf(scope));
  }

  private SortedSet<String> layersOf(List<Scope> owners) {
    SortedSet<String> layers = new TreeSet<>();
    owners.forEach(owner -> layers.addAll(layersOf(owner)));
    return layers;
  }

  /**
   * Returns the readable layers whose changes belong in the history of an application or profile.
   * Unlike {@link #layersReadBy}, it includes the shared layers that the application used in the
   * past, and omits the shared layers of profiles that it never runs with.
   */
  List<String> layersReaching(Scope scope) {
    ApplicationKeys application = listsOf(scope.keys()).withAllLayers();
    List<String> layers = List.copyOf(layersOf(ownersOf(scope, application)));
    if (scope.profile().isPresent()) {
      return layers;
    }
    return directory.layersReaching(application, Reach.of(layers));
  }

  /** Returns a layer's visible undo log entries, newest first. */
  List<UndoEntry> entriesOf(String layer) {
    List<UndoEntry> entries = new ArrayList<>();
    table.forEachEntry(
        Key.of(layer),
        entry -> {
          if (isVisible(layer, entry)) {
            WorkMeter.hold(ENTRY_BYTES + 2L * entry.annotation().message().length());
            entries.add(entry);
          }
        });
    Collections.reverse(entries);
    return entries;
  }

  /**
   * Whether the caller may see an undo log entry. It must not be newer than the revision being
   * read, nor be hidden because the layer's tenant changed after it was written.
   */
  boolean isVisible(String layer, UndoEntry entry) {
    return entry.firstRevision() <= store.revision() && entry.lastRevision() > hiddenUntil(layer);
  }

  /**
   * Returns the revision under which the history lists an undo log entry. An entry can span several
   * revisions. The result is the last of them, but no later than the revision being read.
   */
  long revisionOf(UndoEntry entry) {
    return Math.min(entry.lastRevision(), store.revision());
  }

  /**
   * Returns, by revision, the writes that changed which properties are declared secret or not
   * secret. It includes the declarations of the application, and of the shared layers that the
   * caller may read.
   */
  Map<Long, List<DeclarationChanges>> declarationsOf(Scope scope) {
    Map<Long, List<DeclarationChanges>> found = new HashMap<>();
    ListHistory all = listsOf(scope.keys());
    for (ApplicationKeys owner : all.withAllLayers().owners()) {
      Key layer = DeclarationChanges.layerOf(owner);
      if (owner.equals(scope.keys()) || mayRead(owner.target())) {

        for (UndoEntry entry : WorkMeter.part(() -> entriesOf(layer.toString()))) {
          declarationsIn(owner, entry)
              .filter(any -> all.hasRead(owner, entry.firstRevision()))
              .ifPresent(
                  one ->
                      found
                          .computeIfAbsent(entry.firstRevision(), first -> new ArrayList<>())
                          .add(one));
        }
      }
    }
    return found;
  }

  /**
   * Returns the declarations, such as "card.pin is secret", that one write to an application's
   * schema keys has added or removed. Returns empty if there are none, or the caller may not see
   * them.
   */
  Optional<DeclarationChanges> declarationsIn(ApplicationKeys owner, UndoEntry entry) {
    PinnedView view = new PinnedView(versions, store.revision(), bytes -> {});
    return DeclarationChanges.of(table, view, DeclarationChanges.layerOf(owner), entry)
        .filter(any -> entry.firstRevision() > hiddenUntil(owner.target()));
  }

  /**
   * Returns the revision after which a layer's history is available. Call it after reading the
   * entries, as they may be evicted meanwhile.
   */
  long floor(String layer) {
    return Math.min(store.revision(), Math.max(table.floor(Key.of(layer)), hiddenUntil(layer)));
  }

  /**
   * Returns the revision up to which a layer's history is hidden from the caller, or 0 if none of
   * it is. History is hidden when the layer has since passed to another tenant.
   */
  long hiddenUntil(String layer) {
    return hidden.computeIfAbsent(layer, first -> table.hiddenUntil(Key.of(layer), auth, caller));
  }

  /**
   * Returns the keys of the given layers as they were at a revision. It uses the undo log or, if
   * that does not reach back far enough, the store's uncompacted revisions.
   *
   * @param all whether all layers of the application are wanted, including any that no longer exist
   * @throws StoreException HISTORY_UNAVAILABLE if neither source has the revision
   */
  KeyVersions at(long revision, Scope scope, SortedSet<String> layers, boolean all) {
    KeyVersions state = new KeyVersions(store, layers);
    Optional<String> gap =
        isRecorded(scope) ? undoUntil(revision, state, layers) : Optional.empty();
    long oldest = store.revision();
    String limiting = scope.keys().target();
    if (isRecorded(scope)) {
      oldest = all ? Math.min(oldest, table.floorOfOtherLayers(Key.of(scope.keys().target()))) : 0;
      for (String layer : layers) {
        long floor = floor(layer);
        limiting = floor > oldest ? layer : limiting;
        oldest = Math.max(oldest, floor);
      }
    }
    long oldestStored =
        Stream.concat(layers.stream(), Stream.of(scope.keys().target()))
            .mapToLong(layer -> deleted.hiddenUntil(caller, KeyRange.prefix(layer), revision))
            .reduce(versions.compactRevision(), Math::max);
    if (revision >= oldest && gap.isEmpty()) {
      return state;
    } else if (revision >= oldestStored) {
      return stored(revision, scope, layers, all);
    }
    throw unavailable(
        revision >= oldest
            ? gap.orElseThrow()
            : "the oldest revision at which %s can be restored is %d"
                .formatted(limiting, Math.min(oldest, oldestStored)));
  }

  /**
   * Rewinds {@code state} to a revision by undoing all later undo log entries. One entry can span
   * several revisions; if the revision is in the middle of one, returns a message that the result
   * is not exact.
   */
  private Optional<String> undoUntil(long revision, KeyVersions state, SortedSet<String> layers) {
    Optional<String> gap = Optional.empty();
    for (String layer : layers) {
      for (UndoEntry entry : entriesOf(layer)) {
        if (entry.firstRevision() > revision) {
          state.undo(table, layer, entry, key -> {});
        } else if (Math.min(entry.lastRevision(), store.revision()) > revision) {
          gap =
              Optional.of(
                  "the keys of %s were written again with the same values around revision %d; choose %d or %d"
                      .formatted(layer, revision, entry.firstRevision() - 1, entry.lastRevision()));
        }
      }
    }
    return gap;
  }

  private KeyVersions stored(long revision, Scope scope, SortedSet<String> layers, boolean all) {
    List<String> prefixes =
        all ? List.of(scope.keys().target(), scope.keys().profilesPrefix()) : List.copyOf(layers);
    return new KeyVersions(new PinnedView(versions, revision, bytes -> {}), prefixes);
  }

  /**
   * Returns the properties that differ between two states of an application's own and shared
   * layers.
   */
  Plan plan(
      Scope scope,
      SortedMap<Octets, StoredValue> before,
      SortedMap<Octets, StoredValue> after,
      boolean reveal) {
    ApplicationKeys present = resolve(scope.keys());
    return plans.between(caller, present, present, before, after, reveal);
  }

  /**
   * Like {@link #plan} for the states before and after one revision, each with the shared layers
   * that it had then.
   */
  Plan planAt(
      Scope scope,
      long revision,
      SortedMap<Octets, StoredValue> before,
      SortedMap<Octets, StoredValue> after,
      boolean reveal) {
    ListHistory all = listsOf(scope.keys());
    if (all.isUncertainAt(revision)) {
      note(
          "entries before revision "
              + all.changes().firstKey()
              + " assume the oldest list of shared layers that is still known");
    }
    return plans.between(caller, all.at(revision - 1), all.at(revision), before, after, reveal);
  }

  /**
   * Returns the property changes of one application, taken from a change plan that covers only that
   * application. If no property changes, the result names the application of {@code scope} and has
   * an empty list of profiles.
   */
  static Plan.Application applicationOf(Scope scope, Plan plan) {
    return plan.applications().stream()
        .findFirst()
        .orElse(
            new Plan.Application(
                scope.root(), scope.application(), Optional.empty(), List.of(), List.of()));
  }

  /**
   * Returns the property changes for a profile. If the plan does not list the profile, because no
   * key mentions it, returns the changes that apply without a profile.
   */
  static List<Plan.Change> changesIn(Plan.Application plan, String profile) {
    return changesUnder(plan, List.of(profile))
        .or(() -> changesUnder(plan, List.of()))
        .orElse(List.of());
  }

  private static Optional<List<Plan.Change>> changesUnder(
      Plan.Application plan, List<String> profiles) {
    return plan.profiles().stream()
        .filter(one -> one.profiles().equals(profiles))
        .map(Plan.Profile::changes)
        .findFirst();
  }
}
