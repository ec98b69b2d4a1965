package io.holdfast.server.audit;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.google.common.base.Strings;
import com.google.protobuf.ByteString;
import io.holdfast.api.holdfastpb.AuditGrpc;
import io.holdfast.api.holdfastpb.AuditReadRequest;
import io.holdfast.api.holdfastpb.AuditRecord;
import io.holdfast.api.holdfastpb.AuditedKeys;
import io.holdfast.server.input.Quantity;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.rest.http.ContentTypes;
import io.holdfast.server.rest.http.Exchange;
import io.holdfast.server.rest.http.PercentText;
import io.holdfast.server.rest.http.Problem;
import io.holdfast.server.rest.v1.Entry;
import io.holdfast.server.rest.v1.KeyOrPrefix;
import jakarta.enterprise.context.RequestScoped;
import jakarta.inject.Inject;
import jakarta.validation.constraints.Max;
import jakarta.validation.constraints.Min;
import jakarta.ws.rs.BeanParam;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.DefaultValue;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;

/** Serves the audit log, oldest record first: who did what, and who was denied what. */
@Path("/audit")
@RequestScoped
public class AuditResource {
  private static final ByteString OPEN_END = ByteString.copyFrom(new byte[1]);

  /** The response: one page of audit records. */
  public record AuditPage(
      @Schema(required = true) List<AuditedCall> records,
      @Schema(description = "The URL of the next page.") String next) {}

  /** One record in an {@link AuditPage}. */
  @Schema(requiredProperties = {"at", "call", "keys", "names"})
  public record AuditedCall(
      @Schema(format = "date-time") String at,
      @Schema(description = "The gRPC method, such as KV/Put.") String call,
      @Schema(description = "The user. Absent for anonymous requests.") String by,
      Boolean byCluster,
      String address,
      List<Affected> keys,
      @Schema(description = "The users, roles, leases or members that the request refers to.")
          List<String> names,
      Long revision,
      @Schema(description = "The reason why the request was denied.") String refused) {}

  /** A key or a range in an {@link AuditedCall}. */
  public record Affected(
      @Schema(
              required = true,
              enumeration = {"put", "deleted", "asked"})
          String deed,
      @JsonUnwrapped Entry.Key name,
      @JsonUnwrapped Entry.Range range,
      @Schema(description = "The number of keys in the range.") Long count) {}

  @Inject Exchange exchange;

  @GET
  @Produces(ContentTypes.JSON)
  @Operation(
      operationId = "readAudit",
      summary = "Search this member's audit log, oldest record first")
  public CompletionStage<AuditPage> read(
      @BeanParam KeyOrPrefix selection,
      @QueryParam("by") @Parameter(description = "Filter by user.") String by,
      @QueryParam("refused")
          @DefaultValue("false")
          @Parameter(description = "Return only denied requests.")
          boolean refused,
      @QueryParam("since")
          @DefaultValue("24h")
          @Parameter(
              description =
                  "Start of the time range: a duration before now (30m, 1h, 7d) or a timestamp with"
                      + " an offset.")
          String since,
      @QueryParam("until")
          @Parameter(
              description = "End of the time range, in the same format as since. Default: now.")
          String until,
      @QueryParam("limit")
          @DefaultValue("100")
          @Min(1)
          @Max(1000)
          @Parameter(description = "Maximum number of records per page.")
          int limit,
      @QueryParam("skip")
          @DefaultValue("0")
          @Min(0)
          @Parameter(description = "Number of records to skip.")
          long skip) {
    AuditReadRequest.Builder request =
        AuditReadRequest.newBuilder()
            .setUser(Objects.requireNonNullElse(by, ""))
            .setRefusedOnly(refused)
            .setSinceMillis(millis("since", since))
            .setUntilMillis(Math.max(1, millis("until", Objects.requireNonNullElse(until, "0s"))))
            .setSkip(skip)
            .setLimit(limit);
    if (selection.key() != null || selection.prefix() != null) {
      KeyRange keys = selection.range();
      request
          .setKey(ByteString.copyFrom(keys.start()))
          .setRangeEnd(ByteString.copyFrom(keys.rangeEnd()));
    }
    // Put absolute times into the link to the next page. With a relative start, such as one hour
    // ago, each page would begin later and miss records. Without a fixed end, paging might never
    // finish, because each read of the audit log adds a record to it.
    String next =
        "/audit?"
            + filter("key", selection.key())
            + filter("prefix", selection.prefix())
            + filter("by", by)
            + (refused ? "refused=true&" : "")
            + ("since=" + Instant.ofEpochMilli(request.getSinceMillis()))
            + ("&until=" + Instant.ofEpochMilli(request.getUntilMillis()))
            + ("&limit=" + limit + "&skip=");
    return exchange
        .call(AuditGrpc.getReadMethod(), request.build())
        .thenApply(
            read ->
                new AuditPage(
                    read.getRecordsList().stream().map(AuditResource::describe).toList(),
                    read.getMore()
                        ? exchange.linkNext(next + (skip + read.getRecordsCount()))
                        : null));
  }

  private static String filter(String name, String value) {
    return value == null ? "" : name + "=" + PercentText.encode(value) + "&";
  }

  private static long millis(String name, String text) {
    try {
      // The plus sign of an offset arrives as a space unless it was escaped.
      return Quantity.moment(text.replace(' ', '+'), Instant.now()).toEpochMilli();
    } catch (IllegalArgumentException | ArithmeticException | DateTimeException invalid) {
      throw Problem.invalidParameter(
          name, "must be a duration or timestamp, such as 30m, 7d or 2026-03-01T12:00:00Z");
    }
  }

  private static AuditedCall describe(AuditRecord record) {
    return new AuditedCall(
        Instant.ofEpochMilli(record.getTimeMillis()).toString(),
        record.getCall(),
        Strings.emptyToNull(record.getUser()),
        record.getByCluster() ? true : null,
        Strings.emptyToNull(record.getAddress()),
        record.getKeysList().stream().map(AuditResource::describe).toList(),
        record.getNamesList(),
        record.getRevision() > 0 ? record.getRevision() : null,
        Strings.emptyToNull(record.getRefusal()));
  }

  private static Affected describe(AuditedKeys keys) {
    String deed =
        switch (keys.getDeed()) {
          case PUT -> "put";
          case DELETE -> "deleted";
          case NOTHING, UNRECOGNIZED -> "asked";
        };
    if (keys.getRangeEnd().isEmpty()) {
      return new Affected(deed, Entry.Key.of(keys.getKey()), null, null);
    }
    Optional<ByteString> end = Optional.of(keys.getRangeEnd()).filter(key -> !key.equals(OPEN_END));
    return new Affected(deed, null, Entry.Range.of(keys.getKey(), end), keys.getCount());
  }
}
