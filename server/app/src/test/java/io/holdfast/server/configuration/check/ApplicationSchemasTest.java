package io.holdfast.server.configuration.check;

import static io.holdfast.server.configuration.check.SchemaStore.deletionOf;
import static io.holdfast.server.configuration.check.SchemaStore.putOf;
import static io.holdfast.server.configuration.check.SchemaStore.shop;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Compare;
import io.holdfast.driver.DeleteRequest;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.Lease;
import io.holdfast.driver.Operation;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.TxnRequest;
import io.holdfast.driver.admin.ApplicationProperties;
import io.holdfast.driver.admin.Schema;
import io.holdfast.driver.admin.SchemaFinding;
import io.holdfast.driver.admin.Schemas;
import io.holdfast.server.cli.admin.SchemaCommand;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** A member checks writes against the schemas that applications publish. */
@Tag("unit")
@Tag("slow")
@Timeout(120)
class ApplicationSchemasTest {
  private static final String SHOP = "config/shop/";
  private static final String SIZE = "config/shop/pool/size";
  private static final String INT = "'name':'pool.size','type':'int'";
  private static final String REQUIRED = INT + ",'required':true";
  private static final String NOT_AN_INT = "pool.size must be a whole number (int)";

  @TempDir static Path directory;
  private static SchemaStore store;

  @BeforeAll
  static void start() throws Exception {
    store = new SchemaStore(directory);
  }

  @AfterAll
  static void stop() throws Exception {
    store.close();
  }

  /** Also shows that required properties may be deleted together with their schema. */
  @AfterEach
  void clear() {
    store.txn(DeleteRequest.of(KeyRange.prefix("")));
  }

  private static void assertContains(String expected, String actual) {
    assertTrue(actual.contains(expected), actual);
  }

  @Test
  void aWordIsRefusedForANumberAndNeverQuoted() {
    store.set(SHOP, shop("'version':'1.4','profiles':['prod']", INT));
    store.put(SIZE, "10");
    store.put(SIZE, " 11\n");
    assertEquals(
        SIZE + ": " + NOT_AN_INT + " [application shop 1.4, profile prod]",
        store.refusal(SIZE, "ten"));
    for (String key : List.of("shop/pool.size", "shop,prod/pool/size", "shop/%prod.pool.size")) {
      assertContains(NOT_AN_INT, store.refusal("config/" + key, "ten"));
    }
    store.put("config/other/pool/size", "ten");
    store.put("config/shopping/pool/size", "ten");
  }

  @Test
  void namesAreSelectedByTheProfilesOfTheRuntime() {
    store.set(SHOP, shop("'profiles':['eu'],'runtimeProfiles':['prod']", INT));
    store.put("config/shop/%prod.pool.size", "1");
    store.put(SIZE, "hidden");
    assertContains(NOT_AN_INT, store.refusal("config/shop,eu/%prod.pool.size", "ten"));
  }

  @Test
  void theSettingsOfTheRuntimeAreChecked() {
    store.set(
        SHOP,
        shop(
            "'overridden':['QUARKUS_HTTP_SSL_PORT'],'runtimeV1':{'quarkus.http':"
                + "'{port=int ports=int[] ssl-port=int color=later new=int#1 old=int#1}'}",
            INT));
    String http = SHOP + "quarkus/http/";
    for (String key : List.of("port", "ports", "ports[1]", "new", "old")) {
      assertContains("must be a whole number", store.refusal(http + key, "eighty"));
    }
    assertContains(
        "quarkus.http.port must be",
        store.refusal(SHOP + "application.yaml", "quarkus: {http: {port: eighty}}"));
    for (String key : List.of("ssl-port", "prot", "color")) {
      store.put(http + key, "eighty");
    }
    store.put(http + "new", "1");
    store.put(http + "old", "hidden");
    assertContains(
        "quarkus.http.old must be", store.refusal(() -> store.txn(deletionOf(http + "new"))));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          locale       | de_CH                | x-private
          regex        | \\p{IsOfALaterJdk}+ | (open
          zone-id      | Europe/OfALaterJdk   | Paris
          inet-address | only-there.invalid   | http://host
          cidr         | fe80::%eth9/64       | 10.0.0.0/33
          unix-cron    | */5 23 * * MON       | 0 24 * * *
          spring-cron  | @daily               | 30 2 * * *
          """)
  void whatMayBeValidOnTheHostOfTheApplicationIsAccepted(String type, String good, String bad) {
    store.set(SHOP, shop("", "'name':'pool.size','type':'" + type + "'"));
    store.put(SIZE, good);
    assertContains("pool.size must be a", store.refusal(SIZE, bad));
  }

  @ParameterizedTest
  @CsvSource({"get", "check"})
  void commandsListWhatIsNotChecked(String command) {
    String lookahead = ",'constraints':[{'rule':'pattern','limit':'(?=a).*'}]";
    store.set(
        SHOP, shop("'unchecked':['a check: a reason']", "'name':'a','type':'string'" + lookahead));
    StringWriter errors = new StringWriter();
    new CommandLine(new SchemaCommand())
        .setErr(new PrintWriter(errors))
        .execute(command, SHOP, "--endpoints=" + store.endpoint(), "--command-timeout=60s");
    assertEquals(
        """
        not checked: a check: a reason
        not checked: the pattern of a: it is beyond RE2 syntax
        """,
        errors.toString());
  }

  @Test
  void anArrayIsReadAsOneValue() {
    store.set(SHOP, shop("", INT + ",'list':true,'array':true"));
    store.put(SHOP + "application.yaml", "pool: {size: [1, '', 2]}");
    assertContains("each element", store.refusal(SHOP + "application.yaml", "pool: {size: [x]}"));
  }

  @Test
  void anExpressionCanReferToTheDefaultOfAMapEntry() {
    store.set(
        SHOP,
        shop(
            "'provided':['hosts.*.port']",
            INT,
            "'name':'hosts.*.port','type':'int','default':'80'"));
    store.put(SIZE, "${hosts.a.port}");
    assertContains(NOT_AN_INT, store.refusal(SIZE, "${hosts.a.port}s"));
  }

  @Test
  void theValueThatWinsIsChecked() {
    store.set(SHOP, shop("", REQUIRED));
    assertContains(NOT_AN_INT, store.refusal("config/application/pool/size", "5s"));
    store.put(SIZE, "1");
    store.put("config/application/pool/size", "5s");
    assertContains(NOT_AN_INT, store.refusal(() -> store.txn(deletionOf(SIZE))));
    store.put("config/application/pool/size", "5");
    store.txn(deletionOf(SIZE));
    String refusal = store.refusal(() -> store.txn(DeleteRequest.of(KeyRange.prefix("config/"))));
    assertContains("config/application/pool/size: pool.size is required", refusal);
  }

  @Test
  void profilesWithoutASchemaGetTheTypesOfTheNewest() {
    store.set(SHOP, shop("'profiles':['prod']", REQUIRED));
    assertContains("profile dev]", store.refusal("config/shop,dev/pool/size", "ten"));
    assertContains(NOT_AN_INT, store.refusal(SHOP + "application-dev.yaml", "pool: {size: ten}"));
    assertContains(NOT_AN_INT, store.refusal(SHOP + "application.properties", "%dev.pool.size=x"));
    store.put("config/shop,dev/pool/size", "1");
    store.txn(deletionOf("config/shop,dev/pool/size"));
  }

  @Test
  void documentsAreCheckedByTheirEntries() {
    store.set(SHOP, shop("", REQUIRED));
    String yaml = SHOP + "application.yaml";
    assertContains(NOT_AN_INT, store.refusal(yaml, "pool:\r\n  size: ten\r\n"));
    store.put(yaml, "\uFEFFpool:\n  size: 10\n");
    assertContains("invalid YAML document: line 2", store.refusal(yaml, "pool:\n\tsize: 1\n"));
    assertContains("pool.size is required", store.refusal(yaml, "other: 1"));
    String pool = SHOP + "pool";
    Operation asJson = putOf(pool + "\0content-type", "application/json");
    store.txn(deletionOf(yaml), putOf(pool, "{\"size\":1}"), asJson);
    store.put(SHOP + "other", "1");
    assertContains("pool.size is required", store.refusal(pool, "plain"));
  }

  @Test
  void jsonThatIsOnlyValidAsYamlIsRefusedUnlessItIsStored() {
    String json = SHOP + "pool/a.json";
    store.put(json, "{size: 1,}");
    store.set(SHOP, shop("", REQUIRED));
    store.put(SHOP + "other", "1");
    store.put(json, "{size: 1,}");
    assertContains("invalid JSON document: line 1", store.refusal(json, "{size: 2,}"));
    store.put(json, "{\"size\": 2}");
    store.put(SHOP + "log.json", "an ordinary value");
    String schema = shop("", REQUIRED).replaceFirst("}$", ",}");
    assertContains(
        "invalid JSON",
        assertThrows(HoldfastException.class, () -> store.set(SHOP, schema)).getMessage());
  }

  @Test
  void expressionsAreFollowedInBothDirections() {
    store.set(SHOP, shop("'provided':['from.file'],'overridden':['FROM_ENV']", INT));
    store.put(SHOP + "base", "ten");
    assertContains("after ${...} is expanded", store.refusal(SIZE, "${base}"));
    store.put(SHOP + "base", "10");
    store.put(SIZE, "${base}");
    assertContains(SHOP + "base: " + NOT_AN_INT, store.refusal(SHOP + "base", "ten"));
    assertContains("refers to ${base}", store.refusal(() -> store.txn(deletionOf(SHOP + "base"))));
    assertContains("refers to ${a/b}", store.refusal(SIZE, "${a/b}"));
    assertContains("circular", store.refusal(SHOP + "base", "${pool.size}"));
    assertContains(NOT_AN_INT, store.refusal(SIZE, "${missing:ten}"));
    assertContains(NOT_AN_INT, store.refusal(SIZE, "\\${base}"));
    for (String unknown : List.of("${from.file}", "${from.env}", "${vault::x}", "${missing:1}")) {
      store.put(SIZE, unknown);
    }
  }

  @Test
  void expressionsThatMultiplyAreGivenUp() {
    store.set(SHOP, shop("", INT));
    store.txn(
        IntStream.range(0, 25)
            .mapToObj(i -> putOf(SHOP + "v" + i, i == 0 ? "1" : ("${v" + (i - 1) + "}").repeat(9)))
            .toArray(Operation[]::new));
    store.put(SIZE, "${v24}");
    assertContains("too deeply nested", store.refusal(SIZE, "${".repeat(200_000)));
  }

  @Test
  void aPartOfASecretIsNotNamedAsAReference() {
    store.set(SHOP, shop("'provided':[]", "'name':'db.login','type':'string','secret':true"));
    assertFalse(store.refusal(SHOP + "db/login", "a${hunter2}").contains("hunter2"));
  }

  @Test
  void listsMapsGroupsAndConstraints() {
    store.set(
        SHOP,
        shop(
            "'provided':[]",
            "'name':'ports','type':'int','list':true,'constraints':[{'rule':'maxSize','limit':'2'}]",
            "'name':'mode','type':'enum','values':['READ_ONLY','FULL']",
            "'name':'code','type':'string','constraints':[{'rule':'pattern','limit':'[a-z]{2}'}]",
            "'name':'servers.*.port','type':'int','constraints':[{'rule':'minimum','limit':'1'}]",
            "'name':'servers.*.host','type':'string','required':true,'group':'servers.*'"));
    store.put(SHOP + "ports", "1, 2");
    assertContains("each element must be a whole number", store.refusal(SHOP + "ports", "1,x"));
    assertContains("at most 2 elements", store.refusal(SHOP + "ports", "1,2,3"));
    assertContains("ports[0] must be a whole", store.refusal(SHOP + "ports[0]", "x"));
    store.put(SHOP + "mode", "read-only");
    assertContains("one of READ_ONLY, FULL", store.refusal(SHOP + "mode", "half"));
    assertContains("must not be empty", store.refusal(SHOP + "mode", ""));
    assertContains("pattern [a-z]{2}", store.refusal(SHOP + "code", "abc"));
    String port = SHOP + "servers/a/port";
    assertContains("servers.a.host is required when servers.a is set", store.refusal(port, "1"));
    store.txn(putOf(port, "1"), putOf(SHOP + "servers/a/host", "h"));
    assertContains("must be at least 1", store.refusal(port, "0"));
  }

  private void declareRoutes() {
    store.set(
        SHOP,
        shop(
            "'provided':['routes.a.url']",
            "'name':'routes.*.url','type':'string','required':true,'group':'routes.*'",
            "'name':'routes.*.weight','type':'int','required':true,'group':'routes.*'",
            "'name':'routes.*.tags','type':'string','list':true,'group':'routes.*'"));
  }

  @Test
  void anElementOfAMemberCreatesItsEntry() {
    declareRoutes();
    assertContains("routes.b.url is required", store.refusal(SHOP + "routes.b.tags[1]", "x"));
  }

  @Test
  void anEntryInTheApplicationsFileNeedsItsStoredMember() {
    declareRoutes();
    String weight = SHOP + "routes.a.weight";
    store.put(weight, "1");
    assertContains(
        "routes.a.weight is required", store.refusal(() -> store.txn(deletionOf(weight))));
  }

  @Test
  void whatTheStoreCannotJudgeIsAccepted() {
    store.set(
        SHOP,
        shop(
            "'overridden':['POOL_SIZE']",
            REQUIRED,
            "'name':'color','type':'unchecked'",
            "'name':'later','type':'a-later-type'",
            "'name':'code','type':'string','constraints':[{'rule':'pattern','limit':'(?!a).'}]"));
    for (String name : List.of("pool/size", "color", "later", "code", "unknown")) {
      store.put(SHOP + name, "anything");
    }
  }

  @Test
  void aTypoIsRefusedUnderAMappingAndAWarningElsewhere() {
    store.set(
        SHOP, shop("'mappings':['server']", REQUIRED, "'name':'server.max-threads','type':'int'"));
    assertContains(
        "did you mean server.max-threads?", store.refusal(SHOP + "server/maxThreads", "1"));
    store.put(SHOP + "server/for-the-next-version", "1");
    Schemas.Verdict verdict = store.schemas().check(List.of(putOf(SHOP + "pool/sise", "1")));
    assertTrue(verdict.isValid());
    assertContains("pool.size is required", verdict.findings().get(0).message());
    assertContains("did you mean pool.size?", verdict.findings().get(1).message());
    store.put(SIZE, "1");
    String renamed =
        store.refusal(() -> store.txn(deletionOf(SIZE), putOf(SHOP + "pool/sise", "1")));
    assertContains("pool.size is required", renamed);
    assertContains("did you mean pool.size?", renamed);
  }

  @Test
  void everyBranchOfANestedTransactionIsChecked() {
    store.set(SHOP, shop("", INT));
    List<Compare> holds = List.of(Compare.missing(Bytes.utf8("none")));
    TxnRequest inner = new TxnRequest(holds, List.of(), List.of(putOf(SIZE, "ten")));
    assertContains(NOT_AN_INT, store.refusal(() -> store.txn(putOf("other", "1"), inner)));
    Operation[] branches =
        IntStream.range(0, 7)
            .mapToObj(i -> new TxnRequest(holds, List.of(putOf(SHOP + i, "1")), List.of()))
            .toArray(Operation[]::new);
    HoldfastException tooMany = assertThrows(HoldfastException.class, () -> store.txn(branches));
    assertContains("at most 64 combinations", tooMany.getMessage());
  }

  @Test
  void existingViolationsAreListedAndBlockNothingElse() {
    store.put(SIZE, "ten");
    String other = "'name':'other','type':'string','required':true";
    List<SchemaFinding> found = store.schemas().set(SHOP, Bytes.utf8(shop("", INT, other)));
    assertEquals(List.of(SIZE, SHOP + "other"), found.stream().map(SchemaFinding::key).toList());
    store.put(SHOP + "application.yaml", "unrelated: 1");
    store.put(SIZE, "ten");
    assertContains(NOT_AN_INT, store.refusal(SIZE, "eleven"));
  }

  @Test
  void aVersionCountsWhileItRunsOrIsTheNewest() {
    store.set(SHOP, shop("'version':'1'", INT));
    String running = "holdfast/schemas/" + SHOP + "@running/" + store.schemas().list().get(0).id();
    try (Lease lease = store.connection().lease(Duration.ofMinutes(10), (why, deadline) -> {})) {
      store.connection().put(PutRequest.of(running + "/1", "").withLease(lease.id()));
      store.set(SHOP, shop("'version':'2'", "'name':'pool.size','type':'quarkus-duration'"));
      store.put(SIZE, "5");
      assertContains("[application shop 1]", store.refusal(SIZE, "5s"));
      assertEquals(List.of(0, 1), store.schemas().list().stream().map(Schema::running).toList());
    }
    store.put(SIZE, "5s");
    assertContains("[application shop 2]", store.refusal(SIZE, "soon"));
    assertEquals(
        List.of(true, false), store.schemas().list().stream().map(Schema::active).toList());
  }

  @Test
  void theModesWarnAndOffAndADeletionLetAWritePass() {
    store.set(SHOP, shop("", INT));
    List<Operation> wrong = List.of(putOf(SIZE, "wrong"));
    store.schemas().setMode(SHOP, Schemas.Mode.WARN);
    store.put(SIZE, "ten");
    assertEquals(false, store.schemas().check(wrong).findings().get(0).violation());
    store.schemas().setMode(SHOP, Schemas.Mode.OFF);
    store.put(SIZE, "eleven");
    assertEquals(new Schemas.Verdict(List.of(), false), store.schemas().check(wrong));
    assertFalse(store.schemas().check("").isValid());
    store.schemas().setMode(SHOP, Schemas.Mode.ENFORCE);
    store.refusal(SIZE, "twelve");
    assertTrue(store.schemas().delete(SHOP));
    store.put(SIZE, "twelve");
  }

  @Test
  void aRefusalOfManyLongNamesStillReachesTheClient() {
    store.set(SHOP, shop("", "'name':'m.*','type':'int'"));
    Operation[] puts =
        IntStream.range(0, 100)
            .mapToObj(i -> putOf(SHOP + "m/" + i + "\uD83D\uDE00\n".repeat(500), "x"))
            .toArray(Operation[]::new);
    assertTrue(store.refusal(() -> store.txn(puts)).matches(".*; and 9\\d more"));
  }

  @Test
  void theTableShowsLayersProblemsAndMasksSecrets() {
    store.put(SIZE, "1");
    store.put("config/shop,prod/pool/size", "ten");
    store.put(SHOP + "application.yaml", "pool: {sise: 3}\ndb: {password: '${part}'}\npart: s3");
    store.set(
        SHOP, shop("'profiles':['prod']", INT, "'name':'name','type':'string','default':'x'"));
    List<ApplicationProperties.Property> rows =
        store.schemas().properties("config", "shop", List.of("prod"), false).properties();
    assertEquals(
        List.of("db.password", "name", "part", "pool.sise", "pool.size"),
        rows.stream().map(ApplicationProperties.Property::name).toList());
    assertFalse(rows.toString().contains("s3"), rows::toString);
    assertEquals(Optional.of("x"), rows.get(1).declared().orElseThrow().defaultValue());
    assertEquals(Optional.of("pool.size"), rows.get(3).suggestion());
    assertEquals(Optional.of(NOT_AN_INT), rows.get(4).problem());
    assertEquals("config/shop,prod/", rows.get(4).source().orElseThrow().layer());
    assertEquals(Optional.of("1"), rows.get(4).hidden().get(0).value());
    assertContains("s3", store.schemas().properties("config/", "shop", List.of(), true).toString());
    store.put(SHOP + "env.yaml", "env: [{name: DB_PASSWORD, value: s3}]");
    assertFalse(
        store.schemas().properties("config", "shop", List.of(), false).toString().contains("s3"));
  }
}
