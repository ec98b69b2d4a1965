package io.holdfast.server.configuration.api.property;

import static io.holdfast.server.rest.v1.RestApplication.AT_REVISION;

import io.holdfast.api.holdfastpb.KeyChange;
import io.holdfast.api.holdfastpb.LastingValuesRequest;
import io.holdfast.api.holdfastpb.LastingValuesResponse;
import io.holdfast.api.holdfastpb.RolloutsGrpc;
import io.holdfast.formats.exporting.Export;
import io.holdfast.formats.exporting.Export.Style;
import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.parse.Syntax;
import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.ShortList;
import io.holdfast.server.configuration.api.PrefixReader;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.grpc.NoteHeader;
import io.holdfast.server.input.CommaList;
import io.holdfast.server.rest.http.ContentTypes;
import io.holdfast.server.rest.http.Exchange;
import io.holdfast.server.rest.http.Payload;
import io.holdfast.server.rest.http.Problem;
import io.holdfast.server.rest.v1.KeyName;
import jakarta.enterprise.context.RequestScoped;
import jakarta.inject.Inject;
import jakarta.validation.constraints.Min;
import jakarta.ws.rs.DefaultValue;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.Response;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.media.Content;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;

/**
 * Exports the keys of a prefix at one revision, as the file that {@code holdfast export} prints.
 */
@Path("/export")
@RequestScoped
public class ExportResource {
  /**
   * The maximum number of export warnings. They are sent in response headers, and so must stay
   * small.
   */
  private static final int NOTES_MAX = 5;

  private static final int NOTE_LENGTH_MAX = 200;

  /**
   * The most bytes by which one control character grows when it is escaped in the exported file.
   */
  private static final int ESCAPE_BYTES = 5;

  @Inject Exchange exchange;

  private Export export;
  private PrefixReader reader;

  @GET
  @Operation(
      operationId = "export",
      summary = "Export a prefix as a file, up to 10,000 keys and 8 MiB")
  @APIResponse(
      responseCode = "200",
      description = "The file. Warnings are in Holdfast-Note headers.",
      content = {
        @Content(mediaType = "application/yaml"),
        @Content(mediaType = ContentTypes.JSON),
        @Content(mediaType = "text/x-java-properties")
      })
  public CompletionStage<Response> export(
      @QueryParam("prefix")
          @DefaultValue("")
          @Parameter(description = "Key prefix. It is removed from the names in the file.")
          String prefix,
      @QueryParam("format")
          @DefaultValue("yaml")
          @Parameter(
              description = "The file format.",
              schema =
                  @Schema(
                      implementation = String.class,
                      enumeration = {"yaml", "json", "properties"}))
          Syntax syntax,
      @QueryParam("revision") @Min(1) @Parameter(description = AT_REVISION) long revision,
      @QueryParam("style")
          @DefaultValue("flat")
          @Parameter(
              description =
                  "flat: one line per key. application: an application configuration file. exact:"
                      + " includes binary values and content types.",
              schema =
                  @Schema(
                      implementation = String.class,
                      enumeration = {"flat", "application", "exact"}))
          Style style,
      @QueryParam("dialect")
          @Parameter(
              description = SchemaDialects.DESCRIPTION,
              schema =
                  @Schema(
                      implementation = String.class,
                      enumeration = {"smallrye", "spring"}))
          Dialect dialect,
      @QueryParam("noProfiles")
          @DefaultValue("false")
          @Parameter(description = "Omit profile layers from an application file.")
          boolean noProfiles,
      @QueryParam("profile")
          @Parameter(
              description = "Include only the layers of these profiles, separated by commas.")
          String profile,
      @QueryParam("masked")
          @DefaultValue("false")
          @Parameter(description = "Mask the secrets. The file is then only for display.")
          boolean masked,
      @QueryParam("reveal")
          @DefaultValue("false")
          @Parameter(description = "Include the secrets. Without it, a file with one is refused.")
          boolean reveal) {
    List<String> prefixes;
    try {
      export = new Export(prefix, style, syntax, !noProfiles);
      prefixes = export.prefixes(CommaList.of(Objects.requireNonNullElse(profile, "")));
    } catch (IllegalArgumentException invalid) {
      throw Problem.badRequest("invalid-parameter", invalid.getMessage());
    }
    prefixes.forEach(KeyName::checkPrefix);
    Function<SortedMap<Octets, StoredValue>, String> writer =
        stored -> {
          MaskedExport masks = new MaskedExport(exchange, stored);
          if (!masked) {
            requireNone(reveal ? List.of() : masks.secretKeys());
            return write(stored);
          }
          return style == Style.APPLICATION
              ? masks.file(prefixes.get(0), syntax, write(stored))
              : MaskedExport.withReadableMasks(write(masks.values()));
        };
    return follow(Optional.ofNullable(dialect))
        .thenCompose(ready -> read(prefixes, revision))
        .thenCompose(stored -> exchange.work(fileBytes(stored), () -> writer.apply(stored)))
        .thenApply(file -> respond(Payload.text(syntax.mediaType(), file)));
  }

  /** A file has no deadline, so it gets the values that remain after the temporary changes. */
  private CompletionStage<SortedMap<Octets, StoredValue>> read(
      List<String> prefixes, long revision) {
    return lastingValues(revision > 0 ? List.of() : prefixes)
        .thenCompose(
            lasting -> {
              long at =
                  lasting.getChangesCount() > 0 ? lasting.getHeader().getRevision() : revision;
              reader = new PrefixReader(exchange, "export", prefixes, at);
              return reader.read().thenApply(stored -> with(lasting, stored));
            });
  }

  private CompletionStage<LastingValuesResponse> lastingValues(List<String> prefixes) {
    CompletionStage<LastingValuesResponse> none =
        CompletableFuture.completedStage(LastingValuesResponse.getDefaultInstance());
    if (prefixes.isEmpty()) {
      return none;
    }
    return exchange
        .call(
            RolloutsGrpc.getLastingValuesMethod(),
            LastingValuesRequest.newBuilder().addAllPrefixes(prefixes).build())
        // An anonymous caller may be allowed to read keys, but not rollouts.
        .exceptionallyCompose(
            failure ->
                Problem.isCausedBy(failure, EtcdError.USER_NAME_IS_EMPTY)
                    ? none
                    : CompletableFuture.failedStage(failure));
  }

  private static SortedMap<Octets, StoredValue> with(
      LastingValuesResponse lasting, SortedMap<Octets, StoredValue> stored) {
    for (KeyChange change : lasting.getChangesList()) {
      Octets key = Octets.of(change.getKey().toByteArray());
      if (change.hasPut()) {
        stored.put(
            key,
            new StoredValue(
                Octets.of(change.getPut().getValue().toByteArray()),
                Optional.of(change.getPut().getContentType().toStringUtf8())
                    .filter(type -> !type.isEmpty()),
                change.getModRevision()));
      } else {
        stored.remove(key);
      }
    }
    return stored;
  }

  private static void requireNone(List<String> secrets) {
    if (!secrets.isEmpty()) {
      throw Problem.badRequest(
          "has-secrets",
          "The file would contain secrets: "
              + ShortList.of(secrets, NOTES_MAX)
              + ". Add reveal=true to include them, or run holdfast export --no-secrets.");
    }
  }

  private CompletionStage<Void> follow(Optional<Dialect> given) {
    return SchemaDialects.of(exchange, export.schemaTarget().filter(any -> given.isEmpty()))
        .thenAccept(known -> export.withDialect(given.or(known::published)));
  }

  private long fileBytes(SortedMap<Octets, StoredValue> stored) {
    long fileBytes = reader.bytes();
    for (StoredValue value : stored.values()) {
      for (byte octet : value.value().toByteArray()) {
        fileBytes += octet >= 0 && octet < ' ' && octet != '\n' ? ESCAPE_BYTES : 0;
      }
    }
    if (fileBytes * Exchange.TEXT_COPIES > exchange.memory().budget().workBytesMax()) {
      throw new Problem(
          413,
          "export-too-large",
          "The prefix is too large",
          "The file exceeds this member's memory limit for one response. Use holdfast export.");
    }
    return fileBytes;
  }

  private String write(SortedMap<Octets, StoredValue> stored) {
    try {
      return export.write(stored);
    } catch (IllegalArgumentException unfit) {
      throw new Problem(
          422, "not-exportable", "The keys cannot be exported in this format", unfit.getMessage());
    }
  }

  private Response respond(Payload file) {
    Response.ResponseBuilder response =
        Response.ok(file).header("Holdfast-Revision", reader.revision());
    export.notes().stream()
        .limit(NOTES_MAX)
        .map(note -> NoteHeader.encode(note, NOTE_LENGTH_MAX))
        .forEach(note -> response.header(NoteHeader.NAME, note));
    return response.build();
  }
}
