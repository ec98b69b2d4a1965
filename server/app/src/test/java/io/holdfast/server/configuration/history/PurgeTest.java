package io.holdfast.server.configuration.history;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.holdfast.api.etcdserverpb.KVGrpc;
import io.holdfast.api.etcdserverpb.RangeRequest;
import io.holdfast.api.etcdserverpb.WatchCreateRequest;
import io.holdfast.api.etcdserverpb.WatchGrpc;
import io.holdfast.api.etcdserverpb.WatchRequest;
import io.holdfast.api.etcdserverpb.WatchResponse;
import io.holdfast.api.holdfastpb.AlertReportRequest;
import io.holdfast.api.holdfastpb.AlertsGrpc;
import io.holdfast.api.holdfastpb.RolloutsGrpc;
import io.holdfast.api.holdfastpb.UploadRequest;
import io.holdfast.driver.Connection;
import io.holdfast.driver.DeleteRequest;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.Operation;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.TxnRequest;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.History;
import io.holdfast.driver.rollout.Draft;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.driver.rollout.Plan;
import io.holdfast.driver.rollout.Rollout;
import io.holdfast.driver.rollout.Rollouts;
import io.holdfast.server.audit.RecordedAudit;
import io.holdfast.server.cli.application.ConfigCommand;
import io.holdfast.server.configuration.change.Reports;
import io.holdfast.server.grpc.LiveMember;
import io.holdfast.server.member.config.BackupSchedule;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import picocli.CommandLine;

/** Runs config purge-history, and searches a backup, which has all that any API can return. */
@Tag("unit")
@Tag("slow")
@Timeout(120)
@Isolated("it replaces System.out")
class PurgeTest {
  private static final String LEAKED = "leaked-7f3a91";
  private static final String PASSWORD = "config/orders/password";

  @TempDir Path directory;
  private LiveMember member;
  private Connection store;
  private Rollouts rollouts;

  private record Output(String out, String err) {}

  @BeforeEach
  void start() throws Exception {
    BackupSchedule daily =
        new BackupSchedule(directory.resolve("nightly"), Duration.ofDays(1).toMillis(), 3);
    member =
        LiveMember.startConfigured(
            directory.resolve("data"), new RecordedAudit(), config -> config.backupSchedule(daily));
    store = Drivers.connect("etcd://" + endpoint() + "?connectTimeout=60s&requestTimeout=60s");
    rollouts = Administration.of(store).rollouts();
  }

  @AfterEach
  void stop() throws Exception {
    store.close();
    member.close();
  }

  @Test
  void removesASecretThatCameThroughADraft() throws IOException {
    draft("first", PASSWORD, LEAKED);
    rollouts.start("first", Plan.AT_ONCE);
    draft("second", PASSWORD, "new");
    rollouts.start("second", Plan.AT_ONCE);

    Output output = assertPurges();

    assertEquals("purged the history of config/orders/", output.out().strip());
    assertSays(output, "2 drafts", "compacted", "defrag --erase", "nightly", "saved values");
    assertFalse(output.err().contains("error"), output.err());
    assertEquals(List.of(), drafts());
    assertEquals("new", store.get(PASSWORD).orElseThrow().value().asUtf8());
  }

  @Test
  void warnsOfAWrongNameOrPrefix() {
    store.put("lab/config/orders/password", LEAKED);

    assertSays(purge(), "error: there are no keys under config/orders/", "--prefix");
    assertTrue(purge("-w", "json").out().contains("\"complete\":false"));
    assertFalse(purge("--prefix=lab/config/").err().contains("warning"));
  }

  @Test
  void removesDiscardedAndReplacedDrafts() throws IOException {
    draft("discarded", PASSWORD, LEAKED);
    rollouts.delete("discarded");
    assertPurges();

    rollouts.create(Draft.of("typo", "config/orders/", LEAKED, KeyChange.put(PASSWORD, "x")));
    rollouts.delete("typo");
    assertPurges();
  }

  @Test
  void removesAWaitingDraftThatHasAnEarlierValueAndNamesIt() throws IOException {
    store.put(PASSWORD, LEAKED);
    draft("outdated", PASSWORD, "proposed");
    store.put(PASSWORD, "new");

    assertSays(assertPurges(), "deleted the draft outdated");
  }

  @Test
  void removesTheDraftsOfAnEnclosingTargetOnlyIfTheyChangeTheApplication() throws IOException {
    rollouts.create(Draft.of("wide", "config/", "", KeyChange.put(PASSWORD, LEAKED)));
    rollouts.start("wide", Plan.AT_ONCE);
    rollouts.create(Draft.of("other", "config/", "", KeyChange.put("config/billing/a", "1")));
    rollouts.start("other", Plan.AT_ONCE);
    store.put(PASSWORD, "new");

    assertPurges();

    assertEquals(List.of("other"), drafts());
  }

  @Test
  void removesUploadsAndChangesThatHaveLostTheirRecord() throws IOException {
    io.holdfast.api.holdfastpb.KeyChange.Builder change =
        io.holdfast.api.holdfastpb.KeyChange.newBuilder().setKey(ByteString.copyFromUtf8(PASSWORD));
    change.getPutBuilder().setValue(ByteString.copyFromUtf8(LEAKED));
    assertTrue(
        RolloutsGrpc.newBlockingStub(member.channel())
                .upload(UploadRequest.newBuilder().addChanges(change).build())
                .getUploadId()
            != 0);
    assertPurges();

    draft("lost", PASSWORD, LEAKED);
    store.delete(DeleteRequest.of(KeyRange.single("holdfast/rollouts/records/lost")));
    assertPurges();
  }

  @Test
  void removesDeletedProfilesAndEarlierReportsAlertsAndSchemas() throws IOException {
    for (String key :
        List.of(
            "config/orders,old/password",
            "holdfast/instances/orders/1",
            "holdfast/rollouts/alerts/config/orders,old/@1",
            "holdfast/schemas/config/orders/@application/1")) {
      String schema = "{\"holdfastSchema\":1,\"application\":\"orders\",\"properties\":[],";
      store.put(key, schema + "\"version\":\"" + LEAKED + "\"}");
      store.delete(DeleteRequest.of(KeyRange.single(key)));
      assertPurges();
    }
  }

  @Test
  void namesAFiringAlertAndRemovesItOnceItIsCleared() throws IOException {
    AlertsGrpc.AlertsBlockingStub alerts = AlertsGrpc.newBlockingStub(member.channel());
    AlertReportRequest.Builder report =
        AlertReportRequest.newBuilder().setLayer("config/orders,prod/");
    report.addFiringBuilder().setFingerprint("1").setName("Errors").setSummary(LEAKED);
    assertEquals(1, alerts.report(report.build()).getAlertsCount());
    assertSays(purge(), "error: the alerts that are firing for config/orders,prod/");

    assertEquals(0, alerts.report(report.clearFiring().addResolved("1").build()).getAlertsCount());
    assertPurges();
  }

  @Test
  void namesWhatIsInProgressAndRemovesItOnceItHasEnded() throws IOException {
    store.put("config/orders/size", "1");
    Reports reports = new Reports(store, "orders");
    reports.announce("a1");
    draft("running", PASSWORD, LEAKED);
    rollouts.start("running", new Plan("1", Duration.ZERO, Duration.ofHours(1)));
    reports.await("running", false, rollout -> !reports.assignments().isEmpty());
    draft("waiting", "config/orders,prod/token", LEAKED);

    assertSays(purge(), "error: the rollout running", "error: the draft waiting");
    assertFalse(json().path("complete").asBoolean(true));
    assertEquals(List.of("running", "waiting"), drafts());

    reports.answer(reports.assignments().get(0), "cannot sign in with " + LEAKED);
    reports.await("running", false, rollout -> rollout.state() == Rollout.State.ROLLED_BACK);
    rollouts.delete("waiting");
    assertSays(purge(), "error: the report holdfast/instances/orders/a1");

    reports.announce("a1");
    assertPurges();
    assertTrue(json().path("complete").asBoolean());
  }

  @Test
  void compactsNoFurtherThanNeededAndLeavesOtherApplicationsAlone() throws Exception {
    long first = store.put("config/orders-eu/size", "1").revision();
    store.put("config/orders-eu/size", "2");
    store.put(PASSWORD, LEAKED);
    assertEquals(0, json().path("compacted_revision").asLong(-1));
    assertEquals("1", valueAt("config/orders-eu/size", first));

    long changed = store.put(PASSWORD, "new").revision();
    draft("finished", "config/orders-eu/size", "3");
    rollouts.start("finished", Plan.AT_ONCE);
    draft("discarded", "config/orders-eu/size", "4");
    rollouts.delete("discarded");
    BlockingQueue<WatchResponse> otherTeam = watch("config/orders-eu/size", 0);

    assertEquals(changed, json().path("compacted_revision").asLong());
    assertEquals(0, json().path("compacted_revision").asLong(-1));

    assertThrows(StatusRuntimeException.class, () -> valueAt(PASSWORD, changed - 1));
    assertFalse(watch(PASSWORD, changed).take().getEvents(0).hasPrevKv());
    assertEquals("2", valueAt("config/orders-eu/size", changed));
    assertEquals(List.of("finished"), drafts());
    History history = Administration.of(store).history();
    assertEquals(3, history.list(History.Scope.of("orders-eu"), 0, 10, true).entries().size());
    long next = store.put("config/orders-eu/size", "5").revision();
    assertEquals(next, otherTeam.take().getEvents(0).getKv().getModRevision());
  }

  @Test
  void keepsTheRevisionsOnRequestAndSaysSo() {
    long first = store.put(PASSWORD, LEAKED).revision();
    store.put(PASSWORD, "new");

    assertSays(purge("--keep-revisions"), "error:", "holdfast compaction " + (first + 1));

    assertEquals(LEAKED, valueAt(PASSWORD, first));
  }

  @Test
  void aBackupHasNoRecordThatTheCompactionIsStillRemoving() throws IOException {
    List<Operation> puts =
        IntStream.range(0, 100).<Operation>mapToObj(i -> PutRequest.of("busy/" + i, "x")).toList();
    for (int i = 0; i < 600; i++) {
      store.txn(new TxnRequest(List.of(), puts, List.of()));
    }
    store.put(PASSWORD, LEAKED);
    store.put(PASSWORD, "new");

    Administration.of(store).history().purge("config/", "orders");

    assertFalse(backup().contains(LEAKED));
  }

  private Output assertPurges() throws IOException {
    assertTrue(backup().contains(LEAKED), "the backup before the purge has the secret");
    Output output = purge();
    String after = backup();
    int at = after.indexOf(LEAKED);
    assertEquals(
        -1, at, () -> "the backup still has " + after.substring(Math.max(0, at - 200), at));
    assertFalse(output.toString().contains(LEAKED), output.toString());
    return output;
  }

  private static void assertSays(Output output, String... parts) {
    for (String part : parts) {
      assertTrue(output.err().contains(part), part + " in:\n" + output.err());
    }
  }

  private void draft(String name, String key, String value) {
    String target = key.replaceFirst("(config/[^,/]+).*", "$1/");
    rollouts.create(Draft.of(name, target, "", KeyChange.put(key, value)));
  }

  private List<String> drafts() {
    return rollouts.list("").stream().map(Rollout::name).sorted().toList();
  }

  private String backup() throws IOException {
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    Administration.of(store).maintenance().snapshot(endpoint(), file);
    return file.toString(ISO_8859_1);
  }

  private String valueAt(String key, long revision) {
    RangeRequest request =
        RangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(key))
            .setRevision(revision)
            .build();
    return KVGrpc.newBlockingStub(member.channel())
        .range(request)
        .getKvs(0)
        .getValue()
        .toStringUtf8();
  }

  /** Returns the responses after the one that confirms the watch. */
  private BlockingQueue<WatchResponse> watch(String key, long revision)
      throws InterruptedException {
    BlockingQueue<WatchResponse> responses = new LinkedBlockingQueue<>();
    WatchCreateRequest.Builder create =
        WatchCreateRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(key))
            .setStartRevision(revision)
            .setPrevKv(true);
    WatchGrpc.newStub(member.channel())
        .watch(
            new StreamObserver<>() {
              @Override
              public void onNext(WatchResponse response) {
                responses.add(response);
              }

              @Override
              public void onError(Throwable failure) {
                onCompleted();
              }

              @Override
              public void onCompleted() {
                responses.add(WatchResponse.newBuilder().setCanceled(true).build());
              }
            })
        .onNext(WatchRequest.newBuilder().setCreateRequest(create).build());
    assertTrue(responses.take().getCreated());
    return responses;
  }

  private JsonNode json() throws IOException {
    return new ObjectMapper().readTree(purge("-w", "json").out());
  }

  private Output purge(String... options) {
    String[] words =
        Stream.concat(
                Stream.of(
                    "purge-history",
                    "orders",
                    List.of(options).contains("--keep-revisions") ? "--prefix=config/" : "--yes",
                    "--endpoints=" + endpoint(),
                    "--dial-timeout=60s",
                    "--command-timeout=60s"),
                Stream.of(options))
            .toArray(String[]::new);
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    StringWriter err = new StringWriter();
    PrintStream original = System.out;
    System.setOut(new PrintStream(out, true, UTF_8));
    try {
      int exit =
          new CommandLine(new ConfigCommand()).setErr(new PrintWriter(err, true)).execute(words);
      assertEquals(err.toString().contains("error: ") ? 1 : 0, exit, err.toString());
      return new Output(out.toString(UTF_8), err.toString());
    } finally {
      System.setOut(original);
    }
  }

  private String endpoint() {
    return "127.0.0.1:" + member.address().getPort();
  }
}
