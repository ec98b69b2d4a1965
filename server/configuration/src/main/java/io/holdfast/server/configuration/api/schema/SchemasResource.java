package io.holdfast.server.configuration.api.schema;

import static com.google.common.base.Strings.emptyToNull;
import static com.google.common.base.Strings.nullToEmpty;

import com.google.common.base.Strings;
import com.google.protobuf.ByteString;
import io.holdfast.api.holdfastpb.EncryptedRange;
import io.holdfast.api.holdfastpb.EncryptionGrpc;
import io.holdfast.api.holdfastpb.EncryptionStatusRequest;
import io.holdfast.api.holdfastpb.SchemaCheckRequest;
import io.holdfast.api.holdfastpb.SchemaDeleteRequest;
import io.holdfast.api.holdfastpb.SchemaInfo;
import io.holdfast.api.holdfastpb.SchemaListRequest;
import io.holdfast.api.holdfastpb.SchemaListResponse;
import io.holdfast.api.holdfastpb.SchemaSetRequest;
import io.holdfast.api.holdfastpb.SchemaVersionRequest;
import io.holdfast.api.holdfastpb.SchemasGrpc;
import io.holdfast.formats.text.FileText;
import io.holdfast.server.configuration.api.Fields;
import io.holdfast.server.configuration.api.ResourceServices;
import io.holdfast.server.input.CommaList;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.rest.http.Exchange;
import io.holdfast.server.rest.http.Problem;
import io.holdfast.server.rest.identity.Identities;
import jakarta.enterprise.context.RequestScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.MediaType;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;

/** Sets, lists and deletes schemas, and checks the stored keys against them. */
@Path("/schemas")
@RequestScoped
public class SchemasResource {
  private static final String TARGET = "A prefix that ends with a slash, or one key.";
  private static final String ID = "One schema of an application.";
  private static final String APPLICATION = "The application's prefix, such as config/shop/.";
  private static final String PROFILE =
      "Comma-separated; later ones take precedence. The default is those in the file.";
  private static final String ENV =
      "The names of the environment variables that the deployment sets, comma-separated.";

  /** The response that lists schemas, newest first. */
  public record Schemas(
      List<StoredSchema> schemas,
      @Schema(description = "Without target: what else is a secret, among the readable keys.")
          MarkedSecrets secrets) {}

  /**
   * The values that are masked for other reasons than a schema: properties that users have declared
   * secret, and keys that are encrypted at rest.
   */
  public record MarkedSecrets(
      @Schema(description = "The properties that teams have declared, with all below them.")
          List<SecretName> names,
      @Schema(description = "The prefixes of the keys that are encrypted at rest.")
          List<String> encrypted,
      @Schema(
              description =
                  "The applications in which encryption masks nothing; an empty prefix means all.")
          List<String> unmasked) {}

  /** A property that is declared secret, and the prefix of its application. */
  public record SecretName(String target, String name) {}

  /** One stored schema in a listing. */
  public record StoredSchema(
      String target,
      @Schema(enumeration = {"application", "json"}) String kind,
      String id,
      String application,
      String version,
      List<String> profiles,
      @Schema(description = "The number of running instances that published it.") int running,
      @Schema(description = "Whether it is in effect.") boolean active,
      @Schema(enumeration = {"enforce", "warn", "off"}) String mode,
      long modRevision,
      @Schema(description = "Why it is ignored.") String problem,
      @Schema(description = "With target: the schema as it was set.") String document,
      @Schema(description = "With target: the checks that cannot be made, each with its reason.")
          List<String> unchecked) {}

  /** The response to a request that deletes a schema. */
  public record SchemaDeletion(long revision, boolean deleted) {}

  @Inject Exchange exchange;
  @Inject ResourceServices services;

  @GET
  @Operation(operationId = "listSchemas", summary = "List schemas, or get those of one target")
  public CompletionStage<Schemas> list(
      @QueryParam("target") @Parameter(description = TARGET) String target,
      @QueryParam("id") @Parameter(description = ID) String id) {
    SchemaListRequest request =
        SchemaListRequest.newBuilder()
            .setTarget(nullToEmpty(target))
            .setId(nullToEmpty(id))
            .build();
    return exchange
        .call(SchemasGrpc.getListMethod(), request)
        .thenCompose(
            found -> {
              List<StoredSchema> schemas =
                  found.getSchemasList().stream().map(SchemasResource::of).toList();
              return request.getTarget().isEmpty()
                  ? secrets(found).thenApply(secrets -> new Schemas(schemas, secrets))
                  : CompletableFuture.completedStage(new Schemas(schemas, null));
            });
  }

  private CompletionStage<MarkedSecrets> secrets(SchemaListResponse found) {
    List<SecretName> names =
        found.getSecretsList().stream()
            .map(one -> new SecretName(one.getTarget(), one.getName()))
            .toList();
    return exchange
        .call(EncryptionGrpc.getRangesMethod(), EncryptionStatusRequest.getDefaultInstance())
        .thenApply(
            status ->
                new MarkedSecrets(
                    names,
                    status.getRangesList().stream().map(SchemasResource::prefix).toList(),
                    services.masking().unmaskedFor(Identities.callerOf(exchange.identity()))));
  }

  /**
   * Returns a key prefix to display for a range of keys that are encrypted at rest. The range may
   * have been narrowed to the keys that the caller may read, and then no longer equals a prefix. In
   * that case, the common prefix of its start and end is returned.
   */
  private static String prefix(EncryptedRange range) {
    String first = range.getKey().toStringUtf8();
    byte[] end = range.getRangeEnd().toByteArray();
    if (first.equals("\0")) {
      return "";
    }
    return end.length == 0
            || Arrays.equals(end, KeyRange.prefix(range.getKey().toByteArray()).end())
        ? first
        : Strings.commonPrefix(first, range.getRangeEnd().toStringUtf8());
  }

  private static StoredSchema of(SchemaInfo info) {
    boolean withDocument = !info.getDocument().isEmpty() && info.getProblem().isEmpty();
    return new StoredSchema(
        info.getTarget(),
        info.getId().isEmpty() ? "json" : "application",
        emptyToNull(info.getId()),
        emptyToNull(info.getApplication()),
        emptyToNull(info.getVersion()),
        List.copyOf(info.getProfilesList()),
        info.getRunning(),
        info.getActive(),
        info.getMode(),
        info.getModRevision(),
        emptyToNull(info.getProblem()),
        withDocument ? FileText.detect(info.getDocument().toByteArray(), false).text() : null,
        withDocument ? List.copyOf(info.getUncheckedList()) : null);
  }

  @GET
  @Path("/violations")
  @Operation(operationId = "listViolations", summary = "Check the stored keys against the schemas")
  public CompletionStage<Findings> violations(
      @QueryParam("prefix") @Parameter(description = "What the targets start with.")
          String prefix) {
    return exchange
        .call(
            SchemasGrpc.getCheckMethod(),
            SchemaCheckRequest.newBuilder().setPrefix(nullToEmpty(prefix)).build())
        .thenApply(found -> Findings.of(found.getHeader().getRevision(), found.getFindingsList()));
  }

  @PUT
  @Consumes(MediaType.WILDCARD)
  @Operation(
      operationId = "setSchema",
      summary = "Set a schema, or the mode of a target",
      description =
          "The body is a JSON Schema or the file that an application wrote; without one, only the"
              + " mode changes. The response lists what the stored keys violate.")
  public CompletionStage<Findings> set(
      @QueryParam("target") @Parameter(description = TARGET, required = true) String target,
      @QueryParam("mode") @Parameter(description = "enforce, warn or off.") String mode,
      byte[] document) {
    SchemaSetRequest request =
        SchemaSetRequest.newBuilder()
            .setTarget(Fields.nonEmpty("target", target))
            .setMode(nullToEmpty(mode))
            .setDocument(document == null ? ByteString.EMPTY : ByteString.copyFrom(document))
            .build();
    return exchange
        .call(SchemasGrpc.getSetMethod(), request)
        .thenApply(done -> Findings.of(done.getHeader().getRevision(), done.getFindingsList()));
  }

  @PUT
  @Path("/next")
  @Consumes(MediaType.WILDCARD)
  @Operation(
      operationId = "setNextSchema",
      summary = "Register the schema of an application's next version",
      description =
          "The body is the file that the application wrote. It is enforced beside the current"
              + " schema, until it expires or that version publishes its own.")
  public CompletionStage<Findings> setNext(
      @QueryParam("target") @Parameter(description = APPLICATION, required = true) String target,
      @QueryParam("profile") @Parameter(description = PROFILE) String profiles,
      @QueryParam("env") @Parameter(description = ENV) String environment,
      @QueryParam("ttl") @Parameter(description = "In seconds. The default is one day.") long ttl,
      byte[] document) {
    return exchange
        .call(
            SchemasGrpc.getSetNextMethod(),
            version(target, profiles, environment, document).setTtlSeconds(ttl).build())
        .thenApply(done -> Findings.of(done.getHeader().getRevision(), done.getFindingsList()));
  }

  @POST
  @Path("/check")
  @Consumes(MediaType.WILDCARD)
  @Operation(
      operationId = "checkVersion",
      summary = "Check whether a version of an application would start with the stored keys",
      description =
          "The body is the file that the application wrote. It would start if there are no"
              + " violations. Nothing is written.")
  public CompletionStage<Findings> check(
      @QueryParam("target") @Parameter(description = APPLICATION, required = true) String target,
      @QueryParam("profile") @Parameter(description = PROFILE) String profiles,
      @QueryParam("env") @Parameter(description = ENV) String environment,
      byte[] document) {
    return exchange
        .call(
            SchemasGrpc.getCheckVersionMethod(),
            version(target, profiles, environment, document).build())
        .thenApply(found -> Findings.of(found.getHeader().getRevision(), found.getFindingsList()));
  }

  private static SchemaVersionRequest.Builder version(
      String target, String profiles, String environment, byte[] document) {
    return SchemaVersionRequest.newBuilder()
        .setTarget(Fields.nonEmpty("target", target))
        .addAllProfiles(CommaList.of(nullToEmpty(profiles)))
        .addAllEnvironment(CommaList.of(nullToEmpty(environment)))
        .setDocument(document == null ? ByteString.EMPTY : ByteString.copyFrom(document));
  }

  @DELETE
  @Operation(operationId = "deleteSchemas", summary = "Delete the schemas and the mode of a target")
  public CompletionStage<SchemaDeletion> delete(
      @QueryParam("target") @Parameter(description = TARGET, required = true) String target,
      @QueryParam("id") @Parameter(description = ID) String id) {
    SchemaDeleteRequest request =
        SchemaDeleteRequest.newBuilder()
            .setTarget(Fields.nonEmpty("target", target))
            .setId(nullToEmpty(id))
            .build();
    if (id != null && id.isEmpty()) {
      throw Problem.invalidParameter("id", "must not be empty");
    }
    return exchange
        .call(SchemasGrpc.getDeleteMethod(), request)
        .thenApply(done -> new SchemaDeletion(done.getHeader().getRevision(), done.getDeleted()));
  }
}
