package io.holdfast.server.history;

import com.google.protobuf.ByteString;
import io.holdfast.api.holdfastpb.KeyChange;
import io.holdfast.api.holdfastpb.RollbackResponse;
import io.holdfast.api.holdfastpb.RollbackStep;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.layers.KeyUpdate;
import io.holdfast.formats.layers.Layers;
import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.grpc.PlanMessages;
import io.holdfast.server.service.Plan;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Computes the writes that give an application or a profile the properties of a revision. */
final class Restoration {
  private static final int NAMED_MAX = 5;
  private static final int NAME_CHARS_MAX = 200;

  private final HistoryReader reader;
  private final Scope scope;
  private final long revision;
  private final Layers layers;

  /** The readable keys of all the application's layers and of the shared ones. */
  private final KeyVersions present;

  private final SortedMap<Octets, StoredValue> now;

  Restoration(HistoryReader reader, Scope scope, long revision) {
    this.reader = reader;
    this.scope = scope;
    this.revision = revision;
    this.layers = Layers.under(scope.root());
    reader.checkReadable(scope.keys().target());
    reader.checkReadable(scope.profile().isEmpty() ? scope.keys().profilesPrefix() : scope.layer());
    if (revision > reader.store().revision()) {
      throw EtcdError.FUTURE_REVISION.asException();
    }
    NavigableSet<String> read = new TreeSet<>(reader.layersOf(scope.allProfiles()));
    scope.allProfiles().shared().map(reader::layersOf).ifPresent(read::addAll);
    this.present = new KeyVersions(reader.store(), read);
    this.now = present.values();
  }

  RollbackResponse.Builder plan(boolean layerOnly, boolean reveal) {
    SortedMap<Octets, StoredValue> target;
    if (scope.profile().isEmpty()) {
      target = restored(reader.layersOf(scope));
    } else if (layerOnly) {
      target = restored(new TreeSet<>(List.of(scope.layer())));
      noteChanges(scope, scope.keys().target());
    } else {
      target = forProfile(scope.profile().get(), restored(reader.layersOf(scope)));
    }
    scope
        .shared()
        .ifPresent(shared -> reader.layersOf(shared).forEach(layer -> noteChanges(shared, layer)));
    KeyUpdate update = KeyUpdate.replacing(own(now), own(target), layers);
    update.notes().forEach(reader::note);
    Plan plan = reader.plan(scope, now, target, reveal);
    plan.notes().forEach(reader::note);
    return RollbackResponse.newBuilder()
        .addAllSteps(update.steps().stream().map(this::step).toList())
        .setConflicts(update.describeConflicts())
        .setChanges(PlanMessages.application(HistoryReader.applicationOf(scope, plan)))
        .addAllNotes(reader.notes());
  }

  private SortedMap<Octets, StoredValue> own(SortedMap<Octets, StoredValue> keys) {
    SortedMap<Octets, StoredValue> own = new TreeMap<>(keys);
    own.keySet().removeIf(key -> !scope.keys().isOwn(key.toString()));
    return own;
  }

  /** The present keys with some layers as they were. Leased keys are neither made nor removed. */
  private SortedMap<Octets, StoredValue> restored(SortedSet<String> restored) {
    KeyVersions past = reader.at(revision, scope, restored, scope.profile().isEmpty());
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
   * Restores the profile's layer, and those keys of the layer without a profile that only it reads.
   *
   * @param wanted both layers as they were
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

  /** A plan that has left the application out would look like one without changes. */
  private Plan.Application compared(
      SortedMap<Octets, StoredValue> before, SortedMap<Octets, StoredValue> after) {
    Plan plan = reader.plan(scope, before, after, false);
    if (plan.oversized()) {
      throw EtcdError.TOO_LARGE_TO_PROCESS.asException();
    }
    return HistoryReader.applicationOf(scope, plan);
  }

  /** The keys that restoring a layer would write. */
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
      }
    } catch (StoreException refusal) {
      if (refusal.error() != EtcdError.HISTORY_UNAVAILABLE) {
        throw refusal;
      }
      reader.note(layer + " is not rolled back, and may have changed since revision " + revision);
    }
  }

  private static String named(Collection<Octets> keys) {
    return keys.stream()
            .limit(NAMED_MAX)
            .map(Octets::toString)
            .map(key -> key.length() > NAME_CHARS_MAX ? key.substring(0, NAME_CHARS_MAX) : key)
            .collect(Collectors.joining(", "))
        + (keys.size() > NAMED_MAX ? " and " + (keys.size() - NAMED_MAX) + " more" : "");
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
