package io.holdfast.server.configuration.check;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Operation;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.admin.ApplicationProperties;
import io.holdfast.driver.admin.Plan;
import io.holdfast.driver.admin.Schemas;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.rollout.ReportKey;
import io.holdfast.formats.schema.ApplicationSchema;
import io.holdfast.formats.schema.SchemaJson;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Layers, plans and secrets under Spring's rules. SpringVerdictIT compares the values with Spring.
 */
@Tag("unit")
@Tag("slow")
@Timeout(120)
class SpringSchemasTest {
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

  private static String spring(String... properties) {
    return SchemaStore.shop(
            "'dialect':'spring','profiles':['default'],'provided':[],'mappings':['pool']",
            properties)
        .replace("Schema\":1", "Schema\":2");
  }

  private void declare(String... properties) {
    store.set(root + "shop/", spring(properties));
  }

  private void assertRefused(String key, String value, String reason) {
    String refusal = store.refusal(root + key, value);
    assertTrue(refusal.contains(reason), refusal);
  }

  private List<ApplicationProperties.Property> properties(String application) {
    return store.schemas().properties(root, application, List.of(), false).properties();
  }

  private Plan plan(String key, String value) {
    return store.schemas().plan(List.of(KeyChange.put(root + key, value)), Plan.Options.DEFAULT);
  }

  @Test
  void itIsWrittenInAFormatThatEarlierReleasesIgnore() {
    ApplicationSchema schema = SchemaJson.read(spring("'name':'a'")).orElseThrow();
    String written = SchemaJson.write(schema.deployedWith(List.of("prod"), List.of()));
    assertTrue(written.contains("\"holdfastSchema\": 2"), written);
    assertEquals(Dialect.SPRING, SchemaJson.read(written).orElseThrow().dialect());
  }

  @Test
  void aSharedValueMustSuitBothDialects() {
    String[] both = {"'name':'max-size','type':'int'", "'name':'fast','type':'boolean'"};
    declare(both);
    store.set(root + "bank/", SchemaStore.shop("", both).replace("shop", "bank"));
    store.put(root + "application/max-size", "16");
    assertRefused("application/max-size", "0x10", "application bank");
    assertRefused("application/fast", "y", "application shop");
    assertRefused("application/maxSize", "x", "application shop");
    store.put(root + "application/maxSize", "0x10");
  }

  @Test
  void whatSpringIgnoresInANameDoesNotGetAValuePastTheSchema() {
    declare("'name':'mail.port','type':'int'");
    String reason = "must be a whole number";
    for (String path :
        List.of(
            "mail/port\u00a0", "_/mail/port", "ma\u0130l\u200b/port", "mail/portä", "mail[port")) {
      assertRefused("shop/" + path, "eighty", reason);
    }
    assertRefused("shop/application.yaml", "'*': {mail: {\"port\u00a0\": eighty}}", reason);
    store.put(root + "shop/mail/port", "25");
    assertRefused("shop/mail/port\u00a0", "eighty", reason);
    assertRefused("shop,default/日本/mail/port", "eighty", reason);
  }

  @Test
  void aPlaceholderMayFindAnyOfSeveralSpellings() {
    declare("'name':'port','type':'int','placeholder':true");
    store.put(root + "shop/portö", "25");
    assertRefused("shop/portä", "eighty", "must be a whole number");
    assertRefused("shop/portü", "eighty", "must be a whole number");
  }

  @Test
  void namesThatDifferInLettersWhichSpringIgnoresKeepTheirValues() {
    declare("'name':'pool.size','type':'int'");
    store.put(root + "shop/title/日本", "a");
    store.put(root + "shop/title/中国", "b");
    store.put(root + "shop,default/title/한국", "c");
    assertEquals(
        List.of("title.中国=b[]", "title.日本=a[]", "title.한국=c[]"),
        properties("shop").stream()
            .filter(one -> one.source().isPresent())
            .map(one -> one.name() + "=" + one.source().get().value().get() + one.hidden())
            .toList());
  }

  @Test
  void whatTheApplicationWouldNotEvaluateIsRefused() {
    String read = "'placeholder':true,'type':'string','name':";
    declare(
        read + "'text','noExpression':true,'default':'${other:#{null}}'",
        read + "'list','singleQuoted':true",
        read + "'map','operand':true",
        read + "'allowed'",
        "'placeholder':true,'type':'int','name':'size','noExpression':true,'default':'1'",
        "'name':'bound','type':'string'");
    assertRefused("shop/text", "#{1}", "text contains a SpEL expression");
    assertRefused("shop/other", "#{1}", "holdfast.config.allow-expressions");
    assertRefused("shop/application.yaml", "text: '#{1}'", "contains a SpEL expression");
    assertRefused("shop/list", "a'+b+'", "has a quote");
    assertRefused("shop/map", "{a: b()}", "is not a constant");
    assertRefused("shop/text", "a#{null}", "text contains a SpEL expression");
    assertRefused("shop/size", "#{null}", "size must");
    store.put(root + "shop/text", "${nowhere:#{null}}");
    store.put(root + "shop/list", "it''s,#{1}");
    store.put(root + "shop/map", "{a: 'b()'}");
    store.put(root + "shop/allowed", "#{1}");
    store.put(root + "shop/bound", "#{1}");
    List<Operation> literal =
        List.of(
            PutRequest.of(root + "shop/text", "#{1}${nowhere}"),
            PutRequest.of(root + "shop/text\0content-type", StoredValue.LITERAL),
            PutRequest.of(root + "shop/list", "O'Brien"),
            PutRequest.of(root + "shop/list\0content-type", StoredValue.LITERAL));
    assertTrue(store.schemas().check(literal).isValid());
    assertFalse(store.schemas().check(literal.subList(0, 1)).isValid());
  }

  @Test
  void aReferenceFindsAnySpelling() {
    declare("'name':'pool.size','type':'int'");
    store.put(root + "shop/baseSize", "1");
    store.put(root + "shop/application.yaml", "pool.size: ${base-size}");
    store.put(root + "shop/baseSize", "2");
    assertRefused("shop/baseSize", "x", "pool.size must be a whole number");
    String plan = plan("shop,default/BASE_SIZE", "3").toString();
    assertTrue(plan.contains("expanded=Optional[3]"), plan);
  }

  @Test
  void theDefaultLayerDoesNotChangeAllProfiles() {
    declare("'name':'size','type':'int'");
    assertEquals(
        List.of(0, 1),
        plan("shop,default/size", "3").applications().get(0).profiles().stream()
            .map(one -> one.changes().size())
            .toList());
  }

  @Test
  void aDeletionMayNotLeaveAGap() {
    declare("'name':'pool.ports','type':'int','list':true");
    store.put(root + "shop/pool/ports[0]", "1");
    store.put(root + "shop/pool/ports[1]", "2");
    String refusal =
        store.refusal(() -> store.txn(SchemaStore.deletionOf(root + "shop/pool/ports[0]")));
    assertTrue(refusal.contains("pool.ports[1] is left unbound"), refusal);
  }

  @Test
  void aMisspellingIsOnlyAWarning() {
    declare("'name':'pool.max-idle-size','type':'int'");
    Schemas.Verdict verdict =
        store.schemas().check(List.of(PutRequest.of(root + "shop/pool/maxIdleSise", "1")));
    assertTrue(verdict.isValid());
    assertTrue(verdict.toString().contains("did you mean pool.max-idle-size?"), verdict.toString());
  }

  @Test
  void secretsAreMaskedInAnySpelling() {
    declare("'name':'door-code','type':'string','secret':true");
    store.put(root + "application/doorCode", "hunter1");
    store.put(root + "shop/innerPart", "hunter2");
    store.put(root + "shop/DOOR_CODE", "${inner-part}");
    store.put(root + "shop/banner", "${door-code}");
    String shown =
        List.of(properties("shop"), properties("bank"), plan("shop/inner_part", "hunter3"))
            .toString();
    assertTrue(shown.contains("inner_part"), shown);
    assertFalse(shown.contains("hunter"), shown);
  }

  @Test
  void aDeclaredPropertyIsShownInItsStoredSpelling() {
    declare("'name':'pool.max-size','type':'int'");
    store.put(root + "shop,default/pool/maxSize", "1");
    List<ApplicationProperties.Property> shown = properties("shop");
    assertEquals(List.of("pool.maxSize"), shown.stream().map(one -> one.name()).toList());
    assertTrue(shown.get(0).declared().isPresent());
  }

  @Test
  void aRunningInstanceShowsTheDialect() {
    store.put(root + "shop/application.yaml", "log:\n  a.b: x");
    assertEquals("log.\"a.b\"", properties("shop").get(0).name());
    store.put(
        ReportKey.prefixOf("shop") + "one",
        "{\"dialect\":\"spring\",\"prefixes\":[\"" + root + "shop/\"]}");
    assertEquals("log.a.b", properties("shop").get(0).name());
  }
}
