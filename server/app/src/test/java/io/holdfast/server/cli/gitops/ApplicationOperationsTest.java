package io.holdfast.server.cli.gitops;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.holdfast.api.holdfastpb.ApplicationCreateRequest;
import io.holdfast.api.holdfastpb.ApplicationCreateResponse;
import io.holdfast.api.holdfastpb.ApplicationDeleteRequest;
import io.holdfast.api.holdfastpb.ApplicationDeleteResponse;
import io.holdfast.api.holdfastpb.ApplicationsGrpc;
import io.holdfast.api.holdfastpb.PromotionRequest;
import io.holdfast.api.holdfastpb.PromotionResponse;
import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.DeleteRequest;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.internal.ProtocolCalls;
import io.holdfast.driver.rollout.Draft;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.driver.rollout.Rollouts;
import io.holdfast.server.cli.application.ApplicationCommand;
import io.holdfast.server.cli.content.CopyCommand;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import picocli.CommandLine;

/** The server's operations on applications. Secrets contain "hunter". */
@Tag("unit")
@Tag("slow")
@Timeout(300)
class ApplicationOperationsTest extends GitOpsFixture {
  @BeforeEach
  void useTheDefaultRoot() {
    prefix = "config/";
  }

  private static ProtocolCalls calls(Connection connection) {
    return connection.unwrap(ProtocolCalls.class);
  }

  private static PromotionResponse promote(PromotionRequest.Builder request) {
    return calls(store).change("promote", ApplicationsGrpc.getPromoteMethod(), request.build());
  }

  private static PromotionRequest.Builder toProd(String application) {
    return PromotionRequest.newBuilder()
        .setSource("config/" + application + ",dev/")
        .setTarget("config/" + application + ",prod/");
  }

  private static List<String> keysOf(PromotionResponse response) {
    return response.getChangesList().stream().map(one -> one.getKey().toStringUtf8()).toList();
  }

  private static List<String> keysNaming(String text) {
    return store.range(KeyRange.all()).keyValues().stream()
        .filter(one -> one.key().asUtf8().contains(text) || one.value().asUtf8().contains(text))
        .map(KeyValue::key)
        .map(Bytes::asUtf8)
        .filter(key -> !key.startsWith("holdfast/generations/"))
        .toList();
  }

  @Test
  void aPreviewListsWhatIsMissingAndCreatesNothing() {
    String create =
        "application create seen --require-approval=prod --password-dir=" + work.resolve("s");
    long before = revision();
    admin(create + " --dry-run")
        .exits(0)
        .says(
            "encryption at rest", "layer config/seen,prod/", "role seen-editors", "user seen-dev");
    assertEquals(before, revision());
    assertFalse(Files.exists(work.resolve("s")));
    admin("role list").omits("seen");

    admin(create).exits(0);
    assertEquals("", admin(create + " --dry-run").exits(0).out());
    admin("role delete seen-viewers").exits(0);
    assertEquals("role seen-viewers\n", admin(create + " --dry-run").out());
  }

  @Test
  void aDescriptionHasTheSettingsOfTheCreation() {
    String settings =
        admin("application create told --profiles=test,prod+mysql --service-account=prod=a/b")
            .exits(0)
            .out()
            .strip();
    store.put("holdfast/instances/told/1", "{\"prefixes\":[\"config/told,eu/\",\"config/told/\"]}");
    admin("application describe told --framework=microprofile")
        .exits(0)
        .says("profiles: eu mysql prod test", "told-prod-instances", settings);

    String stranger = user("sam", "elsewhere", "editor", "*");
    admin("application describe told " + stranger).exits(1).omits("mysql");
    admin("application list " + stranger).exits(0).omits("told");
  }

  @Test
  void anApplicationThatIsOnlyKeysNeedsNoRegistration() {
    put("bare,prod/a", "1");
    admin("application list").says("bare, prod, -");
    admin("application describe bare").exits(0).says("profiles: prod");
    admin("application delete bare --yes").exits(0);
    assertEquals(List.of(), keysNaming("bare"));
  }

  @Test
  void aUserWithoutRootCreatesOnlyLayersThatTheyMayWrite() {
    user("tina", "tiny", "editor", "*");
    Properties login = new Properties();
    login.putAll(Map.of("user", "tina", "password", "pw"));
    ApplicationCreateRequest layers =
        ApplicationCreateRequest.newBuilder()
            .setPrefix(prefix)
            .setName("tiny")
            .addProfiles("dev")
            .setSkipRoles(true)
            .setSkipEncryption(true)
            .build();
    try (Connection tina =
        Drivers.connect("etcd://" + endpoint() + "?connectTimeout=60s&requestTimeout=60s", login)) {
      for (ApplicationCreateRequest.Builder denied :
          List.of(
              layers.toBuilder().setSkipRoles(false),
              layers.toBuilder().setSkipEncryption(false),
              layers.toBuilder().addApprovalProfiles("dev"),
              layers.toBuilder().setName("theirs").setPreview(true))) {
        HoldfastException refusal =
            assertThrows(
                HoldfastException.class,
                () ->
                    calls(tina)
                        .change("create", ApplicationsGrpc.getCreateMethod(), denied.build()));
        assertEquals(ErrorState.PERMISSION_DENIED, refusal.errorState());
      }
      assertTrue(store.get("config/tiny/").isEmpty());
      calls(tina).change("create", ApplicationsGrpc.getCreateMethod(), layers);
    }
    assertTrue(store.get("config/tiny,dev/").isPresent());
    admin("role list").omits("tiny-");
  }

  @Test
  void aPromotionLeavesOutEverySecretAndItsDraftSaysSo() {
    admin("application create moved").exits(0);
    put("moved/db.password", "${pg}");
    Map.of(
            "pg", "hunter1",
            "hosts[0]", "a",
            "hosts[1]", "pg://u:hunter2@b",
            "features.password-reset", "true",
            "size", "2")
        .forEach((key, value) -> put("moved,dev/" + key, value));

    run(new CopyCommand(), "config/moved,dev", "config/moved,prod", "--draft=up", ROOT)
        .exits(0)
        .omits("hunter");

    admin("draft diff up@moved,prod")
        .says("has left out", "config/moved,prod/pg", "config/moved,prod/hosts[0]")
        .omits("hunter");
    admin("rollout start up@moved,prod").exits(0);
    assertEquals(
        Map.of("db.password", "${pg}", "features.password-reset", "true", "size", "2"),
        properties("moved", "prod"));
  }

  @Test
  void selectedPropertiesArePromotedWithoutSecrets() {
    put("chosen,dev/application.yaml", "size: 2\nother: 3\npassword: hunter");
    PromotionResponse preview =
        promote(toProd("chosen").addProperties("size").addProperties("password").setPreview(true));

    assertEquals(List.of("config/chosen,prod/size"), keysOf(preview));
    assertEquals(List.of("config/chosen,prod/password"), preview.getSecretKeysList());
    assertFalse(preview.toString().contains("hunter"));
  }

  @Test
  void aPromotionWarnsOfTyposAndOfReferencesToWhatItLeavesOut() {
    put("warned,dev/token", "hunter");
    put("warned,dev/url", "https://a.example/${token}");
    PromotionRequest.Builder preview = toProd("warned").setPreview(true);
    assertEquals(
        List.of(
            "config/warned,prod/url refers to the secret token, which is left out; set it in the"
                + " target too"),
        promote(preview).getWarningsList());
    assertEquals(
        List.of(
            "config/warned,prod/url refers to token, which is left out; set it in the target too"),
        promote(preview.clone().addProperties("url")).getWarningsList());
    assertEquals(
        List.of("neither side has the property ulr"),
        promote(preview.clone().addProperties("ulr")).getWarningsList());
    assertEquals(
        "there is no application wraned; did you mean warned?",
        promote(preview.clone().setTarget("config/wraned,prod/")).getWarnings(0));
    put("warned,prod/token", "hunter2");
    assertEquals(List.of(), promote(preview).getWarningsList());
  }

  @Test
  void aCreationDuringADeletionIsCompleteOrFails() throws Exception {
    ApplicationCreateRequest.Builder create =
        ApplicationCreateRequest.newBuilder()
            .setPrefix(prefix)
            .setName("contested")
            .addProfiles("prod")
            .addApprovalProfiles("prod")
            .setSkipEncryption(true);
    ApplicationDeleteRequest delete =
        ApplicationDeleteRequest.newBuilder().setPrefix(prefix).setName("contested").build();
    calls(store).change("create", ApplicationsGrpc.getCreateMethod(), create.build());
    CompletableFuture<ApplicationDeleteResponse> deletion =
        CompletableFuture.supplyAsync(
            () -> calls(store).change("delete", ApplicationsGrpc.getDeleteMethod(), delete));
    while (!deletion.isDone()) {
      try {
        calls(store).change("create", ApplicationsGrpc.getCreateMethod(), create.build());
      } catch (HoldfastException refusal) {
        assertEquals(ErrorState.WRONG_STATE, refusal.errorState());
      }
    }
    deletion.get();

    ApplicationCreateResponse left =
        calls(store)
            .read("preview", ApplicationsGrpc.getCreateMethod(), create.setPreview(true).build());
    assertEquals(left.getExisted(), left.getPartsList().isEmpty(), left::toString);
  }

  @Test
  void aDraftHasTheChangesOfItsPreviewOrIsRefused() {
    put("raced,dev/a", "1");
    put("raced,dev/b", "1");
    PromotionRequest.Builder request = toProd("raced").addExcludedKeys("config/raced,prod/b");
    for (String changed : List.of("raced,dev/a", "raced,prod/a", "raced,dev/c")) {
      String id = promote(request.clone().setPreview(true)).getPreviewId();
      put(changed, changed);
      HoldfastException refusal =
          assertThrows(
              HoldfastException.class,
              () -> promote(request.clone().setDraft("d").setPreviewId(id)));
      assertTrue(refusal.getMessage().contains("review the promotion again"), changed);
    }
    String id = promote(request.clone().setPreview(true)).getPreviewId();
    PromotionResponse created = promote(request.setDraft("d").setPreviewId(id));
    assertEquals("d@raced,prod", created.getDraft());
    assertEquals(List.of("config/raced,prod/a", "config/raced,prod/c"), keysOf(created));
  }

  @Test
  void aDeletionLeavesNoKeyThatNamesTheApplication() throws IOException {
    admin("application create whole --require-approval=prod").exits(0);
    put("whole,dev/size", "1");
    admin("schema secrets config/whole/ pin").exits(0);
    admin("draft create waiting --application=whole --set=size=2").exits(0);
    Rollouts rollouts = Administration.of(store).rollouts();
    for (String key : List.of("whole,dev/token", "apart/size")) {
      List<KeyChange> changes = List.of(KeyChange.put(prefix + key, "hunter"));
      rollouts.create(new Draft("of-" + key.substring(0, 5), prefix, "", changes, false));
    }
    admin("tenant set whole --prefix=config/whole/ --owner=whole-editors").exits(0);
    Path url = Files.writeString(work.resolve("url"), "http://" + endpoint() + "/nowhere");
    admin("webhook set whole --application=whole --url-file=" + url).exits(0);
    store.put("holdfast/coordination/config/whole,dev/locks/a", "");
    store.put("holdfast/services/config/@dev/whole/1", "");

    admin("application delete whole --yes --emergency")
        .exits(0)
        .says(
            "draft of-whole of config/",
            "webhook whole",
            "tenant whole",
            "draft waiting",
            "encryption rule config/whole/");

    assertTrue(rollouts.get("of-apart").isPresent());
    assertEquals(List.of(), keysNaming("whole"));
    for (String list : List.of("role list", "tenant list", "encryption status", "approval list")) {
      admin(list).exits(0).omits("whole");
    }
  }

  @Test
  void aDeletionThatStoppedAfterTheKeysIsCompleted() {
    calls(store)
        .change(
            "create",
            ApplicationsGrpc.getCreateMethod(),
            ApplicationCreateRequest.newBuilder()
                .setPrefix(prefix)
                .setName("half")
                .setSkipRoles(true)
                .setSkipEncryption(true)
                .build());
    put("half/name", "former");
    store.delete(DeleteRequest.of(KeyRange.prefix("config/half/")));

    store.put("holdfast/deletions/config%2Fhalf%2F", "");

    admin("application create half").exits(1).says("was interrupted");
    admin("application delete half --yes").exits(0);
    admin("config history half").omits("former");
    admin("application delete half").exits(1).says("no application");
  }

  @Test
  void aPurgeAsksBeforeItCompacts() {
    long earlier = store.put("config/asked/a", "1").revision();
    put("asked/a", "2");
    admin("config purge-history asked").exits(2).says("compacts the whole store", "--yes");
    admin("config history asked").exits(0).says(Long.toString(earlier));
  }

  /** The released command deletes the keys and the roles itself, and purges in between. */
  @Test
  void aPurgeRemovesTheRecordOnlyOfAnApplicationWithoutKeys() {
    admin("application create left --profiles=eu").exits(0);
    store.delete("config/left,eu/");
    Administration.of(store).history().purge(prefix, "left");
    admin("application list").says("left, eu");
    store.delete("config/left/");
    Administration.of(store).history().purge(prefix, "left");
    admin("application list").omits("left");
  }

  @Test
  void aStoreWithoutTheseCallsIsNamedAsTheCause() throws Exception {
    Server etcd =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .build()
            .start();
    try {
      for (String command : List.of("create shop", "list", "describe shop", "delete shop")) {
        List<String> messages = new ArrayList<>();
        String words = command + " --dial-timeout=60s --command-timeout=60s --endpoints=127.0.0.1:";
        new CommandLine(new ApplicationCommand())
            .setExecutionExceptionHandler(
                (thrown, line, parsed) -> {
                  messages.add(thrown.getMessage());
                  return 1;
                })
            .execute((words + etcd.getPort()).split(" ", -1));
        assertTrue(messages.toString().contains("etcd does not have"), command + messages);
      }
    } finally {
      etcd.shutdownNow().awaitTermination();
    }
  }
}
