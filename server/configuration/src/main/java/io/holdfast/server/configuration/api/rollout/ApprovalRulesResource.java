package io.holdfast.server.configuration.api.rollout;

import static com.google.common.base.Strings.emptyToNull;
import static com.google.common.base.Strings.nullToEmpty;

import io.holdfast.api.holdfastpb.ApprovalRule;
import io.holdfast.api.holdfastpb.ApprovalRulesRequest;
import io.holdfast.api.holdfastpb.ApprovalRulesResponse;
import io.holdfast.api.holdfastpb.RolloutsGrpc;
import io.holdfast.server.configuration.api.Fields;
import io.holdfast.server.rest.http.Exchange;
import jakarta.enterprise.context.RequestScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.DefaultValue;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.QueryParam;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;

/** Manages approval rules: the prefixes whose keys change only through approved drafts. */
@Path("/approval-rules")
@RequestScoped
public class ApprovalRulesResource {
  private static final String PREFIX =
      "A prefix that ends with a slash. config/shop/ also covers config/shop,prod/.";
  private static final String ROLE = "The role that an approver needs, besides write permission.";

  private static final String APPROVERS =
      "How many users other than the author must approve a draft.";

  private static final String STAGES =
      "The stages that every rollout includes unless it is an emergency, each with its bake time, such as 1@1m,100%.";

  /** The list of approval rules, which every method returns. */
  public record ApprovalRules(
      @Schema(description = "Those for prefixes that the caller may read.") List<Rule> rules) {}

  /** One approval rule. */
  @Schema(name = "ApprovalRule")
  public record Rule(
      String prefix,
      @Schema(description = ROLE) String approverRole,
      @Schema(description = APPROVERS) int approvers,
      @Schema(description = STAGES) String stages) {}

  @Inject Exchange exchange;

  @GET
  @Operation(operationId = "listApprovalRules", summary = "List the prefixes that require approval")
  public CompletionStage<ApprovalRules> list() {
    return exchange
        .call(RolloutsGrpc.getListApprovalRulesMethod(), ApprovalRulesRequest.getDefaultInstance())
        .thenApply(ApprovalRulesResource::rules);
  }

  @PUT
  @Operation(operationId = "setApprovalRule", summary = "Require approval for a prefix")
  public CompletionStage<ApprovalRules> set(
      @QueryParam("prefix") @Parameter(description = PREFIX, required = true) String prefix,
      @QueryParam("approverRole") @Parameter(description = ROLE) String approverRole,
      @QueryParam("approvers") @DefaultValue("1") @Parameter(description = APPROVERS) int approvers,
      @QueryParam("stages") @Parameter(description = STAGES) String stages) {
    return exchange
        .call(
            RolloutsGrpc.getSetApprovalRuleMethod(),
            rule(prefix)
                .setApproverRole(nullToEmpty(approverRole))
                .setApprovers(approvers)
                .setStages(nullToEmpty(stages))
                .build())
        .thenApply(ApprovalRulesResource::rules);
  }

  @DELETE
  @Operation(operationId = "deleteApprovalRule", summary = "Remove the approval rule of a prefix")
  public CompletionStage<ApprovalRules> delete(
      @QueryParam("prefix") @Parameter(description = PREFIX, required = true) String prefix) {
    return exchange
        .call(RolloutsGrpc.getDeleteApprovalRuleMethod(), rule(prefix).build())
        .thenApply(ApprovalRulesResource::rules);
  }

  private static ApprovalRule.Builder rule(String prefix) {
    return ApprovalRule.newBuilder().setPrefix(Fields.nonEmpty("prefix", prefix));
  }

  private static ApprovalRules rules(ApprovalRulesResponse found) {
    return new ApprovalRules(
        found.getRulesList().stream()
            .map(
                one ->
                    new Rule(
                        one.getPrefix(),
                        emptyToNull(one.getApproverRole()),
                        one.getApprovers(),
                        emptyToNull(one.getStages())))
            .toList());
  }
}
