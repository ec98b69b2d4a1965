package io.holdfast.driver.internal.wire;

import com.google.protobuf.ByteString;
import io.holdfast.api.holdfastpb.PreviewDraft;
import io.holdfast.api.holdfastpb.PreviewFinding;
import io.holdfast.api.holdfastpb.PreviewPart;
import io.holdfast.api.holdfastpb.PreviewRequest;
import io.holdfast.api.holdfastpb.PreviewResponse;
import io.holdfast.api.holdfastpb.PreviewRevision;
import io.holdfast.api.holdfastpb.PreviewWrite;
import io.holdfast.driver.Bytes;
import io.holdfast.driver.admin.Plan;
import io.holdfast.driver.admin.Preview;
import io.holdfast.driver.rollout.KeyChange;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/** Converts previews (dry runs of writes) to and from their protobuf messages. */
public final class PreviewMessages {
  /**
   * The chunk size for uploading a large preview request. Every member accepts a message of this
   * size, whatever its request size limit.
   */
  public static final int PART_BYTES = 256 << 10;

  private PreviewMessages() {}

  /**
   * Builds the protobuf request for a preview, which is a dry run of writes. The caller must still
   * set the {@link Plan.Options}, which select the applications and profiles to report on.
   *
   * @param revisions the writes to preview; each inner list holds the changes of one revision
   */
  public static PreviewRequest.Builder request(
      List<List<KeyChange>> revisions, Preview.Options options) {
    PreviewRequest.Builder request =
        PreviewRequest.newBuilder()
            .addAllRevisions(revisions(revisions))
            .addAllAssumed(revisions(options.assumed()))
            .setOverrideSchema(options.schemaOverride())
            .setEmergency(options.emergency())
            .setAfter(ByteString.copyFrom(options.usage().toByteArray()));
    options
        .draft()
        .ifPresent(
            draft ->
                request.setDraft(
                    PreviewDraft.newBuilder()
                        .setName(draft.name())
                        .setTarget(draft.target())
                        .setMessage(draft.message())
                        .setReplace(draft.replace())));
    return request;
  }

  private static List<PreviewRevision> revisions(List<List<KeyChange>> revisions) {
    return revisions.stream()
        .map(changes -> changes.stream().map(RolloutMessages::message).toList())
        .map(changes -> PreviewRevision.newBuilder().addAllChanges(changes).build())
        .toList();
  }

  /** Splits an encoded request into the messages of a client stream. */
  public static List<PreviewPart> parts(ByteString data) {
    return IntStream.iterate(0, start -> start < data.size(), start -> start + PART_BYTES)
        .mapToObj(start -> data.substring(start, Math.min(data.size(), start + PART_BYTES)))
        .map(part -> PreviewPart.newBuilder().setData(part).build())
        .toList();
  }

  /**
   * Merges the paged responses of one preview. The predicted writes, refusals and warnings come
   * from the first page. A key's value is marked as secret if any page says so, or if no page has
   * checked it for secrets.
   */
  public static Preview preview(List<PreviewResponse> pages, Plan plan) {
    Set<ByteString> secret = new HashSet<>();
    Set<ByteString> examined = new HashSet<>();
    for (PreviewResponse page : pages) {
      for (PreviewWrite write : page.getWritesList()) {
        if (write.getSecret()) {
          secret.add(write.getKey());
        } else if (!write.getUnexamined()) {
          examined.add(write.getKey());
        }
      }
    }
    PreviewResponse first = pages.get(0);
    return new Preview(
        first.getHeader().getRevision(),
        first.getWritesList().stream()
            .map(
                one ->
                    write(one, secret.contains(one.getKey()) || !examined.contains(one.getKey())))
            .toList(),
        plan,
        first.getFindingsList().stream().map(PreviewMessages::finding).toList(),
        Bytes.of(first.getUsage().toByteArray()));
  }

  private static Preview.Write write(PreviewWrite write, boolean secret) {
    return new Preview.Write(
        write.getRevision(),
        Bytes.of(write.getKey().toByteArray()),
        write.getAction() == PreviewWrite.Action.UNRECOGNIZED
            ? Preview.Action.UNKNOWN
            : Preview.Action.valueOf(write.getAction().name()),
        secret);
  }

  private static Preview.Finding finding(PreviewFinding finding) {
    return new Preview.Finding(
        finding.getKind() == PreviewFinding.Kind.UNRECOGNIZED
            ? Preview.Kind.OTHER
            : Preview.Kind.valueOf(finding.getKind().name()),
        finding.getRefusal(),
        finding.getRevision(),
        finding.getKey(),
        finding.getProperty(),
        finding.getMessage());
  }
}
