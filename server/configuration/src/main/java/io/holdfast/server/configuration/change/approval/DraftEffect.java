package io.holdfast.server.configuration.change.approval;

import com.google.common.collect.Sets;
import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.apply.Operation;
import io.holdfast.server.configuration.change.ApprovalRule;
import io.holdfast.server.configuration.change.Change;
import io.holdfast.server.configuration.change.approval.RecordedEffect.Digest;
import io.holdfast.server.configuration.check.EffectModel;
import io.holdfast.server.configuration.check.EffectModel.Difference;
import io.holdfast.server.configuration.check.EffectModel.State;
import io.holdfast.server.member.replica.StoreView;
import io.holdfast.server.mvcc.KeyRange;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The effect of a draft: the property values that it changes in the profiles under an approval
 * rule, at one revision of the store. It is used to detect that a draft no longer does what was
 * approved.
 *
 * <p>If the layers are too large to compute the property values, the revisions of their keys are
 * compared instead. Any write to those layers then counts as altering the effect.
 */
public final class DraftEffect {
  /**
   * A draft is checked against every combination of the other rollouts that the same instance can
   * be in. With more such rollouts than this, its property changes are assumed to differ from the
   * approved ones.
   */
  private static final int OVERLAYS_MAX = 4;

  /**
   * The changes that may affect an instance in addition to the stored keys.
   *
   * @param write a write that is about to be applied
   * @param overlays the changes of the other rollouts that an application's instances can be in
   */
  public record Interference(
      Optional<Operation> write, Function<ApplicationKeys, List<List<Change>>> overlays) {
    public static final Interference NONE = new Interference(Optional.empty(), place -> List.of());

    private boolean concerns(Collection<KeyRange> layers) {
      return write.isEmpty() || WrittenKeys.overlap(write.get(), layers);
    }
  }

  /**
   * Whether a draft still makes the property changes that were recorded for it.
   *
   * @param layers the key ranges that this result depends on
   */
  public record Verdict(boolean same, Set<KeyRange> layers) {}

  private final EffectModel model;
  private final StoreView view;
  private final Map<Octets, Optional<StoredValue>> changes;
  private final List<ProtectedProfiles> protectedProfiles;

  /** The change of a list of shared layers, if that is what the draft proposes. */
  private final Optional<Change> list;

  /**
   * Creates the effect of a draft.
   *
   * @param covering the approval rules that cover the draft's changes
   */
  public DraftEffect(
      EffectModel model,
      StoreView view,
      ApplicationKeys target,
      List<Change> changes,
      List<ApprovalRule> covering,
      ApprovalRules all) {
    this.model = model;
    this.view = view;
    this.list = changes.stream().findFirst().filter(one -> one.newList().isPresent());
    this.changes = asLatest(list.isPresent() ? List.of() : changes);
    this.protectedProfiles =
        list.map(change -> ProtectedProfiles.ofList(change, covering))
            .orElseGet(
                () ->
                    ProtectedProfiles.of(
                        target, changes, covering, all, root -> model.applications(view, root)));
  }

  /**
   * Converts a draft's changes to writes with the highest possible revision. If two documents set
   * the same property, the one written later wins, and a draft will be written after all stored
   * keys.
   */
  private static Map<Octets, Optional<StoredValue>> asLatest(List<Change> changes) {
    Map<Octets, Optional<StoredValue>> writes = Change.asWrites(changes);
    writes.replaceAll((key, value) -> value.map(one -> one.at(Long.MAX_VALUE)));
    return writes;
  }

  /**
   * Returns digests of the property changes that the draft makes to the stored keys, to be stored
   * and later passed to {@link #compare}.
   */
  public RecordedEffect record() {
    return model
        .withinLimits(
            () -> {
              List<Digest> digests = new ArrayList<>();
              protectedProfiles.forEach(one -> digests.addAll(WorkMeter.part(() -> digests(one))));
              return RecordedEffect.of(view.revision(), digests);
            })
        .orElseGet(() -> RecordedEffect.ofLayers(view.revision(), digestOfLayers()));
  }

  private List<Digest> digests(ProtectedProfiles one) {
    ProfileReading reading = read(one, Set.of(), Optional.empty());
    return reading.lists().stream()
        .sorted(Comparator.comparing(List::toString))
        .map(list -> new Digest(one.place().target(), list, digest(reading.states().get(0), list)))
        .toList();
  }

  /**
   * Checks whether the draft still makes the recorded property changes, also when combined with a
   * pending write or any subset of the other rollouts in {@code interference}.
   *
   * @param past the store at the revision at which the changes were recorded
   */
  public Verdict compare(RecordedEffect recorded, StoreView past, Interference interference) {
    Set<KeyRange> layers = new HashSet<>();
    if (recorded.layers().isEmpty()) {
      Map<String, Map<List<String>, String>> digests =
          recorded.digests().stream()
              .collect(
                  Collectors.groupingBy(
                      Digest::target, Collectors.toMap(Digest::profiles, Digest::value)));
      Optional<Boolean> same =
          model.withinLimits(
              () ->
                  protectedProfiles.stream()
                      .allMatch(
                          one -> {
                            Map<List<String>, String> own =
                                digests.getOrDefault(one.place().target(), Map.of());
                            return WorkMeter.part(
                                () -> isSame(one, own, past, interference, layers));
                          }));
      if (same.isPresent()) {
        return new Verdict(same.get(), layers);
      }
    }
    return compareLayers(recorded, past, interference);
  }

  private boolean isSame(
      ProtectedProfiles one,
      Map<List<String>, String> recorded,
      StoreView past,
      Interference interference,
      Set<KeyRange> layers) {
    ApplicationKeys place = one.place();
    if (!interference.concerns(place.prefixes().stream().map(KeyRange::prefix).toList())) {
      return true;
    }
    ProfileReading reading = read(one, recorded.keySet(), interference.write());
    if (!interference.concerns(reading.layers())) {
      return true;
    }
    layers.addAll(reading.layers());
    List<List<Change>> overlays = interference.overlays().apply(place);
    Map<List<String>, String> former = new HashMap<>(recorded);
    if (!former.keySet().containsAll(reading.lists())) {
      State then = model.read(past, place, reading.layers(), Optional.empty()).get(0);
      reading.lists().forEach(list -> former.computeIfAbsent(list, absent -> digest(then, list)));
    }
    for (List<String> list : reading.lists()) {
      Set<List<Change>> reaching = reaching(overlays, place, list);
      if (reaching.size() > OVERLAYS_MAX) {
        return false;
      }
      for (State state : reading.states()) {
        for (Set<List<Change>> some : Sets.powerSet(reaching)) {
          String digest = WorkMeter.part(() -> digest(overlaid(state, some), list));
          // An application or profile that appeared after the approval has no recorded digest. That
          // is acceptable only if the draft changes no property there.
          if (!digest.equals(former.get(list))
              && (recorded.containsKey(list) || !digest.isEmpty())) {
            return false;
          }
        }
      }
    }
    return true;
  }

  private static Set<List<Change>> reaching(
      List<List<Change>> overlays, ApplicationKeys place, List<String> profiles) {
    List<String> layers = place.layers(profiles);
    return overlays.stream()
        .filter(
            overlay ->
                overlay.stream()
                    .flatMap(change -> place.layerOf(change.key().toString()).stream())
                    .anyMatch(layers::contains))
        .collect(Collectors.toSet());
  }

  private static State overlaid(State stored, Set<List<Change>> overlays) {
    return overlays.isEmpty()
        ? stored
        : stored.with(asLatest(overlays.stream().flatMap(List::stream).toList()));
  }

  private String digest(State state, List<String> profiles) {
    return difference(state, profiles).digest();
  }

  private Difference difference(State state, List<String> profiles) {
    return WorkMeter.part(
        () ->
            model.difference(
                list.flatMap(Change::formerList).map(state::readBy).orElse(state),
                list.flatMap(Change::newList)
                    .map(state::readBy)
                    .orElseGet(() -> state.with(changes)),
                profiles));
  }

  /** Returns the changed properties whose new value depends on a key with a lease. */
  public Set<String> expiring() {
    return model
        .<Set<String>>withinLimits(
            () -> {
              Set<String> names = new TreeSet<>();
              protectedProfiles.forEach(one -> names.addAll(WorkMeter.part(() -> expiring(one))));
              return names;
            })
        .orElse(Set.of());
  }

  private List<String> expiring(ProtectedProfiles one) {
    ProfileReading reading = read(one, Set.of(), Optional.empty());
    State stored = reading.states().get(0);
    return reading.lists().stream()
        .filter(list -> !stored.leased().isEmpty())
        .flatMap(list -> difference(stored, list).expiring().stream())
        .toList();
  }

  private ProfileReading read(
      ProtectedProfiles one, Set<List<String>> known, Optional<Operation> write) {
    return ProfileReading.of(model, view, one, known, write, changes);
  }

  private Verdict compareLayers(RecordedEffect recorded, StoreView past, Interference other) {
    Set<KeyRange> layers = ownLayers();
    if (!other.concerns(layers)) {
      return new Verdict(true, Set.of());
    }
    String former = recorded.layers().isEmpty() ? digestOfLayers(past) : recorded.layers();
    return new Verdict(
        other.write().isEmpty()
            && protectedProfiles.stream()
                .allMatch(one -> other.overlays().apply(one.place()).isEmpty())
            && former.equals(digestOfLayers()),
        layers);
  }

  private Set<KeyRange> ownLayers() {
    return protectedProfiles.stream()
        .flatMap(one -> one.layersOf(one.ownLists().stream()).stream())
        .collect(Collectors.toSet());
  }

  private String digestOfLayers() {
    return digestOfLayers(view);
  }

  private String digestOfLayers(StoreView store) {
    Hasher hasher = Hashing.sha256().newHasher();
    ownLayers().stream()
        .sorted(Comparator.comparing(range -> Octets.of(range.start())))
        .forEach(
            layer ->
                store.forEach(
                    layer,
                    false,
                    pair ->
                        hasher
                            .putInt(pair.key().length)
                            .putBytes(pair.key())
                            .putLong(pair.modRevision())));
    return hasher.hash().toString();
  }
}
