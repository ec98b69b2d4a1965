package io.holdfast.server.cli.gitops;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.api.holdfastpb.ApplicationsGrpc;
import io.holdfast.api.holdfastpb.PromotedKey;
import io.holdfast.api.holdfastpb.PromotionRequest;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.internal.ProtocolCalls;
import io.holdfast.driver.rollout.Draft;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.server.cli.DiffCommand;
import io.holdfast.server.cli.content.CopyCommand;
import io.holdfast.server.cli.content.ExportCommand;
import io.holdfast.server.cli.content.ImportCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/** A copy has no deadline, so it gets the values that remain after the temporary changes. */
@Tag("unit")
@Tag("slow")
class LastingValuesTest extends GitOpsFixture {
  private static final Map<String, String> LASTING = Map.of("level", "INFO", "cache", "warm");

  private String name;

  @BeforeEach
  void changeTemporarily(TestInfo test) {
    name = test.getTestMethod().orElseThrow().getName();
    prefix += "config/";
    put("shop,dev/level", "INFO");
    put("shop,dev/cache", "warm");
    publish(
        "",
        KeyChange.put(prefix + "shop,dev/level", "DEBUG"),
        KeyChange.put(prefix + "shop,dev/trace", "all"),
        KeyChange.delete(prefix + "shop,dev/cache"));
  }

  private void publish(String suffix, KeyChange... changes) {
    Administration.of(store)
        .rollouts()
        .createTemporary(
            Draft.of(name + suffix, prefix + "shop/", "", changes), Duration.ofHours(1));
    admin("rollout start " + name + suffix).exits(0);
  }

  private Result copy(String option) {
    return run(new CopyCommand(), prefix + "shop,dev", prefix + "shop,prod", option, ROOT);
  }

  @Test
  void aCopy() {
    copy("--replace").exits(0).says("temporary").omits("DEBUG");
    assertEquals(LASTING, properties("shop", "prod"));
    run(new DiffCommand(), prefix + "shop,prod", prefix + "shop,dev", ROOT).says("+ DEBUG");
  }

  @Test
  void aPromotion() {
    copy("--draft=promoted").exits(0).says("+ INFO", "temporary").omits("DEBUG");
    admin("rollout start promoted").exits(0);
    assertEquals(LASTING, properties("shop", "prod"));
  }

  @Test
  void theValuesThatTheConsolePromotes() {
    for (List<String> names : List.of(List.<String>of(), List.of("level", "cache", "trace"))) {
      PromotionRequest request =
          PromotionRequest.newBuilder()
              .setSource(prefix + "shop,dev")
              .setTarget(prefix + "shop,prod")
              .addAllProperties(names)
              .setPreview(true)
              .build();
      assertEquals(
          Map.of(prefix + "shop,prod/level", "INFO", prefix + "shop,prod/cache", "warm"),
          store
              .unwrap(ProtocolCalls.class)
              .read("promote", ApplicationsGrpc.getPromoteMethod(), request)
              .getChangesList()
              .stream()
              .collect(
                  Collectors.toMap(one -> one.getKey().toStringUtf8(), PromotedKey::getValue)));
    }
  }

  @Test
  void aPull() throws IOException {
    put("shop,dev/url", "pg://app:hunter@db");
    publish("-url", KeyChange.put(prefix + "shop,dev/url", "pg://db"));
    pull("--format=properties").exits(0).says("temporary", "url is a secret");
    assertEquals(
        "cache=warm\nlevel=INFO\n",
        Files.readString(folder.resolve("shop/application-dev.properties")));
  }

  @Test
  void aTemporaryKeyIsNoDriftAfterAPull() {
    pull().exits(0);
    plan("--exit-code").exits(0);
  }

  @Test
  void anExport() {
    assertEquals(
        "cache=warm\nlevel=INFO\n",
        run(new ExportCommand(), prefix + "shop,dev", "--format=properties", ROOT).exits(0).out());
  }

  @Test
  void filesWithTheLastingValuesLeaveTheChangeAlone() throws IOException {
    file("shop/application-dev.properties", "level=INFO\ncache=warm\nsize=2\n");
    Path saved = work.resolve("saved.plan");
    plan(user(name, "shop", "planner", "*"), "--prune", "--out=" + saved).exits(0);
    applySaved(saved).exits(0).says("level keeps its temporary change");
    assertEquals(Map.of("level", "DEBUG", "trace", "all", "size", "2"), properties("shop", "dev"));
    importFile("--replace").exits(0).says("level keeps its temporary change");
    assertEquals(Map.of("level", "DEBUG", "trace", "all", "size", "2"), properties("shop", "dev"));

    file("shop/application-dev.properties", "level=WARN\ncache=warm\n");
    apply().exits(0);
    assertEquals("WARN", properties("shop", "dev").get("level"));
  }

  @Test
  void noCommandSucceedsWithAValueThatTheDeadlineUndoes() throws IOException {
    file("shop/application-dev.properties", "level=DEBUG\n");
    apply().exits(1).says("shop,dev/level", "cancel-deadline");
    importFile("--yes").exits(1).says("cancel-deadline");
    admin("config set shop level DEBUG --profile=dev --prefix=" + prefix)
        .exits(1)
        .says("cancel-deadline");
    admin("rollout cancel-deadline " + name).exits(0);
    apply().exits(0);
  }

  private Result importFile(String option) {
    String file = folder.resolve("shop/application-dev.properties").toString();
    return run(new ImportCommand(), prefix + "shop", file, option, ROOT);
  }

  @Test
  void aDocumentWithTwoTemporaryChangesKeepsItsOtherEdits() {
    String key = prefix + "shop,dev/a.yaml";
    store.put(key, "a: 1\nb: 1\nc: 1\n");
    publish("-a", KeyChange.put(key, "a: 2\nb: 1\nc: 1\n"));
    publish("-b", KeyChange.put(key, "a: 2\nb: 2\nc: 1\n"));
    store.put(key, "a: 2\nb: 2\nc: 3\n");
    copy("--replace").exits(0);
    assertEquals("a: 1\nb: 1\nc: 3\n", keys().get("shop,prod/a.yaml"));
  }
}
