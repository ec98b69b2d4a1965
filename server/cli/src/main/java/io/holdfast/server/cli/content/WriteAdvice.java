package io.holdfast.server.cli.content;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.RangeRequest;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.Plan;
import io.holdfast.driver.admin.Preview;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.driver.rollout.Value;
import io.holdfast.formats.importing.LocalProperties;
import io.holdfast.formats.layers.Layer;
import io.holdfast.server.cli.access.StoreNotes;
import io.holdfast.server.cli.plan.Findings;
import io.holdfast.server.cli.plan.Plans;
import io.holdfast.server.cli.plan.RestartAdvice;
import io.holdfast.server.cli.rpc.KeyContent;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Prints the warnings that a draft would get for a direct write, such as a misspelled name or a
 * required restart. Each object is used for one write.
 */
public final class WriteAdvice {
  /** The number of keys that are examined in a deleted range. */
  private static final int RANGE_KEYS_MAX = 200;

  private final Connection store;
  private final Consumer<String> notes;

  /** The warnings that came with the response to the write. */
  private final List<String> printed = new CopyOnWriteArrayList<>();

  public WriteAdvice(Connection store, Consumer<String> notes) {
    this.store = store;
    this.notes = notes;
  }

  /** Runs the write. */
  public <T> T write(Supplier<T> write) {
    return StoreNotes.recording(printed, write);
  }

  /** Prints the schemas' warnings in a preview of the write, unless its response had them. */
  public void warnOf(Preview preview) {
    Findings.print(
        preview.findings().stream()
            .filter(one -> one.kind() == Preview.Kind.SCHEMA && !one.refusal() && !isPrinted(one))
            .toList(),
        notes);
  }

  private boolean isPrinted(Preview.Finding finding) {
    String words = finding.property().isEmpty() ? finding.message() : finding.property() + " ";
    return printed.stream().anyMatch(note -> note.contains(" " + words));
  }

  /**
   * Examines what a write has changed in these ranges. That is done afterwards, by planning its
   * reverse, so that the check cannot delay or fail the write.
   */
  public void after(List<KeyRange> written, long revision) {
    List<KeyRange> ranges = written.stream().filter(one -> layerOf(one).isPresent()).toList();
    if (ranges.isEmpty()) {
      return;
    }
    try {
      examine(ranges, revision);
    } catch (HoldfastException noPlan) {
      // The write has succeeded, so just omit the advice. Computing the plan fails on an etcd
      // server, and for a user who may write but not read.
      return;
    }
  }

  private void examine(List<KeyRange> ranges, long revision) {
    SortedMap<Bytes, KeyContent> before = read(ranges, revision - 1);
    SortedMap<Bytes, KeyContent> after = read(ranges, revision);
    SortedSet<Bytes> keys = new TreeSet<>(before.keySet());
    keys.addAll(after.keySet());
    keys.removeIf(key -> before.containsKey(key) && before.get(key).equals(after.get(key)));
    if (keys.isEmpty()) {
      return;
    }
    Administration administration = Administration.of(store);
    Plan reverse = administration.schemas().plan(writes(keys, before), Plan.Options.DEFAULT);
    Plans.changes(reverse.applications())
        .filter(change -> change.before().isPresent() && LocalProperties.isSetting(change.name()))
        .map(change -> "warning: " + change.name() + LocalProperties.READ_BEFORE_STORE)
        .distinct()
        .forEach(notes);
    RestartAdvice.afterWrite(reverse, layerOf(ranges.get(0)).orElseThrow().prefix())
        .ifPresent(notes);
    if (!reverse.schemaFree()) {
      Preview.Options undone = Preview.Options.DEFAULT.withAssumed(List.of(writes(keys, before)));
      warnOf(administration.previews().preview(List.of(writes(keys, after)), undone));
    }
  }

  private static Optional<Layer> layerOf(KeyRange range) {
    return Layer.of(range.key().asUtf8());
  }

  private SortedMap<Bytes, KeyContent> read(List<KeyRange> ranges, long revision) {
    Stream<KeyValue> pairs =
        ranges.stream()
            .flatMap(
                one ->
                    one.isSingle()
                        ? Stream.of(one, KeyRange.single(Folder.typeKey(one.key())))
                        : Stream.of(one))
            .map(one -> RangeRequest.of(one).atRevision(revision).limit(RANGE_KEYS_MAX))
            .flatMap(request -> store.range(request).keyValues().stream());
    return Folder.of("").contents(pairs);
  }

  /** Returns the writes that give these keys the content that they have in {@code state}. */
  private static List<KeyChange> writes(SortedSet<Bytes> keys, Map<Bytes, KeyContent> state) {
    return keys.stream()
        .map(
            key ->
                new KeyChange(
                    key,
                    Optional.ofNullable(state.get(key))
                        .map(held -> new Value(held.value(), held.contentType())),
                    OptionalLong.empty()))
        .toList();
  }
}
