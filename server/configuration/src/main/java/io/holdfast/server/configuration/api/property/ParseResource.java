package io.holdfast.server.configuration.api.property;

import com.google.common.collect.Streams;
import com.google.protobuf.ByteString;
import io.holdfast.api.holdfastpb.EncryptionGrpc;
import io.holdfast.api.holdfastpb.EncryptionStatusRequest;
import io.holdfast.api.holdfastpb.EncryptionStatusResponse;
import io.holdfast.formats.importing.ImportOptions;
import io.holdfast.formats.importing.ImportPlan;
import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.keys.StoredDocument;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.layers.ProfileLayers;
import io.holdfast.formats.text.InvalidFileException;
import io.holdfast.formats.text.Message;
import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.Position;
import io.holdfast.formats.text.Warnings;
import io.holdfast.server.configuration.api.PrefixReader;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.rest.http.Exchange;
import io.holdfast.server.rest.http.Problem;
import io.holdfast.server.rest.v1.Entry;
import io.holdfast.server.rest.v1.Operations;
import jakarta.enterprise.context.RequestScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.BeanParam;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.MediaType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;

/**
 * Parses a configuration file as {@code holdfast import} does, and returns its keys. With {@code
 * prefix}, it returns what importing the file there would change. With {@code key}, it checks
 * whether applications could read the file as that key's value. Nothing is stored.
 */
@Path("/parse")
@RequestScoped
public class ParseResource {
  private static final int KEYS_MAX = 10_000;

  /** The response: the keys in the file, and what importing it would change. */
  public record Parsed(
      List<Entry> keys,
      @Schema(description = "The folders that the import writes to.") List<String> folders,
      @Schema(description = "The changes, in the request format of /api/v1/batch.")
          List<Entry> changes,
      @Schema(description = "Detection results and warnings.") List<String> notes,
      @Schema(description = "The notes as data, without flags. Absent if there are none.")
          List<Note> messages) {}

  /** A message about the parsed file, such as its detected format or a warning. */
  @Schema(name = "ImportNote")
  public record Note(
      String text, @Schema(description = "Only with key.") Integer line, List<Option> remedies) {}

  /**
   * A query parameter that solves an import problem. Its {@code value} is empty if the parameter is
   * a boolean flag, or if the caller must choose the value.
   */
  @Schema(name = "ImportRemedy")
  public record Option(String parameter, String value, String purpose) {}

  @Inject Exchange exchange;

  @POST
  @Consumes(MediaType.WILDCARD)
  @Operation(
      operationId = "parse",
      summary =
          "Parse a configuration file of up to 10,000 keys, or preview its import. Nothing is"
              + " stored")
  public CompletionStage<Parsed> parse(
      @BeanParam ImportParameters parameters,
      @QueryParam("prefix")
          @Parameter(
              description =
                  "Return the changes of an import into this folder, instead of the keys. Requires"
                      + " read permission on the folder.")
          String prefix,
      @QueryParam("key")
          @Parameter(
              description =
                  "Only validate the body as a configuration document stored under this key.")
          String key,
      @QueryParam("contentType")
          @Parameter(description = "With key: the content type that the value would have.")
          String contentType,
      byte[] file) {
    ImportOptions options = parameters.options();
    long bytes = file.length;
    return exchange
        .asUser()
        .thenCompose(
            status -> {
              if (key != null) {
                return exchange.work(bytes, () -> check(file, key, contentType));
              } else if (prefix == null) {
                return exchange.work(bytes, () -> keys(plan(file, "", options)));
              }
              return exchange
                  .work(bytes, () -> plan(file, prefix, options))
                  .thenCompose(plan -> preview(plan, bytes));
            });
  }

  private CompletionStage<Parsed> preview(ImportPlan plan, long workingBytes) {
    return SchemaDialects.of(exchange, plan.schemaTarget())
        .thenCompose(
            known ->
                plan.dialectFrom(known)
                    .map(dialect -> exchange.work(workingBytes, () -> follow(plan, dialect)))
                    .orElse(CompletableFuture.completedStage(plan)))
        .thenCompose(this::keepEncrypted)
        .thenCompose(kept -> readFolders(plan))
        .thenCompose(stored -> exchange.work(workingBytes, () -> changes(plan, stored)));
  }

  private CompletionStage<SortedMap<Octets, StoredValue>> readFolders(ImportPlan plan) {
    PrefixReader reader = new PrefixReader(exchange, "import", plan.folders(), 0);
    return reader
        .read()
        .exceptionallyCompose(
            failure ->
                CompletableFuture.failedStage(
                    Operations.isDenied(failure) && !reader.prefix().equals(plan.folders().get(0))
                        ? unreadableLayer(reader.prefix())
                        : failure));
  }

  private static Problem unreadableLayer(String layer) {
    return new Problem(
        403,
        "permission-denied",
        "Permission denied",
        "The file has a section for %s, which you may not read. Remove that section."
            .formatted(layer));
  }

  private static ImportPlan follow(ImportPlan plan, Dialect published) {
    try {
      plan.followSchema(published);
    } catch (IllegalArgumentException invalid) {
      throw unreadable(invalid);
    }
    return plan;
  }

  private CompletionStage<Void> keepEncrypted(ImportPlan plan) {
    if (!plan.usesLayers()) {
      return CompletableFuture.completedStage(null);
    }
    return exchange
        .call(EncryptionGrpc.getStatusMethod(), EncryptionStatusRequest.getDefaultInstance())
        .thenApply(status -> Optional.<Predicate<Octets>>of(key -> isEncrypted(key, status)))
        .exceptionallyCompose(
            failure ->
                Operations.isDenied(failure)
                    ? CompletableFuture.completedStage(Optional.empty())
                    : CompletableFuture.failedStage(failure))
        .thenAccept(
            rules -> {
              try {
                plan.keepEncrypted(rules);
              } catch (IllegalArgumentException exposed) {
                throw new Problem(
                    422, "not-encrypted", "The layer is not encrypted", exposed.getMessage());
              }
            });
  }

  private static boolean isEncrypted(Octets key, EncryptionStatusResponse status) {
    return status.getRangesList().stream()
        .anyMatch(
            range ->
                KeyRange.of(range.getKey().toByteArray(), range.getRangeEnd().toByteArray())
                    .contains(key.toByteArray()));
  }

  private static Parsed check(byte[] value, String key, String contentType) {
    Warnings warnings = new Warnings();
    try {
      StoredDocument.of(key, Optional.ofNullable(contentType))
          .ifPresent(
              document -> {
                String text = document.text(Octets.of(value)).text();
                document.checkNew(text);
                document.parse(text, warnings);
              });
    } catch (InvalidFileException invalid) {
      throw unreadable(invalid);
    }
    List<Note> notes =
        Streams.zip(
                warnings.lines().stream(),
                warnings.positions().stream(),
                (text, at) -> new Note(text, at.map(Position::line).orElse(null), List.of()))
            .toList();
    return new Parsed(null, null, null, warnings.lines(), notes.isEmpty() ? null : notes);
  }

  private static ImportPlan plan(byte[] file, String prefix, ImportOptions options) {
    ImportPlan plan;
    try {
      plan = new ImportPlan(file, ProfileLayers.asFolder(prefix), options);
    } catch (IllegalArgumentException invalid) {
      throw unreadable(invalid);
    }
    if (plan.file().keys().size() > KEYS_MAX) {
      throw tooManyKeys();
    }
    return plan;
  }

  private static Problem tooManyKeys() {
    return new Problem(
        413,
        "file-too-large",
        "The file has more than " + KEYS_MAX + " keys",
        "Use holdfast import.");
  }

  private static Problem unreadable(IllegalArgumentException cause) {
    Problem problem =
        new Problem(422, "invalid-file", "The file cannot be parsed", cause.getMessage())
            .with("remedies", remedies(Message.of(cause)));
    return cause instanceof InvalidFileException invalid
        ? problem
            .with("line", invalid.position().line())
            .with("column", invalid.position().column())
        : problem;
  }

  private static Parsed keys(ImportPlan plan) {
    List<Entry> keys = new ArrayList<>();
    plan.file()
        .keys()
        .forEach(
            (name, value) ->
                keys.add(
                    Entry.of(bytes(name), null)
                        .withValue(bytes(value.value()), value.contentType().orElse(null))));
    return new Parsed(keys, null, null, plan.notes(), notes(plan));
  }

  private static Parsed changes(ImportPlan plan, SortedMap<Octets, StoredValue> stored) {
    if (plan.file().keys().isEmpty()) {
      // Reject a file without keys. It may be the result of a failed export, and importing it with
      // "replace" would delete everything.
      throw unreadable(new IllegalArgumentException("The file contains no keys."));
    }
    SortedMap<Octets, Optional<StoredValue>> all;
    try {
      all = plan.changes(stored);
    } catch (IllegalArgumentException unordered) {
      throw new Problem(
          422, "needs-steps", "The import needs several revisions", unordered.getMessage());
    }
    if (all.values().stream().filter(Optional::isPresent).count() > KEYS_MAX) {
      throw tooManyKeys();
    }
    List<Entry> changes = new ArrayList<>();
    all.forEach(
        (key, after) -> {
          Entry change =
              Entry.of(bytes(key), stored.containsKey(key) ? stored.get(key).modRevision() : 0);
          changes.add(
              after
                  .map(
                      value ->
                          change.withTypedValue(
                              bytes(value.value()),
                              value.contentType().map(ByteString::copyFromUtf8)))
                  .orElseGet(change::asDeleted));
        });
    return new Parsed(null, plan.folders(), changes, plan.notes(), notes(plan));
  }

  private static List<Note> notes(ImportPlan plan) {
    return plan.messages().stream().map(one -> new Note(one.text(), null, remedies(one))).toList();
  }

  private static List<Option> remedies(Message message) {
    return message.remedies().stream()
        .map(one -> new Option(one.option().parameter(), one.value(), one.purpose()))
        .toList();
  }

  private static ByteString bytes(Octets octets) {
    return ByteString.copyFrom(octets.toByteArray());
  }
}
