package io.holdfast.server.configuration.api.rollout;

import static com.google.common.base.Strings.emptyToNull;
import static com.google.common.base.Strings.nullToEmpty;

import com.google.protobuf.ByteString;
import io.holdfast.api.holdfastpb.PlanOptions;
import io.holdfast.api.holdfastpb.PreviewFinding;
import io.holdfast.api.holdfastpb.PreviewRequest;
import io.holdfast.api.holdfastpb.PreviewResponse;
import io.holdfast.api.holdfastpb.PreviewRevision;
import io.holdfast.api.holdfastpb.PreviewsGrpc;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.configuration.api.JsonRequest;
import io.holdfast.server.configuration.api.Plan;
import io.holdfast.server.rest.http.ContentTypes;
import io.holdfast.server.rest.http.Exchange;
import io.holdfast.server.rest.http.LargeBody;
import io.holdfast.server.rest.v1.BatchResource;
import jakarta.enterprise.context.RequestScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletionStage;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.media.Content;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.RequestBody;

/** Reports what changes would do, without writing them. Null fields are left out. */
@Path("/preview")
@RequestScoped
public class PreviewResource {
  private static final int BODY_BYTES_MAX = 16 << 20;
  private static final long ELEMENTS_MAX = 500_000;
  private static final long ELEMENT_BYTES = 150;

  /** The request: the changes or the draft to preview. */
  @Schema(name = "PreviewRequest", additionalProperties = Schema.False.class)
  public record Request(
      @Schema(description = "One revision, as for /api/v1/apply.")
          List<BatchResource.Change> changes,
      @Schema(description = "Instead: several, in order.")
          List<List<BatchResource.Change>> revisions,
      @Schema(description = "Instead: the name of a draft to publish.") String storedDraft,
      @Schema(description = "Revisions that count as written before, and get no findings.")
          List<List<BatchResource.Change>> assumed,
      @Schema(description = "What the layers start with, if not config/.") String prefix,
      @Schema(description = "Plan only these.") List<String> applications,
      @Schema(description = "Further lists of profiles, each comma-separated.")
          List<String> profiles,
      @Schema(description = "Include the values of secrets in the plan.") boolean reveal,
      @Schema(enumeration = {"smallrye", "spring"}) String dialect,
      @Schema(description = "Check each revision as a new draft.") Draft draft,
      boolean overrideSchema,
      boolean emergency,
      @Schema(description = "The usage of an earlier response.") String after,
      @Schema(description = "The next of the previous response's plan.") String page) {}

  /** A draft that would be created. */
  @Schema(name = "PreviewDraft", additionalProperties = Schema.False.class)
  public record Draft(
      String name,
      @Schema(description = "By default, the application of the first key.") String target,
      String message,
      boolean replace) {}

  /** The response: the effect on keys and properties, with refusals and warnings. */
  public record Preview(
      long revision,
      List<Write> writes,
      Plan plan,
      @Schema(description = "Only on the plan's first page.") List<Finding> findings,
      @Schema(description = "Opaque: what the changes use of quotas.") String usage,
      @Schema(
              description =
                  "The ID that approves this plan, if a stored draft awaits your approval.")
          String draftId) {}

  /** The effect of the previewed write on one key. */
  @Schema(name = "PreviewWrite")
  public record Write(
      @Schema(description = "The position in the request, from 0.") int revision,
      String key,
      @Schema(enumeration = {"create", "update", "delete", "none", "unknown"}) String action,
      @Schema(description = "Whether its values must be masked.") boolean secret) {}

  /** A refusal or a warning. */
  @Schema(name = "PreviewFinding")
  public record Finding(
      @Schema(
              enumeration = {
                "permission",
                "approval",
                "schema",
                "quota",
                "size",
                "conflict",
                "reserved_key",
                "draft_name",
                "space",
                "other"
              })
          String kind,
      @Schema(description = "False for a warning.") boolean refusal,
      @Schema(description = "The position in the request, from 0.") int revision,
      @Schema(description = "A key or a prefix. Absent for the revision as a whole.") String key,
      String property,
      String message) {}

  @Inject Exchange exchange;

  @POST
  @Consumes(ContentTypes.JSON)
  @LargeBody(bytesMax = BODY_BYTES_MAX)
  @Operation(
      operationId = "previewChanges",
      summary = "List the writes, changed properties, refusals and warnings of changes",
      description = "Needs only read permission, and writes nothing. The body can have 16 MiB.")
  @RequestBody(
      required = true,
      content = @Content(schema = @Schema(implementation = Request.class)))
  public CompletionStage<Preview> preview(byte[] body) {
    // Exchange.work reserves memory for a multiple of the size that it is given. That factor is
    // meant for parsing configuration files. This JSON needs less, so pass half the body's size.
    return exchange
        .work(body == null ? 0 : body.length / 2, () -> message(read(body)))
        .thenCompose(request -> exchange.call(PreviewsGrpc.getPreviewMethod(), request))
        .thenApply(PreviewResource::result);
  }

  /**
   * Parses the body, after reserving memory for each JSON element. An element can be as short as
   * two bytes, so the body's size does not bound the memory that parsing takes.
   */
  private static Request read(byte[] body) {
    long elements = 0;
    boolean quoted = false;
    for (int index = 0; body != null && index < body.length; index++) {
      switch (body[index]) {
        case '\\' -> index++;
        case '"' -> quoted = !quoted;
        case ',' -> elements += quoted ? 0 : 1;
        default -> {}
      }
    }
    if (elements > ELEMENTS_MAX) {
      throw WorkMeter.exceeded();
    }
    WorkMeter.hold(ELEMENT_BYTES * elements);
    return JsonRequest.read(body, Request.class);
  }

  private static PreviewRequest message(Request request) {
    if (request.changes != null && request.revisions != null) {
      throw JsonRequest.invalid("Specify either changes or revisions.");
    }
    PlanOptions.Builder options =
        PlanOptions.newBuilder()
            .addAllApplications(JsonRequest.all(request.applications))
            .addAllProfiles(JsonRequest.all(request.profiles))
            .setReveal(request.reveal)
            .setDialect(nullToEmpty(request.dialect))
            .setAfter(nullToEmpty(request.page));
    if (request.prefix != null) {
      options.setPrefix(request.prefix);
    }
    PreviewRequest.Builder message =
        PreviewRequest.newBuilder()
            .addAllRevisions(
                revisions(request.changes == null ? request.revisions : List.of(request.changes)))
            .addAllAssumed(revisions(request.assumed))
            .setStoredDraft(nullToEmpty(request.storedDraft))
            .setOptions(options)
            .setOverrideSchema(request.overrideSchema)
            .setEmergency(request.emergency);
    if (request.draft != null) {
      message
          .getDraftBuilder()
          .setName(nullToEmpty(request.draft.name))
          .setTarget(nullToEmpty(request.draft.target))
          .setMessage(nullToEmpty(request.draft.message))
          .setReplace(request.draft.replace);
    }
    try {
      message.setAfter(ByteString.copyFrom(Base64.getDecoder().decode(nullToEmpty(request.after))));
    } catch (IllegalArgumentException malformed) {
      throw JsonRequest.invalid("The field after must be the usage of an earlier response.");
    }
    return message.build();
  }

  private static List<PreviewRevision> revisions(List<List<BatchResource.Change>> given) {
    return JsonRequest.all(given).stream()
        .map(changes -> changes.stream().map(BatchResource::keyChangeOf).toList())
        .map(changes -> PreviewRevision.newBuilder().addAllChanges(changes).build())
        .toList();
  }

  private static Preview result(PreviewResponse response) {
    // This response has only one page of the property changes. A later page could show that a key
    // holds a secret, so if there are more pages, treat all keys as secret.
    boolean partial = !response.getPlan().getNext().isEmpty();
    return new Preview(
        response.getHeader().getRevision(),
        response.getWritesList().stream()
            .map(
                one ->
                    new Write(
                        one.getRevision(),
                        one.getKey().toStringUtf8(),
                        lowercase(one.getAction()),
                        partial || one.getSecret() || one.getUnexamined()))
            .toList(),
        Plan.of(response.getPlan()),
        response.getFindingsList().stream().map(PreviewResource::finding).toList(),
        emptyToNull(Base64.getEncoder().encodeToString(response.getUsage().toByteArray())),
        emptyToNull(response.getDraftId()));
  }

  private static Finding finding(PreviewFinding finding) {
    return new Finding(
        lowercase(finding.getKind()),
        finding.getRefusal(),
        finding.getRevision(),
        emptyToNull(finding.getKey()),
        emptyToNull(finding.getProperty()),
        finding.getMessage());
  }

  private static String lowercase(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }
}
