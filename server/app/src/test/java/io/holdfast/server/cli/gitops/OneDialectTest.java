package io.holdfast.server.cli.gitops;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.Plan;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.formats.rollout.ReportKey;
import io.holdfast.server.cli.application.ConfigCommand;
import io.holdfast.server.cli.content.ImportCommand;
import io.holdfast.server.cli.plan.PlanText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** All tools read a Spring application without a schema by Spring's rules. */
@Tag("unit")
@Tag("slow")
@Timeout(120)
class OneDialectTest extends GitOpsFixture {

  @Test
  void aPlanSaysThatTheDialectWouldBeRecorded() throws IOException {
    file("till/application.properties", "size=1");
    apply().exits(0);
    plan("--dialect=spring").exits(0).says("apply records the dialect spring");
    apply("--dialect=spring").exits(0);
    plan("--dialect=spring").exits(0).omits("records the dialect");
  }

  @Test
  void namesInTheFiles() throws IOException {
    files("spring.application.name=shop\n");
    long before = revision();
    apply().exits(0);
    assertEquals(before + 1, revision());
    assertSpring();
  }

  @Test
  void aSignThatNoKeyKeeps() throws IOException {
    file(
        "shop.properties",
        "pool.max-size=5\n#---\nspring.config.activate.on-profile=prod\npool.maxSize=50\n");
    apply().exits(0);
    assertSpring();
  }

  @Test
  void theOptionOfAnEditor() throws IOException {
    files("");
    apply("--dialect=spring", user("pipeline", "shop", "editor", "*")).exits(0);
    assertSpring();
    plan().exits(0).omits("choose with");
    assertSettled("--dialect=spring");

    files("quarkus.http.port=80\n");
    apply().exits(0);
    assertEquals("5", properties("shop", "prod").get("pool.max-size"));
  }

  @Test
  void theOptionOfAnImport() throws IOException {
    put("shop,prod/pool.maxSize", "50");
    importing("pool.max-size: 5\n", "--dialect=spring").exits(0);
    assertSpring();
  }

  @Test
  void theEditorOfOneProfileDoesNotDecideForAll() throws IOException {
    files("");
    apply("--dialect=spring", "--profile=prod", user("operator", "shop", "editor", "prod"))
        .exits(0)
        .says("warning: the dialect spring", "is not recorded");
  }

  @Test
  void aRunningInstance() throws IOException {
    putBoth();
    store.put(
        ReportKey.prefixOf("shop") + "one",
        "{\"dialect\":\"spring\",\"prefixes\":[\"" + prefix + "shop/\"]}");
    assertSpring();
    run(new ConfigCommand(), "show", "shop", "--dialect=smallrye", "--prefix=" + prefix, ROOT)
        .exits(2)
        .says("uses the dialect spring");
    // An instance may not read reports.
    show(user("instance", "shop", "instance", "prod")).says("hides 5");
  }

  @Test
  void namesInAnotherProfile() throws IOException {
    putBoth();
    put("shop,dev/application.yaml", "spring:\n  main.banner-mode: log\n");
    show(user("viewer", "shop", "viewer", "prod")).says("hides 5");
    assertSpring();
  }

  @Test
  void theSharedLayerDecidesNothing() throws IOException {
    putBoth();
    file("application.properties", "spring.main.banner-mode=log\npool.max_size=1\n");
    apply().exits(0).says("+ pool.max_size: 1").omits("pool.max_size: 50");
    show(ROOT).says("choose with --dialect").omits("hides");
  }

  private void files(String more) throws IOException {
    file("shop/application.properties", "pool.max-size=5\n" + more);
    file("shop/application-prod.properties", "pool.maxSize=50\n");
  }

  private void putBoth() {
    put("shop/pool.max-size", "5");
    put("shop,prod/pool.maxSize", "50");
  }

  private Result show(String user) {
    return run(new ConfigCommand(), "show", "shop", "--profile=prod", "--prefix=" + prefix, user)
        .exits(0);
  }

  private Result importing(String yaml, String option) throws IOException {
    Path file = Files.writeString(work.resolve("application.yaml"), yaml);
    return run(
        new ImportCommand(), prefix + "shop", file.toString(), "--prefix=" + prefix, option, ROOT);
  }

  private void assertSpring() throws IOException {
    assertEquals("50", properties("shop", "prod").get("pool.max-size"));
    show(ROOT).says("hides 5").omits("choose with");
    Plan plan =
        Administration.of(store)
            .schemas()
            .plan(
                List.of(KeyChange.put(prefix + "shop,prod/pool.maxSize", "60")),
                Plan.Options.DEFAULT.withPrefix(prefix));
    new Result(0, PlanText.of(plan), "").says("pool.max-size: 50 -> 60");
    importing("log: {a.b: x}\n", "--dry-run").says("log.a.b: x");
  }
}
