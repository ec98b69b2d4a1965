package io.holdfast.server.configuration.change;

import static io.holdfast.driver.rollout.KeyChange.delete;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.holdfast.api.etcdserverpb.AuthGrpc;
import io.holdfast.api.etcdserverpb.AuthenticateRequest;
import io.holdfast.api.holdfastpb.PreviewPart;
import io.holdfast.api.holdfastpb.PreviewResponse;
import io.holdfast.api.holdfastpb.PreviewUsage;
import io.holdfast.api.holdfastpb.PreviewsGrpc;
import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.Permission;
import io.holdfast.driver.admin.Plan;
import io.holdfast.driver.admin.Preview;
import io.holdfast.driver.admin.Preview.Action;
import io.holdfast.driver.admin.Preview.Options;
import io.holdfast.driver.admin.Schemas;
import io.holdfast.driver.admin.Tenant;
import io.holdfast.driver.admin.TenantQuotas;
import io.holdfast.driver.admin.TenantUse;
import io.holdfast.driver.rollout.Draft;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.driver.rollout.Rollouts;
import io.holdfast.server.configuration.change.usecase.RolloutUseCases;
import io.holdfast.server.configuration.check.SchemaStore;
import io.holdfast.server.error.EtcdError;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Previews of writes and drafts. Each test has its own root in one store. */
@Tag("unit")
@Tag("slow")
@Timeout(300)
class PreviewTest {
  private static final String PORT = "'name':'port','type':'int'";

  private static SchemaStore store;
  private static Teams teams;
  private String test;
  private String root;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    store = new SchemaStore(directory);
    teams = new Teams(store);
    teams.add("reader");
    teams.add("ann", "t/");
    teams.add("bob", "t/");
    teams.root().roles().grantPermission("reader", Permission.read(KeyRange.prefix("t/")));
  }

  @AfterAll
  static void stop() throws Exception {
    teams.close();
  }

  @BeforeEach
  void chooseRoot(TestInfo info) {
    test = info.getTestMethod().orElseThrow().getName();
    root = "t/" + test + "/config/";
  }

  private KeyChange put(String key, String value) {
    return KeyChange.put(root + key, value);
  }

  private long stored(String key, String value) {
    return teams.as("root").put(root + key, value).revision();
  }

  private void schema(String... properties) {
    teams.root().schemas().set(root + "shop/", Bytes.utf8(SchemaStore.shop("", properties)));
  }

  private void tenant(long keys, long requestsPerSecond) {
    TenantQuotas quotas = new TenantQuotas(keys, 0, 0, 0, requestsPerSecond);
    teams.root().tenants().set(new Tenant(test, Bytes.utf8(root), "bob", quotas, Duration.ZERO));
  }

  /** Adds a user with one permission, and returns the name. */
  private String userWith(Permission permission) {
    teams.add(test);
    teams.root().roles().grantPermission(test, permission);
    return test;
  }

  private static Preview preview(String user, Options options, List<List<KeyChange>> revisions) {
    return Administration.of(teams.as(user)).previews().preview(revisions, options);
  }

  private static Preview preview(String user, Options options, KeyChange... changes) {
    return preview(user, options, List.of(List.of(changes)));
  }

  private static Preview preview(String user, KeyChange... changes) {
    return preview(user, Options.DEFAULT, changes);
  }

  /** Each as its revision, kind and key; a warning ends with a question mark. */
  private List<String> findings(Preview preview) {
    return preview.findings().stream()
        .map(
            one ->
                (one.revision() + " " + one.kind() + " " + one.key().replace(root, "")).strip()
                    + (one.refusal() ? "" : "?"))
        .toList();
  }

  private List<String> secrets(Preview preview) {
    return preview.writes().stream()
        .filter(Preview.Write::secret)
        .map(one -> one.key().asUtf8().replace(root, ""))
        .toList();
  }

  private static List<Action> actions(Preview preview) {
    return preview.writes().stream().map(Preview.Write::action).toList();
  }

  private static Options draft(String name, boolean replace) {
    return Options.DEFAULT.withDraft(new Preview.Draft(name, "", "", replace));
  }

  @Test
  void aReaderLearnsEveryRefusal() {
    schema(PORT);
    long revision = stored("shop/name", "a");
    teams.protect(root + "shop,prod/");
    teams.protect(root + "shop,eu/");
    tenant(2, 0);

    Preview preview =
        preview(
            "reader",
            put("shop/port", "eighty"),
            put("shop/name", "b").ifUnchangedSince(revision - 1),
            put("cart/blob", "x".repeat(2 << 20)));

    assertEquals(
        List.of(
            "0 APPROVAL shop,eu/",
            "0 APPROVAL shop,prod/",
            "0 CONFLICT shop/name",
            "0 PERMISSION cart/blob",
            "0 PERMISSION shop/port",
            "0 QUOTA",
            "0 SCHEMA shop/name",
            "0 SCHEMA shop/port",
            "0 SIZE cart/blob"),
        findings(preview).stream().map(one -> one.replace("?", "")).sorted().toList());
    assertTrue(preview.refusals().stream().anyMatch(one -> one.property().equals("port")));
    assertFalse(preview.findings().toString().contains("eighty"), preview.findings()::toString);
    assertEquals(2, preview.plan().applications().size());
  }

  @Test
  void eachRevisionFollowsTheEarlierOnes() {
    stored("shop/a", "1");
    stored("shop/b", "1");

    Preview preview =
        preview(
            "ann",
            Options.DEFAULT.withAssumed(List.of(List.of(put("shop/c", "1")))),
            List.of(
                List.of(put("shop/a", "1"), delete(root + "shop/b"), put("shop/c", "2")),
                List.of(put("shop/b", "2").ifUnchangedSince(0), delete(root + "shop/a"))));

    assertEquals(
        List.of(Action.NONE, Action.DELETE, Action.UPDATE, Action.CREATE, Action.DELETE),
        actions(preview));
    assertEquals(List.of(), findings(preview));
    assertEquals(3, preview.plan().applications().get(0).profiles().get(0).changes().size());
  }

  @Test
  void aSchemaSeesEarlierRevisionsOnlyInThePreview() {
    schema(PORT);
    List<KeyChange> number = List.of(put("application/number", "80"));
    List<KeyChange> word = List.of(put("application/number", "eighty"));
    List<KeyChange> reference = List.of(put("shop/port", "${number}"));

    assertEquals(
        List.of("1 SCHEMA shop/port"),
        findings(preview("root", Options.DEFAULT, List.of(word, reference))));
    assertEquals(
        List.of("0 SCHEMA shop/port"),
        findings(preview("root", Options.DEFAULT.withAssumed(List.of(word)), List.of(reference))));
    assertEquals(List.of(), findings(preview("root", Options.DEFAULT, List.of(number, reference))));

    // The previews must not have left their layers in the cache that writes are checked with.
    stored("application/number", "80");
    stored("shop/port", "${number}");
    Teams.assertRefused("schema violation", () -> stored("application/number", "eighty"));
  }

  @Test
  void anOverrideOrAnEmergencyLeavesWarningsAndNeedsItsPrivilege() {
    schema(PORT);
    teams.protect(root + "shop/");
    Options forced = Options.DEFAULT.withSchemaOverride(true).withEmergency(true);
    KeyChange change = put("shop/port", "eighty");

    assertEquals(
        List.of("0 APPROVAL shop/?", "0 SCHEMA shop/port?"),
        findings(preview("root", forced, change)));
    assertEquals(
        List.of("0 PERMISSION", "0 APPROVAL shop/?", "0 PERMISSION", "0 SCHEMA shop/port?"),
        findings(preview("ann", forced, change)));
    teams.root().schemas().setMode(root + "shop/", Schemas.Mode.WARN);
    assertEquals(
        List.of("0 APPROVAL shop/?", "0 SCHEMA shop/port?"),
        findings(
            Administration.of(teams.inEmergency())
                .previews()
                .preview(List.of(List.of(change)), Options.DEFAULT)));
    RolloutUseCases rollouts =
        store.member().served().useCases().extensions().get(RolloutUseCases.class);
    assertEquals(0, rollouts.metrics().emergencyWritesTotal());
  }

  @Test
  void quotasCountAcrossRevisionsAndBatches() {
    stored("shop/old", "1");
    tenant(3, 0);
    List<KeyChange> two = List.of(put("shop/a", "1"), put("shop/b", "1"));
    List<KeyChange> third = List.of(put("cart/c", "1"));

    assertEquals(
        List.of("1 QUOTA"), findings(preview("ann", Options.DEFAULT, List.of(two, third))));
    Preview first = preview("ann", Options.DEFAULT, List.of(two));
    assertEquals(List.of(), findings(first));
    assertEquals(
        List.of("0 QUOTA"), findings(preview("ann", Options.DEFAULT.after(first), List.of(third))));
    Preview freed = preview("ann", Options.DEFAULT.after(first), delete(root + "shop/old"));
    assertEquals(List.of(), findings(preview("ann", Options.DEFAULT.after(freed), List.of(third))));
  }

  @Test
  void aPreviewSpendsNoRateLimitAndCountsNoRefusal() {
    tenant(1, 1);
    for (int count = 0; count < 5; count++) {
      assertEquals(
          List.of("0 QUOTA"), findings(preview("ann", put("shop/a", "1"), put("shop/b", "1"))));
    }
    TenantUse use =
        teams.root().tenants().list().stream()
            .filter(one -> one.tenant().name().equals(test))
            .findFirst()
            .orElseThrow();
    assertEquals(List.of(0L, 0L, 0L), List.of(use.keys(), use.requests(), use.refusals()));
  }

  @Test
  void aMadeUpUsageChangesOnlyTheAnswer() {
    tenant(3, 0);
    PreviewUsage huge =
        PreviewUsage.newBuilder().putAmounts("keys " + root, Long.MAX_VALUE).build();
    KeyChange change = put("shop/a", "1");

    assertEquals(List.of("0 QUOTA"), findings(preview("ann", after(huge.toByteArray()), change)));
    assertEquals(List.of(), findings(preview("ann", change)));
    Teams.assertRefused("an earlier preview", () -> preview("ann", after(new byte[] {-1}), change));
  }

  private static Options after(byte[] usage) {
    Plan plan = new Plan(0, List.of(), List.of());
    return Options.DEFAULT.after(new Preview(0, List.of(), plan, List.of(), Bytes.of(usage)));
  }

  @Test
  void aWriterWhoMayNotReadLearnsNothing() {
    String writer = userWith(Permission.write(KeyRange.prefix(root)));
    KeyChange[] changes = {put("shop/port", "eighty").ifUnchangedSince(0), put("shop/name", "a")};
    Preview before = preview(writer, changes);
    stored("shop/port", "80");
    stored("shop/name", "a");
    schema(PORT);
    tenant(1, 0);
    teams.protect(root + "shop/");

    Preview preview = preview(writer, changes);

    assertEquals(List.of("0 PERMISSION shop/port"), findings(preview));
    assertEquals(List.of(Action.UNKNOWN, Action.UNKNOWN), actions(preview));
    assertEquals(before.writes(), preview.writes());
    assertEquals(before.plan().notes(), preview.plan().notes());
    assertEquals(Bytes.EMPTY, preview.usage());
    assertTrue(preview.plan().notes().toString().contains("were not checked"));
  }

  @Test
  void aReaderOfOneKeyLearnsNeitherQuotaNorRule() {
    String reader = userWith(Permission.read(KeyRange.single(root + "shop/new")));
    stored("shop/old", "1");
    tenant(1, 0);
    teams.protect(root + "shop,prod/");

    Preview preview = preview(reader, put("shop/new", "1"));

    assertEquals(List.of("0 PERMISSION shop/new"), findings(preview));
    assertEquals(Bytes.EMPTY, preview.usage());
    String notes = preview.plan().notes().toString();
    assertTrue(
        notes.contains("quotas were not checked") && notes.contains("approval rules"), notes);
  }

  @Test
  void theHiddenValuesOfDraftsCannotBeGuessed() {
    Administration.of(teams.as("ann"))
        .rollouts()
        .create(Draft.of(test, root + "shop/", "", put("shop/a", "1")));
    String key = RolloutKeys.record(test).toString();
    String record = teams.as("root").get(key).orElseThrow().value().asUtf8();
    String reader = userWith(Permission.read(KeyRange.prefix(RolloutKeys.PREFIX)));
    Options asDraft = Options.DEFAULT.withDraft(new Preview.Draft("a", root + "shop/", "", false));

    for (Options options : List.of(Options.DEFAULT, asDraft)) {
      Preview right = preview(reader, options, KeyChange.put(key, record));
      Preview wrong = preview(reader, options, KeyChange.put(key, "{}"));
      assertEquals(wrong.writes(), right.writes());
      assertEquals(wrong.findings(), right.findings());
      assertTrue(findings(right).contains("0 RESERVED_KEY " + key), findings(right)::toString);
    }
  }

  @Test
  void partsAreBoundedByWhatTheyDecodeTo() {
    // Each change takes two bytes here, and hundreds on the heap.
    byte[] changes = new byte[30 << 20];
    for (int index = 0; index < changes.length; index += 2) {
      changes[index] = 0x0a;
    }
    UnknownFieldSet.Field revision =
        UnknownFieldSet.Field.newBuilder().addLengthDelimited(ByteString.copyFrom(changes)).build();

    assertEquals(
        EtcdError.TOO_LARGE_TO_PROCESS.text(),
        refusalOfParts(UnknownFieldSet.newBuilder().addField(1, revision).build().toByteString()));
    assertEquals(
        EtcdError.REQUEST_IS_TOO_LARGE.text(),
        refusalOfParts(ByteString.copyFrom(new byte[(32 << 20) + 1])));
    assertTrue(refusalOfParts(ByteString.copyFrom(new byte[1])).contains("do not make up"));
  }

  private static String refusalOfParts(ByteString data) {
    String token =
        AuthGrpc.newBlockingStub(store.member().channel())
            .authenticate(
                AuthenticateRequest.newBuilder().setName("ann").setPassword("ann").build())
            .getToken();
    Metadata headers = new Metadata();
    headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
    CompletableFuture<Status> closed = new CompletableFuture<>();
    ClientCall<PreviewPart, PreviewResponse> call =
        store
            .member()
            .channel()
            .newCall(PreviewsGrpc.getPreviewInPartsMethod(), CallOptions.DEFAULT);
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onClose(Status status, Metadata trailers) {
            closed.complete(status);
          }
        },
        headers);
    call.request(1);
    for (int start = 0; start < data.size(); start += 1 << 20) {
      ByteString part = data.substring(start, Math.min(data.size(), start + (1 << 20)));
      call.sendMessage(PreviewPart.newBuilder().setData(part).build());
    }
    call.halfClose();
    return closed.join().getDescription();
  }

  @Test
  void aGuestGetsNoPreview() {
    try (Connection guest = store.connect("", "")) {
      HoldfastException refused =
          assertThrows(
              HoldfastException.class,
              () -> Administration.of(guest).previews().preview(List.of(), Options.DEFAULT));
      assertEquals(ErrorState.INVALID_AUTHORISATION, refused.errorState());
    }
  }

  @Test
  void invalidAndReservedKeysAreNamed() {
    teams.protect(root + "shop/");
    assertEquals(
        List.of("0 RESERVED_KEY", "0 OTHER cart/a", "0 RESERVED_KEY holdfast/rollouts/x"),
        findings(
            preview(
                "root",
                KeyChange.put("", "1"),
                put("cart/a", "1"),
                put("cart/a", "2"),
                KeyChange.put("holdfast/rollouts/x", "1"))));
    assertEquals(
        List.of("0 SCHEMA holdfast/schemas/x"),
        findings(preview("root", put("cart/a", "1"), KeyChange.put("holdfast/schemas/x", "1"))));
  }

  @Test
  void aRevisionBeyondTheLimitsIsAFindingWithAWholePlan() {
    List<KeyChange> changes =
        new ArrayList<>(
            IntStream.range(0, 10_000)
                .mapToObj(number -> put("app" + number % 4 + "/p" + number, "v"))
                .toList());
    changes.add(put("app3/pin", "1"));
    teams.as("root").put("holdfast/schemas/" + root + "app3/@secret/pin", "");

    Preview preview = preview("ann", Options.DEFAULT, List.of(changes));

    assertEquals(List.of("0 SIZE"), findings(preview));
    assertEquals(4, preview.plan().applications().size());
    assertEquals(10_001, preview.writes().size());
    assertEquals(List.of("app3/pin"), secrets(preview));
  }

  @Test
  void aDraftIsCheckedAsItsCreationIs() {
    schema(PORT);
    stored("shop/port", "80");
    teams.protect(root + "shop,prod/");
    KeyChange change = put("shop,prod/port", "81");
    Administration.of(teams.as("ann")).rollouts().create(Draft.of("a", root + "shop/", "", change));

    assertEquals(
        List.of("0 APPROVAL shop,prod/?"), findings(preview("ann", draft("a", true), change)));
    assertEquals(
        List.of("0 DRAFT_NAME shop/", "0 APPROVAL shop,prod/?"),
        findings(preview("ann", draft("a", false), change)));
    assertEquals(
        List.of("0 DRAFT_NAME", "0 OTHER cart/a", "0 SCHEMA shop,dev/port"),
        findings(
            preview("ann", draft("a/b", false), put("shop,dev/port", "x"), put("cart/a", "1"))));
    assertEquals(
        List.of("0 OTHER"), findings(preview("ann", draft("b", false), put("shop/port", "80"))));
  }

  @Test
  void aDraftDoesNotBuildOnAnEarlierOne() {
    schema(PORT);
    stored("application/number", "eighty");
    List<List<KeyChange>> revisions =
        List.of(List.of(put("application/number", "80")), List.of(put("shop/port", "${number}")));

    assertEquals(List.of(), findings(preview("root", Options.DEFAULT, revisions)));
    assertEquals(
        List.of("1 SCHEMA shop/port"), findings(preview("root", draft("a", false), revisions)));
  }

  @Test
  void aStoredDraftIsCheckedAsItsStartIs() {
    teams.protect(root + "shop,prod/");
    Rollouts ann = Administration.of(teams.as("ann")).rollouts();
    String id =
        ann.create(
                Draft.of(
                    test,
                    root + "shop/",
                    "",
                    put("shop,prod/port", "x"),
                    put("shop,dev/port", "1")))
            .draft()
            .id();
    assertEquals(List.of("0 APPROVAL shop,prod/"), findings(ofDraft("ann")));
    Administration.of(teams.as("bob")).rollouts().approve(test, id);
    assertEquals(List.of(), findings(ofDraft("ann")));

    stored("shop,dev/port", "2");
    schema(PORT);
    assertEquals(
        List.of("0 CONFLICT shop,dev/port", "0 SCHEMA shop,prod/port"), findings(ofDraft("ann")));
    Preview partial = ofDraft(userWith(Permission.read(KeyRange.prefix(root + "shop,dev/"))));
    assertEquals(1, partial.writes().size());
    assertFalse(partial.findings().toString().contains("prod"), partial.findings()::toString);
  }

  private Preview ofDraft(String user) {
    return Administration.of(teams.as(user)).previews().ofDraft(test, Plan.Options.DEFAULT);
  }

  @Test
  void aKeyIsASecretForEveryReasonThatAPropertyIs() {
    stored("shop/db.password", "${word}");
    stored("shop/hidden.yaml", "pin: 1\nsize: 1");
    stored("shop/pin", "2");
    stored("shop/was", "postgres://app:pw@db");
    teams.as("root").put("holdfast/schemas/" + root + "shop/@secret/pin", "");

    assertEquals(
        List.of("shop/word", "shop/hidden.yaml", "shop/pin", "shop/was", "application/pin"),
        secrets(
            preview(
                "ann",
                put("shop/word", "a"),
                put("shop/hidden.yaml", "pin: 1\nsize: 2"),
                put("shop/pin", "2"),
                put("shop/was", "none"),
                put("shop/plain.yaml", "color: red"),
                put("application/pin", "3"))));
    List<List<KeyChange>> versions =
        List.of(
            List.of(put("shop/once.yaml", "pin: 1"), put("shop/never.yaml", "a: 1")),
            List.of(put("shop/once.yaml", "b: 1"), put("shop/never.yaml", "a: 2")));
    assertEquals(
        List.of("shop/once.yaml", "shop/once.yaml"),
        secrets(preview("ann", Options.DEFAULT, versions)));
    Options onlyCart =
        Options.DEFAULT.withPlan(Plan.Options.DEFAULT.withApplications(List.of("cart")));
    assertEquals(
        List.of("shop/unexamined"),
        secrets(preview("ann", onlyCart, put("cart/pin", "4"), put("shop/unexamined", "1"))));
  }

  @Test
  void declaredNamesCountUnderARootThatTheStoreDoesNotKnow() {
    root = "t/" + test + "/";
    teams.as("root").put("holdfast/schemas/" + root + "shop/@secret/pin", "");

    assertEquals(
        List.of("shop/pin"), secrets(preview("ann", put("shop/pin", "1"), put("shop/size", "1"))));
  }
}
