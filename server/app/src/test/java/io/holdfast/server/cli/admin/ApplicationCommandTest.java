package io.holdfast.server.cli.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.rollout.ApprovalRule;
import io.holdfast.server.audit.RecordedAudit;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.application.ApplicationCommand;
import io.holdfast.server.crypto.KeyRing;
import io.holdfast.server.grpc.LiveMember;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringReader;
import java.io.StringWriter;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import picocli.CommandLine;

/** What {@code application create} creates, completes and refuses. */
@Tag("unit")
@Tag("slow")
@Timeout(300)
@Isolated("it replaces System.out")
class ApplicationCommandTest {
  private static final String PATIENT = "connectTimeout=60s&requestTimeout=60s";

  @TempDir Path directory;
  private LiveMember member;
  private Connection store;
  private Administration admin;
  private String user = "root";

  private record Result(int exit, String out, String err) {}

  @AfterEach
  void stop() throws Exception {
    store.close();
    member.close();
  }

  @Test
  void anotherRunCompletesAPartialOne() throws Exception {
    startSecured();
    String command = "shop --require-approval=prod --password-dir=SECRETS";
    Properties lines = succeed(command);
    assertTrue(Files.readAllLines(secrets().resolve(".gitignore")).contains("*.password"));
    List<Object> complete = state();
    assertEquals(2, admin.encryption().status().keys().size());
    assertThrows(HoldfastException.class, () -> store.put("config/shop,prod/a", "1"));
    assertEquals(lines, succeed(command));
    assertEquals(complete, state());

    admin.users().delete("shop-prod");
    admin.users().revokeRole("shop-dev", "shop-dev-instances");
    admin.roles().delete("shop-prod-instances");
    admin.roles().revokePermission("shop-viewers", KeyRange.prefix("config/shop/"));
    admin.rollouts().removeApproval("config/shop,prod/");
    assertEquals(lines, succeed(command));
    assertEquals(complete, state());

    // This member does not advertise the port that it has bound.
    String url =
        lines.getProperty("%prod.holdfast.config.url").replaceFirst("@[^?]+", "@" + endpoint());
    try (Connection instance = Drivers.connect(url + "&" + PATIENT)) {
      assertTrue(instance.get("config/shop,prod/").isPresent());
      assertThrows(HoldfastException.class, () -> instance.get("config/shop,dev/"));
    }
    store.put("config/shop,dev/a", "1");
    succeed(command + " --profiles=prod,test");
    assertTrue(store.get("config/shop,test/").isPresent());
  }

  @Test
  void aRepeatedRunLetsEachProfileCoordinateOnItsOwn() throws Exception {
    startSecured();
    String command = "shop --password-dir=SECRETS --profiles=dev+mysql,prod+mysql";
    succeed(command);
    // Earlier releases did not grant these.
    admin.roles().get("shop-prod-instances").orElseThrow().permissions().stream()
        .filter(one -> one.range().key().asUtf8().matches("holdfast/(coordination|services)/.*"))
        .forEach(one -> admin.roles().revokePermission("shop-prod-instances", one.range()));
    String url =
        succeed(command)
            .getProperty("%prod.holdfast.config.url")
            .replaceFirst("@[^?]+", "@" + endpoint());
    try (Connection instance = Drivers.connect(url + "&" + PATIENT)) {
      instance.put("holdfast/coordination/config/shop,prod/data/a", "1");
      instance.put("holdfast/services/config/@prod/shop/1", "{}");
      assertTrue(instance.get("holdfast/services/config/@prod/orders/1").isEmpty());
      assertThrows(
          HoldfastException.class,
          () -> instance.put("holdfast/services/config/@prod/orders/1", "{}"));
      for (String other :
          List.of(
              "coordination/config/shop,dev/a",
              "coordination/config/shop,mysql/a",
              "coordination/config/orders,prod/a",
              "services/config/@dev/shop/1")) {
        assertThrows(HoldfastException.class, () -> instance.get("holdfast/" + other), other);
      }
    }
    String setting = "holdfast.config.coordination-profile";
    assertEquals("default", succeed("plain --profiles=").getProperty(setting));
    assertEquals(
        "prod",
        succeed("pod --profiles=prod+eu --service-account=prod=a/b")
            .getProperty("%prod." + setting));
  }

  @Test
  void aGroupOfProfilesHasOneUserAndIsProtectedAsAWhole() throws Exception {
    startSecured();
    Properties lines = succeed("shop --password-dir=SECRETS");
    assertEquals(
        lines,
        succeed("shop --password-dir=SECRETS --profiles=dev,prod+mysql --require-approval=prod"));
    assertEquals(
        Set.of(
            "%dev.holdfast.config.url",
            "%prod.holdfast.config.url",
            "holdfast.config.application",
            "holdfast.config.local-cache"),
        lines.keySet());
    String url =
        lines.getProperty("%prod.holdfast.config.url").replaceFirst("@[^?]+", "@" + endpoint());
    try (Connection instance = Drivers.connect(url + "&" + PATIENT)) {
      assertTrue(instance.get("config/shop,mysql/").isPresent());
      instance.put("holdfast/instances/shop/@mysql,prod@1", "{}");
    }
    assertThrows(HoldfastException.class, () -> store.put("config/shop,mysql/a", "1"));
    refuse("shop --profiles=prod+mysql,mysql", "Begin each group");
    refuse("shop --profiles=prod+", "invalid name");
  }

  @Test
  void aServiceAccountGetsItsRoleUnderAnExistingRule() throws Exception {
    startSecured();
    admin.rollouts().requireApproval(new ApprovalRule("apps/", Optional.empty()));

    Properties lines = succeed("shop --prefix=apps --service-account=prod=sales/web");

    assertEquals("apps/", lines.getProperty("holdfast.config.prefix"));
    String url = lines.getProperty("%prod.holdfast.config.url");
    assertTrue(url.matches("etcd://[^@]+\\?tokenFile=/var/run/secrets/holdfast/token"), url);
    assertEquals(
        List.of("shop-prod-instances"),
        admin.users().get("k8s:system:serviceaccount:sales:web").orElseThrow().roles());
  }

  @Test
  void anApplicationWithValuesCanBeAdopted() throws Exception {
    startSecured();
    store.put("config/shop,prod/a", "1");
    refuse("shop --password-dir=SECRETS", "--adopt");

    String url =
        succeed("shop --password-dir=SECRETS --adopt")
            .getProperty("%prod.holdfast.config.url")
            .replaceFirst("@[^?]+", "@" + endpoint());

    try (Connection instance = Drivers.connect(url + "&" + PATIENT)) {
      assertEquals("1", instance.get("config/shop,prod/a").orElseThrow().value().asUtf8());
    }
  }

  @Test
  void aRefusalChangesNothing() throws Exception {
    startSecured();
    succeed("a-b --profiles=c");
    store.put("config/old,prod/a", "1");
    admin.users().add("shop-prod", "secret".toCharArray());
    admin.roles().add("held-viewers");
    admin.users().grantRole("shop-prod", "held-viewers");
    admin.rollouts().requireApproval(new ApprovalRule("config/shop,dev/", Optional.empty()));

    refuse("a/b", "invalid name");
    refuse("application", "invalid name");
    refuse("shop --profiles=*", "invalid name");
    refuse("shop --prefix=holdfast", "belong to the store");
    refuse("shop --require-approval=live", "invalid profile");
    refuse("shop --service-account=web", "invalid --service-account");
    refuse("old", "application old already exists");
    refuse("a --profiles=b-c", "role a-b-c-instances already exists");
    refuse("held", "role held-viewers already exists");
    refuse("shop --require-approval=dev", "other approvers");
    refuse("shop --password-dir=SECRETS", "user shop-prod already exists");
    assertFalse(Files.exists(secrets()));
    Files.writeString(Files.createDirectory(secrets()).resolve("shop-prod.password"), "wrong");
    refuse("shop --password-dir=SECRETS", "user shop-prod already exists");
    refuse("new --password-dir=SECRETS/shop-prod.password", "cannot write");
    user = "shop-prod";
    refuse("new", "shop-prod");
  }

  @Test
  void anOpenStoreWithoutAKeyGetsOnlyTheLayers() throws Exception {
    connect(LiveMember.start(directory.resolve("data")));

    refuse("shop", ". To do without, add --no-encryption");
    refuse("shop --no-encryption --require-approval=prod", "require authentication");

    assertFalse(
        succeed("shop --no-encryption --profiles=")
            .getProperty("holdfast.config.url")
            .contains("@"));
    assertEquals(1, store.range(KeyRange.prefix("config/")).keyValues().size());
  }

  private void startSecured() throws Exception {
    connect(
        LiveMember.startConfigured(
            directory.resolve("data"),
            new RecordedAudit(),
            config -> config.encryptionKeys(KeyRing.open(() -> "ab".repeat(32).getBytes(UTF_8)))));
    admin.users().add("root", "secret".toCharArray());
    admin.users().grantRole("root", "root");
    admin.users().enableAuthentication();
  }

  private void connect(LiveMember started) {
    member = started;
    Properties password = new Properties();
    password.setProperty("password", "secret");
    store = Drivers.connect("etcd://root@" + endpoint() + "?" + PATIENT, password);
    admin = Administration.of(store);
  }

  private List<Object> state() {
    return List.of(
        store.range(KeyRange.prefix("config/")).keyValues(),
        admin.roles().list().stream().map(admin.roles()::get).toList(),
        admin.users().list().stream().map(admin.users()::get).toList(),
        admin.rollouts().approvalRules(),
        admin.encryption().status());
  }

  private void refuse(String arguments, String message) {
    List<Object> before = state();
    Result result = run(arguments);
    assertTrue(result.exit() != 0 && result.err().contains(message), result::toString);
    assertEquals("", result.out());
    assertEquals(before, state());
  }

  private Properties succeed(String arguments) throws Exception {
    Result result = run(arguments);
    assertEquals(0, result.exit(), result::toString);
    Properties lines = new Properties();
    assertFalse(result.out().contains(directory.toString()), result::out);
    String variable = URLEncoder.encode(secrets().toString(), UTF_8).replace("+", "%20");
    String expanded = result.out().replace("${HOLDFAST_SECRETS_DIR:secrets}", variable);
    lines.load(new StringReader("port=8080" + expanded));
    assertEquals("8080", lines.remove("port"));
    return lines;
  }

  private Result run(String arguments) {
    List<String> words = new ArrayList<>(List.of(("create " + arguments).split(" ")));
    words.replaceAll(word -> word.replace("SECRETS", secrets().toString()));
    words.addAll(List.of("--endpoints=" + endpoint(), "--user=" + user + ":secret"));
    words.addAll(List.of("--dial-timeout=60s", "--command-timeout=60s"));
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    StringWriter err = new StringWriter();
    PrintStream original = System.out;
    System.setOut(new PrintStream(out, true, UTF_8));
    try {
      int exit =
          new CommandLine(new ApplicationCommand())
              .setErr(new PrintWriter(err, true))
              .setExecutionExceptionHandler(
                  (thrown, line, parsed) -> {
                    if (thrown instanceof CommandFailure failure) {
                      err.append(failure.getMessage()).append('\n').append(failure.remedy());
                      return failure.exitCode();
                    }
                    throw new AssertionError(thrown);
                  })
              .execute(words.toArray(String[]::new));
      return new Result(exit, out.toString(UTF_8), err.toString());
    } finally {
      System.setOut(original);
    }
  }

  private Path secrets() {
    return directory.resolve("R&D, 100% +secrets");
  }

  private String endpoint() {
    return "127.0.0.1:" + member.address().getPort();
  }
}
