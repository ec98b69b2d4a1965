package io.holdfast.server.cli.gitops;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.admin.Administration;
import io.holdfast.server.cli.PutCommand;
import io.holdfast.server.configuration.check.SchemaStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Feature flags in checks, plans, drafts and the history. Each test has its own application. */
@Tag("unit")
@Tag("slow")
@Timeout(300)
class FeatureFlagsTest extends GitOpsFixture {
  private static final String FLAG =
      """
      "%s": {
        "state": "ENABLED",
        "variants": {"on": true, "off": false},
        "defaultVariant": "off",
        "targeting": {"fractional": [["on", %d], ["off", %d]]}
      }""";

  @BeforeEach
  void useTheDefaultRoot() {
    prefix = "config/";
  }

  /** Forty flags, of which the first and the last have this percentage. */
  private static String flags(int percent) {
    return IntStream.range(0, 38)
        .mapToObj(one -> FLAG.formatted("flag-" + one, 50, 50))
        .collect(
            Collectors.joining(
                ",\n",
                "{\"flags\": {\n"
                    + FLAG.formatted("express-checkout", percent, 100 - percent)
                    + ",",
                ",\n" + FLAG.formatted("password-reset", percent, 100 - percent) + "}}\n"));
  }

  private static String withTypo() {
    return flags(10).replaceFirst("\"off\",\n", "\"of\",\n");
  }

  private String refusal(String key, String value) {
    HoldfastException refused = assertThrows(HoldfastException.class, () -> put(key, value));
    assertEquals(ErrorState.SCHEMA_VIOLATION, refused.errorState());
    return refused.getMessage();
  }

  private void publishProvider(String application) {
    String schema =
        SchemaStore.shop("", "'name':'flagd','type':'unchecked','javaType':'FlagdDocument'");
    Administration.of(store)
        .schemas()
        .set(prefix + application + "/", Bytes.utf8(schema.replace("shop", application)));
  }

  private Result draft(String application, String options) {
    return admin("draft create next --force --application=" + application + " " + options);
  }

  @Test
  void anInvalidDefinitionIsRefusedWithoutASchema() throws IOException {
    for (String key :
        List.of("bare/flagd", "bare,prod/flagd", "bare/%prod.flagd", "application/flagd")) {
      String message = refusal(key, withTypo());
      assertTrue(message.contains("flag express-checkout: defaultVariant must be one of"), message);
    }
    assertTrue(refusal("bare/flagd", "{\"flags\": {},}").contains("malformed JSON at line 1"));
    put("bare/flagd", "localhost:8013");
    put("bare/flagd", flags(10).replace("10]", "${share}]"));
    put("bare/flagd.backup", withTypo());
    store.put("elsewhere/flagd", withTypo());

    Path file = Files.writeString(work.resolve("flags.json"), withTypo());
    draft("bare", "--file=" + file).exits(1).says("defaultVariant must be one of");
    draft("bare", "--override-schema --file=" + file).exits(0);
  }

  @Test
  void aSchemaExtendsTheCheckToDocumentsAndStoredValues() {
    publishProvider("known");
    refusal("known/flagd", "flags.json");
    refusal("known/application.yaml", "flagd: |\n" + withTypo().indent(2));
    put("known/application.yaml", "flagd: |\n" + flags(10).indent(2));

    admin("schema mode config/known/ warn").exits(0);
    put("known/flagd", withTypo());
    admin("schema mode config/known/ enforce").exits(0);
    put("known/flagd", withTypo());
    admin("schema check config/known/").exits(1).says("invalid flag express-checkout");
  }

  @Test
  void aPropertyOfTheWrongTypeGetsAWarning() {
    publishProvider("typed");
    put("typed/features/fast", "true");
    put("typed/features/size", "3");
    for (String typo : List.of("flase", "fals", "Treu", "truee", "\"true\"")) {
      draft("typed", "--set=features.express=" + typo).exits(0).says("is not a boolean");
    }
    draft("typed", "--profile=prod --set=features.fast=enabled --set=features.size=many")
        .exits(0)
        .says("features.fast is no longer a boolean", "features.size is no longer a number");
    draft("typed", "--set=features.fast=off --set=features.size=4 --set=features.color=blue")
        .exits(0)
        .omits("warning");
    draft("typed", "--set=other=1").says("other is not a known property");
  }

  @Test
  void anOverrideNamesTheInvalidFlag() {
    withNotes(
            () ->
                run(new PutCommand(), "--override-schema", "config/forced/flagd", withTypo(), ROOT))
        .exits(0)
        .says("accepted, but invalid flag express-checkout");
  }

  @Test
  void aRuleThatCannotWorkGetsAWarning() throws IOException {
    String negative = flags(10).replaceFirst("10]", "-10]");
    String warning = "flag express-checkout: fractional counts a negative weight as 0";
    Path file = Files.writeString(work.resolve("flags.json"), negative);
    draft("odd", "--file=" + file).exits(0).says(warning);
    put("odd/flagd", negative);
    publishProvider("odd");
    admin("schema check config/odd/").exits(0).says(warning);
  }

  @Test
  void aPropertyThatADefinitionHidesGetsAWarning() {
    String warning = "features.password-reset has no effect in OpenFeature, because ";
    String set = "--set=features.password-reset=false";
    put("hidden,prod/flagd", flags(10));
    draft("hidden", set).exits(0).says(warning + "config/hidden,prod/flagd defines");
    draft("hidden", "--profile=dev " + set).exits(0).omits(warning);
    put("hidden/flagd", flags(10));
    draft("hidden", "--profile=dev " + set).exits(0).says(warning + "config/hidden/flagd defines");
    withNotes(() -> run(new PutCommand(), "config/hidden/features/password-reset", "false", ROOT))
        .exits(0)
        .says(warning);
    draft("hidden", "--set=features.other=false").exits(0).omits("has no effect");
    draft("hidden", "--profile=prod --unset=flagd " + set).exits(0).says("hidden/flagd defines");
    put("hidden,dev/flagd", "{\"flags\": {}}");
    draft("hidden", "--profile=dev " + set).exits(0).omits(warning);
  }

  @Test
  void aDraftSaysEachThingOnce() throws IOException {
    String notes =
        withNotes(() -> draft("once", "--set=features.a=flase --set=features.b=ture"))
            .exits(0)
            .err();
    assertEquals(2, notes.split("is not a boolean", -1).length - 1, notes);
    assertFalse(notes.contains("accepted"), notes);

    put("once/flagd", flags(10));
    Path file = Files.writeString(work.resolve("flags.json"), flags(25));
    Result changed = draft("once", "--file=" + file).exits(0);
    assertTrue(changed.out().contains("express-checkout: 10% -> 25%"), changed::toString);
    assertFalse(changed.err().contains("express-checkout"), changed::toString);
    // Only the plan compares a profile's new key with the definitions that it replaces.
    draft("once", "--profile=prod --file=" + file).says("express-checkout: 10% -> 25%");
  }

  @Test
  void theNotesOfAFileForAProfileHaveNoUselessAdvice() throws IOException {
    Path file = Files.writeString(work.resolve("flags.json"), flags(25));
    draft("placed", "--profile=prod --file=" + file + " " + user("eve", "placed", "editor", "*"))
        .exits(0)
        .says("goes to config/placed,prod/", "is encrypted at rest")
        .omits("in its name")
        .omits("--inline-profiles");
  }

  @Test
  void aYamlFileOfFlagsGetsAWarning() throws IOException {
    String yaml = "flags:\n  a:\n    state: ENABLED\n    variants: {x: 1}\n";
    Path file = Files.writeString(work.resolve("flags.yaml"), yaml);
    draft("yaml", "--file=" + file).exits(0).says("convert it to JSON");
    draft("yaml", "--names=properties --file=" + file).exits(0).omits("convert it to JSON");
  }

  @Test
  void theLastLineBreakOfDefinitionsGetsNoWarning() {
    putLiteral("config/piped/flagd", flags(10)).omits("line break");
    putLiteral("config/piped/word", "text\n").says("line break");
  }

  private static Result putLiteral(String key, String input) {
    return withInput(input, () -> run(new PutCommand(), "--literal", key, ROOT)).exits(0);
  }

  @Test
  void theTableOfPropertiesCountsTheFlags() {
    put("listed/flagd", flags(10));
    admin("schema mode config/listed/ warn").exits(0);
    put("listed,prod/flagd", withTypo());
    admin("config show listed --profile=prod")
        .exits(0)
        .says("40 feature flags (invalid: express-checkout)", "hides 40 feature flags in");
  }

  @Test
  void theHistoryShowsAChangeFlagByFlag() {
    put("told/flagd", flags(10));
    put("told/flagd", flags(25));
    Result history = admin("config history told --limit=1").exits(0);
    assertEquals(
        """
          told in all profiles:
            ~ flagd: feature flags  (config/told/flagd)
                ~ express-checkout: 10% -> 25%
                ~ password-reset: 10% -> 25%
        """,
        history.out().substring(history.out().indexOf('\n') + 1));
    admin("config history told --limit=1 -w json").says("\"before\":\"10%\"");

    put(
        "told/flagd",
        flags(25).replace("true, \"off\": false", "\"db://a:hunter@b\", \"off\": \"\""));
    admin("config history told --limit=1 -w json").omits("hunter");
    admin("config history told --limit=1 --reveal").says("~ flag-0: variants", "hunter");
  }

  @Test
  void largeDefinitionsAreLeftOutOfTheHistoryAndAreNotCalledMasked() {
    put("many/flagd", flags(10) + " ".repeat(20_000));
    put("many/flagd", flags(25) + " ".repeat(20_000));
    admin("config history many --limit=1 -w json").says("\"before\":\"10%\"").omits("flag-7");
    withNotes(() -> admin("config history many --limit=1"))
        .says("~ express-checkout: 10% -> 25%")
        .omits("masked");
  }

  @Test
  void aFileOfFlagsGoesThroughAnApproval() throws IOException {
    put("guarded/flagd", flags(10));
    requireApproval("guarded/");
    Path file = Files.writeString(work.resolve("flags.json"), flags(25).replace("\n", "\r\n"));
    Result draft = draft("guarded", "--file=" + file).exits(0);
    draft.says(
        "config/guarded/flagd\n~ express-checkout: 10% -> 25%\n~ password-reset: 10% -> 25%\n");
    assertTrue(draft.out().length() + draft.err().length() < 1000, draft::toString);
    admin(
            "draft approve "
                + reviewed("next@guarded")
                + " "
                + user("ann", "guarded", "approver", "*"))
        .exits(0);
    admin("rollout start next@guarded").exits(0);
    assertEquals(List.of("flagd"), List.copyOf(properties("guarded").keySet()));
    assertEquals(Files.readString(file), properties("guarded").get("flagd"));

    Result flattened = draft("guarded", "--names=properties --file=" + file).exits(0);
    assertFalse(flattened.out().contains("guarded/flagd"), flattened::toString);
  }
}
