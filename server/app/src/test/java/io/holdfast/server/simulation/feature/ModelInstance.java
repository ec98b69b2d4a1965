package io.holdfast.server.simulation.feature;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.rollout.Assignment;
import io.holdfast.formats.rollout.ReportKey;
import io.holdfast.formats.rollout.RestartRequest;
import io.holdfast.formats.rollout.SharedLayerList;
import io.holdfast.server.apply.Command;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.configuration.change.Joining;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.KeyValue;
import io.holdfast.server.mvcc.RangeQuery;
import io.holdfast.server.mvcc.RangeResult;
import io.holdfast.server.service.Requester;
import io.holdfast.server.service.Response;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * An instance that reads the property "startup" once, and may override "live". It exits on request.
 */
final class ModelInstance {
  static final ApplicationKeys SHOP = ApplicationKeys.of("config/shop/");
  private static final String LIST = SharedLayerList.keyOf(SHOP);

  /** The store's keys at one revision. */
  record Listing(long revision, Map<String, KeyValue> keys) {}

  final boolean overrides;
  boolean frozen;
  private final Rules rules;
  private long lease;
  private long startRevision;
  private long revision;
  private Map<String, String> stored = Map.of();
  private final Map<String, String> values = new TreeMap<>();
  private final Set<String> tried = new TreeSet<>();
  private final Set<String> startedWith = new TreeSet<>();
  private Map<String, String> inputs = Map.of();
  private String startup;
  private String reported = "";

  ModelInstance(Rules rules, long number, boolean overrides) {
    this.rules = rules;
    this.overrides = overrides;
    start(number);
  }

  String id() {
    return Long.toHexString(lease);
  }

  static String keyOf(String property) {
    return property.equals("list") ? LIST : SHOP.target() + property;
  }

  List<String> uses() {
    return SharedLayerList.parse(stored.getOrDefault(LIST, ""));
  }

  /** Returns the drafts whose values it has from a stage, or had when it started. */
  Set<String> drafts() {
    return Sets.union(tried, startedWith);
  }

  private void start(long newLease) {
    lease = newLease;
    startup = null;
    startedWith.clear();
    rules.insist(member -> member.leases().as(Caller.CLUSTER).grant(newLease, 1_000_000));
    stored = texts(read(), "");
    Joining joining =
        new Joining(
            "shop",
            id(),
            "pod-" + id(),
            List.of(),
            SHOP.using(uses()).layers(List.of()),
            List.of(),
            lease);
    rules.insist(
        member -> ChangeSimulation.rollouts(member).join(Requester.of(Caller.CLUSTER), joining));
    follow();
  }

  void restart() {
    rules.insist(member -> member.leases().as(Caller.CLUSTER).revoke(lease));
    start(lease + 16);
  }

  Listing read() {
    Response<RangeResult> all =
        rules.insist(
            member ->
                member
                    .keyValues()
                    .as(Caller.CLUSTER)
                    .range(RangeQuery.builder(KeyRange.all()).build(), false));
    return new Listing(
        all.header().revision(),
        Maps.uniqueIndex(all.body().keyValues(), one -> Key.of(one.key()).toString()));
  }

  private Map<String, String> texts(Listing listing, String own) {
    return Map.copyOf(
        Maps.transformValues(
            Maps.filterKeys(
                listing.keys(),
                key ->
                    key.startsWith("config/")
                        || key.equals(LIST)
                        || (!own.isEmpty() && key.startsWith(own))),
            one -> Key.of(one.value()).toString()));
  }

  boolean isCurrent() {
    return inputs.equals(texts(read(), Assignment.prefixOf("shop", id())));
  }

  /** Takes over the stored values and its assignments, and reports that. */
  void follow() {
    if (frozen) {
      return;
    }
    Listing listing = read();
    inputs = texts(listing, Assignment.prefixOf("shop", id()));
    stored = texts(listing, "");
    revision =
        listing.keys().entrySet().stream()
            .filter(one -> stored.containsKey(one.getKey()))
            .mapToLong(one -> one.getValue().modRevision())
            .max()
            .orElseThrow();
    values.clear();
    values.putAll(stored);
    tried.clear();
    List<String> trials = new ArrayList<>();
    String answer = "";
    for (Map.Entry<String, String> one : new TreeMap<>(inputs).entrySet()) {
      Assignment.parse(one.getKey(), one.getValue())
          .ifPresent(assignment -> trials.add(tryOut(assignment)));
      Optional<RestartRequest> request = RestartRequest.parse(one.getKey(), one.getValue());
      if (request.filter(RestartRequest::isExit).isPresent()) {
        restart();
        return;
      } else if (request.isPresent()) {
        answer =
            "'run':'%s','check':%d,'ready':true,'consent':'%s'"
                .formatted(request.get().run(), request.get().check(), id());
      }
    }
    if (startup == null) {
      startup = values.get(keyOf("startup"));
      startRevision = listing.revision();
      startedWith.addAll(tried);
    }
    report(trials, answer);
  }

  private String tryOut(Assignment assignment) {
    tried.add(assignment.draft());
    rules
        .insist(
            member ->
                ChangeSimulation.rollouts(member).overlay(Caller.CLUSTER, assignment.draft(), 0))
        .body()
        .changes()
        .forEach(
            change ->
                values.put(
                    change.key().toString(), change.after().orElseThrow().bytes().toString()));
    return "{'run':'%s','check':%d,'ready':true}".formatted(assignment.run(), assignment.check());
  }

  private void report(List<String> trials, String answer) {
    String report =
        ("{'format':1,'id':'%1$s','instance':'pod-%1$s','revision':%2$d,'startRevision':%3$d,'prefixes':['%4$s'],%5$s"
                + "'states':{'others':'applied','listed':[%6$s]},'restart':{%7$s},'rollouts':[%8$s]}")
            .formatted(
                id(),
                revision,
                startRevision,
                String.join("','", SHOP.using(uses()).layers(List.of())),
                startup.equals(values.get(keyOf("startup")))
                    ? ""
                    : "'restartRequired':['startup'],",
                overrides ? "{'state':'overridden','names':['live']}" : "",
                answer,
                String.join(",", trials))
            .replace('\'', '"');
    if (!report.equals(reported)) {
      Command.Put put =
          new Command.Put(
              Key.of(ReportKey.prefixOf("shop") + id()),
              Key.of(report).bytes(),
              lease,
              false,
              false,
              false);
      rules.insist(member -> member.keyValues().as(Caller.CLUSTER).put(put));
      reported = report;
    }
  }

  /** Returns the properties for which it does not run the value of these keys. */
  List<String> differsFrom(Map<String, KeyValue> keys) {
    Map<String, String> running = new HashMap<>(values);
    running.put(keyOf("startup"), startup);
    running.computeIfPresent(keyOf("live"), (key, value) -> overrides ? "its own" : value);
    return Stream.of("live", "startup", "list")
        .filter(
            name ->
                keys.containsKey(keyOf(name))
                    && !Key.of(keys.get(keyOf(name)).value())
                        .toString()
                        .equals(running.getOrDefault(keyOf(name), "")))
        .toList();
  }

  @Override
  public String toString() {
    return (frozen ? "the frozen " : "")
        + reported
        + " of "
        + drafts()
        + " with "
        + startup
        + " and "
        + values;
  }
}
