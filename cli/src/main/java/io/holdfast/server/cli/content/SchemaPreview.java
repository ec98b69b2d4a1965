package io.holdfast.server.cli.content;

import io.holdfast.driver.Connection;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.Operation;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.SchemaFinding;
import io.holdfast.driver.admin.Schemas;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.access.ExitCodes;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * What the store's schemas say of some changes, before any of them is written.
 *
 * @param checked whether any schema applies
 */
public record SchemaPreview(List<SchemaFinding> findings, boolean checked) {
  /** What a request takes for a change beside its key and value, about. */
  private static final int OVERHEAD_BYTES = 24;

  private static final int WARNINGS_MAX = 20;

  public static SchemaPreview of(Connection store, Changes changes, Consumer<String> notes) {
    List<SchemaFinding> findings = new ArrayList<>();
    boolean checked = false;
    Changes ordered = new Changes(ValidSteps.inDependencyOrder(changes.all()), List.of());
    for (List<Change> part : partsOf(ordered)) {
      try {
        Schemas.Verdict verdict = check(store, part);
        findings.addAll(verdict.findings());
        checked |= verdict.checked();
      } catch (HoldfastException failed) {
        if (failed.errorState() == ErrorState.MESSAGE_TOO_LARGE) {
          notes.accept("not checked against schemas, because the request is too large");
        } else if (failed.errorState() != ErrorState.NOT_SUPPORTED) {
          // Only etcd and earlier releases, which have no schemas, lack the call.
          throw failed;
        }
      }
    }
    return new SchemaPreview(findings, checked);
  }

  /** Each fits in one request. */
  static List<List<Change>> partsOf(Changes changes) {
    return changes.parts(Integer.MAX_VALUE, OVERHEAD_BYTES);
  }

  static Schemas.Verdict check(Connection store, List<Change> changes) {
    List<Operation> operations =
        changes.stream().flatMap(one -> one.operations().stream()).toList();
    return Administration.of(store).schemas().check(operations);
  }

  /** Prints the findings, and fails for a violation unless it is to be overridden. */
  public void report(boolean override, Consumer<String> notes) {
    List<SchemaFinding> warnings = findings.stream().filter(one -> !one.violation()).toList();
    warnings.stream()
        .limit(WARNINGS_MAX)
        .forEach(one -> notes.accept("warning: " + one.key() + ": " + one.message()));
    if (warnings.size() > WARNINGS_MAX) {
      notes.accept("and " + (warnings.size() - WARNINGS_MAX) + " more warnings");
    }
    findings.stream()
        .filter(SchemaFinding::violation)
        .forEach(one -> notes.accept("error: " + one.key() + ": " + one.message()));
    int violations = findings.size() - warnings.size();
    if (violations > 0 && !override) {
      throw new CommandFailure(
          ExitCodes.FAILED,
          violations + (violations == 1 ? " schema violation" : " schema violations"),
          "Nothing was changed. Correct the values, or see holdfast schema --help.");
    }
  }
}
