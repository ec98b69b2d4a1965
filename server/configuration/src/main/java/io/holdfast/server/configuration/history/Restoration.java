package io.holdfast.server.configuration.history;

import com.google.common.base.Ascii;
import com.google.common.collect.Collections2;
import com.google.protobuf.ByteString;
import io.holdfast.api.holdfastpb.KeyChange;
import io.holdfast.api.holdfastpb.RollbackResponse;
import io.holdfast.api.holdfastpb.RollbackStep;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.layers.KeyUpdate;
import io.holdfast.formats.layers.Layer;
import io.holdfast.formats.layers.Layers;
import io.holdfast.formats.layers.Reach;
import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.ShortList;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.configuration.check.PlanMessages;
import io.holdfast.server.configuration.model.ListChange;
import io.holdfast.server.configuration.model.Plan;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Computes the writes that give an application or a profile the properties of a revision. */
public final class Restoration {
  private static final int NAMED_MAX = 5;
  private static final int NAME_CHARS_MAX = 200;

  private final HistoryReader reader;
  private final Scope scope;
  private final long revision;
  private final Layers layers;

  /** The current readable keys of all the application's layers and of its shared layers. */
  private final KeyVersions present;

  private final SortedMap<Octets, StoredValue> now;

  private Restoration(HistoryReader reader, Scope scope, long revision) {
    this.reader = reader;
    this.scope = scope;
    this.revision = revision;
    this.layers = Layers.under(scope.root());
    if (revision > reader.store().revision()) {
      throw EtcdError.FUTURE_REVISION.asException();
    }
    reader.requireProfile(scope);
    this.present = new KeyVersions(reader.store(), reader.layersReadBy(scope.allProfiles()));
    this.now = present.values();
  }

  /**
   * Computes the writes that return an application's own layers to their state at a revision.
   * Shared layers are not changed.
   *
   * @param layerOnly if the scope is one profile: whether to restore only that profile's layer, and
   *     no key of the base layer
   * @param reveal whether the response shows the values of secret properties
   */
  public static RollbackResponse.Builder rollBack(
      HistoryReader reader, Scope scope, long revision, boolean layerOnly, boolean reveal) {
    reader.checkReadable(scope.keys().target());
    reader.checkReadable(scope.profile().isEmpty() ? scope.keys().profilesPrefix() : scope.layer());
    Restoration restoration = new Restoration(reader, scope, revision);
    restoration.noteOtherList(revision);
    return restoration.plan(layerOnly, reveal);
  }

  /**
   * Computes the writes that undo one revision's changes to the layers that an application or
   * profile reads, including shared layers.
   *
   * @param keepLater whether to leave out the keys that a later revision has changed again
   * @param reveal whether the response shows the values of secret properties
   */
  public static RollbackResponse.Builder undo(
      HistoryReader reader, Scope scope, long revision, boolean keepLater, boolean reveal) {
    reader.checkReadable(scope.layer());
    Restoration restoration = new Restoration(reader, scope, revision);
    restoration.noteOtherList(revision - 1);
    return restoration.planUndo(keepLater, reveal).setUndo(true);
  }

  private void noteOtherList(long at) {
    List<String> former = reader.listsOf(scope.keys()).at(at).uses();
    List<String> uses = reader.resolve(scope.keys()).uses();
    if (!former.equals(uses)) {
      reader.note(
          "the shared layers have changed "
              + ListChange.describe(former, uses)
              + " since revision "
              + at
              + ", and are not restored; an editor can do that with: holdfast application use "
              + scope.application()
              + " "
              + (former.isEmpty() ? "\"\"" : String.join(",", former))
              + prefixOption());
    }
  }

  private String prefixOption() {
    return scope.root().equals(Layer.DEFAULT_ROOT) ? "" : " --prefix '" + scope.root() + "'";
  }

  private RollbackResponse.Builder planUndo(boolean keepLater, boolean reveal) {
    SortedMap<Octets, StoredValue> earlier = new TreeMap<>(now);
    SortedMap<Octets, StoredValue> later = new TreeMap<>(now);
    for (String layer : undoableLayers()) {
      replace(earlier, layer, revision - 1);
      replace(later, layer, revision);
    }
    KeyUpdate back = KeyUpdate.replacing(now, earlier, layers);
    Map<Octets, Optional<StoredValue>> since = KeyUpdate.replacing(now, later, layers).changes();
    if (since.isEmpty()) {
      return response(back.steps(), back, earlier, reveal);
    }
    // The writes in "back" would reset whole layers to their state before the revision being
    // undone. That would undo later revisions too, so drop the writes to keys that only later
    // revisions changed.
    NavigableMap<Octets, Optional<StoredValue>> writes = new TreeMap<>(back.changes());
    writes
        .keySet()
        .removeIf(key -> since.containsKey(key) && isSame(since.get(key), writes.get(key)));
    List<Octets> changedLater =
        writes.keySet().stream()
            .filter(
                key ->
                    since.containsKey(key)
                        && !isSame(since.get(key), Optional.ofNullable(now.get(key))))
            .toList();
    if (keepLater && !changedLater.isEmpty()) {
      changedLater.forEach(writes::remove);
      reader.note("changed again later, and therefore not restored: " + named(changedLater));
    }
    SortedMap<Octets, StoredValue> target = new TreeMap<>(now);
    writes.forEach((key, value) -> target.compute(key, (same, former) -> value.orElse(null)));
    RollbackResponse.Builder response =
        response(writes.isEmpty() ? List.of() : List.of(writes), back, target, reveal)
            .clearConflicts()
            .setLayersChangedLater(true);
    changedLater.stream()
        .filter(writes::containsKey)
        .forEach(key -> response.addKeysChangedLater(ByteString.copyFrom(key.toByteArray())));
    return response;
  }

  static boolean isSame(Optional<StoredValue> one, Optional<StoredValue> other) {
    return one.isPresent() && other.isPresent()
        ? one.get().sameAs(other.get())
        : one.isEmpty() && other.isEmpty();
  }

  /**
   * Returns the layers changed by the revision that is to be undone. A shared layer that the caller
   * may not write is left out, and a note in the response says how someone else can restore it.
   */
  private List<String> undoableLayers() {
    List<String> undoable = new ArrayList<>();
    for (String layer : reader.layersReadBy(scope)) {
      if (reader.entriesOf(layer).stream().noneMatch(one -> one.firstRevision() == revision)) {
        if (reader.floor(layer) >= revision) {
          reader.note("the history of " + layer + " no longer has revision " + revision);
        }
      } else if (scope.keys().isOwn(layer) || reader.mayWriteSome(layer)) {
        undoable.add(layer);
      } else {
        reader.note(howToRestore(layer, revision - 1));
      }
    }
    return undoable;
  }

  private void replace(SortedMap<Octets, StoredValue> keys, String layer, long at) {
    Scope owner =
        new Scope(scope.root(), Reach.ownerOf(layer).application(), Reach.profileOf(layer));
    SortedMap<Octets, StoredValue> past =
        restored(reader.at(at, owner, new TreeSet<>(List.of(layer)), false), List.of(layer));
    KeyVersions.within(keys, layer).clear();
    keys.putAll(KeyVersions.within(past, layer));
  }

  private String howToRestore(String shared, long at) {
    return shared
        + " is shared by "
        + (Reach.ownerOf(shared).isShared() ? "all applications" : "those that use it")
        + "; someone who may write it can restore it with: holdfast config rollback "
        + Reach.ownerOf(shared).application()
        + " "
        + at
        + Reach.profileOf(shared).map(name -> " --profile " + name + " --layer-only").orElse("")
        + prefixOption();
  }

  private RollbackResponse.Builder plan(boolean layerOnly, boolean reveal) {
    SortedMap<Octets, StoredValue> target;
    if (scope.profile().isEmpty()) {
      target = restored(reader.layersOf(scope));
    } else if (layerOnly) {
      target = restored(new TreeSet<>(List.of(scope.layer())));
      noteChanges(scope, scope.keys().target());
    } else {
      target = forProfile(scope.profile().get(), restored(reader.layersOf(scope)));
    }
    reader.ownersOf(scope).stream()
        .skip(1)
        // Skip shared layers that the application did not yet use at that revision.
        .filter(shared -> reader.listsOf(scope.keys()).hasRead(shared.keys(), revision))
        .forEach(shared -> reader.layersOf(shared).forEach(layer -> noteChanges(shared, layer)));
    KeyUpdate update = KeyUpdate.replacing(own(now), own(target), layers);
    return response(update.steps(), update, target, reveal);
  }

  private RollbackResponse.Builder response(
      List<SortedMap<Octets, Optional<StoredValue>>> steps,
      KeyUpdate update,
      SortedMap<Octets, StoredValue> target,
      boolean reveal) {
    update.notes().forEach(reader::note);
    Plan plan = reader.plan(scope, now, target, reveal);
    plan.notes().forEach(reader::note);
    return RollbackResponse.newBuilder()
        .addAllSteps(steps.stream().map(this::step).toList())
        .setConflicts(update.describeConflicts())
        .setChanges(PlanMessages.application(HistoryReader.applicationOf(scope, plan)))
        .addAllNotes(reader.notes());
  }

  private SortedMap<Octets, StoredValue> own(SortedMap<Octets, StoredValue> keys) {
    SortedMap<Octets, StoredValue> own = new TreeMap<>(keys);
    own.keySet().removeIf(key -> !scope.keys().isOwn(key.toString()));
    return own;
  }

  private SortedMap<Octets, StoredValue> restored(SortedSet<String> restored) {
    return restored(reader.at(revision, scope, restored, scope.profile().isEmpty()), restored);
  }

  /**
   * Returns the keys that the store should have after a rollback: the current ones, with some
   * layers replaced by an earlier state. Keys with a lease are neither created nor removed.
   *
   * @param past the earlier keys of those layers
   * @param restored the prefixes of the layers to replace
   */
  private SortedMap<Octets, StoredValue> restored(KeyVersions past, Collection<String> restored) {
    SortedMap<Octets, StoredValue> target = new TreeMap<>(now);
    restored.forEach(layer -> KeyVersions.within(target, layer).clear());
    target.putAll(past.values());
    target.keySet().removeIf(key -> layers.prefixOf(key).isEmpty());
    List<Octets> spared =
        Stream.concat(
                target.keySet().stream().filter(key -> !now.containsKey(key) && past.isLeased(key)),
                now.keySet().stream()
                    .filter(key -> !target.containsKey(key) && present.isLeased(key)))
            .toList();
    spared.forEach(key -> target.compute(key, (same, former) -> now.get(key)));
    if (!spared.isEmpty()) {
      reader.note("keys with a lease are neither created nor deleted: " + named(spared));
    }
    return target;
  }

  /**
   * Returns the keys that the store should have after rolling back one profile. The profile's layer
   * gets its earlier state. So do the keys of the base layer that this profile needs for its
   * earlier properties. Throws if that would also change the properties of another profile.
   *
   * @param wanted the keys with both the profile's layer and the base layer in their earlier state
   */
  private SortedMap<Octets, StoredValue> forProfile(
      String profile, SortedMap<Octets, StoredValue> wanted) {
    SortedMap<Octets, StoredValue> target = new TreeMap<>(wanted);
    KeyVersions.within(target, scope.keys().target()).clear();
    target.putAll(KeyVersions.within(now, scope.keys().target()));
    Set<String> deciding =
        HistoryReader.changesIn(compared(target, wanted), profile).stream()
            .flatMap(change -> Stream.concat(change.before().stream(), change.after().stream()))
            .map(Plan.Value::key)
            .collect(Collectors.toSet());
    if (deciding.isEmpty()) {
      return target;
    }
    SortedSet<Octets> needed = changedKeys(scope.keys().target(), wanted);
    needed.removeIf(key -> !deciding.contains(key.toString()));
    SortedMap<Octets, StoredValue> layerOnly = new TreeMap<>(target);
    needed.forEach(key -> target.compute(key, (same, former) -> wanted.get(key)));
    boolean changesOthers =
        compared(layerOnly, target).profiles().stream()
            .anyMatch(one -> !one.profiles().contains(profile) && !one.changes().isEmpty());
    if (changesOthers || !HistoryReader.changesIn(compared(target, wanted), profile).isEmpty()) {
      throw HistoryReader.unavailable(
          ("restoring this profile would change others too, because of %s; roll back all profiles,"
                  + " or only the profile's own layer (--layer-only)")
              .formatted(
                  named(needed.isEmpty() ? changedKeys(scope.keys().target(), wanted) : needed)));
    }
    return target;
  }

  /**
   * Returns the properties that differ between two sets of keys. Throws if they are too large to
   * compare, because the result would otherwise look as if nothing had changed.
   */
  private Plan.Application compared(
      SortedMap<Octets, StoredValue> before, SortedMap<Octets, StoredValue> after) {
    Plan plan = reader.plan(scope, before, after, false);
    if (plan.oversized()) {
      throw EtcdError.TOO_LARGE_TO_PROCESS.asException();
    }
    return HistoryReader.applicationOf(scope, plan);
  }

  /** Returns the keys that restoring a layer would write. */
  private SortedSet<Octets> changedKeys(String layer, SortedMap<Octets, StoredValue> past) {
    return new TreeSet<>(
        KeyUpdate.mirroring(KeyVersions.within(now, layer), KeyVersions.within(past, layer), layers)
            .changes()
            .keySet());
  }

  private void noteChanges(Scope owner, String layer) {
    try {
      KeyVersions past = reader.at(revision, owner, new TreeSet<>(List.of(layer)), false);
      SortedSet<Octets> changed = changedKeys(layer, past.values());
      if (!changed.isEmpty()) {
        reader.note(
            "changed since revision " + revision + ", and not rolled back: " + named(changed));
        if (!owner.equals(scope)) {
          reader.note(howToRestore(layer, revision));
        }
      }
    } catch (StoreException refusal) {
      if (refusal.error() != EtcdError.HISTORY_UNAVAILABLE) {
        throw refusal;
      }
      reader.note(layer + " is not rolled back, and may have changed since revision " + revision);
    }
  }

  private static String named(Collection<Octets> keys) {
    return ShortList.of(
        Collections2.transform(keys, key -> Ascii.truncate(key.toString(), NAME_CHARS_MAX, "")),
        NAMED_MAX);
  }

  private RollbackStep step(Map<Octets, Optional<StoredValue>> writes) {
    RollbackStep.Builder step = RollbackStep.newBuilder();
    writes.forEach(
        (key, after) -> {
          KeyChange.Builder change =
              step.addChangesBuilder()
                  .setKey(ByteString.copyFrom(key.toByteArray()))
                  .setConditional(true)
                  .setModRevision(now.containsKey(key) ? now.get(key).modRevision() : 0);
          WorkMeter.hold(2L * (key.length() + after.map(held -> held.value().length()).orElse(0)));
          after.ifPresent(
              held ->
                  change
                      .getPutBuilder()
                      .setValue(ByteString.copyFrom(held.value().toByteArray()))
                      .setContentType(ByteString.copyFromUtf8(held.contentType().orElse(""))));
        });
    return step.build();
  }
}
