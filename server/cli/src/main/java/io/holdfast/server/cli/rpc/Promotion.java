package io.holdfast.server.cli.application;

import com.google.protobuf.ByteString;
import io.holdfast.api.holdfastpb.ApplicationsGrpc;
import io.holdfast.api.holdfastpb.PromotedKey;
import io.holdfast.api.holdfastpb.PromotionRequest;
import io.holdfast.api.holdfastpb.PromotionResponse;
import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A promotion, which copies one layer's values to another (such as staging to prod) through a
 * draft. Holds the server's preview of the changes, and can create the draft.
 */
public final class Promotion {
  private final Connection store;
  private final PromotionRequest request;
  private final PromotionResponse preview;

  /** Requests the preview from the server. */
  public Promotion(
      Connection store, String source, String target, Optional<String> root, boolean replace) {
    PromotionRequest.Builder wanted =
        PromotionRequest.newBuilder().setSource(source).setTarget(target).setReplace(replace);
    root.ifPresent(wanted::setPrefix);
    this.store = store;
    this.request = wanted.build();
    this.preview =
        ApplicationCalls.read(
            store, ApplicationsGrpc.getPromoteMethod(), wanted.setPreview(true).build());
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
          bytes(one.getKey()), Optional.of(bytes(one.getSource())).filter(key -> !key.isEmpty()));
    }
    return changes;
  }

  public List<String> secretKeys() {
    return preview.getSecretKeysList();
  }

  public List<Bytes> leasedKeys() {
    return preview.getLeasedKeysList().stream().map(Promotion::bytes).toList();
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

  private static Bytes bytes(ByteString key) {
    return Bytes.of(key.toByteArray());
  }
}
