package io.holdfast.server.rest.v1;

import com.google.protobuf.ByteString;
import io.holdfast.api.etcdserverpb.Compare;
import io.holdfast.api.etcdserverpb.RequestOp;
import io.holdfast.api.etcdserverpb.TxnRequest;
import io.holdfast.api.etcdserverpb.TxnResponse;
import io.holdfast.formats.text.Utf8;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.rest.http.ContentTypes;
import io.holdfast.server.rest.http.Exchange;
import io.holdfast.server.rest.http.Problem;
import jakarta.enterprise.context.RequestScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.PATCH;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.enums.SchemaType;
import org.eclipse.microprofile.openapi.annotations.media.Content;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.parameters.RequestBody;

/**
 * Merges a JSON document into the keys below a prefix, in one transaction.
 *
 * <p>Leaves seldom stand where a subtree was, nor subtrees where a leaf was. So the first attempt
 * only puts, on condition that nothing has to make way; if something has to, the second attempt
 * removes it. Either attempt alone is the whole merge.
 */
@Path("/tree/{prefix}")
@RequestScoped
public class TreeResource {
  /** The response. */
  public record Merged(long revision, int changes) {}

  @Inject Exchange exchange;

  private int changes;

  @PATCH
  @Consumes(ContentTypes.MERGE_PATCH)
  @Operation(
      operationId = "merge",
      summary =
          "Apply a JSON Merge Patch (RFC 7396) to the keys under a prefix, in one transaction")
  @RequestBody(content = @Content(schema = @Schema(type = SchemaType.OBJECT)))
  public CompletionStage<Merged> merge(
      @PathParam("prefix")
          @Parameter(description = "The key prefix that the document is merged into.")
          String prefix,
      byte[] body) {
    KeyName.checkPrefix(prefix);
    exchange.setHeader("Accept-Patch", ContentTypes.MERGE_PATCH);
    String type = exchange.requestType();
    if (type == null || !ContentTypes.essence(type).equals(ContentTypes.MERGE_PATCH)) {
      throw ContentTypes.unsupported("Send " + ContentTypes.MERGE_PATCH + ".");
    }
    if (exchange.header("If-Match") != null || exchange.header("If-None-Match") != null) {
      throw Problem.badRequest(
          "invalid-condition",
          "If-Match and If-None-Match apply only to single keys. Use /api/v1/batch.");
    }
    String text =
        Utf8.text(body)
            .orElseThrow(() -> Problem.badRequest("invalid-text", "The body is not valid UTF-8."));
    return apply(MergePatch.read(text, prefix.replaceFirst("/\\z", "")))
        .thenApply(
            done -> {
              exchange.setHeader("Holdfast-Revision", done.getHeader().getRevision());
              return new Merged(done.getHeader().getRevision(), changes);
            });
  }

  private CompletionStage<TxnResponse> apply(List<MergePatch.Step> steps) {
    TxnRequest.Builder hopeful = TxnRequest.newBuilder();
    TxnRequest.Builder thorough = TxnRequest.newBuilder();
    for (MergePatch.Step step : steps) {
      if (step instanceof MergePatch.Step.Leaf leaf) {
        hopeful.addCompare(absent(below(leaf.key())));
        putLeaf(hopeful, leaf);
        thorough.addSuccess(removal(below(leaf.key())));
        putLeaf(thorough, leaf);
        changes++;
      } else if (step instanceof MergePatch.Step.Branch branch) {
        // With its companion: a leaf that is gone leaves none behind.
        hopeful.addCompare(absent(branch.key().range()));
        thorough.addAllSuccess(Operations.deletion(branch.key()));
      } else {
        for (TxnRequest.Builder attempt : List.of(hopeful, thorough)) {
          attempt.addAllSuccess(Operations.deletion(step.key()));
          attempt.addSuccess(removal(below(step.key())));
        }
        changes++;
      }
    }
    // Whoever may only write cannot ask whether something has to make way.
    return Operations.execute(exchange, hopeful, thorough)
        .thenCompose(
            done ->
                done.getSucceeded()
                    ? CompletableFuture.completedStage(done)
                    : Operations.execute(exchange, thorough));
  }

  private static void putLeaf(TxnRequest.Builder txn, MergePatch.Step.Leaf leaf) {
    txn.addSuccess(Operations.put(leaf.key().bytes(), leaf.value(), 0));
    if (!leaf.type().equals(ContentTypes.TEXT)) {
      txn.addSuccess(
          Operations.put(leaf.key().companion(), ByteString.copyFromUtf8(leaf.type()), 0));
    }
  }

  private static KeyRange below(KeyName key) {
    return KeyRange.prefix(key.text() + "/");
  }

  private static RequestOp removal(KeyRange range) {
    return Operations.deletion(
        ByteString.copyFrom(range.start()), ByteString.copyFrom(range.end()));
  }

  /** Holds for a range without any key. */
  private static Compare absent(KeyRange range) {
    return Compare.newBuilder()
        .setKey(ByteString.copyFrom(range.start()))
        .setRangeEnd(range.isSingle() ? ByteString.EMPTY : ByteString.copyFrom(range.end()))
        .setTarget(Compare.CompareTarget.VERSION)
        .setResult(Compare.CompareResult.EQUAL)
        .setVersion(0)
        .build();
  }
}
