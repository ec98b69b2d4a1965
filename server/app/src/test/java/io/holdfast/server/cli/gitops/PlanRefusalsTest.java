package io.holdfast.server.cli.gitops;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.holdfast.driver.Bytes;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.Tenant;
import io.holdfast.driver.admin.TenantQuotas;
import io.holdfast.server.cli.access.ExitCodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The plan names what the store would refuse, and apply then writes nothing. */
@Tag("unit")
@Tag("slow")
@Tag("command-features")
@Timeout(300)
class PlanRefusalsTest extends GitOpsFixture {
  @Test
  void aValueThatIsTooLargeIsNamedInEveryFormat() throws IOException {
    file("a.properties", "size=1\n");
    file("z.properties", "db.password=" + "x".repeat(2_000_000) + "\n");
    String key = prefix + "z/db.password";

    plan().exits(ExitCodes.FAILED).says("error: " + key, "Refusals: 1.");
    String markdown = plan("-w", "markdown").exits(ExitCodes.FAILED).out();
    assertTrue(markdown.contains("#### Errors\n\n```text\nerror: " + key), markdown);
    JsonObject json =
        JsonParser.parseString(plan("-w", "json").exits(ExitCodes.FAILED).out()).getAsJsonObject();
    JsonObject z = json.getAsJsonArray("applications").get(1).getAsJsonObject();
    JsonObject finding = z.getAsJsonArray("findings").get(0).getAsJsonObject();
    assertEquals("size", finding.get("kind").getAsString());
    assertEquals(key, finding.get("key").getAsString());
    assertEquals(1, json.get("refusals").getAsInt());

    apply("--in-steps").exits(ExitCodes.FAILED).says(key);
    assertEquals(Map.of(), keys());
  }

  @Test
  void theWriteCheckOfTheContributorsGuideIsNamedWithItsKey() throws IOException {
    prefix = "frozen/";
    file("shop.properties", "size=1\n");

    plan().exits(ExitCodes.FAILED).says("error: frozen/shop/size", "frozen/ takes no new values");
    apply().exits(ExitCodes.REFUSED).says("frozen/ takes no new values");
  }

  @Test
  void aQuotaCountsAllEarlierApplications() throws IOException {
    Administration.of(store).roles().add("owners");
    TenantQuotas quotas = new TenantQuotas(30, 0, 0, 0, 0);
    Administration.of(store)
        .tenants()
        .set(new Tenant("team", Bytes.utf8(prefix), "owners", quotas, Duration.ZERO));
    file("application.properties", "region=eu\n");
    for (int number = 0; number < 30; number++) {
      file("service" + number + "/application.properties", "size=1\n");
    }
    Path saved = work.resolve("plan");

    plan("--out=" + saved).exits(ExitCodes.FAILED).says("error: " + prefix, "quota");
    assertFalse(Files.exists(saved));
    apply().exits(ExitCodes.FAILED);
    assertEquals(Map.of(), keys());

    apply("--exclude=service7").exits(0);
    assertEquals(30, keys().size());
  }

  @Test
  void moreThanOneRevisionNeedsSteps() throws IOException {
    file("a.properties", "size=1\n");
    file("z.properties", lines(10_500));

    plan().exits(0).says("Refusals: 1.", "--in-steps", "+ p10499: 1");
    apply().exits(ExitCodes.FAILED).says("--in-steps");
    assertEquals(Map.of(), keys());
    plan("--in-steps", "--fail-on-refusal").exits(0);
  }

  @Test
  void permissionAndApprovalFailAPlanOnlyOnRequest() throws IOException {
    file("a.yml", "size: 1\n");
    file("z.yml", "size: 1\n");
    String ann = user("ann", "a", "editor", "*");
    grant("ann", "z", "viewer", "*");
    requireApproval("a/");

    plan(ann, "--exit-code")
        .exits(ExitCodes.DRIFT)
        .says("refused: " + prefix + "a/", "--draft", "Refusals: 1.");
    plan(ann, "--fail-on-refusal")
        .exits(ExitCodes.FAILED)
        .says("refused: " + prefix + "z/size", "Refusals: 2.");
    plan(ann, "--draft=d").exits(0).omits("Refusals");
    plan("--fail-on-refusal", "--draft=d").exits(0);
    plan("--fail-on-refusal", "--emergency").exits(0);
    plan(ann, "--fail-on-refusal", "--emergency", "--application=a")
        .exits(ExitCodes.FAILED)
        .says("emergency-write");
    assertEquals(Map.of(), keys());
  }

  @Test
  void aReaderCanPlanAnOverrideThatOnlyAnotherUserMayApply() throws IOException {
    file("z.yml", "size: ten\n");
    Administration.of(store).schemas().set(prefix + "z/size", Bytes.utf8("{\"type\":\"integer\"}"));
    String val = user("val", "z", "viewer", "*");

    plan(val).exits(ExitCodes.FAILED).says("error: " + prefix + "z/size");
    plan(val, "--override-schema", "-w", "json").exits(0).says("\"violations\":1");
    plan("--override-schema", "--fail-on-refusal").exits(0).says("Schema violations: 1.");
    apply(val, "--override-schema").exits(ExitCodes.REFUSED);
    apply("--override-schema").exits(0);
  }

  @Test
  void aSavedPlanForDraftsWritesNoKeys() throws IOException {
    file("orders.yml", "size: 1\n");
    Path saved = work.resolve("plan");
    plan("--draft=saved", "--out=" + saved).exits(0);

    run(new ApplyCommand(), saved.toString(), "--draft=other", ROOT).exits(ExitCodes.USAGE);
    applySaved(saved).exits(0).says("created the draft saved@orders");
    assertEquals(Map.of(), keys());
  }

  /** The tests' class path registers the check that CONTRIBUTING.md shows. */
  @Test
  void theWriteCheckOfTheGuideShowsUp() throws IOException {
    prefix = "frozen/";
    file("orders.yml", "size: 1\n");

    plan().exits(ExitCodes.FAILED).says("frozen/ takes no new values");
    plan("--draft=d").exits(ExitCodes.FAILED).says("frozen/ takes no new values");
    apply().exits(ExitCodes.REFUSED).says("frozen/ takes no new values");
  }
}
