package io.holdfast.server.configuration.change;

import static io.holdfast.server.configuration.change.Teams.assertRefused;
import static io.holdfast.server.member.TestCluster.awaitTrue;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.driver.Connection;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.Preview;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.driver.rollout.Plan;
import io.holdfast.driver.rollout.Rollout.State;
import io.holdfast.driver.rollout.Rollouts;
import io.holdfast.server.audit.RecordedAudit;
import io.holdfast.server.cli.snapshot.SnapshotCommand;
import io.holdfast.server.configuration.check.SchemaStore;
import io.holdfast.server.grpc.LiveMember;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** Rollouts and undo in a store that is full, or was restored. */
@Tag("unit")
@Tag("slow")
@Timeout(120)
class RecoveryTest {
  private static final String KEY = "config/shop/size";
  private static final String FULL = "database space exceeded";

  @TempDir private Path directory;

  @ParameterizedTest
  @ValueSource(strings = {"restore", "restore with the same revision", "forced cluster"})
  void noInstanceHasARestoredRolloutUntilSomeoneResumesIt(String recovery) throws Exception {
    Path backup = directory.resolve("backup.db");
    boolean forced = recovery.equals("forced cluster");
    Path data = directory.resolve(forced ? "old" : "new");
    try (SchemaStore old = new SchemaStore(directory.resolve("old"))) {
      startRollout(old.connection());
      Reports reports = new Reports(old.connection(), "shop");
      awaitTrue("an assignment", () -> !reports.assignments().isEmpty());
      Administration.of(old.connection()).maintenance().snapshot(old.endpoint(), backup);
    }
    if (!forced) {
      List<String> words =
          new ArrayList<>(List.of("restore", backup.toString(), "--data-dir=" + data));
      if (!recovery.equals("restore")) {
        words.add("--bump-revision=0");
      }
      assertEquals(0, new CommandLine(new SnapshotCommand()).execute(words.toArray(String[]::new)));
    }
    try (SchemaStore restored =
        new SchemaStore(
            LiveMember.startConfigured(
                data, new RecordedAudit(), config -> config.forceNewCluster(forced)))) {
      Rollouts rollouts = Administration.of(restored.connection()).rollouts();
      Reports reports = new Reports(restored.connection(), "shop");
      assertEquals(List.of(), reports.assignments());
      assertEquals(State.PAUSED, rollouts.get("larger").orElseThrow().state());
      assertEquals(State.RUNNING, rollouts.resume("larger").state());
      awaitTrue("a new assignment", () -> reports.assignments().size() == 1);
    }
    try (SchemaStore restarted = new SchemaStore(data)) {
      new Reports(restarted.connection(), "shop")
          .await("larger", true, rollout -> rollout.state() == State.COMPLETED);
    }
  }

  @Test
  void aFullStoreTakesAnAbortAndAnApprovedUndo() throws Exception {
    try (Teams teams = new Teams(small())) {
      Connection root = teams.as("root");
      Rollouts editor = teams.add("ann", "config/shop/");
      root.put(KEY, "bad");
      startRollout(root);
      teams.protect("config/shop/");
      fill(root);

      assertEquals(State.ROLLED_BACK, editor.abort("larger", "").state());
      assertEquals(List.of(), new Reports(root, "shop").assignments());
      editor.create(Teams.draft("undo", KEY, "good"));
      Reviewing.approve(teams.root().rollouts(), "undo");
      assertRefused(FULL, () -> editor.start("undo", Teams.WAITING));
      editor.start("undo", Plan.AT_ONCE);
      assertEquals("good", root.get(KEY).orElseThrow().value().asUtf8());
      assertRefused(FULL, () -> root.put("other", "1"));
    }
  }

  @Test
  void theReserveIsBoundedAndAnAbortHasItsOwn() throws Exception {
    try (SchemaStore store = small()) {
      Rollouts rollouts = Administration.of(store.connection()).rollouts();
      startRollout(store.connection());
      fill(store.connection());
      assertRefused(FULL, () -> rollouts.apply(valueOf(300_000)));
      for (int write = 0; write < 10; write++) {
        rollouts.apply(valueOf(104_500));
      }
      assertRefused(FULL, () -> rollouts.apply(valueOf(1_000)));
      assertEquals(State.ROLLED_BACK, rollouts.abort("larger", "").state());
    }
  }

  @Test
  void aPreviewSaysThatTheStoreIsFull() throws Exception {
    try (SchemaStore store = small()) {
      fill(store.connection());
      Preview preview =
          Administration.of(store.connection())
              .previews()
              .preview(List.of(valueOf(1)), Preview.Options.DEFAULT);
      assertEquals(
          List.of("SPACE"),
          preview.refusals().stream().map(refusal -> refusal.kind().name()).toList());
    }
  }

  private static List<KeyChange> valueOf(int bytes) {
    return List.of(KeyChange.put("config/till/text", "x".repeat(bytes)));
  }

  private SchemaStore small() throws Exception {
    return new SchemaStore(
        LiveMember.startConfigured(
            directory, new RecordedAudit(), config -> config.quotaBackendBytes(100_000)));
  }

  private static void fill(Connection store) {
    assertRefused(FULL, () -> store.put("large", "x".repeat(100_000)));
  }

  private static void startRollout(Connection store) {
    new Reports(store, "shop").announce("a1");
    Rollouts rollouts = Administration.of(store).rollouts();
    rollouts.create(Teams.draft("larger", KEY, "20"));
    rollouts.start("larger", Teams.WAITING);
  }
}
