package io.holdfast.server.cli.gitops;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.driver.KeyRange;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.Permission;
import io.holdfast.server.cli.access.ExitCodes;
import io.holdfast.server.cli.admin.RoleCommand;
import io.holdfast.server.cli.admin.TenantCommand;
import io.holdfast.server.cli.admin.UserCommand;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Changes of users, roles and tenants that are refused, or that must keep what is there. */
@Tag("unit")
@Tag("slow")
@Timeout(300)
class AccessChangesTest extends GitOpsFixture {
  @Test
  void aGrantOfWriteKeepsRead() {
    KeyRange keys = KeyRange.prefix("jobs/");
    admin("role add clerk").exits(0);
    admin("role grant-permission clerk read jobs/ --prefix").exits(0);
    admin("role grant-permission clerk write jobs/ --prefix").exits(0);
    assertEquals(List.of(Permission.readWrite(keys)), permissionsOf("clerk"));
    admin("role grant-permission clerk read jobs/ --prefix").exits(0);
    assertEquals(List.of(Permission.read(keys)), permissionsOf("clerk"));
  }

  private static List<Permission> permissionsOf(String role) {
    return Administration.of(store).roles().get(role).orElseThrow().permissions();
  }

  @Test
  void aNameCannotBeginOrEndInvisibly() {
    for (String name : List.of("ann ", " ann", "ann\u00a0", "ann\u200b", "ann\n")) {
      run(new UserCommand(), "add", name, "--no-password", ROOT).exits(1).says("begin or end");
      run(new RoleCommand(), "add", name, ROOT).exits(1).says("begin or end");
      run(new TenantCommand(), "set", name, "--prefix=ann/", "--owner=root", ROOT)
          .exits(1)
          .says("begin or end");
    }
    run(new UserCommand(), "add", "ann lee", "--no-password", ROOT).exits(0);
  }

  @Test
  void aRoleStaysWhileARuleOrATenantNamesIt() {
    admin("application create shop --require-approval=prod").exits(0);
    admin("tenant set retail --prefix=retail/ --owner=shop-approvers").exits(0);
    admin("role delete shop-approvers")
        .exits(1)
        .says("in use", "tenant retail", "approval rule config/shop,prod/");
    admin("tenant delete retail").exits(0);
    admin("role delete shop-approvers").exits(1).omits("tenant");
    admin("application delete shop --yes").exits(0);
    admin("role list").omits("shop-");
  }

  @Test
  void aRefusedTenantLeavesNoRole() {
    admin("tenant set first --prefix=first/ --owner=first").exits(0);
    admin("tenant set second --prefix=first/inner/ --owner=second").exits(1).says("overlaps");
    admin("role list").omits("second");
  }

  @Test
  void aRefusalNamesItsCause() {
    admin("user delete root").exits(ExitCodes.FAILED).says("its root role must stay");
    admin("user add long --new-user-password=" + "x".repeat(80))
        .exits(ExitCodes.FAILED)
        .says("72 bytes");
  }
}
