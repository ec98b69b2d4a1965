package io.holdfast.server.cli.gitops;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Lease;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.admin.Administration;
import io.holdfast.server.cli.content.ExportCommand;
import io.holdfast.server.cli.content.RollbackCommand;
import io.holdfast.server.configuration.change.Reports;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A command exits with 0 only if it has done what it was asked to. */
@Tag("unit")
@Tag("slow")
@Timeout(120)
class ExitCodesTest extends GitOpsFixture {
  private static final int AWAITS_APPROVAL = 10;

  @Test
  void anApprovalIsForTheDraftThatWasReviewed() {
    String ann = user("ann", "orders", "editor", "*");
    String create = "draft create pool --application=orders --prefix=" + prefix + " " + ann;
    admin(create + " --set=size=20").exits(0);
    String reviewed = draft().id();
    admin(create + " --set=size=2000 --force").exits(0);

    admin("draft approve pool").exits(2).says("+ 2000", "draft approve pool@" + draft().id());
    admin("draft approve pool@orders").exits(2);
    admin("draft approve pool@" + reviewed).exits(1);
    assertEquals(Optional.empty(), draft().approver());
    admin("draft approve pool@" + draft().id()).exits(0).says("approved by root");
  }

  @Test
  void whatWaitsForApprovalHasItsOwnCode() {
    admin("application create gate").exits(0);
    long first = store.put("config/gate/size", "1").revision();
    admin("draft create gate --application=gate --set=size=2 --for=1h").exits(0);
    admin("rollout start gate").exits(0);
    admin("approval require config/gate/").exits(0);

    admin("rollout cancel-deadline gate").exits(AWAITS_APPROVAL).says("cancel-deadline");
    admin("rollout revert gate").exits(AWAITS_APPROVAL);
    admin("config rollback gate " + first).exits(AWAITS_APPROVAL);
    run(new RollbackCommand(), "config/gate/", "" + first, ROOT).exits(5);
  }

  @Test
  void aPurgeFailsWhileADraftKeepsValues() {
    store.put("config/leak/password", "hunter1");
    admin("draft create leak --application=leak --set=password=hunter2").exits(0);
    admin("config purge-history leak --yes").exits(1).says("the draft leak").omits("purged the");
    admin("draft delete leak").exits(0);
    admin("config purge-history leak --yes").exits(0).says("purged the history");
  }

  @Test
  void aKeyThatIsNotRotated() {
    admin("encryption change-key").exits(1).says("not rotated").omits("New values");
  }

  @Test
  void anApplicationThatStaysEncrypted() {
    prefix += "config/";
    admin("encryption add " + prefix + "shop/").exits(0);
    admin("encryption add " + prefix).exits(0);
    admin("encryption remove --application=shop --prefix=" + prefix).exits(1).says(prefix);
  }

  @Test
  void aChangeThatIsNotConfirmed() {
    store.put("config/spare/size", "1");
    admin("application delete spare").exits(2).says("config/spare/", "--yes");
    admin("encryption unmask --application=spare").exits(2).says("--yes");
    assertTrue(store.get("config/spare/size").isPresent());
  }

  @Test
  void aFolderOrKeyThatDoesNotExist() {
    put("shop/size", "1");
    run(new RollbackCommand(), prefix + "shop", "" + revision(), ROOT).exits(1).says("the slash");
    assertEquals("", run(new ExportCommand(), prefix + "shpo", ROOT).exits(1).out());
  }

  @Test
  void aKeyThatADraftCannotUnset() {
    store.put("config/held/size", "1");
    try (Lease lease = store.lease(Duration.ofMinutes(10), (reason, deadline) -> {})) {
      store.put(PutRequest.of(Bytes.utf8("config/held/owner"), Bytes.EMPTY).withLease(lease.id()));
      admin("draft create held --application=held --set=size=2 --unset=owner")
          .exits(1)
          .says("lease");
    }
    assertTrue(Administration.of(store).rollouts().get("held").isEmpty());
  }

  @Test
  void aRolloutWhoseValueIsRejected() {
    publishAndReport("refusing", "size", "'evidence':[{'property':'size','state':'rejected'}],")
        .exits(1)
        .says("size is rejected on 1 of 1", "holdfast rollout revert");
  }

  @Test
  void aRolloutOfANameThatNothingReads() {
    publishAndReport("unread", "szie", "'evidence':[{'property':'szie','state':'unread'}],")
        .exits(1)
        .says("szie");
  }

  @Test
  void aRolloutOfANameThatTheSchemaLacks() {
    declareSize("typo");
    admin("draft create typo --application=typo --set=szie=2").exits(0);
    admin("rollout start typo --wait").exits(1).says("szie", "did you mean size?");
  }

  @Test
  void aDeclaredPropertyNeedNotBeReadAtOnce() {
    declareSize("lazy");
    publishAndReport("lazy", "size", "'evidence':[{'property':'size','state':'unread'}],").exits(0);
  }

  private static void declareSize(String application) {
    store.put(
        "holdfast/schemas/config/" + application + "/@application/1",
        ("{'holdfastSchema':1,'application':'%s','provided':[],"
                + "'properties':[{'name':'size','type':'int'}]}")
            .formatted(application)
            .replace('\'', '"'));
  }

  /** Publishes a property, lets the only instance report on it, and waits for the result. */
  private Result publishAndReport(String application, String property, String fields) {
    admin("draft create %1$s --application=%1$s --set=%2$s=2".formatted(application, property))
        .exits(0);
    admin("rollout start " + application).exits(0);
    new Reports(store, application).offerExit("a", revision(), fields);
    return admin("rollout status --wait " + application);
  }
}
