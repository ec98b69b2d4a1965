package io.holdfast.releases;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Only what a release's manual shows is compared. */
@Tag("unit")
class ManualTest {
  private final Manual manual =
      Manual.ofCode(
          "get --keys-only mod_revision kvs store_bytes Store s = new Store(); s.plans().start()");

  @Test
  void onlyCodeInThePagesForUsersCounts(@TempDir Path root) throws IOException {
    Files.createDirectories(root.resolve("docs/adr"));
    Files.createDirectories(root.resolve("examples"));
    Files.writeString(root.resolve("README.md"), "Prose, `--in-span`\n```sh\nIn_Block\n```\nprose");
    Files.writeString(root.resolve("docs/adr").resolve("1.md"), "`internal`");
    Files.writeString(root.resolve("examples/A.java"), "example");
    Manual.of(root).write(root.resolve("words.txt"));
    assertEquals(
        Set.of("inspan", "sh", "inblock", "example"),
        Manual.read(root.resolve("words.txt")).words());
  }

  @Test
  void optionsAndFlagsThatItDoesNotShowMayChange() throws IOException {
    String options = "{'options':{'--keys-only':{'default':'a'},'--hidden':{}}}";
    assertEquals(
        List.of("holdfast get: options.--keys-only.default is lost (was \"a\")"),
        differences("options", "holdfast get", options, "{'options':{'--keys-only':{}}}"));
    assertEquals(List.of(), differences("flags", "--hidden", "{'default':'a'}", "{}"));
    assertEquals(1, differences("flags", "--keys-only", "{'default':'a'}", "{}").size());
  }

  @Test
  void fieldsAndMetricsThatItDoesNotShowMayChangeExceptThoseOfEtcd() throws IOException {
    String was = "{'exit':0,'json':{'kvs':[{'modRevision':1,'hidden':2}]}}";
    String is = "{'exit':1,'json':{'kvs':[{}]}}";
    assertEquals(
        List.of(
            "client get: exit changed from 0 to 1",
            "client get: json.kvs[0].modRevision is lost (was 1)"),
        differences("scenarios/commands", "client get", was, is));
    assertEquals(List.of(), differences("scenarios/commands", "client get --hidden=1", was, is));
    assertEquals(List.of(), differences("scenarios/rest", "GET /api/v1/hidden/get", was, is));
    assertEquals(3, differences("scenarios/gateway", "POST /v3/kv/range", was, is).size());
    assertEquals(
        List.of("metrics: store_bytes is lost (was {})"),
        differences("scenarios/cluster", "metrics", "{'store_bytes':{},'hidden':{}}", "{}"));
  }

  @Test
  void aClassCountsIfItIsNamedOrAShownMethodReturnsIt() {
    List<String> signatures =
        List.of(
            "CLSS public io.holdfast.a.Store",
            "meth public io.holdfast.a.Steps plans()",
            "meth public io.holdfast.a.Inner hidden()",
            "CLSS public io.holdfast.a.Steps",
            "CLSS public io.holdfast.a.Inner");
    List<String> shown =
        List.of(
            "method public void io.holdfast.a.Steps.start(io.holdfast.a.Inner) is lost",
            "constructor public io.holdfast.a.Store.init() is lost",
            "io.holdfast.a.Steps is lost",
            "\"E5.2 - Adding abstract methods\" : method public void io.holdfast.a.Steps.more()");
    List<String> free =
        List.of(
            "method public io.holdfast.a.Inner io.holdfast.a.Store.hidden() is lost",
            "method public void io.holdfast.a.Inner.start() is lost",
            "constructor public io.holdfast.a.Steps.init(long) is lost",
            "io.holdfast.a.Inner is lost");
    assertEquals(shown, manual.shownFindings(shown, signatures));
    assertEquals(List.of(), manual.shownFindings(free, signatures));
  }

  private List<String> differences(String part, String name, String was, String is)
      throws IOException {
    return manual.shown(part, facts(name, was)).brokenIn(facts(name, is));
  }

  private static Facts facts(String name, String json) throws IOException {
    Facts facts = new Facts();
    facts.put(name, Facts.JSON.readTree(json.replace('\'', '"')));
    return facts;
  }
}
