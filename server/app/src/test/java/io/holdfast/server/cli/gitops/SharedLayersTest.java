package io.holdfast.server.cli.gitops;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.api.holdfastpb.InstancesRequest;
import io.holdfast.api.holdfastpb.InstancesResponse;
import io.holdfast.api.holdfastpb.RolloutListRequest;
import io.holdfast.api.holdfastpb.RolloutsGrpc;
import io.holdfast.api.holdfastpb.RunningInstance;
import io.holdfast.api.holdfastpb.SchemasGrpc;
import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.DeleteRequest;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.Plan;
import io.holdfast.driver.internal.ProtocolCalls;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.driver.shared.internal.StartCalls;
import io.holdfast.driver.shared.internal.StartCalls.Attempt;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.rollout.Assignment;
import io.holdfast.server.cli.DelCommand;
import io.holdfast.server.cli.PutCommand;
import io.holdfast.server.cli.access.ExitCodes;
import io.holdfast.server.configuration.change.StartScope;
import io.holdfast.server.configuration.change.usecase.RolloutUseCases;
import io.holdfast.server.configuration.change.usecase.WaitingDrafts;
import io.holdfast.server.configuration.check.SchemaStore;
import io.holdfast.server.configuration.model.ListHistory;
import io.holdfast.server.configuration.model.NamedLayers;
import io.holdfast.server.member.TestCluster;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.webhook.ScriptedReceiver;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Named shared layers, with the roles of {@code application create}. Each test has its own names.
 * Secrets contain "hunter".
 */
@Tag("unit")
@Tag("slow")
@Timeout(300)
class SharedLayersTest extends GitOpsFixture {
  private static final AtomicInteger NUMBERS = new AtomicInteger();
  private static final Pattern NAMES =
      Pattern.compile("\\b(kafka|db|orders|billing|ann|avi|kim|olaf)\\b(?![.=])");

  private String suffix;

  /** What the reports say of each trial; empty for a good result. */
  private String failure = "";

  private final List<String> reports = new ArrayList<>();

  @BeforeEach
  void createThree() {
    prefix = "config/";
    suffix = "_" + NUMBERS.incrementAndGet();
    Stream.of("kafka", "db", "orders")
        .forEach(name -> command("application create " + name).exits(0));
    write("kafka/servers=k1", "kafka/acks=1", "kafka,prod/acks=all", "db/acks=none", "db/url=pg");
  }

  /**
   * These instances also read the layer of all applications, and would be a later test's canary.
   */
  @AfterEach
  void removeReports() {
    reports.forEach(store::delete);
  }

  /** Gives the names of applications and users the suffix of the test. */
  private String named(String text) {
    return NAMES.matcher(text).replaceAll("$1" + suffix);
  }

  /** Its output has the names without their suffix. */
  private Result command(String words) {
    // A store encrypts up to 100 prefixes.
    String all = words.startsWith("application create") ? words + " --no-encryption" : words;
    return plain(withNotes(() -> admin(named(all))));
  }

  private Result plain(Result result) {
    return new Result(
        result.exit(), result.out().replace(suffix, ""), result.err().replace(suffix, ""));
  }

  private void write(String... pairs) {
    for (String pair : pairs) {
      String[] parts = named(pair).split("=", 2);
      if (pair.startsWith("application")) {
        inEmergency(root -> root.put(prefix + parts[0], parts[1]));
      } else {
        put(parts[0], parts[1]);
      }
    }
  }

  /** Writes the layer of all applications, which the protected ones of other tests read too. */
  private static void inEmergency(Consumer<Connection> write) {
    Properties login = new Properties();
    login.putAll(Map.of("user", "root", "password", "pw", "emergency", "true"));
    try (Connection root =
        Drivers.connect("etcd://" + endpoint() + "?connectTimeout=60s&requestTimeout=60s", login)) {
      write.accept(root);
    }
  }

  /** Returns the option that signs in as a new user with these roles. */
  private String member(String user, String... roles) {
    command("user add " + user + " --new-user-password=pw").exits(0);
    Stream.of(roles).forEach(role -> command("user grant-role " + user + " " + role).exits(0));
    return " --user=" + user + ":pw";
  }

  private Connection connect(String user) {
    Properties login = new Properties();
    login.putAll(Map.of("user", named(user), "password", "pw"));
    return Drivers.connect(
        "etcd://" + endpoint() + "?connectTimeout=60s&requestTimeout=60s", login);
  }

  private List<String> readable(String role, String layer) {
    return Administration.of(store).roles().get(named(role)).orElseThrow().permissions().stream()
        .map(one -> one.range().key().asUtf8().replace(suffix, ""))
        .filter(key -> key.startsWith(prefix + layer))
        .toList();
  }

  private Map<String, String> orders(String... profiles) {
    return properties(named("orders"), profiles);
  }

  /** The report of an instance in prod, which has a result for each of its trials. */
  private void report(String application, String id, String... uses) {
    List<String> layers =
        new ApplicationKeys(prefix, named(application))
            .using(Stream.of(uses).map(this::named).toList())
            .layers(List.of("prod"));
    JsonArray trials = new JsonArray();
    for (KeyValue pair :
        store.range(KeyRange.prefix(Assignment.prefixOf(named(application), id))).keyValues()) {
      Assignment one = Assignment.parse(pair.key().asUtf8(), pair.value().asUtf8()).orElseThrow();
      trials.add(
          new JsonObject()
              .put("run", one.run())
              .put("check", one.check())
              .put("ready", true)
              .put("failure", failure));
    }
    String key = "holdfast/instances/" + named(application) + "/" + id;
    reports.add(key);
    store.put(
        key,
        new JsonObject()
            .put("format", 1)
            .put("id", id)
            .put("instance", "pod-" + id)
            .put("revision", revision())
            .put("prefixes", layers)
            .put("rollouts", trials)
            .encode());
  }

  private void hook(ScriptedReceiver receiver, String application, String events)
      throws IOException {
    Path url = Files.writeString(work.resolve("url"), receiver.url());
    command(
            "webhook set hook%s --application=%s --events=%s --url-file=%s"
                .formatted(suffix, application, events, url))
        .exits(0);
  }

  private String nextText(ScriptedReceiver receiver) throws Exception {
    return receiver.next().getString("text").replace(suffix, "");
  }

  private static void assertHas(String text, String... parts) {
    Stream.of(parts).forEach(part -> assertTrue(text.contains(part), part + " in " + text));
  }

  /** What the console's inbox gets for a user. */
  private String inbox(String user) {
    try (Connection as = connect(user)) {
      return as.unwrap(ProtocolCalls.class)
          .read(
              "list",
              RolloutsGrpc.getListMethod(),
              RolloutListRequest.newBuilder().setReview(true).build())
          .toString()
          .replace(suffix, "");
    }
  }

  /** Waits for the metric of the drafts and lists that await approval. */
  private void awaitCounted(long count) throws Exception {
    WaitingDrafts waiting =
        member.served().useCases().extensions().get(RolloutUseCases.class).waiting();
    TestCluster.awaitTrue(
        count + " waiting",
        () ->
            waiting.byRule().entrySet().stream()
                    .filter(one -> one.getKey().prefix().equals(named("config/orders,prod/")))
                    .mapToLong(Map.Entry::getValue)
                    .sum()
                == count);
  }

  private void schema(String... properties) {
    Administration.of(store)
        .schemas()
        .set(
            named("config/orders/"),
            Bytes.utf8(
                SchemaStore.shop("'profiles':['prod']", properties)
                    .replace("shop", named("orders"))));
  }

  @Test
  void theFirstExampleOfTheManualWorks() throws IOException {
    String page = Files.readString(Path.of("../..", "docs", "changes/shared-layers.md"));
    List<String> blocks = List.of(page.split("```\\w*\n"));
    for (String line : blocks.get(1).lines().toList()) {
      command(line.replaceAll("^holdfast | +#.*", "")).exits(0);
    }
    assertEquals("localhost:9092", orders("dev").get("kafka.bootstrap.servers"));
  }

  @Test
  void theLayersRankBetweenTheApplicationAndAllOthers() {
    write("orders/url=own", "application/region=all", "kafka/region=eu");
    try {
      command("application use orders db,kafka --dry-run")
          .exits(0)
          .says(
              "+ acks: all",
              "~ region: all -> eu",
              "read permission of the role orders-prod-instances on kafka");
      assertEquals(Map.of("url", "own", "region", "all"), orders("prod"));
      assertEquals("", command("application use orders db,kafka").exits(0).out());
      assertEquals(
          Map.of("url", "own", "region", "eu", "servers", "k1", "acks", "all"), orders("prod"));
      command("application use orders kafka,db").exits(0).says("~ acks: all -> none");
      assertEquals("none", orders("prod").get("acks"));
      command("application describe orders --framework=spring")
          .says("shared layers: kafka,db")
          .omits("holdfast.config.shared-layers");
      command("application describe kafka").says("used by: orders");
      command("application use orders kafka")
          .exits(0)
          .says("~ acks: none -> all", "holdfast application share db orders --revoke");
    } finally {
      inEmergency(root -> root.delete("config/application/region"));
    }
  }

  @Test
  void aNewListNamesTheValuesThatChangeForAConfigServerClient() {
    write("orders/acks=0", "orders/servers=k2", "orders/url=pg");
    write("kafka/linger=1", "orders,prod/linger=2", "kafka,prod/batch=1", "db/batch=2");
    for (String option : List.of(" --dry-run", "")) {
      String told = command("application use orders kafka,db" + option).exits(0).err();
      assertEquals(
          List.of(
              "acks (config/db/ -> config/orders/)",
              "acks (config/kafka,prod/ -> config/orders/)",
              "acks (config/kafka/ -> config/orders/)",
              "batch (config/kafka,prod/ -> config/db/)",
              "servers (config/kafka/ -> config/orders/)"),
          told.lines()
              .filter(line -> line.contains("the source of a value can change: "))
              .map(line -> line.replaceFirst(".*can change: ", ""))
              .toList(),
          told);
      assertHas(told, "(5 in all)");
    }
    command("application use orders kafka,db").exits(0).omits("Config Server");
    command("config show orders --profile prod").exits(0).omits("Config Server");
  }

  @Test
  void eachRoleReadsOnlyTheProfilesThatItReadsOfItsApplication() {
    command("application create billing --use=kafka")
        .exits(0)
        .omits("holdfast.config.shared-layers");
    command("application use orders kafka").exits(0);
    for (String application : List.of("billing", "orders")) {
      assertEquals(
          List.of("config/kafka,dev/", "config/kafka/"),
          readable(application + "-dev-instances", "kafka"));
      assertEquals(
          List.of("config/kafka,", "config/kafka/"), readable(application + "-on-call", "kafka"));
    }
    command("application create orders --profiles=eu")
        .exits(0)
        .omits("holdfast.config.shared-layers");
    assertEquals(
        List.of("config/kafka,eu/", "config/kafka/"), readable("orders-eu-instances", "kafka"));
    command("application describe orders").omits("warning");

    command("role revoke-permission orders-eu-instances config/kafka/ --prefix").exits(0);
    command("application describe orders")
        .says(
            "some roles of orders may not read its shared layer kafka",
            "holdfast application share kafka orders");
    command("application share kafka orders").exits(0).says("orders-eu-instances");
    command("application describe orders").omits("warning");
  }

  @Test
  void onlyTheOwnerSharesALayerAndOnlyEditorsUseIt() {
    String editor = member("ann", "orders-editors");
    String writer = member("kim", "kafka-editors");
    String owner = user(named("olaf"), named("kafka"), "owner", "*");
    command("application use orders kafka" + editor)
        .exits(1)
        .says("no shared layer config/kafka/ that you may read", "application share kafka orders")
        .omits("k1");
    command("application share kafka orders" + editor).exits(5);
    command("application share kafka orders" + writer).exits(5);
    command("application share db orders " + owner).exits(5);
    command("application use orders kafka " + owner).exits(5);
    assertEquals(List.of(), readable("orders-editors", "kafka"));

    command("application share kafka orders " + owner)
        .exits(0)
        .says("the roles of orders")
        .omits("orders-editors");
    command("application use orders kafka" + editor).exits(0).says("+ servers: k1");
    command("application share kafka orders --revoke " + owner).exits(1).says("orders uses kafka");
    report("orders", "a1", "kafka");
    command("application use orders ," + editor).exits(0).says("- servers: k1");
    command("application share kafka orders --revoke " + owner).exits(1).says("still read kafka");
    report("orders", "a1");
    command("application share kafka orders --revoke " + owner).exits(0);
    assertEquals(List.of(), readable("orders-prod-instances", "kafka"));
    assertEquals(List.of("config/kafka,", "config/kafka/"), readable("kafka-editors", "kafka"));
  }

  @Test
  void anEditorWhoMayReadALayerDoesNotPassItOn() {
    command("application use orders kafka" + member("ann", "orders-editors", "kafka-editors"))
        .exits(1)
        .says("the roles of orders may not read config/kafka/");
    assertEquals(List.of(), readable("orders-prod-instances", "kafka"));
  }

  @Test
  void invalidListsAreRefused() {
    command("application use orders kafka,kafka").exits(2).says("twice");
    command("application use orders orders").exits(2).says("always read");
    command("application use orders application").exits(2).says("always read");
    command("application use orders a,b,c,d,e,f,g,h,i").exits(2).says("up to 8");
    command("application use orders a/b").exits(2);
    command("application use application kafka").exits(2);
    command("application use orders nothing").exits(1).says("no shared layer config/nothing/");
    command("application use nobody kafka").exits(1).says("no application config/nobody/");
    command("application use orders kafka").exits(0);
    command("application use kafka db")
        .exits(1)
        .says("kafka is a shared layer of orders, and shared layers do not nest");
    command("application use db orders").exits(1).says("orders uses shared layers itself (kafka)");
    command("application create billing --use=orders").exits(1).says("do not nest");
    command("application create orders --use=db").exits(1).says("holdfast application use");
  }

  @Test
  void theListOfAProtectedApplicationNeedsASecondUser() {
    command("application create orders --require-approval=prod").exits(0);
    String editor = member("ann", "orders-editors", "orders-approvers");
    String approver = member("avi", "orders-approvers");
    command("application share kafka orders").exits(0);
    command("application share db orders").exits(0);
    command("application use orders kafka --approve" + approver).exits(1).says("nobody has asked");
    command("application use orders kafka --emergency -m now" + editor).exits(5);
    command("application create orders --use=kafka").exits(1);
    command("application use orders kafka" + editor)
        .exits(ExitCodes.AWAITS_APPROVAL)
        .says("waits for approval");
    command("application describe orders").says("wait for approval: kafka (asked for by ann)");
    command("application use orders kafka --approve" + editor)
        .exits(5)
        .says("cannot approve their own");
    command("application use orders kafka --approve" + member("kim", "orders-editors"))
        .exits(5)
        .says("needs the role orders-approvers");
    command("application use orders kafka,db --approve" + approver)
        .exits(1)
        .says("nobody has asked");
    String forged = "{\"format\":1,\"uses\":[\"db\"],\"granted\":[],\"proposals\":[]}";
    assertThrows(
        HoldfastException.class,
        () ->
            store.put(
                NamedLayers.keyOf(new ApplicationKeys(prefix, named("orders"))).toString(),
                forged));
    assertEquals(Map.of(), orders("prod"));

    command("application use orders kafka --approve" + approver).exits(0);
    assertEquals("all", orders("prod").get("acks"));
    command("application describe orders" + editor).omits("warning").omits("wait for approval");

    command("application use orders ,").exits(ExitCodes.AWAITS_APPROVAL);
    command("application use orders kafka" + editor).exits(0).says("withdrawal");
    command("application use orders , --approve" + approver).exits(1).says("nobody has asked");
  }

  @Test
  void aRejectedListNoLongerWaits() {
    command("application create orders --require-approval=prod").exits(0);
    String asked =
        command("application use orders kafka").exits(ExitCodes.AWAITS_APPROVAL).toString();
    String draft =
        Pattern.compile("shared-layers-\\w{8}")
            .matcher(asked)
            .results()
            .findFirst()
            .orElseThrow()
            .group();
    command("draft reject " + reviewed(draft) + " -m no" + member("avi", "orders-approvers"))
        .exits(0);
    command("application describe orders").omits("wait for approval");
    command("application use orders kafka").exits(ExitCodes.AWAITS_APPROVAL);
    command("application describe orders").says("wait for approval: kafka");
  }

  @Test
  void aChangeOfALayerThatAProtectedProfileReadsNeedsOneOfItsApprovers() throws Exception {
    command("application use orders kafka").exits(0);
    command("application create orders --require-approval=prod").exits(0);
    String editor = member("kim", "kafka-editors");
    String approver = member("avi", "orders-approvers");
    String draft = "url" + suffix;
    long before = revision();
    try (Connection kim = connect("kim")) {
      String refusal =
          assertThrows(
                  HoldfastException.class, () -> kim.put(named("config/kafka,prod/url"), "evil"))
              .getMessage();
      assertHas(refusal, "is a shared layer", "holdfast draft create");
      assertFalse(refusal.contains("orders"), refusal);
      kim.put(named("config/kafka,dev/url"), "local");
    }

    command("draft create " + draft + " --application=kafka --profile=prod --set=url=pg" + editor)
        .exits(0);
    command("rollout start " + draft + editor).exits(5).says("approver").omits("orders");
    assertHas(inbox("avi"), "url", "may_approve: true");
    awaitCounted(1);
    command("draft approve " + reviewed(draft) + member("ann", "orders-editors")).exits(5);
    command("draft approve " + reviewed(draft) + member("olaf", "kafka-editors"))
        .exits(5)
        .omits("orders");
    command("draft diff " + draft + approver).exits(0).says("url: pg");
    command("draft approve " + reviewed(draft) + approver).exits(0);
    command("rollout start " + draft + editor).exits(0);
    assertEquals("pg", orders("prod").get("url"));

    command("rollout revert " + draft + editor).exits(ExitCodes.AWAITS_APPROVAL);
    command("config rollback kafka " + before + " --profile=prod" + editor)
        .exits(ExitCodes.AWAITS_APPROVAL);
    assertEquals("pg", orders("prod").get("url"));
  }

  @Test
  void theLayerOfAllApplicationsIsApprovedWithTheRolesOfAProtectedOne() throws Exception {
    command("application create orders --require-approval=prod").exits(0);
    String approver = member("avi", "orders-approvers");
    String draft = "all" + suffix;
    file("application-prod.properties", draft + "=1");
    apply().exits(5).says("is a shared layer");
    command(
            "draft create %s --application=application --profile=prod --set=%1$s=1"
                .formatted(draft))
        .exits(0);
    command("rollout start " + draft).exits(5);
    command("draft approve " + reviewed(draft)).exits(5).says("their own");
    command("draft approve " + reviewed(draft) + approver).exits(0);
    command("rollout start " + draft).exits(0);
    assertEquals("1", properties(named("orders"), "prod").get(draft));

    command(
            "draft create un%s --application=application --profile=prod --unset=%1$s"
                .formatted(draft))
        .exits(0);
    command("rollout start un" + draft + " --emergency -m Cleanup").exits(0);
    command("config history orders --profile=prod").says("approval skipped by root");
  }

  @Test
  void deletingALayerThatAProtectedProfileCanReadNeedsApproval() {
    command("application create orders --require-approval=prod").exits(0);
    command("application share kafka orders").exits(0);
    String delete = "application delete kafka --yes";
    command(delete).exits(ExitCodes.AWAITS_APPROVAL).says("nothing is deleted yet");
    command("draft approve " + reviewed("delete-application") + member("avi", "orders-approvers"))
        .exits(0);
    command(delete).exits(0);
  }

  @Test
  void aListAndItsApprovalAreInTheInboxWebhooksAndHistory() throws Exception {
    command("application create orders --require-approval=prod").exits(0);
    command("application share kafka orders").exits(0);
    String editor = member("ann", "orders-editors");
    String approver = member("avi", "orders-approvers");
    String outsider = member("kim", "kafka-editors");
    try (ScriptedReceiver receiver = new ScriptedReceiver()) {
      hook(receiver, "orders", "changed,approval,approved");
      command("application use orders kafka -m brokers" + editor).exits(ExitCodes.AWAITS_APPROVAL);
      command("application use orders kafka -m brokers" + editor).exits(ExitCodes.AWAITS_APPROVAL);
      assertHas(
          nextText(receiver),
          "for `orders` in all profiles needs approval",
          "Author: `ann`",
          "Reason: `brokers`",
          "from none to kafka");
      assertHas(inbox("avi"), "orders", "shared-layers-", "brokers", "in_inbox: true");
      assertHas(inbox("ann"), "shared-layers-");
      assertFalse(inbox("ann").contains("may_approve"));
      assertFalse(inbox("kim").contains("orders"));
      awaitCounted(1);

      command("application use orders kafka --approve" + approver).exits(0);
      assertHas(
          nextText(receiver) + nextText(receiver),
          "was approved",
          "Approver: `avi`",
          "has changed");
      assertFalse(inbox("avi").contains("in_inbox"));
      awaitCounted(0);
      command("webhook delete hook" + suffix).exits(0);
    }
    String[] entry = {
      "shared layers changed from none to kafka, approved by avi", "ann", "brokers", "acks: all"
    };
    command("config history orders" + editor).exits(0).says(entry);
    command("config history orders --profile=prod" + editor).exits(0).says(entry);
    command("activity" + editor).exits(0).says(entry).says("holdfast rollout revert");
    command("activity" + outsider).exits(0).omits("orders");

    Administration.of(store).history().purge(prefix, named("orders"));
    command("config history orders").exits(0).omits("brokers");
    assertTrue(
        store.range(KeyRange.prefix("holdfast/rollouts/layers/")).keyValues().stream()
            .noneMatch(one -> one.value().asUtf8().contains("brokers")));
    assertEquals("all", orders("prod").get("acks"));
  }

  @Test
  void theHistoryHasEachChangeUnderTheListOfItsTime() {
    String editor = member("ann", "orders-editors");
    write("kafka/login=hunter");
    command("schema secrets config/kafka/ login").exits(0);
    command("application use orders kafka").exits(0);
    write("kafka/acks=2");
    long withKafka = revision();
    command("application use orders kafka,db").exits(0);
    write("kafka/acks=hidden");
    command("application use orders db").exits(0);
    write("kafka/servers=later");
    command("config history orders" + editor)
        .exits(0)
        .says(
            "~ acks: 1 -> 2",
            "~ acks: 2 -> none",
            "from kafka,db to db",
            "- servers: k1",
            "- login: ***")
        .omits("hidden")
        .omits("later")
        .omits("hunter");
    command("config rollback orders " + withKafka + " --dry-run")
        .says("holdfast application use orders kafka");
    write("db/url=other");
    command("config rollback orders " + withKafka + " --dry-run").omits("config rollback db");

    command("application share kafka orders --revoke").exits(0);
    command("config history orders" + editor)
        .exits(0)
        .says("config/kafka/, which you may not read")
        .omits("k1");
  }

  @Test
  void onlyTheLatestChangesOfAListAreKept() {
    write("orders/own=1");
    for (int round = 0; round <= ListHistory.KEPT_MAX; round++) {
      command("application use orders " + (round % 2 == 0 ? "kafka" : "db")).exits(0);
    }
    String changes =
        Key.of(NamedLayers.changesOf(new ApplicationKeys(prefix, named("orders"))).start())
            .toString();
    assertEquals(ListHistory.KEPT_MAX, store.range(KeyRange.prefix(changes)).count());
    command("config history orders --limit=100")
        .exits(0)
        .says("assume the oldest list")
        .omits("from none");
  }

  @Test
  void aRolloutOfALayerShowsNoTeamTheInstancesOfAnother() throws Exception {
    command("application create billing --use=kafka").exits(0);
    command("application use orders kafka").exits(0);
    String writer = member("kim", "kafka-editors");
    String own = member("ann", "orders-editors");
    String other = member("avi", "billing-editors");
    report("orders", "a1", "kafka");
    String draft = "fails" + suffix;
    String status = "rollout status " + draft;
    try (ScriptedReceiver receiver = new ScriptedReceiver()) {
      hook(receiver, "kafka", "rolled-back");
      command("draft create " + draft + " --application=kafka --set=acks=2" + writer).exits(0);
      command("rollout start " + draft + " --stages=100% --report-timeout=1h" + writer).exits(0);
      command(status + writer).says("1 instance").omits("pod-a1").omits("orders");
      report("billing", "b1", "kafka");
      failure = "the pool of db-7 is full";
      report("orders", "a1", "kafka");
      String message = nextText(receiver);
      assertFalse(message.contains("pod-a1") || message.contains("db-7"), message);
      command("webhook delete hook" + suffix).exits(0);
    }
    command(status + own).says("pod-a1: the pool of db-7 is full").omits("pod-b1");
    command(status + writer).says("an instance has failed", "orders").omits("pod-").omits("db-7");
    for (String words : List.of(status, "rollout list", "activity")) {
      command(words + other)
          .says(draft.replace(suffix, ""))
          .omits("orders")
          .omits("pod-a1")
          .omits("db-7");
    }
  }

  @Test
  void instancesThatStillReadARemovedLayerCount() {
    command("application use orders kafka").exits(0);
    report("orders", "a1", "kafka");
    command("application use orders ,").exits(0);
    command("application delete kafka --yes")
        .exits(1)
        .says("running instances of orders still read kafka");
    withNotes(() -> run(new DelCommand(), named("config/kafka,prod/"), "--prefix", ROOT))
        .exits(0)
        .says("other applications");
    String draft = "late" + suffix;
    command("draft create " + draft + " --application=kafka --set=acks=2").exits(0);

    command("rollout start " + draft + " --stages=100% --report-timeout=1h").exits(0);
    command("rollout status " + draft).says("pod-a1");
    command("rollout abort " + draft).exits(0);
    report("orders", "a1");
    command("application delete kafka --yes").exits(0);
  }

  @Test
  void anInstanceThatLacksTheListLeavesItUnconfirmed() {
    command("application use orders kafka").exits(0);
    report("orders", "a1");
    command("rollout list --application=orders").says("unconfirmed");
  }

  @Test
  void noPermissionOnALayerOutlastsTheLayerOrItsUser() {
    command("application create billing").exits(0);
    String team = "team" + suffix;
    command("role add " + team).exits(0);
    command("role grant-application " + team + " orders --as=viewer --profile=*").exits(0);
    command("role grant-application " + team + " billing --as=viewer --profile=*").exits(0);
    command("application use orders kafka,db").exits(0);
    command("application use orders kafka").exits(0);
    command("application delete db --yes").exits(0);
    command("application create db").exits(0);
    assertEquals(List.of(), readable(team, "db"));
    command("application use orders kafka,db" + member("ann", "orders-editors"))
        .exits(1)
        .says("that you may read");

    assertEquals(List.of("config/kafka,", "config/kafka/"), readable(team, "kafka"));
    command("application delete orders --yes").exits(0);
    assertEquals(List.of(), readable(team, "kafka"));
  }

  @Test
  void aNewListEndsTheApprovalsWhoseEffectItAlters() {
    write("orders,prod/acks=2");
    command("application create orders --require-approval=prod").exits(0);
    String approver = member("avi", "orders-approvers");
    command("draft create drop" + suffix + " --application=orders --profile=prod --unset=acks")
        .exits(0);
    command("draft approve " + reviewed("drop" + suffix) + approver).exits(0);
    command("application use orders kafka").exits(ExitCodes.AWAITS_APPROVAL);
    command("application use orders kafka --approve" + approver).exits(0);
    command("rollout start drop" + suffix).exits(5).says("has ended");
  }

  @Test
  void aProtectedListWaitsForTheTemporaryChangesOfItsLayers() {
    command("application create orders --require-approval=prod").exits(0);
    String approver = member("avi", "orders-approvers");
    String draft = "brief" + suffix;
    command("draft create " + draft + " --application=kafka --set=servers=k2 --for=1h").exits(0);
    command("rollout start " + draft).exits(0);
    command("application use orders kafka").exits(ExitCodes.AWAITS_APPROVAL);
    command("application use orders kafka --approve" + approver)
        .exits(1)
        .says("kafka has a temporary change");
    command("rollout revert " + draft + " --emergency").exits(0);
    command("application use orders kafka --approve" + approver).exits(0).says("+ servers: k1");
  }

  @Test
  void aSchemaChecksAWriterWhoMayNotReadItsApplication() {
    write("kafka/servers=3", "orders/own=mine");
    schema("'name':'servers','type':'int'");
    command("application use orders kafka").exits(0);
    String writer = member("kim", "kafka-editors");
    String owner = " " + user(named("olaf"), named("kafka"), "owner", "*");
    String create = "draft create many" + suffix + " --application=kafka --set=servers=many";
    command(create + writer).says("schema violation", "servers").omits("mine");
    try (Connection kim = connect("kim")) {
      assertThrows(HoldfastException.class, () -> kim.put(named("config/kafka/servers"), "many"));
    }
    Function<String, Result> override =
        as ->
            run(
                new PutCommand(),
                named("config/kafka/servers"),
                "many",
                "--override-schema",
                as.strip());
    override.apply(named(writer)).exits(5);
    override.apply(owner).exits(0);
  }

  @Test
  void theSchemasOfItsUsersCheckALayer() {
    schema("'name':'servers','type':'int'", "'name':'size','type':'int'");
    command("application use orders kafka").exits(1).says("schema violation", "servers");
    write("kafka/servers=3", "db/servers=many");
    command("application use orders kafka").exits(0);
    command("application use orders kafka,db").exits(1).says("schema violation");
    assertTrue(
        assertThrows(HoldfastException.class, () -> write("kafka,prod/servers=many"))
            .getMessage()
            .contains("schema violation"));
    // The application has the profile dev, although no instance has published a schema for it.
    for (String layer : List.of("kafka,dev", "application,dev")) {
      assertThrows(HoldfastException.class, () -> write(layer + "/size=many"), layer);
    }
    write("kafka,test/servers=many", "db/servers=more");
    write("kafka,prod/servers=4");
    assertThrows(HoldfastException.class, () -> write("kafka/servers=many"));
    store.delete(named("config/kafka,prod/servers"));

    schema("'name':'servers','type':'int','required':true");
    assertThrows(
        HoldfastException.class,
        () -> store.delete(DeleteRequest.of(KeyRange.prefix(named("config/kafka/")))));
    command("application use orders ,").exits(1).says("schema violation");
    command("application use orders , --override-schema").exits(0);
    write("kafka,prod/servers=many");
  }

  @Test
  void aPlanNamesOnlyTheUsersThatTheCallerMayRead() {
    command("application create billing --use=kafka,db").exits(0);
    command("application use orders kafka").exits(0);
    write("orders/own=1");
    schema("'name':'acks','type':'string'");
    List<KeyChange> changes = List.of(KeyChange.delete(named("config/kafka/servers")));
    Function<Connection, Plan> plan =
        as -> Administration.of(as).schemas().plan(changes, Plan.Options.DEFAULT);
    Function<Plan, String> names =
        one ->
            one.applications().stream()
                .map(Plan.Application::application)
                .toList()
                .toString()
                .replace(suffix, "");
    assertEquals("[billing, kafka, orders]", names.apply(plan.apply(store)));

    String writer = member("kim", "kafka-editors");
    try (Connection kim = connect("kim")) {
      Plan own = plan.apply(kim);
      assertEquals("[kafka]", names.apply(own));
      assertEquals(
          List.of(named("config/kafka/ is also used by 2 applications that you may not read")),
          own.notes());
      Function<String, String> asked =
          name ->
              Administration.of(kim)
                  .schemas()
                  .plan(changes, Plan.Options.DEFAULT.withApplications(List.of(named(name))))
                  .toString()
                  .replace(name, "it");
      assertEquals(asked.apply("db"), asked.apply("orders"));
    }
    command("application describe kafka" + writer).says("2 that you may not read").omits("orders");
  }

  @Test
  void aSecretOfAUserIsMaskedInTheLayer() {
    write("kafka/login=hunter1", "kafka/pin=hunter2", "orders/password=${pin}");
    command("schema secrets config/orders/ login").exits(0);
    command("application use orders kafka")
        .exits(0)
        .says("+ login: ***", "+ pin: ***")
        .omits("hunter");
    command("config show kafka").exits(0).says("k1").omits("hunter");
    command("config history orders").exits(0).omits("hunter");
    command("encryption add --application=orders").exits(0);
    command("application describe orders")
        .says("orders is encrypted at rest, but its shared layer kafka is not");
  }

  @Test
  void historiesAndWebhooksHaveTheChangesSinceTheUseBegan() throws Exception {
    try (ScriptedReceiver receiver = new ScriptedReceiver()) {
      hook(receiver, "orders", "changed,completed");
      write("kafka/early=1", "orders/hidden=own");
      assertEquals(
          "[\"hidden\"]",
          receiver.next().getJsonObject("data").getJsonArray("properties").encode());
      command("application use orders kafka").exits(0);
      assertHas(
          nextText(receiver) + nextText(receiver),
          "shared layers from none to kafka",
          "has completed",
          "has changed");
      write("kafka/hidden=2", "db/other=1", "kafka,prod/late=1");
      assertEquals(
          "[\"late\"]", receiver.next().getJsonObject("data").getJsonArray("properties").encode());
      command("config history orders").exits(0).says("+ late: 1").omits("other");
      command("draft create wide" + suffix + " --application=kafka --set=later=1").exits(0);
      command("rollout start wide" + suffix).exits(0);
      String first = receiver.next().getString("event");
      String second = receiver.next().getString("event");
      assertEquals(Set.of("changed", "completed"), Set.of(first, second));
      command("rollout list --application=orders").says("wide");
      command("activity").says("this reaches all applications that use this layer");
      command("webhook delete hook" + suffix).exits(0);
    }
  }

  @Test
  void aRolloutStagesALayerAcrossTheInstancesThatReadIt() throws Exception {
    command("application create billing --use=kafka").exits(0);
    command("application use orders kafka").exits(0);
    report("billing", "b1", "kafka");
    report("orders", "a1", "kafka");
    report("orders", "a2");
    String draft = "acks" + suffix;
    command("draft create " + draft + " --application=kafka --profile=prod --set=acks=2").exits(0);
    command("rollout start " + draft + " --stages=100% --bake=0s --report-timeout=1h").exits(0);
    command("rollout status " + draft).says("pod-a1", "pod-b1").omits("pod-a2");
    command("application use orders ,").exits(1).says("kafka has a rollout in progress");
    TestCluster.awaitTrue(
        "the completion",
        () -> {
          report("billing", "b1", "kafka");
          report("orders", "a1", "kafka");
          return "2".equals(orders("prod").get("acks"));
        });
    command("rollout status " + draft).says("completed");
    assertEquals(
        0, store.range(KeyRange.prefix(Assignment.prefixOf(named("orders"), "a1"))).count());
  }

  @Test
  void instancesWithOtherLayersAreReported() {
    command("application use orders kafka,db").exits(0);
    report("orders", "a1", "kafka", "db");
    command("application describe orders").omits("warning");
    report("orders", "a2");
    report("orders", "a3", "db", "kafka");
    command("config show orders --profile=prod").exits(0).says(" on 1 of 1");
    InstancesResponse all =
        store
            .unwrap(ProtocolCalls.class)
            .read(
                "instances",
                SchemasGrpc.getInstancesMethod(),
                InstancesRequest.newBuilder().setApplication(named("orders")).build());
    assertEquals(
        List.of("current", "behind", "behind"),
        all.getInstancesList().stream().map(RunningInstance::getState).toList());
  }

  @Test
  void aLayerInUseIsNotDeletedAndAnApplicationLeavesNothing() {
    command("application create billing --use=kafka,db --password-dir=" + work.resolve("secrets"))
        .exits(0);
    command("application use billing kafka").exits(0);
    command("application delete kafka --yes").exits(1).says("kafka is a shared layer of billing");
    Function<String, Result> delete =
        layer ->
            withNotes(() -> run(new DelCommand(), named("config/" + layer), "--prefix", ROOT))
                .exits(0);
    delete.apply("kafka,prod/").says("a layer that is shared with other applications");
    command("application share db billing --revoke").exits(0);
    delete.apply("db/").omits("other applications");
    command("application delete billing --yes")
        .exits(0)
        .says("list of shared layers", "role billing-prod-instances", "user billing-prod");
    assertEquals(
        List.of(),
        store.range(KeyRange.prefix("holdfast/rollouts/")).keyValues().stream()
            .map(one -> one.key().asUtf8())
            .filter(key -> key.contains(named("billing")))
            .toList());
    command("application delete kafka --yes").exits(0);
  }

  @Test
  void applyMovesPropertiesIntoALayerAndOutOfItWithoutAGap() throws IOException {
    command("application create billing --use=kafka").exits(0);
    command("application use orders kafka").exits(0);
    write("orders/group=g");
    schema(
        "'name':'servers','type':'string','required':true",
        "'name':'group','type':'string','required':true");
    file(named("kafka/application.properties"), "group=g\nacks=3\n");
    file(named("orders/application.properties"), "servers=k2\n");
    plain(plan("--prune", "--fail-on-refusal"))
        .exits(0)
        .says("billing, kafka in all profiles", "~ servers: k1 -> k2");
    apply("--prune").exits(0);
    assertEquals(Map.of("servers", "k2", "group", "g", "acks", "3"), orders("prod"));
  }

  @Test
  void theLastGoodStartHasTheLayersUntilOneIsPurged() {
    command("application use orders kafka").exits(0);
    write("kafka/password=hunter");
    member("ann", "orders-prod-instances");
    BiFunction<String, Long, Attempt> attempt =
        (layer, id) ->
            new Attempt(
                prefix, named("orders"), List.of("prod"), "1", id, "", List.of(named(layer)));
    try (Connection instance = connect("ann")) {
      StartCalls calls = instance.unwrap(StartCalls.class);
      assertThrows(HoldfastException.class, () -> calls.begin(attempt.apply("db", 1L), 0, false));
      calls.begin(attempt.apply("kafka", 2L), 0, false);
      calls.started(attempt.apply("kafka", 2L));
      write("kafka/password=new");
      calls.begin(attempt.apply("kafka", 3L), 0, false);
      StartCalls.Advice wait = calls.begin(attempt.apply("kafka", 4L), 0, false);
      StartCalls.Advice fallback = calls.begin(attempt.apply("kafka", 4L), wait.round(), true);
      assertEquals("FALL_BACK", fallback.verdict());
      assertTrue(fallback.keys().stream().anyMatch(one -> one.value().asUtf8().equals("hunter")));
    }
    Supplier<Boolean> kept =
        () ->
            store.range(KeyRange.prefix(StartScope.VALUES)).keyValues().stream()
                .anyMatch(one -> one.key().asUtf8().contains(named("orders")));
    Administration.of(store).history().purge(prefix, named("db"));
    assertTrue(kept.get());
    Administration.of(store).history().purge(prefix, named("kafka"));
    assertFalse(kept.get());
  }
}
