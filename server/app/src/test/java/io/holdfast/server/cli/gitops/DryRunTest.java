package io.holdfast.server.cli.gitops;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.admin.Administration;
import io.holdfast.server.alarm.Alarm;
import io.holdfast.server.alarm.AlarmType;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.cli.DiffCommand;
import io.holdfast.server.cli.access.ExitCodes;
import io.holdfast.server.cli.admin.DraftCommand;
import io.holdfast.server.cli.admin.TenantCommand;
import io.holdfast.server.cli.application.ConfigCommand;
import io.holdfast.server.cli.content.CopyCommand;
import io.holdfast.server.cli.content.ImportCommand;
import io.holdfast.server.cli.content.RollbackCommand;
import io.holdfast.server.configuration.check.SchemaStore;
import io.holdfast.server.member.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A dry run names every refusal of the real run, which then writes nothing. */
@Tag("unit")
@Tag("slow")
@Timeout(120)
class DryRunTest extends GitOpsFixture {
  private static final String DRY = "--dry-run";

  private Result importing(String text, String... options) throws IOException {
    String file = Files.writeString(work.resolve("a.properties"), text).toString();
    List<String> words = new ArrayList<>(List.of(prefix + "shop", file, root(), ROOT));
    words.addAll(List.of(options));
    return run(new ImportCommand(), words.toArray(String[]::new));
  }

  private String root() {
    return "--prefix=" + prefix;
  }

  private void schema(String... properties) {
    Administration.of(store)
        .schemas()
        .set(prefix + "shop/", Bytes.utf8(SchemaStore.shop("'provided':[]", properties)));
  }

  private void quota(int keys) {
    run(
            new TenantCommand(),
            "set",
            "t" + revision(),
            root(),
            "--owner=root",
            "--keys=" + keys,
            ROOT)
        .exits(0);
  }

  @Test
  void aReaderLearnsOfThePermissionAndTheApproval() throws IOException {
    String viewer = user("reader", "shop", "viewer", "*");
    requireApproval("shop/");
    importing("a=1", DRY, viewer)
        .exits(0)
        .says("refused: " + prefix + "shop/a", "approved draft", "holdfast draft create")
        .says("grant-permission ROLE --prefix readwrite " + prefix + "shop/");
    importing("a=1", viewer).exits(ExitCodes.REFUSED).says("Nothing was changed");
    importing("a=1", DRY, "--emergency").exits(0).omits("refused");
  }

  @Test
  void aFullStoreRefusesAnImportButTakesARollback() throws Exception {
    run(new ConfigCommand(), "record-history", prefix, ROOT).exits(0);
    put("shop/a", "good");
    String before = Long.toString(revision());
    put("shop/a", "bad");
    setFull(true);
    try {
      run(new ConfigCommand(), "rollback", "shop", before, root(), ROOT).exits(0);
      importing("a=1", DRY).exits(0).says("refused: the store is full");
      importing("a=1").exits(1).says("the store is full", "config rollback");
    } finally {
      setFull(false);
    }
    assertEquals(Map.of("shop/a", "good"), keys());
  }

  private static void setFull(boolean full) throws Exception {
    Alarm alarm = new Alarm(AlarmType.NO_SPACE, 1);
    TestCluster.await(
        member.served().useCases().maintenance().setAlarm(Caller.CLUSTER, alarm, full));
  }

  @Test
  void aValueThatIsTooLargeIsNamed() throws IOException {
    String text = "a=1\nlarge=" + "x ".repeat(1 << 20);
    importing(text, DRY).exits(1).says("error: " + prefix + "shop/large");
    importing(text, "--in-steps").exits(1).says("error: " + prefix + "shop/large");
    assertEquals(Map.of(), keys());
  }

  @Test
  void aQuotaThatOnlyALaterStepExceedsStopsTheFirst() throws IOException {
    quota(100);
    importing(lines(150), DRY, "--in-steps").exits(1).says("quota");
    importing(lines(150), "--in-steps").exits(1).says("quota", "Nothing was changed");
    assertEquals(Map.of(), keys());
  }

  @Test
  void copyAndBothRollbacksNameAQuotaButDiffDoesNot() {
    put("shop/a", "1");
    put("shop/b", "2");
    String before = "" + revision();
    store.delete(prefix + "shop/b");
    quota(1);
    run(new CopyCommand(), prefix + "shop", prefix + "bank", DRY, ROOT).exits(1).says("quota");
    run(new RollbackCommand(), prefix + "shop/", before, DRY, ROOT).exits(1).says("quota");
    run(new DiffCommand(), prefix + "shop", "--rev=" + before, ROOT).exits(0).omits("exceeded");
  }

  @Test
  void aRollbackOfAnApplicationNamesASchemaViolation() {
    prefix += "config/";
    put("shop/a", "ten");
    String before = "" + revision();
    put("shop/a", "10");
    schema("'name':'a','type':'int'");
    run(new ConfigCommand(), "rollback", "shop", before, DRY, root(), ROOT)
        .exits(1)
        .says("error: " + prefix + "shop/a", "1 schema violation");
    run(new ConfigCommand(), "rollback", "shop", before, "--override-schema", root(), ROOT)
        .exits(0);
  }

  @Test
  void stepsKeepGroupsTogetherAndReferencesResolved() throws IOException {
    schema(
        "'name':'a','type':'int'",
        "'name':'g.*.size','type':'int'",
        "'name':'g.*.url','type':'string','required':true,'group':'g.*'");
    String groups =
        IntStream.range(0, 40)
            .mapToObj(one -> "g.k" + one + ".size=1\ng.k" + one + ".url=u\n")
            .collect(Collectors.joining());
    importing(groups + "a=${z}\nz=x", "--in-steps").exits(1).says("1 schema violation");
    assertEquals(Map.of(), keys());
    importing(groups + "a=${z}\nz=5", DRY, "--in-steps").exits(0).omits("error");
    importing(groups + "a=${z}\nz=5", "--in-steps").exits(0).says("2 transactions");
    assertEquals(82, keys().size());
  }

  @Test
  void aDraftNamesAllItsRefusals() {
    schema("'name':'a','type':'int'");
    run(new DraftCommand(), "create", "feature/x", "--application=shop", "--set=a=x", root(), ROOT)
        .exits(1)
        .says("1 unusable draft name", "1 schema violation");
  }

  @Test
  void aReviewerLearnsThatADraftNoLongerFitsTheSchema() {
    run(new DraftCommand(), "create", "late", "--application=shop", "--set=a=x", root(), ROOT)
        .exits(0);
    schema("'name':'a','type':'int'");
    run(new DraftCommand(), "diff", "late", ROOT).exits(0).says("error: " + prefix + "shop/a");
  }
}
