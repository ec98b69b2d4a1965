package io.holdfast.server.configuration.api.rollout;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.holdfast.api.holdfastpb.DraftDiffResponse;
import io.holdfast.api.holdfastpb.KeyDiff;
import io.holdfast.api.holdfastpb.TypedValue;
import io.holdfast.server.rest.http.ContentTypes;
import io.holdfast.server.rest.v1.Entry;
import io.holdfast.server.rest.v1.Masks;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.eclipse.microprofile.openapi.annotations.media.Schema;

/** A page of the changes of a draft. Null fields are left out. */
public record DraftChanges(
    String draftId,
    @Schema(description = "Keys that the caller may not read are left out.")
        List<DraftChange> changes,
    @Schema(description = "The URL of the next page. Absent on the last one.") String next) {

  /** The change of one key. */
  public record DraftChange(
      @JsonUnwrapped Entry.Key name,
      @Schema(description = "When the draft was created. Absent for a new key.") DraftValue before,
      @Schema(description = "Absent for a deletion.") DraftValue after,
      @Schema(description = "Present if the key has changed since the draft was created.")
          Boolean conflict,
      @Schema(description = "Present if the values are left out, because they are secret.")
          Boolean masked) {}

  /** A key's value before or after a change. */
  public record DraftValue(@JsonUnwrapped Entry.Value content, String contentType) {}

  static DraftChanges of(DraftDiffResponse page, String next) {
    return new DraftChanges(
        page.getDraftId(), page.getKeysList().stream().map(DraftChanges::change).toList(), next);
  }

  CompletionStage<DraftChanges> with(Masks masks) {
    for (DraftChange change : changes) {
      Stream.of(change.before, change.after)
          .filter(Objects::nonNull)
          .forEach(side -> masks.add(change.name, side.content, side.contentType));
    }
    UnaryOperator<DraftValue> masked =
        side -> side == null ? null : new DraftValue(masks.on(side.content), side.contentType);
    UnaryOperator<DraftChange> change =
        one ->
            new DraftChange(
                one.name,
                masked.apply(one.before),
                masked.apply(one.after),
                one.conflict,
                one.masked);
    return masks
        .find()
        .thenApply(done -> new DraftChanges(draftId, changes.stream().map(change).toList(), next));
  }

  private static DraftChange change(KeyDiff key) {
    return new DraftChange(
        Entry.Key.of(key.getKey()),
        key.hasBefore() ? side(key.getBefore(), key.getMasked()) : null,
        key.hasAfter() ? side(key.getAfter(), key.getMasked()) : null,
        key.getConflict() ? true : null,
        key.getMasked() ? true : null);
  }

  private static DraftValue side(TypedValue side, boolean masked) {
    return masked
        ? new DraftValue(null, null)
        : new DraftValue(
            Entry.Value.of(side.getValue()),
            ContentTypes.ofValue(side.getValue(), Optional.of(side.getContentType())));
  }
}
