package io.holdfast.server.configuration.api.property;

import io.holdfast.api.holdfastpb.SchemaListRequest;
import io.holdfast.api.holdfastpb.SchemasGrpc;
import io.holdfast.formats.keys.KnownDialect;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.rest.http.Exchange;
import io.holdfast.server.rest.http.Problem;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Asks the store for an application's dialect: whether Spring's or SmallRye's rules apply to its
 * properties.
 */
final class SchemaDialects {
  static final String DESCRIPTION =
      "The rules for an application's file. Default: those that the store knows for the application, or that the file shows.";

  private SchemaDialects() {}

  static CompletionStage<KnownDialect> of(Exchange exchange, Optional<String> target) {
    CompletionStage<KnownDialect> none = CompletableFuture.completedStage(KnownDialect.NONE);
    if (target.isEmpty()) {
      return none;
    }
    return exchange
        .call(
            SchemasGrpc.getListMethod(),
            SchemaListRequest.newBuilder().addDialectsOf(target.get()).build())
        .thenApply(list -> list.getDialects(0))
        .thenApply(known -> KnownDialect.of(known.getPublished(), known.getPresumed()))
        // An anonymous caller may be allowed to read keys, but not schemas. The dialect is then
        // unknown.
        .exceptionallyCompose(
            failure ->
                Problem.isCausedBy(failure, EtcdError.USER_NAME_IS_EMPTY)
                    ? none
                    : CompletableFuture.failedStage(failure));
  }
}
