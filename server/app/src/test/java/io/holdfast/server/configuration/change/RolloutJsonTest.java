package io.holdfast.server.configuration.change;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.formats.rollout.ErrorCounts;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.configuration.change.machine.Findings;
import io.holdfast.server.configuration.change.machine.Run;
import io.holdfast.server.configuration.change.machine.Stage;
import io.holdfast.server.mvcc.KeyValue;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The stored formats of a record. */
@Tag("unit")
class RolloutJsonTest {
  /** As a member at feature level 5 wrote it. */
  private static final String EARLIER =
      """
      {"format":1,"rollout":{"name":"pool","target":"config/shop/",
       "draft":{"id":"f5d7d1ff3f1702983a2f739b5eb14af4","message":"","author":"",
        "createdMillis":1798672250015,"keys":1,"bytes":17,"parts":1,"layers":["config/shop/"],
        "approver":"","approverRoles":[],"approval":{"authRevision":0,"tokenRoles":[],"local":true},
        "rejection":{"user":"","message":"","millis":0}},
       "state":"ACTIVE",
       "start":{"user":"","millis":1798672257411,"overridesSchema":false,"emergency":false,
        "signature":{"authRevision":0,"tokenRoles":[],"local":true}},
       "run":{"id":"35036c0a2a19684e8b4935edd05376f4",
        "stages":[{"selector":"1","bakeMillis":0},{"selector":"100%","bakeMillis":0}],
        "reportTimeoutMillis":600000,"paused":false,"stage":0,"phase":"DELIVERING","check":1,
        "bakedMillis":0,"chosen":1},
       "updatedMillis":1798672257411,"reason":""}}
      """;

  private static final Event ABORTED = Event.of(Event.Kind.ABORTED, "", 1, "");

  private static Rollout read(String record) {
    byte[] key = RolloutKeys.record("pool").bytes();
    return RolloutJson.rollout(new KeyValue(key, 1, 1, 1, record.getBytes(UTF_8), 0), 0)
        .orElseThrow();
  }

  @Test
  void aRestoredRolloutStaysPausedWhenItsRecordIsEncryptedAgain() {
    assertTrue(isPausedAfterRestoreAt10(EARLIER.getBytes(UTF_8), 10));
    assertFalse(isPausedAfterRestoreAt10(EARLIER.getBytes(UTF_8), 11));
    assertTrue(isPausedAfterRestoreAt10(RolloutJson.write(read(EARLIER), 9), 20));
    assertFalse(isPausedAfterRestoreAt10(RolloutJson.write(read(EARLIER), 10), 20));
  }

  private static boolean isPausedAfterRestoreAt10(byte[] record, long modRevision) {
    KeyValue pair = new KeyValue(RolloutKeys.record("pool").bytes(), 1, modRevision, 1, record, 0);
    return RolloutJson.rollout(pair, 10).orElseThrow().run().paused();
  }

  @Test
  void aRecordOfAnEarlierReleaseOpensAndIsWrittenInTheCurrentFormat() {
    Rollout rollout = read(EARLIER);
    assertEquals(Run.Phase.DELIVERING, rollout.run().phase());
    assertEquals(Run.Options.NONE, rollout.run().options());
    assertEquals(Run.Places.NONE, rollout.run().places());
    assertEquals(Findings.NONE, rollout.findings());
    assertTrue(new String(RolloutJson.write(rollout, 1), UTF_8).startsWith("{\"format\":4,"));
  }

  @Test
  void aRecordOfLevelTenHasNoUsersOfSharedLayers() {
    String findings =
        """
        "findings":{"evidence":[],"unread":{"count":1,"first":["size"]},
         "withoutEvidence":{"count":0,"first":[]},"layers":["config/shop/"]},"reason"\
        """;
    Rollout rollout =
        read(EARLIER.replace("\"format\":1", "\"format\":4").replace("\"reason\"", findings));
    assertEquals(List.of(), rollout.draft().users());
    assertEquals(List.of("size"), rollout.findings().unread().first());
    assertEquals(Findings.Failure.NONE, rollout.findings().failure());
  }

  @Test
  void anEmergencyOfAnEarlierReleaseNamesItsStarter() {
    assertTrue(read(EARLIER).timeline().skippedApproval().isEmpty());
    String skipped =
        EARLIER
            .replace("\"start\":{\"user\":\"\"", "\"start\":{\"user\":\"root\"")
            .replace("\"emergency\":false", "\"emergency\":true");
    assertEquals("root", read(skipped).timeline().skippedApproval().orElseThrow().user());
  }

  @Test
  void anAuthorWithoutASubjectIsComparedByNameInAnyCase() {
    Identity author =
        read(EARLIER.replace("\"author\":\"\"", "\"author\":\"oidc:ann\"")).draft().writtenBy();
    assertEquals(new Identity("oidc:ann", ""), author);
    assertTrue(author.couldBe(new Caller.SignedIn("oidc:Ann", 1).withSubject("1")));
    assertFalse(author.couldBe(new Caller.SignedIn("oidc:bob", 1).withSubject("2")));
  }

  @Test
  void aRestartOfFormatTwoOpensAndAsksNoInstanceToExit() {
    String options =
        "\"options\":{\"restart\":true,\"requireTried\":false,\"startTimeoutMillis\":9},";
    Rollout rollout =
        read(
            EARLIER
                .replace("\"format\":1", "\"format\":2")
                .replace("\"paused\"", options + "\"paused\""));
    assertEquals(new Run.Options(true, false, 9), rollout.run().options());
    assertFalse(rollout.isRestarting());
  }

  @Test
  void automaticRestartsOfFormatThreeOpenAndSurviveNeitherAMirrorNorARestore() {
    Run run = Run.of("1", Stage.parse("1", 0), 1, new Run.Options(true, false, 1, Run.Exits.ANY));
    Rollout rollout = read(EARLIER).at(run, 1).ended(Rollout.State.ROLLED_BACK, "aborted", ABORTED);
    byte[] record = RolloutJson.write(rollout, 1);
    assertEquals(rollout, read(new String(record, UTF_8).replace("\"format\":4", "\"format\":3")));
    assertTrue(rollout.isRestarting());
    assertFalse(read(new String(RolloutJson.notStarted(record), UTF_8)).isRestarting());
    KeyValue pair = new KeyValue(RolloutKeys.record("pool").bytes(), 1, 2, 1, record, 0);
    assertTrue(RolloutJson.rollout(pair, 10).orElseThrow().run().turn().restored());
  }

  @Test
  void restartsWithoutStagesDoNotSurviveAMirror() {
    Run run = Run.of("1", List.of(), 1, new Run.Options(true, false, 1, Run.Exits.ANY));
    Rollout draft = read(EARLIER).at(run, 1).ended(Rollout.State.DRAFT, "", ABORTED);
    assertFalse(draft.isRestarting());
    Rollout rollout = draft.completed("", 1);
    byte[] record = RolloutJson.write(rollout, 1);
    assertTrue(read(new String(record, UTF_8)).isRestarting());
    assertFalse(read(new String(RolloutJson.notStarted(record), UTF_8)).isRestarting());
  }

  @Test
  void aDeadlineIsStoredAndAnEarlierRecordHasNone() {
    Rollout earlier = read(EARLIER);
    assertEquals(Deadline.NONE, earlier.draft().deadline());
    Rollout rollout =
        earlier.with(earlier.draft().with(Deadline.after(5_000))).completed("", 1_000);
    String record = new String(RolloutJson.write(rollout, 1), UTF_8);
    assertEquals(6_000, read(record).draft().deadline().dueMillis());
  }

  @Test
  void theOptionsOfARunAreStored() {
    Run run = Run.of("1", List.of(new Stage("50%", 0)), 1, new Run.Options(true, true, 1)).begun(4);
    Rollout rollout = read(EARLIER).at(run, 1);
    String record = new String(RolloutJson.write(rollout, 1), UTF_8);
    assertEquals(rollout, read(record));
  }

  @Test
  void theErrorsBeforeARestartAreStoredAndAnEarlierRecordHasNone() {
    String record = new String(RolloutJson.write(read(EARLIER), 1), UTF_8);
    String field = ",\"errorsBefore\":{}";
    assertTrue(record.contains(field), record);
    assertEquals(read(EARLIER), read(record.replace(field, "")));
    String counts = "{'1a':{'logged':[1],'failed':[2],'requests':[3]}}".replace('\'', '"');
    Rollout stored = read(record.replace(field, field.replace("{}", counts)));
    assertEquals(ErrorCounts.NONE.plus(1, 2, 3), stored.run().errorsBefore().get("1a"));
    assertEquals(stored, read(new String(RolloutJson.write(stored, 1), UTF_8)));
  }

  private static List<String> eventsOf(String state, String reason) {
    String record =
        EARLIER
            .replace("ACTIVE", state)
            .replace("\"reason\":\"\"", "\"reason\":\"" + reason + "\"")
            .replace("\"approver\":\"\"", "\"approver\":\"bob\"")
            .replace("\"start\":{\"user\":\"\"", "\"start\":{\"user\":\"ann\"");
    Rollout rollout = read(record);
    assertEquals(reason, rollout.describeReason());
    assertEquals(rollout, read(new String(RolloutJson.write(rollout, 1), UTF_8)));
    return rollout.events().stream().skip(1).map(Event::describe).toList();
  }

  @Test
  void theSentencesOfAnEarlierRecordBecomeEvents() {
    assertEquals(
        List.of("approved by bob", "started by ann", "aborted by cy: errors rose"),
        eventsOf("ROLLED_BACK", "aborted by cy: errors rose"));
    assertEquals(
        List.of("approved by bob", "started by ann", "promoted by cy", "completed"),
        eventsOf("COMPLETED", "promoted by cy in stage 1"));
    assertEquals(
        List.of(
            "approved by bob",
            "started by ann",
            "rolled back automatically: stage 1 (1): instance a",
            "restarts stopped automatically: timed out"),
        eventsOf(
            "ROLLED_BACK",
            "stage 1 (1): instance a: hunter2 is too short; no further instance is restarted: timed out"));
  }

  @Test
  void aRecordThatAMemberOfLevelElevenRewritesKeepsItsApprovalAndSkip() {
    Rollout approved =
        read(EARLIER).with(Event.approval("bob", 5, Signature.NONE, List.of("reviewers")));
    Rollout skipped = approved.with(Event.of(Event.Kind.APPROVAL_SKIPPED, "cy", 6, "outage"));
    for (Rollout one : List.of(approved, skipped)) {
      Rollout rewritten =
          read(new String(RolloutJson.write(one, 1), UTF_8).replace("\"events\"", "\"unknown\""));
      assertEquals(
          one.timeline().approvals().stream().map(Event::roles).toList(),
          rewritten.timeline().approvals().stream().map(Event::roles).toList());
      assertEquals(one.timeline().skippedApproval(), rewritten.timeline().skippedApproval());
    }
  }
}
