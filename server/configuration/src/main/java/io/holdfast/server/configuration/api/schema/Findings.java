package io.holdfast.server.configuration.api.schema;

import static com.google.common.base.Strings.emptyToNull;

import io.holdfast.api.holdfastpb.SchemaFinding;
import java.util.List;
import org.eclipse.microprofile.openapi.annotations.media.Schema;

/**
 * The response to a request that validates values against schemas: the violations and warnings
 * found at a revision of the store.
 */
@Schema(description = "At most 1,000 findings. They never contain a value.")
public record Findings(long revision, List<Finding> violations, List<Finding> warnings) {
  /** One violation or warning. */
  public record Finding(
      String key,
      @Schema(description = "Absent if it concerns the key as a whole.") String property,
      String message) {}

  public static Findings of(long revision, List<SchemaFinding> findings) {
    return new Findings(revision, select(findings, true), select(findings, false));
  }

  private static List<Finding> select(List<SchemaFinding> findings, boolean violations) {
    return findings.stream()
        .filter(one -> one.getViolation() == violations)
        .map(one -> new Finding(one.getKey(), emptyToNull(one.getProperty()), one.getMessage()))
        .toList();
  }
}
