package io.holdfast.server.cli.rpc;

import io.holdfast.api.holdfastpb.ApplicationsGrpc;
import io.holdfast.api.holdfastpb.PromotedKey;
import io.holdfast.api.holdfastpb.PromotionRequest;
import io.holdfast.api.holdfastpb.PromotionResponse;
import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.internal.ProtocolCalls;
import io.holdfast.server.cli.plan.Plans;
import io.holdfast.server.cli.plan.Previewer;
import io.holdfast.server.reserved.RecordKeys;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A promotion, which copies one layer's values to another (such as staging to prod) through a
 * draft. Holds the server's preview of the changes, and can create the draft.
 */
public final class Promotion {
  private final Connection store;
  private final PromotionRequest request;
  private final PromotionResponse preview;

  private Promotion(
      Connection store, String source, String target, Optional<String> root, boolean replace) {
    PromotionRequest.Builder wanted =
        PromotionRequest.newBuilder().setSource(source).setTarget(target).setReplace(replace);
    root.ifPresent(wanted::setPrefix);
    this.store = store;
    this.request = wanted.build();
    this.preview =
        store
            .unwrap(ProtocolCalls.class)
            .read(
                "applications.Promote",
                ApplicationsGrpc.getPromoteMethod(),
                wanted.setPreview(true).build());
  }

  /** Requests the preview from the server. */
  public static Promotion of(
      Connection store, String source, String target, Optional<String> root, boolean replace) {
    return ApplicationCalls.explained(() -> new Promotion(store, source, target, root, replace));
  }

  /**
   * Requests the preview, unless the store cannot promote these folders. That is the case with
   * etcd, and for very large folders, the whole store and the store's own keys.
   */
  public static Optional<Promotion> ifPossible(
      Connection store, String source, String target, Optional<String> root, boolean replace) {
    if (Stream.of(source, target)
        .anyMatch(one -> one.isEmpty() || one.startsWith(RecordKeys.FOLDER))) {
      return Optional.empty();
    }
    try {
      return Plans.ifAvailable(() -> new Promotion(store, source, target, root, replace));
    } catch (HoldfastException failed) {
      if (!Previewer.isTooLarge(failed)) {
        throw failed;
      }
      return Optional.empty();
    }
  }

  /** Returns the store revision at which the preview read the source and target keys. */
  public long revision() {
    return preview.getHeader().getRevision();
  }

  /**
   * Maps each target key that changes to the source key whose value it gets, or to empty if it is
   * deleted.
   */
  public SortedMap<Bytes, Optional<Bytes>> changes() {
    SortedMap<Bytes, Optional<Bytes>> changes = new TreeMap<>();
    for (PromotedKey one : preview.getChangesList()) {
      changes.put(
          StoreQueries.bytes(one.getKey()),
          Optional.of(StoreQueries.bytes(one.getSource())).filter(key -> !key.isEmpty()));
    }
    return changes;
  }

  public List<String> secretKeys() {
    return preview.getSecretKeysList();
  }

  public List<Bytes> leasedKeys() {
    return preview.getLeasedKeysList().stream().map(StoreQueries::bytes).toList();
  }

  public List<String> warnings() {
    return preview.getWarningsList();
  }

  public List<String> notes() {
    return preview.getNotesList();
  }

  /**
   * Returns a description of the problem if the changes cannot be written in one revision. That
   * happens if several keys set the same property, and the key that should win would have to be
   * written later than the others.
   */
  public Optional<String> orderConflict() {
    return Optional.of(preview.getOrderConflict()).filter(text -> !text.isEmpty());
  }

  /** The created draft. Its reference has the form {@code NAME@APPLICATION[,PROFILE]}. */
  public record Created(String reference, boolean needsApproval) {}

  /** Creates the draft. Fails if its changes would differ from those of the preview. */
  public Created propose(String name, String message) {
    PromotionResponse created =
        ApplicationCalls.change(
            store,
            ApplicationsGrpc.getPromoteMethod(),
            request.toBuilder()
                .setDraft(name)
                .setMessage(message)
                .setPreviewId(preview.getPreviewId())
                .build());
    return new Created(created.getDraft(), created.getNeedsApproval());
  }
}
