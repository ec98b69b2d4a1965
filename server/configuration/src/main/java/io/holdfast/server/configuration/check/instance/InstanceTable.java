package io.holdfast.server.configuration.check.instance;

import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.rollout.Evidence;
import io.holdfast.formats.rollout.ReportKey;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.configuration.check.FullCheck;
import io.holdfast.server.configuration.check.Viewer;
import io.holdfast.server.configuration.check.application.PropertyTable;
import io.holdfast.server.configuration.model.NamedLayers;
import io.holdfast.server.member.replica.StoreView;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The instances whose reports one caller may read, and the state of each property on them.
 *
 * @param permitted whether the caller may read any report
 * @param invalid the number of keys that are not reports
 * @param sets the distinct sets of instances that {@code states} refer to, as indexes into {@code
 *     instances}
 */
public record InstanceTable(
    boolean permitted,
    List<Instance> instances,
    int invalid,
    List<PropertyState> states,
    List<BitSet> sets) {
  private static final int OVERRIDDEN_MAX = 20;

  /** The factor for memory estimates: each item is also held as a gRPC message and as JSON. */
  private static final long COPIES = 3;

  private static final long ITEM_BYTES = 200;

  /** The states with which a running instance says, or is about to say, whether a value works. */
  private static final Set<String> SUPERSEDING =
      Set.of(Evidence.State.APPLIED.label(), Evidence.State.REJECTED.label(), "pending");

  /** One instance; {@code instances.proto} describes the fields. */
  public record Instance(
      String application,
      String id,
      String name,
      long revision,
      String since,
      List<String> layers,
      String state,
      List<Claims.Rejection> rejected,
      List<String> restartRequired,
      List<String> startFallback,
      List<String> overridden,
      boolean selected) {}

  /**
   * The state that a property has on a set of instances.
   *
   * @param set the index of that set of instances in {@link InstanceTable#sets}. The set is empty
   *     for a rejection that no running instance reports
   */
  public record PropertyState(String property, Claims.Verdict verdict, int set) {}

  /**
   * Builds the table from the status reports that running instances have written to the store.
   *
   * @param application the name of the application whose reports are read; empty for all
   * @param properties if present, the table also has the state of each of these properties, for the
   *     instances that read exactly the layers that the properties were resolved from
   */
  public static InstanceTable of(
      StoreView store,
      Viewer viewer,
      Optional<String> application,
      Optional<PropertyTable> properties) {
    Map<String, Rejections.Entry> earlier =
        properties
            .flatMap(
                table ->
                    application.map(name -> Rejections.read(store, name).shownIn(table, viewer)))
            .orElse(Map.of());
    return of(new Builder(store, viewer, properties, earlier), application, report -> true);
  }

  /**
   * Builds the table without earlier rejections, and without the reports that do not say which
   * revision their rejections refer to.
   */
  static InstanceTable ofReportsWithStates(
      FullCheck check, String application, Optional<PropertyTable> properties) {
    return of(
        new Builder(check.store(), check.viewer(), properties, Map.of()),
        Optional.of(application),
        report -> report.claims().hasStates() && report.plausible());
  }

  private static InstanceTable of(
      Builder builder, Optional<String> application, Predicate<Report> wanted) {
    StoreView store = builder.store;
    List<KeyRange> readable =
        builder.viewer.readableParts(
            KeyRange.prefix(application.map(ReportKey::prefixOf).orElse(ReportKey.PREFIX)));
    List<Key> keys = new ArrayList<>();
    for (KeyRange part : readable) {
      store.forEach(
          part,
          false,
          pair -> {
            WorkMeter.hold(ITEM_BYTES + pair.key().length);
            keys.add(Key.of(pair.key()));
          });
    }
    keys.forEach(key -> read(store, key).filter(wanted).ifPresent(builder::add));
    return builder.build(!readable.isEmpty(), keys.size());
  }

  /**
   * Reads one report. They are read one at a time, because those of a large fleet need not fit in
   * memory together.
   */
  private static Optional<Report> read(StoreView store, Key key) {
    return WorkMeter.part(
        () -> {
          List<Report> found = new ArrayList<>(1);
          store.forEach(KeyRange.single(key), true, pair -> Report.of(pair).ifPresent(found::add));
          return found.stream().findFirst();
        });
  }

  /**
   * The key of a group of instances that report the same property states, and so are evaluated
   * together.
   *
   * @param confirmed how up to date these instances are. Of the revisions at which the table's
   *     properties were last written, it is the newest that they have received; 0 if none is
   *     certain
   * @param lost whether properties may have been deleted since their reports
   * @param plausible false if their reports name a revision that the store had not reached
   */
  private record Cohort(Claims claims, long confirmed, boolean lost, boolean plausible) {}

  private static final class Builder {
    private final StoreView store;
    private final Viewer viewer;
    private final Optional<PropertyTable> table;
    private final Map<String, Rejections.Entry> earlier;
    private final NavigableSet<Long> revisions = new TreeSet<>(List.of(0L));
    private final Map<String, LayerChanges> changes = new HashMap<>();
    private final List<Instance> instances = new ArrayList<>();
    private final Map<ApplicationKeys, ApplicationKeys> recorded = new HashMap<>();
    private final Map<Cohort, BitSet> cohorts = new LinkedHashMap<>();

    Builder(
        StoreView store,
        Viewer viewer,
        Optional<PropertyTable> table,
        Map<String, Rejections.Entry> earlier) {
      this.earlier = earlier;
      this.store = store;
      this.viewer = viewer;
      this.table = table;
      rows().forEach(row -> row.source().ifPresent(one -> revisions.add(one.modRevision())));
    }

    private Stream<PropertyTable.Row> rows() {
      return table.stream().flatMap(one -> one.rows().stream());
    }

    private Stream<LayerChanges> readableLayers(Report report) {
      return report.layers().stream()
          .filter(this::mayRead)
          .map(layer -> changes.computeIfAbsent(layer, first -> new LayerChanges(store, layer)));
    }

    private boolean mayRead(String layer) {
      return layer.endsWith("/") && viewer.mayRead(KeyRange.prefix(layer));
    }

    void add(Report report) {
      Claims claims = report.claims();
      boolean selected = table.filter(one -> one.layers().equals(report.layers())).isPresent();
      if (selected) {
        boolean lost =
            readableLayers(report).anyMatch(one -> one.mayHaveLostPropertiesSince(report.seen()));
        long confirmed = lost ? 0 : revisions.floor(Math.max(0, report.seen()));
        cohorts
            .computeIfAbsent(
                new Cohort(claims, confirmed, lost, report.plausible()),
                first -> {
                  WorkMeter.hold(ITEM_BYTES + claims.listedBytes() + instances.size() / Byte.SIZE);
                  return new BitSet();
                })
            .set(instances.size());
      }

      Instance instance =
          new Instance(
              report.application(),
              report.id(),
              report.name(),
              report.revision(),
              report.since(),
              report.layers(),
              stateOf(report),
              claims.rejected(),
              claims.restartRequired(),
              report.startFallback(),
              claims.listed().values().stream()
                  .filter(one -> one.state() == Evidence.State.OVERRIDDEN)
                  .map(Evidence::property)
                  .sorted()
                  .limit(OVERRIDDEN_MAX)
                  .toList(),
              selected);
      WorkMeter.hold(COPIES * instance.toString().length());
      instances.add(instance);
    }

    /** Whether an instance reads other shared layers than the store lists for its application. */
    private boolean lacksList(Report report) {
      return ApplicationKeys.ofLayers(report.layers())
          .filter(
              read -> read.application().equals(report.application()) && viewer.readsAnyKey(read))
          .filter(
              read ->
                  !read.uses()
                      .equals(
                          recorded.computeIfAbsent(read, new NamedLayers(store)::resolve).uses()))
          .isPresent();
    }

    private String stateOf(Report report) {
      if (!report.startFallback().isEmpty()) {
        return "last-good-start";
      } else if (!report.claims().rejected().isEmpty()) {
        return "rejected";
      } else if (!report.claims().restartRequired().isEmpty()) {
        return "restart-required";
      } else if (lacksList(report)
          || readableLayers(report).anyMatch(one -> one.changedSince(report.revision()))) {
        return "behind";
      }
      return report.plausible() && report.layers().stream().allMatch(this::mayRead)
          ? "current"
          : "unknown";
    }

    InstanceTable build(boolean permitted, int keys) {
      Map<String, Optional<PropertyTable.Source>> sources = new TreeMap<>();
      // A deleted property is missing from the table of properties, but instances may use it until
      // they restart.
      cohorts.keySet().stream()
          .flatMap(one -> one.claims.restartRequired().stream())
          .forEach(name -> sources.put(name, Optional.empty()));
      rows().forEach(row -> sources.put(row.name(), row.source()));
      Map<BitSet, Integer> sets = new LinkedHashMap<>();
      List<PropertyState> states = new ArrayList<>();
      sources.forEach(
          (name, source) ->
              verdicts(name, source)
                  .forEach(
                      (verdict, set) -> {
                        WorkMeter.hold(
                            ITEM_BYTES + COPIES * (name.length() + verdict.detail().length()));
                        if (sets.putIfAbsent(set, sets.size()) == null) {
                          WorkMeter.hold(COPIES * Long.BYTES * set.cardinality());
                        }
                        states.add(new PropertyState(name, verdict, sets.get(set)));
                      }));
      return new InstanceTable(
          permitted, instances, keys - instances.size(), states, List.copyOf(sets.keySet()));
    }

    private Map<Claims.Verdict, BitSet> verdicts(
        String name, Optional<PropertyTable.Source> source) {
      boolean mayBeHidden = source.filter(this::hasUnreadableLayerAbove).isPresent();
      long revision = source.map(PropertyTable.Source::modRevision).orElse(0L);
      Map<Claims.Verdict, BitSet> verdicts = new LinkedHashMap<>();
      cohorts.forEach(
          (cohort, members) -> {
            WorkMeter.spend(ITEM_BYTES + members.length() / Long.SIZE);
            Claims.Delivery known =
                mayBeHidden || !cohort.plausible
                    ? Claims.Delivery.UNCERTAIN
                    : Claims.Delivery.RECEIVED;
            boolean pending = cohort.lost || revision > cohort.confirmed;
            cohort
                .claims
                .stateOf(name, source, pending ? Claims.Delivery.PENDING : known)
                .ifPresent(one -> verdicts.computeIfAbsent(one, first -> new BitSet()).or(members));
          });
      if (verdicts.keySet().stream().map(Claims.Verdict::state).noneMatch(SUPERSEDING::contains)) {
        Optional.ofNullable(earlier.get(name))
            .filter(one -> source.filter(one::isAbout).isPresent())
            .map(one -> new Claims.Verdict(Evidence.State.REJECTED.label(), one.detail()))
            .ifPresent(one -> verdicts.put(one, new BitSet()));
      }
      return verdicts;
    }

    private boolean hasUnreadableLayerAbove(PropertyTable.Source source) {
      PropertyTable shown = table.orElseThrow();
      return shown.layers().stream()
          .takeWhile(layer -> !layer.equals(source.layer()))
          .anyMatch(shown.unreadableLayers()::contains);
    }
  }
}
