package io.holdfast.server.configuration.change;

import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.Reach;
import io.holdfast.formats.rollout.Assignment;
import io.holdfast.formats.rollout.ErrorRequest;
import io.holdfast.formats.rollout.RestartRequest;
import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.configuration.change.machine.Instance;
import io.holdfast.server.configuration.model.NamedLayers;
import io.holdfast.server.member.replica.StoreView;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.KeyValue;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads drafts, rollouts, reports and the keys that they concern, all at one revision. */
public record RolloutReader(StoreView view) {
  private static final long KEY_BYTES = 100;

  /**
   * A rollout with the modification revision of its key, which a transaction that updates it must
   * compare.
   */
  public record Stored(Rollout rollout, long modRevision) {}

  /**
   * The current state of a key.
   *
   * @param present its metadata, such as its modification revision and lease
   * @param value its value and content type; empty if the key does not exist
   */
  public record Held(Present present, Optional<Value> value) {}

  public long revision() {
    return view.revision();
  }

  public Optional<KeyValue> pair(Key key) {
    List<KeyValue> found = new ArrayList<>(1);
    view.forEach(KeyRange.single(key), true, found::add);
    return found.stream().findFirst();
  }

  public int count(KeyRange range) {
    int[] count = {0};
    view.forEach(range, false, pair -> count[0]++);
    return count[0];
  }

  public Optional<Stored> find(String name) {
    return pair(RolloutKeys.record(name)).flatMap(this::stored);
  }

  /** Returns a summary's record, or nothing if it does not exist at this revision. */
  public Stream<Stored> recordOf(Summary summary) {
    return find(summary.name()).stream();
  }

  public Stream<Rollout> rolloutOf(Summary summary) {
    return recordOf(summary).map(Stored::rollout);
  }

  private Optional<Stored> stored(KeyValue pair) {
    return RolloutJson.rollout(pair, view.restoredRevision())
        .map(rollout -> new Stored(rollout, pair.modRevision()));
  }

  /** Returns the keys of a range, without their values. */
  public List<KeyValue> keys(KeyRange range) {
    List<KeyValue> keys = new ArrayList<>();
    view.forEach(
        range,
        false,
        pair -> {
          WorkMeter.hold(KEY_BYTES);
          keys.add(pair);
        });
    return keys;
  }

  public Stream<Key> names(KeyRange range) {
    return keys(range).stream().map(pair -> Key.of(pair.key()));
  }

  /** Returns a key's modification revision, or 0 if it does not exist. */
  public long modRevision(Key key) {
    return keys(KeyRange.single(key)).stream().mapToLong(KeyValue::modRevision).sum();
  }

  /** Returns the earliest creation revision in a range, or 0 if it has no keys. */
  public long creationOf(KeyRange range) {
    return keys(range).stream().mapToLong(KeyValue::createRevision).min().orElse(0);
  }

  public long creationOf(Draft draft) {
    return creationOf(RolloutKeys.parts(draft.id()));
  }

  /** Returns the revision that wrote a draft's changes, or 0 if none has. */
  public long publicationOf(String draftId) {
    return creationOf(KeyRange.single(RolloutKeys.completed(draftId)));
  }

  /**
   * Returns a key's content type, which has no bytes if there is none. Returns empty if the key
   * does not exist.
   */
  public Optional<Octets> typeOf(Key key) {
    long modRevision = modRevision(key);
    return modRevision == 0
        ? Optional.empty()
        : Optional.of(Octets.of(currentType(pair(Present.typeKey(key)), modRevision)));
  }

  /**
   * Returns a value's content type, which is stored in the separate key {@code type}. The type is
   * valid only if it was written in the same revision as the value; otherwise the result is an
   * empty array.
   */
  private static byte[] currentType(Optional<KeyValue> type, long modRevision) {
    return type.filter(one -> one.modRevision() == modRevision)
        .map(KeyValue::value)
        .orElseGet(() -> new byte[0]);
  }

  /**
   * Returns the sorted prefixes, such as {@code config/shop/}, that have a rollout in progress
   * according to the {@link RolloutKeys#ACTIVE} keys in the given ranges.
   */
  public List<String> activeTargets(Collection<KeyRange> ranges) {
    return ranges.stream()
        .flatMap(range -> keys(range).stream())
        .map(pair -> text(pair.key()).substring(RolloutKeys.ACTIVE.length()))
        .distinct()
        .sorted()
        .toList();
  }

  public List<ApprovalRule> rules() {
    return rules(KeyRange.prefix(RolloutKeys.APPROVAL));
  }

  /** Returns the rules that are stored in a part of {@link RolloutKeys#APPROVAL}. */
  public List<ApprovalRule> rules(KeyRange keys) {
    List<ApprovalRule> rules = new ArrayList<>();
    view.forEach(
        keys,
        true,
        pair -> {
          String prefix = text(pair.key()).substring(RolloutKeys.APPROVAL.length());
          if (prefix.endsWith("/")) {
            rules.add(ApprovalRule.read(this, prefix, text(pair.value())));
          }
        });
    return List.copyOf(rules);
  }

  public List<Change> changes(Draft draft) {
    List<Change> changes = new ArrayList<>();
    for (int part = 0; part < draft.parts(); part++) {
      changes.addAll(part(draft.id(), part));
    }
    return changes;
  }

  public List<Change> part(String draftId, int number) {
    return ChangeCodec.decode(
        pair(RolloutKeys.part(draftId, number)).orElseThrow(ChangeCodec::unreadable).value());
  }

  /**
   * Returns the changes of an upload, which is a set of changes that a user has sent in several
   * requests because of its size. {@code parts} is the number of those requests. Throws
   * INVALID_ROLLOUT if the data of one is missing or has expired.
   */
  public List<Change> upload(String user, long uploadId, int parts) {
    List<Change> changes = new ArrayList<>();
    long bytes = 0;
    for (int number = 0; number < parts && bytes <= Change.BYTES_MAX; number++) {
      KeyValue part =
          pair(RolloutKeys.uploadPart(user, uploadId, number))
              .orElseThrow(
                  () ->
                      Change.invalid(
                          "a part of the upload is missing or has expired; send all again"));
      List<Change> decoded = ChangeCodec.decode(part.value());
      bytes += decoded.stream().mapToLong(Change::sizeBytes).sum();
      changes.addAll(decoded);
    }
    return changes;
  }

  /** Reads a key's current state. A caller that keeps the value must account for its memory. */
  public Held held(Key key) {
    return WorkMeter.part(() -> read(key));
  }

  private Held read(Key key) {
    Optional<KeyValue> pair = pair(key);
    Optional<KeyValue> type = pair(Present.typeKey(key));
    long modRevision = pair.map(KeyValue::modRevision).orElse(0L);
    byte[] current = currentType(type, modRevision);
    return new Held(
        new Present(key, modRevision, pair.map(KeyValue::leaseId).orElse(0L), type.isPresent()),
        pair.map(one -> Value.of(one.value(), current)));
  }

  /**
   * Whether a key has changed since the draft was created. Values are compared, not revisions, so
   * re-encrypting a key is not a conflict.
   */
  public boolean conflicts(Change change) {
    return !held(change.key()).value().equals(change.before());
  }

  public List<Key> conflicts(List<Change> changes) {
    return changes.stream().filter(this::conflicts).map(Change::key).toList();
  }

  /**
   * Whether any instance of the applications that a rollout affects has stored a status report. It
   * only counts keys, and parses no report.
   */
  public boolean hasReports(Rollout rollout) {
    return rollout.reach().readers().stream()
        .anyMatch(folder -> count(KeyRange.prefix(RolloutKeys.INSTANCES + folder)) > 0);
  }

  /**
   * Returns a copy of {@code application} that lists the shared layers that it uses, such as {@code
   * config/db/}.
   */
  public ApplicationKeys resolve(ApplicationKeys application) {
    return new NamedLayers(view).resolve(application);
  }

  /**
   * Returns a copy of the rollout that lists the applications which now use a changed layer as a
   * shared layer.
   */
  public Rollout withUsers(Rollout rollout) {
    NamedLayers named = new NamedLayers(view);
    return rollout.with(
        rollout
            .draft()
            .usedBy(
                rollout.reach().owners().stream()
                    .flatMap(owner -> named.readers(owner).stream())
                    .map(ApplicationKeys::target)
                    .distinct()
                    .toList()));
  }

  /**
   * Returns the running instances that read a layer that the rollout changes. If two reports have
   * the same instance ID, the newer one is used.
   */
  public List<Instance> instances(Rollout rollout) {
    List<Instance> instances = new ArrayList<>();
    Map<String, Integer> positions = new HashMap<>();
    Map<String, Long> revisions = new HashMap<>();
    Reach reach = rollout.reach();
    forEach(
        reach,
        RolloutKeys.INSTANCES,
        pair ->
            RolloutJson.report(Key.of(pair.key()), pair.value())
                .filter(one -> reach.includes(one.prefixes()))
                .map(one -> one.runningAt(pair.createRevision()))
                .ifPresent(
                    one -> {
                      if (!one.isEligible()
                          || positions.putIfAbsent(one.id(), instances.size()) == null) {
                        instances.add(one);
                      } else if (pair.modRevision() > revisions.get(one.id())) {
                        instances.set(positions.get(one.id()), one);
                      }
                      revisions.merge(one.id(), pair.modRevision(), Math::max);
                    }));
    return instances;
  }

  public List<Assignment> assignments(Rollout rollout) {
    return rollout.reach().readers().stream()
        .flatMap(
            folder ->
                assignments(Assignment.PREFIX + folder, one -> one.run().equals(rollout.run().id()))
                    .stream())
        .toList();
  }

  public List<Assignment> assignments(Instance instance) {
    return assignments(Assignment.prefixOf(instance.application(), instance.id()), any -> true);
  }

  private List<Assignment> assignments(String prefix, Predicate<Assignment> wanted) {
    List<Assignment> assignments = new ArrayList<>();
    forEach(
        prefix,
        pair ->
            Assignment.parse(text(pair.key()), text(pair.value()))
                .filter(wanted)
                .ifPresent(assignments::add));
    return assignments;
  }

  public List<RestartRequest> restartRequests(Rollout rollout) {
    List<RestartRequest> requests = new ArrayList<>();
    forEach(
        rollout.reach(),
        Assignment.PREFIX,
        pair ->
            RestartRequest.parse(text(pair.key()), text(pair.value()))
                .filter(one -> one.run().equals(rollout.run().id()))
                .ifPresent(requests::add));
    return requests;
  }

  List<ErrorRequest> errorRequests(Rollout rollout) {
    List<ErrorRequest> requests = new ArrayList<>();
    forEach(
        rollout.reach(),
        Assignment.PREFIX,
        pair ->
            ErrorRequest.parse(text(pair.key()), text(pair.value()))
                .filter(one -> one.run().equals(rollout.run().id()))
                .ifPresent(requests::add));
    return requests;
  }

  /** Returns the IDs of the instances that have started with a draft's changes. */
  public Set<String> startedWith(Draft draft) {
    return namesUnder(RolloutKeys.startedWith(draft.id()));
  }

  /**
   * Returns the IDs of the instances that need a restart after a rollout has ended. They still run
   * with the old values if it completed, or with the draft's values if it was rolled back.
   */
  public Set<String> outdatedBy(String draftId, Rollout.State state) {
    return switch (state) {
      case COMPLETED -> namesUnder(RolloutKeys.awaitingRestart(draftId));
      case ROLLED_BACK -> namesUnder(RolloutKeys.startedWith(draftId));
      case DRAFT, ACTIVE -> Set.of();
    };
  }

  public Set<String> outdatedBy(Rollout rollout) {
    return outdatedBy(rollout.draft().id(), rollout.state());
  }

  /**
   * Returns the IDs of the instances that need a restart to get the stored values after a rollout
   * has ended. For a revert with restarts, it adds the instances that were still starting when the
   * revert was written. They had already read the old values, but the revert could not record them
   * because they had no ID yet.
   */
  public Set<String> outdatedBy(Rollout rollout, List<Instance> reporting) {
    Set<String> ids = new HashSet<>(outdatedBy(rollout));
    if (rollout.isRevertWithRestarts()) {
      startedBefore(rollout, reporting).stream()
          .filter(Instance::isEligible)
          .forEach(one -> ids.add(one.id()));
    }
    return ids;
  }

  /**
   * Returns the instances that read a rollout's layers, and have started before it was published.
   */
  public List<Instance> startedBefore(Rollout rollout, List<Instance> reporting) {
    long published = publicationOf(rollout.draft().id());
    Reach reach = rollout.reach();
    WorkMeter.spend(reporting.size());
    return reporting.stream()
        .filter(one -> one.startRevision() < published && reach.includes(one.prefixes()))
        .toList();
  }

  private Set<String> namesUnder(String prefix) {
    return keys(KeyRange.prefix(prefix)).stream()
        .map(pair -> text(pair.key()).substring(prefix.length()))
        .collect(Collectors.toSet());
  }

  /**
   * Visits the keys that are stored per instance under {@code prefix}, such as status reports. Only
   * the keys of the applications in {@code reach}, which are those that a rollout affects, are
   * read.
   */
  private void forEach(Reach reach, String prefix, Consumer<KeyValue> visitor) {
    reach.readers().forEach(folder -> forEach(prefix + folder, visitor));
  }

  private void forEach(String prefix, Consumer<KeyValue> visitor) {
    view.forEach(KeyRange.prefix(prefix), true, visitor);
  }

  private static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.UTF_8);
  }
}
