package io.holdfast.server.rest.v1;

import io.holdfast.api.holdfastpb.SchemaListRequest;
import io.holdfast.api.holdfastpb.SchemasGrpc;
import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.schema.ApplicationSchema;
import io.holdfast.formats.schema.SchemaJson;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.rest.http.Exchange;
import io.holdfast.server.rest.http.Problem;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Finds the dialect that an application has published with its schema. */
final class SchemaDialects {
  static final String DESCRIPTION =
      "The rules for an application's file. Default: from its schema, or else its property names.";

  private SchemaDialects() {}

  /** That of the target's newest schema in effect; empty if the caller sees none. */
  static CompletionStage<Optional<Dialect>> of(Exchange exchange, Optional<String> target) {
    CompletionStage<Optional<Dialect>> none = CompletableFuture.completedStage(Optional.empty());
    if (target.isEmpty()) {
      return none;
    }
    return exchange
        .call(
            SchemasGrpc.getListMethod(),
            SchemaListRequest.newBuilder().setTarget(target.get()).build())
        .thenCompose(
            list ->
                list.getSchemasList().stream()
                    .filter(one -> one.getActive() && !one.getId().isEmpty())
                    .findFirst()
                    .map(
                        one ->
                            exchange.work(
                                one.getDocument().size(),
                                () ->
                                    SchemaJson.read(one.getDocument().toStringUtf8())
                                        .map(ApplicationSchema::dialect)))
                    .orElse(none))
        // A guest may read keys, but no schemas.
        .exceptionallyCompose(
            failure ->
                Problem.isCausedBy(failure, EtcdError.USER_NAME_IS_EMPTY)
                    ? none
                    : CompletableFuture.failedStage(failure));
  }
}
