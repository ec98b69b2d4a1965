package io.holdfast.server.configuration.check;

import static io.holdfast.driver.rollout.KeyChange.delete;
import static io.holdfast.driver.rollout.KeyChange.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.KeyRange;
import io.holdfast.driver.admin.Plan;
import io.holdfast.driver.admin.Preview;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.server.cli.content.WriteAdvice;
import io.holdfast.server.cli.plan.Findings;
import io.holdfast.server.cli.plan.PlanText;
import io.holdfast.server.cli.plan.Plans;
import io.holdfast.server.cli.plan.Previewer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A plan has the properties that change. Each test has a root of its own. */
@Tag("unit")
@Tag("slow")
@Timeout(120)
class PlanTest {
  @TempDir static Path directory;
  private static SchemaStore store;

  private String root;

  @BeforeAll
  static void start() throws Exception {
    store = new SchemaStore(directory);
  }

  @AfterAll
  static void stop() throws Exception {
    store.close();
  }

  @BeforeEach
  void chooseRoot(TestInfo test) {
    root = test.getTestMethod().orElseThrow().getName() + "/config/";
  }

  private void stored(String key, String value) {
    store.put(root + key, value);
  }

  private KeyChange set(String key, String value) {
    return put(root + key, value);
  }

  private static Plan plan(Plan.Options options, List<KeyChange> changes) {
    return Previewer.of(
            store.connection(), List.of(changes), Preview.Options.DEFAULT.withPlan(options))
        .plan();
  }

  private String text(KeyChange... changes) {
    return text(plan(Plan.Options.DEFAULT, List.of(changes)));
  }

  private String text(Plan plan) {
    return PlanText.of(plan).replace(root, "");
  }

  @Test
  void rewritingADocumentMakesItWin() {
    stored("shop/base.yaml", "threads: 4\nname: a");
    stored("shop/application.yaml", "threads: 8");
    assertEquals(
        """
        shop in all profiles:
          ~ threads: 8 -> 4  (shop/application.yaml -> shop/base.yaml)
        """,
        text(set("shop/base.yaml", "threads: 4\nname: a")));
    List<List<KeyChange>> steps =
        List.of(
            List.of(set("shop/application.yaml", "threads: 8")),
            List.of(set("shop/base.yaml", "threads: 4\nname: a")));
    assertTrue(store.schemas().planSteps(steps, Plan.Options.DEFAULT).hasChanges());
    assertEquals("No property changes.\n", text(steps.get(0).get(0), steps.get(1).get(0)));
  }

  @Test
  void aSettingOfTheRuntimeNeedsARestartOrABuild() {
    store.set(
        root + "shop/",
        SchemaStore.shop(
            "'runtimeV1':{'quarkus.a':'{kind=fixed level=log-level~ port=int}'}", "'name':'b'"));
    assertEquals(
        """
        shop in all profiles:
          + quarkus.a.kind: h2  (shop/quarkus.a.kind)
          + quarkus.a.level: INFO  (shop/quarkus.a.level)
          + quarkus.a.port: 80  (shop/quarkus.a.port)  restart required
        note: quarkus.a.kind is fixed at build time, so a stored value has no effect; set it in the \
        application's build
        """,
        text(
            set("shop/quarkus.a.kind", "h2"),
            set("shop/quarkus.a.level", "INFO"),
            set("shop/quarkus.a.port", "80")));
    assertEquals(Optional.empty(), adviceAfterPut("shop/quarkus.a.level", "INFO"));
    for (String port : List.of("80", "81")) {
      assertTrue(
          adviceAfterPut("shop/quarkus.a.port", port)
              .orElseThrow()
              .contains("quarkus.a.port takes full effect only at startup; restart"));
    }
    assertEquals(Optional.empty(), adviceAfterPut("shop/quarkus.a.port", "81"));
  }

  @Test
  void anOverriddenPropertyGetsAWarningAndNoAdviceToRestart() {
    store.set(
        root + "shop/",
        SchemaStore.shop(
            "'overridden':['size']", "'name':'size','type':'int','restartRequired':true"));
    assertEquals(
        List.of("warning: shop/size: size is also set above the store"),
        warnings(List.of(set("shop/size", "2"))).stream()
            .map(line -> line.split(",", 2)[0])
            .toList());
    assertEquals(Optional.empty(), adviceAfterPut("shop/size", "2"));
  }

  @Test
  void aPropertyThatOnlySomeReadersFollowNeedsARestart() {
    String folder = "'name':'folder','type':'string'";
    store.set(root + "shop/", SchemaStore.shop("", folder, folder + ",'restartRequired':true"));
    String text = text(set("shop/folder", "new"));
    assertTrue(text.contains("restart required") && !text.contains("note:"), text);
    assertTrue(
        store
            .schemas()
            .properties(root, "shop", List.of(), false)
            .properties()
            .get(0)
            .declared()
            .orElseThrow()
            .restartRequired());
  }

  @Test
  void theWarningsOfALargeImportAreSummarized() {
    store.set(
        root + "shop/",
        SchemaStore.shop(
            "'defined':['motto'],'runtimeV1':{'quarkus.a':'{*=fixed}'}", "'name':'size'"));
    List<KeyChange> changes =
        new ArrayList<>(
            List.of(set("shop/motto", "a"), set("shop,dev/only-here", "a"), set("shop/sise", "1")));
    for (int number = 10; number < 50; number++) {
      changes.add(set("shop/own" + number, "a"));
      changes.add(set("shop/quarkus.a.b" + number, "a"));
    }
    List<String> warnings = warnings(changes);
    assertEquals(3, warnings.size(), warnings::toString);
    for (String part :
        List.of("35 more is not a known", "35 more is fixed", "did you mean size?")) {
      assertTrue(warnings.toString().contains(part), warnings::toString);
    }
    assertEquals(1, plan(Plan.Options.DEFAULT, changes).notes().size());
  }

  private List<String> warnings(List<KeyChange> changes) {
    List<String> lines = new ArrayList<>();
    Findings.print(
        Previewer.of(store.connection(), List.of(changes), Preview.Options.DEFAULT).findings(),
        line -> lines.add(line.replace(root, "")));
    return lines;
  }

  private Optional<String> adviceAfterPut(String key, String value) {
    long revision = store.connection().put(root + key, value).revision();
    List<String> notes = new ArrayList<>();
    new WriteAdvice(store.connection(), notes::add)
        .after(List.of(KeyRange.single(root + key)), revision);
    return notes.stream().filter(note -> note.contains("restart")).findFirst();
  }

  @Test
  void profilesComeFromLayersNamesConditionsAndInstances() {
    stored("shop/size", "1");
    stored("shop,prod/size", "2");
    stored("shop/%dev.size", "3");
    stored("shop/application-test.yaml", "color: red");
    store.put(
        "holdfast/instances/shop/1",
        "{\"prefixes\":[\"%1$sshop,eu/\",\"%1$sshop,prod/\",\"%1$sshop/\"]}".formatted(root));
    assertEquals(
        """
        shop in all profiles except dev, prod, prod+eu:
          ~ size: 1 -> 5  (shop/size)
        """,
        text(set("shop/size", "5")));
    String both = text(set("shop/b.yaml", "spring.profiles: a & b\nrare: 1"));
    assertTrue(both.startsWith("shop in a+b:\n") && both.contains("+ rare: 1"), both);
  }

  @Test
  void unchangedKeysThatCompeteWithAChangedOneCount() {
    stored("shop/mail.port", "25");
    stored("shop/mail/port", "587");
    stored("application/hosts[0]", "a");
    stored("shop/hosts[1]", "b");
    stored("shop/b.yaml", "'%dev':\n  hosts: [d]");
    stored("application/level", "info");
    stored("shop/%dev.level", "debug");
    assertEquals(
        """
        shop in all profiles:
          ~ mail.port: 587 -> 25  (shop/mail/port -> shop/mail.port)
        shop in all profiles except dev:
          ~ hosts[0]: a -> c  (application/hosts[0])
          ~ level: info -> warn  (application/level)
        """,
        text(
            plan(
                Plan.Options.DEFAULT.withApplications(List.of("shop")),
                List.of(
                    delete(root + "shop/mail/port"),
                    set("application/hosts[0]", "c"),
                    set("application/level", "warn")))));
  }

  @Test
  void referencesAndListsChangeOnce() {
    stored("shop/url", "http://${HOST}:${port}/${path:start}");
    stored("shop/port", "1");
    stored("shop/a.yaml", "hosts: [a, b]");
    assertEquals(
        """
        shop in all profiles:
          ~ hosts[1]: b -> c\\u001b  (shop/a.yaml)
          ~ port: 1 -> 2  (shop/port)
          ~ url: http://${HOST}:${port}/${path:start} [http://${HOST}:1/start] ->\
         http://${HOST}:${port}/${path:start} [http://${HOST}:2/start]  (shop/url)
        """,
        text(set("shop/port", "2"), set("shop/a.yaml", "hosts: [a, \"c\\e\"]")));
  }

  @Test
  void secretsAreMaskedWhereverTheyAppear() {
    store.set(root + "shop/", SchemaStore.shop("", "'name':'pin','type':'string','secret':true"));
    stored("shop/pin", "old-value");
    stored("shop/greeting", "hello ${pin}");
    stored("shop,prod/db.password", "${word}");
    List<KeyChange> changes =
        List.of(
            set("shop/pin", "new-value"),
            set("shop/word", "new-value"),
            set("shop/links[0]", "https://me:new-value@host"));
    Plan masked = plan(Plan.Options.DEFAULT, changes);
    assertFalse(masked.toString().contains("-value"), masked.toString());
    assertTrue(text(masked).contains("~ greeting: *** -> ***"), text(masked));
    String revealed = text(plan(Plan.Options.DEFAULT.withReveal(true), changes));
    assertTrue(revealed.contains("~ pin: old-value -> new-value"), revealed);
  }

  @Test
  void schemasGiveProblemsRestartsAndRoots() {
    root = "teams/";
    store.set(
        "teams/shop/", SchemaStore.shop("", "'name':'size','type':'int','restartRequired':true"));
    stored("shop/a.yaml", "color: red");
    String text = text(set("shop/size", "many"), set("shop/a.yaml", "color: [red"));
    assertTrue(text.contains("+ size: many  (shop/size)  restart required  problem: size "), text);
    assertTrue(text.contains("- color: red  (shop/a.yaml)  problem: invalid YAML"), text);
    assertTrue(text.contains("problem in shop: shop/a.yaml: invalid YAML"), text);
    assertEquals("No property changes.\n", text(set("other/size", "1"), put("plain", "1")));
  }

  @Test
  void aSharedChangeReachesThoseThatDoNotOverrideIt() {
    stored("application/level", "info");
    stored("billing/a", "1");
    stored("orders,prod/level", "warn");
    stored("shop/level", "error");
    assertEquals(
        """
        application (shared), billing in all profiles:
          ~ level: info -> debug  (application/level)
        orders in all profiles except prod:
          ~ level: info -> debug  (application/level)
        """,
        text(set("application/level", "debug")));
    String both = text(set("application/level", "debug"), delete(root + "shop/level"));
    assertTrue(both.endsWith("error -> debug  (shop/level -> application/level)\n"), both);
  }

  @Test
  void aMisspelledApplicationIsNamed() {
    stored("orders/a", "1");
    stored("worker-1/a", "1");
    String warning =
        "warning: the application ordrs has no keys, schema or instances; did you mean orders?";
    assertTrue(text(set("ordrs/a", "2")).endsWith(warning + "\n"));
    assertEquals(Optional.of(warning), Plans.misspelling(store.connection(), root, "ordrs"));
    for (String name : List.of("orders", "billing", "worker-2")) {
      assertEquals(Optional.empty(), Plans.misspelling(store.connection(), root, name));
    }
  }

  @Test
  void largePlansComeInPagesAndWhatIsTooLargeIsNoted() {
    List<KeyChange> changes = new ArrayList<>();
    for (int number = 0; number < 4; number++) {
      changes.add(set("app" + number + "/text", "x".repeat(300_000)));
      changes.add(set("app" + number + "/copy", "${text}${text}"));
    }
    assertEquals(4, store.schemas().plan(changes, Plan.Options.DEFAULT).applications().size());
    changes.add(set("huge/text", "x".repeat(3 << 20)));
    for (int level = 0; level < 30; level++) {
      changes.add(set("growing/a" + level, "${a%1$d:x}${a%1$d:x}".formatted(level + 1)));
    }
    Plan plan = plan(Plan.Options.DEFAULT, changes);
    assertEquals(5, plan.applications().size());
    assertEquals(
        List.of(root + "growing/ is left out"),
        plan.notes().stream().map(note -> note.substring(0, note.indexOf(':'))).toList());
  }
}
