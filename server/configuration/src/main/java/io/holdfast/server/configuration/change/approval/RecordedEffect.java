package io.holdfast.server.configuration.change.approval;

import io.holdfast.server.configuration.model.StoredJson;
import java.util.List;

/**
 * Digests of the property changes that a draft would have made at one revision. It is stored as
 * JSON, so the names of the components are a stored format.
 *
 * @param digests one for each application and combination of active profiles; a missing one is
 *     computed from the store at the revision
 * @param layers if the layers were too large to resolve, a digest of their keys' revisions; else
 *     empty
 */
public record RecordedEffect(int format, long revision, List<Digest> digests, String layers) {
  private static final int FORMAT = 1;

  /**
   * The substitute for a stored value that cannot be parsed. It matches no real digest, so the
   * draft must be approved again.
   */
  private static final RecordedEffect UNREADABLE = ofLayers(0, "unreadable");

  /**
   * A digest of a draft's property changes in one application with the given active profiles, which
   * are ordered by descending precedence.
   */
  public record Digest(String target, List<String> profiles, String value) {}

  public static RecordedEffect of(long revision, List<Digest> digests) {
    return new RecordedEffect(FORMAT, revision, digests, "");
  }

  static RecordedEffect ofLayers(long revision, String layers) {
    return new RecordedEffect(FORMAT, revision, List.of(), layers);
  }

  /**
   * Parses a stored value. One in an unknown format gives a result that never matches a draft, so
   * the draft must be approved again.
   */
  public static RecordedEffect parse(byte[] value) {
    return StoredJson.read(value, RecordedEffect.class)
        .filter(one -> one.format == FORMAT)
        .orElse(UNREADABLE);
  }
}
