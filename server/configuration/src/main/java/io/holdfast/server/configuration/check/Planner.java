package io.holdfast.server.configuration.check;

import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.layers.Application;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.Layer;
import io.holdfast.formats.layers.Reach;
import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.configuration.check.PlanService.Options;
import io.holdfast.server.configuration.check.application.Comparison;
import io.holdfast.server.configuration.check.rule.Finding;
import io.holdfast.server.configuration.model.ApplicationDirectory;
import io.holdfast.server.configuration.model.Plan;
import io.holdfast.server.configuration.model.RunningProfiles;
import io.holdfast.server.member.replica.StoreView;
import io.holdfast.server.mvcc.KeyRange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Computes one page of a plan: the effective properties that some writes would change, for each
 * application. It uses only the keys that the caller may read. Each object is used once.
 */
public final class Planner {
  private static final String INTERNAL = "holdfast/";
  private static final long APPLICATION_STEPS_MAX = 1_200_000_000;

  /**
   * The limits on the size of one page of a plan, and on the data read for it. Once either is
   * exceeded, the remaining applications go to the next page.
   */
  private static final long PAGE_BYTES = 2 << 20;

  private static final long PAGE_READ_BYTES = 32 << 20;
  private static final long WRITE_BYTES = 150;
  private static final int NOTES_MAX = 50;
  private static final int NOTE_CHARS_MAX = 600;

  private final StoreView store;
  private final FullCheck check;
  private final Viewer viewer;
  private final Options options;
  private final KnownApplications known;
  private final ApplicationDirectory directory;
  private final List<Plan.Application> applications = new ArrayList<>();
  private final Set<String> notes = new LinkedHashSet<>();
  private final Set<String> secretKeys = new HashSet<>();

  /** The written keys whose effect on properties has not been computed yet, by application. */
  private final Map<ApplicationKeys, Set<Octets>> unexamined = new HashMap<>();

  private long resultBytes;
  private long readBytes;
  private boolean oversized;
  private boolean schemaFree;
  private boolean past;

  public Planner(FullCheck check, Options options) {
    this.check = check;
    this.store = check.store();
    this.viewer = check.viewer();
    this.options = options;
    this.known = new KnownApplications(check);
    this.directory = check.directory();
  }

  static boolean isInternal(String key) {
    return key.startsWith(INTERNAL);
  }

  /**
   * Returns which effective properties some writes would change. Each map in {@code steps} is the
   * write of one revision, in which an empty value deletes its key.
   */
  public Plan ofChanges(List<Map<Octets, Optional<StoredValue>>> steps) {
    Map<ApplicationKeys, Map<Octets, Optional<StoredValue>>> writes = byOwner(steps);
    writes.forEach((owner, own) -> unexamined.put(owner, own.keySet()));
    schemaFree =
        steps.stream().allMatch(step -> step.keySet().stream().allMatch(this::isSchemaFree));
    List<ApplicationKeys> reached =
        List.copyOf(reachedBy(writes.keySet()).tailMap(options.after(), false).values());
    for (int index = 0; index < reached.size(); index++) {
      if (resultBytes > PAGE_BYTES || readBytes > PAGE_READ_BYTES) {
        return page(Optional.of(reached.get(index - 1).target()));
      }
      ApplicationKeys place = directory.resolve(reached.get(index));
      add(place, () -> applied(place, writes));
    }
    return page(Optional.empty());
  }

  /**
   * Returns the effective properties that differ between two states of one application.
   *
   * @param former the application, with the shared layers that it uses in the earlier state
   * @param place the application, with the shared layers that it uses in the later state
   * @param before its keys and values in the earlier state
   * @param after its keys and values in the later state
   */
  public Plan between(
      ApplicationKeys former,
      ApplicationKeys place,
      SortedMap<Octets, StoredValue> before,
      SortedMap<Octets, StoredValue> after) {
    past = true;
    add(
        place,
        () -> {
          for (Octets key : KeyState.differences(before, after)) {
            place.layerOf(key.toString()).ifPresent(layer -> admits(key, () -> layer));
          }
          if (!former.uses().equals(place.uses())) {
            return compareLists(former, place, one -> readable(one, after));
          }
          Application earlier = check.model(place, readable(place, before), true);
          Application next = earlier.withValues(readable(place, after));
          Set<Octets> changed = KeyState.differences(earlier.values(), next.values());
          return compare(earlier, next, changed);
        });
    return page(Optional.empty());
  }

  /** Returns the effective properties that change if an application uses other shared layers. */
  public Plan ofUses(ApplicationKeys before, ApplicationKeys after) {
    add(after, () -> compareLists(before, after, this::read));
    return page(Optional.empty());
  }

  /**
   * Describes the values that a list of shared layers changes for a Config Server client that asks
   * for those layers by name. Only keys that the caller may read are used.
   */
  public List<String> sharedOverrides(ApplicationKeys place) {
    List<String> lines = new ArrayList<>();
    Limit.attempt(
            APPLICATION_STEPS_MAX,
            () -> {
              Application stored = check.model(place, read(place), true);
              lines.addAll(SharedOverrides.find(stored.readAs(dialectOf(stored), true)));
            })
        .ifPresent(tooLarge -> lines.add("possibly; the layers were not compared: " + tooLarge));
    return lines;
  }

  private Dialect dialectOf(Application application) {
    ApplicationKeys place = application.place();
    return known
        .dialectOf(place, check.catalog(place.target()), options.dialect(), application.values())
        .effective()
        .orElse(Dialect.SMALLRYE);
  }

  private Plan.Application compareLists(
      ApplicationKeys before,
      ApplicationKeys after,
      Function<ApplicationKeys, SortedMap<Octets, StoredValue>> keys) {
    Stream.concat(before.named().stream(), after.named().stream())
        .filter(layer -> !viewer.mayRead(KeyRange.prefix(layer.target())))
        .forEach(
            layer ->
                note(
                    "the change of the list leaves out "
                        + layer.target()
                        + ", which you may not read"));
    Application former = check.model(before, keys.apply(before), true);
    Application next = check.model(after, keys.apply(after), true);
    return compare(former, next, next.keysOfOtherUses(former));
  }

  private SortedMap<Octets, StoredValue> read(ApplicationKeys place) {
    return KeyState.read(
            viewer.restrict(store), place.prefixes().stream().map(KeyRange::prefix).toList())
        .values();
  }

  private SortedMap<Octets, StoredValue> readable(
      ApplicationKeys place, SortedMap<Octets, StoredValue> all) {
    WorkMeter.hold(WRITE_BYTES * all.size());
    SortedMap<Octets, StoredValue> values = new TreeMap<>(all);
    values.keySet().removeIf(key -> place.layerOf(key.toString()).isEmpty() || !mayRead(key));
    return values;
  }

  private boolean isSchemaFree(Octets key) {
    KeyRange range = KeyRange.single(key.toByteArray());
    return viewer.mayRead(range) && !check.cache().index().concerns(range);
  }

  private boolean mayRead(Octets key) {
    return viewer.mayRead(KeyRange.single(key.toByteArray()));
  }

  /**
   * Whether the caller may read a changed key. If not, adds a note to the plan that changes in the
   * key's layer are left out. {@code layer} supplies the layer's prefix for that note.
   */
  private boolean admits(Octets key, Supplier<String> layer) {
    boolean readable = mayRead(key);
    if (!readable) {
      note("changes to keys in " + layer.get() + " that you may not read are left out");
    }
    return readable;
  }

  private Plan page(Optional<String> next) {
    Set<String> open =
        unexamined.values().stream()
            .flatMap(Set::stream)
            .map(Octets::toString)
            .collect(Collectors.toSet());
    return new Plan(
        List.copyOf(applications),
        List.copyOf(notes),
        next,
        oversized,
        schemaFree,
        new Plan.SecretKeys(secretKeys, open));
  }

  private void note(String text) {
    if (notes.size() < NOTES_MAX) {
      notes.add(Finding.shortened(text, NOTE_CHARS_MAX));
    } else if (!notes.contains(text)) {
      notes.add("more than these 50 things were left out; plan fewer applications at a time");
    }
  }

  /**
   * Returns the last write of each key, with the revision that it would get, grouped by
   * application.
   */
  private Map<ApplicationKeys, Map<Octets, Optional<StoredValue>>> byOwner(
      List<Map<Octets, Optional<StoredValue>>> steps) {
    Map<ApplicationKeys, Map<Octets, Optional<StoredValue>>> writes = new HashMap<>();
    for (int step = 0; step < steps.size(); step++) {
      long revision = store.revision() + step + 1;
      for (Map.Entry<Octets, Optional<StoredValue>> write : steps.get(step).entrySet()) {
        Optional<Layer> layer = layerOf(write.getKey());
        if (layer.isPresent() && admits(write.getKey(), layer.get()::prefix)) {
          WorkMeter.hold(WRITE_BYTES);
          writes
              .computeIfAbsent(layer.get().owner(), first -> new LinkedHashMap<>())
              .put(write.getKey(), write.getValue().map(one -> one.at(revision)));
        }
      }
    }
    return writes;
  }

  /** Returns a key's layer, or empty if it belongs to no application. */
  public Optional<Layer> layerOf(Octets key) {
    return layerOf(check.cache().index(), options.prefix(), key);
  }

  static Optional<Layer> layerOf(SchemaIndex index, Optional<String> prefix, Octets key) {
    String name = key.toString();
    return isInternal(name)
        ? Optional.empty()
        : prefix
            .flatMap(root -> Layer.of(name, root))
            .or(() -> index.rootOf(key.toByteArray()).flatMap(root -> Layer.of(name, root)))
            .or(() -> Layer.of(name));
  }

  /**
   * Returns the applications that read the layers of {@code owners}, by their prefixes. Each owner
   * is an application or a shared layer.
   */
  private NavigableMap<String, ApplicationKeys> reachedBy(Set<ApplicationKeys> owners) {
    Reach reach = Reach.of(owners.stream().map(ApplicationKeys::target).toList());
    Set<String> wanted = options.applications();
    List<ApplicationKeys> all =
        new ArrayList<>(wanted.isEmpty() ? directory.reachedBy(reach) : owners);
    if (owners.isEmpty()) {
      String root = options.prefix().orElse(Layer.DEFAULT_ROOT);
      wanted.forEach(name -> all.add(new ApplicationKeys(root, name)));
    }
    for (ApplicationKeys owner : owners) {
      if (owner.isShared()) {
        // An application that the request names need not exist yet.
        wanted.forEach(name -> all.add(new ApplicationKeys(owner.root(), name)));
        if (wanted.isEmpty() && !viewer.mayRead(KeyRange.prefix(owner.root()))) {
          note("the shared layer may reach further applications, which you may not read");
        }
      } else {
        ApplicationDirectory.Users users = directory.users(owner);
        all.addAll(users.known());
        if (wanted.isEmpty()) {
          noteOtherReaders(owner, users.others());
        }
      }
    }
    NavigableMap<String, ApplicationKeys> reached = new TreeMap<>();
    for (ApplicationKeys place : all) {
      String name = place.application();
      if ((wanted.isEmpty() || wanted.contains(name)) && !options.excluded().contains(name)) {
        reached.put(place.target(), place);
      }
    }
    return reached;
  }

  private void noteOtherReaders(ApplicationKeys layer, int users) {
    if (users > 0) {
      note(
          layer.target()
              + " is also used by "
              + (users == 1 ? "1 application" : users + " applications")
              + " that you may not read");
    }
  }

  /**
   * Adds an application's plan. One that exceeds a limit becomes a note, so that the others still
   * get a plan.
   */
  private void add(ApplicationKeys place, Supplier<Plan.Application> work) {
    List<Plan.Application> done = new ArrayList<>(1);
    long held = WorkMeter.heldBytes();
    Limit.attempt(
            APPLICATION_STEPS_MAX,
            () -> {
              done.add(work.get());
              readBytes += (WorkMeter.heldBytes() - held) * done.get(0).profiles().size();
            })
        .ifPresent(
            tooLarge -> {
              note(place.target() + " is left out: " + tooLarge);
              readBytes += PAGE_READ_BYTES + 1;
              oversized = true;
            });
    for (Plan.Application one : done) {
      long bytes = 0;
      for (Plan.Profile profile : one.profiles()) {
        for (Plan.Change change : profile.changes()) {
          bytes += Comparison.heapBytes(change);
        }
      }
      if (bytes > 0 || !one.problems().isEmpty() || one.suggestion().isPresent()) {
        bytes += WRITE_BYTES * (one.profiles().size() + one.problems().size());
        WorkMeter.hold(bytes);
        resultBytes += bytes;
        applications.add(one);
      }
    }
  }

  private Plan.Application applied(
      ApplicationKeys place, Map<ApplicationKeys, Map<Octets, Optional<StoredValue>>> writes) {
    SortedMap<Octets, StoredValue> before = read(place);
    Map<Octets, Optional<StoredValue>> changes = new HashMap<>();
    place.owners().forEach(owner -> changes.putAll(writes.getOrDefault(owner, Map.of())));
    Application stored = check.model(place, before, true);
    Application written = stored.with(changes);
    Plan.Application plan =
        compare(stored, written, KeyState.differences(before, written.values()));

    boolean unused =
        viewer.mayRead(KeyRange.prefix(place.target()))
            && before.keySet().stream().noneMatch(key -> place.isOwn(key.toString()));
    return new Plan.Application(
        plan.prefix(),
        plan.application(),
        unused ? directory.nearest(place) : Optional.empty(),
        plan.profiles(),
        plan.problems());
  }

  private Plan.Application compare(Application before, Application after, Set<Octets> changed) {
    ApplicationKeys place = after.place();
    Catalog catalog = check.catalog(place.target());
    Set<List<String>> profiles = new LinkedHashSet<>(options.profiles());
    if (viewer.mayRead(KeyRange.prefix(place.target()))) {
      catalog.versions().forEach(version -> profiles.addAll(version.profileLists()));
    }
    RunningProfiles running = directory.reports().running(place);
    profiles.addAll(running.lists());

    Dialect dialect = dialectOf(after);
    Comparison comparison =
        new Comparison(
            before.readAs(dialect, true),
            after.readAs(dialect, true),
            changed,
            check.application(catalog, place)::declarationsUnder,
            running,
            !past);
    Plan.Application plan = comparison.run(profiles, options.reveal(), this::note);
    comparison.secretKeys().forEach(secretKeys::add);
    place.owners().forEach(unexamined::remove);
    noteUnread(place, comparison.affectedLayers(), changed);
    return plan;
  }

  /**
   * Adds notes to the plan that say which layers were ignored because the caller may not read them.
   * The notes are derived from the caller's permissions, not from the stored keys, so they do not
   * reveal which layers exist.
   */
  private void noteUnread(ApplicationKeys place, Set<String> layers, Set<Octets> changed) {
    for (String layer : layers) {
      if (!viewer.mayRead(KeyRange.prefix(layer))) {
        note("values in " + layer + " that you may not read are not taken into account");
      }
    }
    boolean reachesOthers =
        changed.stream()
            .map(Octets::toString)
            .anyMatch(key -> key.startsWith(place.ownerOf(key).target()));
    if (reachesOthers
        && !place.prefixes().stream().map(KeyRange::prefix).allMatch(viewer::mayRead)) {
      note("the changes may also reach profiles of " + place.target() + " that you may not read");
    }
  }
}
