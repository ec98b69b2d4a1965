package io.holdfast.server.cli.admin;

import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.Role;
import io.holdfast.driver.rollout.ApprovalRule;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.access.ExitCodes;
import io.holdfast.server.input.ApplicationGrant;
import java.util.List;
import java.util.stream.Stream;

/** Tells the results of an earlier {@code application create} from what belongs to others. */
record ApplicationConflicts(NewApplication application, Administration administration) {
  void check(boolean hasValues) {
    String editors = application.role("", ApplicationGrant.Kind.EDITOR);
    if (hasValues && administration.roles().get(editors).isEmpty()) {
      throw new CommandFailure(
          ExitCodes.FAILED,
          "the application " + application.keys().application() + " already exists",
          "Choose another name, or give it roles with `holdfast role grant-application`.");
    }
    application
        .roles()
        .forEach(
            (name, grant) ->
                administration.roles().get(name).ifPresent(role -> checkRole(role, grant)));
    for (ApprovalRule rule : administration.rollouts().approvalRules()) {
      if (application.rules().stream()
          .anyMatch(wanted -> wanted.prefix().equals(rule.prefix()) && !wanted.equals(rule))) {
        throw new CommandFailure(
            ExitCodes.FAILED,
            rule.prefix() + " already has an approval rule with other approvers",
            "Omit --require-approval, or remove the rule with `holdfast approval remove`.");
      }
    }
  }

  /** An interrupted run leaves a role with some of the permissions, which nobody holds yet. */
  private void checkRole(Role role, ApplicationGrant grant) {
    // A role that has the first profile of a group is the application's own, and gets the others.
    ApplicationGrant first =
        new ApplicationGrant(
            grant.kind(), grant.root(), grant.application(), grant.profiles().subList(0, 1));
    if (RoleCommand.missing(role.permissions(), first).isEmpty()) {
      return;
    }
    boolean hasOthers = !RoleCommand.missing(List.of(), grant).containsAll(role.permissions());
    if (hasOthers || isHeld(role)) {
      throw new CommandFailure(
          ExitCodes.FAILED,
          "the role " + role.name() + " already exists, and its users would get access",
          "Choose another name. To use that role, run `holdfast role grant-application` for it first.");
    }
  }

  private boolean isHeld(Role role) {
    Stream<String> ofUsers =
        administration.users().list().stream()
            .flatMap(name -> administration.users().get(name).stream())
            .flatMap(user -> user.roles().stream());
    Stream<String> included =
        ExtendedRole.withIncluded(administration, administration.roles().list()).stream()
            .flatMap(other -> other.extension().includes().stream());
    return ExtendedRole.of(administration, role).extension().forGuests()
        || Stream.concat(ofUsers, included).anyMatch(role.name()::equals);
  }
}
