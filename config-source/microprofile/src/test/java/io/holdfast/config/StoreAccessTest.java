package io.holdfast.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.Permission;
import io.holdfast.driver.admin.Roles;
import io.holdfast.driver.testing.Relay;
import io.holdfast.formats.saved.SavedFile;
import io.holdfast.formats.saved.SavedValuesEnvelope;
import io.smallrye.config.SmallRyeConfig;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.function.Supplier;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A name and a password for the store, and that no message shows the password. */
@Tag("process")
@Tag("etcd")
class StoreAccessTest extends ApplicationWithStore {
  private static final String PASSWORD = "s3cret";

  /** Neither the token, which ends with the member, nor the password is the application's worry. */
  @Test
  void aStoreWithUsersIsReadByTheOneInTheSettings() throws Exception {
    connection.put("config/demo/greeting/text", "hello");
    switchUsersOn();
    set("holdfast.config.url", store.url().replace("//", "//root@"));
    set("holdfast.config.driver.password", PASSWORD);
    SmallRyeConfig config = config();
    assertEquals("hello", config.getValue("greeting.text", String.class));
    store.kill();
    store.restart();
    try (Connection root = asRoot()) {
      root.put("config/demo/greeting/text", "welcome");
    }
    awaitValue(config, "greeting.text", "welcome");
    assertSecretIsKept("");
  }

  @Test
  void theCacheIsEncryptedWithThePasswordAndSurvivesItsRotation(@TempDir Path directory)
      throws Exception {
    Path cache = directory.resolve("values");
    set("holdfast.config.saved-values", cache.toString());
    connection.put("config/demo/db/password", "of-the-database");
    source(config()).orElseThrow().close();
    Path previous = Files.copy(cache, directory.resolve("values.previous"));
    assertTrue(text(previous).contains("of-the-database"));

    switchUsersOn();
    Path password = Files.writeString(directory.resolve("password"), PASSWORD + "\n");
    set("holdfast.config.driver.user", "root");
    set("holdfast.config.driver.passwordFile", password.toString());
    source(config()).orElseThrow().close();
    assertFalse(text(cache).contains("of-the-database"));
    assertFalse(text(previous).contains("of-the-database"));

    store.kill();
    SmallRyeConfig running = config();
    assertEquals("of-the-database", running.getValue("db.password", String.class));
    String before = text(previous);
    Files.writeString(password, "rotated");
    // Deriving a key is slow, so wait for the file that is encrypted last, and then open it once.
    await(() -> !text(previous).equals(before));
    assertTrue(opens(previous, "rotated"));
    assertEquals("of-the-database", config().getValue("db.password", String.class));
  }

  private static String text(Path file) {
    try {
      return Files.readString(file, StandardCharsets.ISO_8859_1);
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  private static boolean opens(Path cache, String passphrase) {
    try (InputStream in = Files.newInputStream(cache)) {
      return !SavedFile.read(in, new SavedValuesEnvelope(Optional.of(passphrase))).keys().isEmpty();
    } catch (SavedFile.UnusableException otherKey) {
      return false;
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  @Test
  void anInstanceNeedsItsActiveLayersAlone() throws Exception {
    connection.put("config/demo/greeting", "hello");
    signInWith(
        "config/application/", "config/application,prod/", "config/demo/", "config/demo,prod/");
    SmallRyeConfig config = config();
    assertEquals("hello", config.getValue("greeting", String.class));
    try (Connection root = asRoot()) {
      root.put("config/demo,prod/greeting", "welcome");
    }
    awaitValue(config, "greeting", "welcome");
  }

  @Test
  void aDeniedLayerIsNamedWithTheRemedy() throws Exception {
    signInWith("config/application/", "config/application,prod/", "config/demo/");
    String message = assertThrows(IllegalStateException.class, this::config).getMessage();
    assertTrue(message.contains("cannot read the prefix `config/demo,prod/`"), message);
    assertTrue(
        message.contains(
            "`holdfast role grant-application ROLE demo --as instance --profile prod`"),
        message);
  }

  private void signInWith(String... readable) throws Exception {
    ask("auth/role/add", "{\"name\":\"demo\"}");
    for (String prefix : readable) {
      ask(
          "auth/role/grant",
          "{\"name\":\"demo\",\"perm\":{\"permType\":\"READ\",\"key\":\"%s\",\"range_end\":\"%s\"}}"
              .formatted(base64(prefix), base64(KeyRange.prefix(prefix).rangeEnd().asUtf8())));
    }
    ask("auth/user/add", "{\"name\":\"demo\",\"password\":\"" + PASSWORD + "\"}");
    ask("auth/user/grant", "{\"user\":\"demo\",\"role\":\"demo\"}");
    switchUsersOn();
    set("holdfast.config.profile", "prod");
    set("holdfast.config.driver.user", "demo");
    set("holdfast.config.driver.password", PASSWORD);
  }

  @Test
  void aReportMovesWhenItsUserIsConfinedToOneProfile() throws Exception {
    signInWith("config/");
    set("holdfast.config.report", "true");
    KeyRange all = KeyRange.prefix("holdfast/instances/demo/");
    KeyRange own = KeyRange.prefix("holdfast/instances/demo/@prod@");
    try (Connection root = asRoot()) {
      Roles roles = Administration.of(root).roles();
      roles.grantPermission("demo", Permission.write(all));
      config();
      await(() -> root.range(all).count() == 1);
      KeyValue first = root.range(all).keyValues().get(0);
      assertTrue(first.key().asUtf8().matches("holdfast/instances/demo/[0-9a-f]+"));

      roles.grantPermission("demo", Permission.write(own));
      roles.revokePermission("demo", all);
      root.put("config/demo/greeting", "welcome");
      await(() -> root.range(own).count() == 1);
    }
  }

  /** The range that earlier releases needed. */
  @Test
  void oneRangeAroundAllLayersIsEnoughToo() throws Exception {
    connection.put("config/demo/greeting", "hello");
    connection.put("config/application,prod/greeting/name", "harbour");
    ask("auth/role/add", "{\"name\":\"demo\"}");
    ask(
        "auth/role/grant",
        "{\"name\":\"demo\",\"perm\":{\"permType\":\"READ\",\"key\":\"%s\",\"range_end\":\"%s\"}}"
            .formatted(base64("config/application"), base64("config/demo0")));
    ask("auth/user/add", "{\"name\":\"demo\",\"password\":\"" + PASSWORD + "\"}");
    ask("auth/user/grant", "{\"user\":\"demo\",\"role\":\"demo\"}");
    switchUsersOn();
    set("holdfast.config.profile", "prod");
    set("holdfast.config.driver.user", "demo");
    set("holdfast.config.driver.password", PASSWORD);
    SmallRyeConfig config = config();
    assertEquals("hello", config.getValue("greeting", String.class));
    assertEquals("harbour", config.getValue("greeting.name", String.class));
  }

  /** The permissions of a deployment that was set up before there were rollouts. */
  @Test
  void anInstanceThatMayNotWatchForRolloutsReportsWithoutAnId() throws Exception {
    connection.put("config/demo/greeting", "hello");
    ask("auth/role/add", "{\"name\":\"demo\"}");
    String grant =
        "{\"name\":\"demo\",\"perm\":{\"permType\":\"%s\",\"key\":\"%s\",\"range_end\":\"%s\"}}";
    ask("auth/role/grant", grant.formatted("READ", base64("config/"), base64("config0")));
    ask(
        "auth/role/grant",
        grant.formatted("WRITE", base64("holdfast/instances/"), base64("holdfast/instances0")));
    ask("auth/user/add", "{\"name\":\"demo\",\"password\":\"" + PASSWORD + "\"}");
    ask("auth/user/grant", "{\"user\":\"demo\",\"role\":\"demo\"}");
    switchUsersOn();
    set("holdfast.config.report", "true");
    set("holdfast.config.driver.user", "demo");
    set("holdfast.config.driver.password", PASSWORD);
    SmallRyeConfig config = config();
    try (ConfigWatch started = ConfigWatch.open(config, changed -> {});
        Connection root = asRoot()) {
      String advice = "permission denied for holdfast/rollouts/chosen/demo/";
      await(() -> logged(Level.WARNING).stream().anyMatch(line -> line.contains(advice)));
      long revision = root.put("config/demo/greeting", "welcome").revision();
      Supplier<String> report =
          () ->
              root.range(KeyRange.prefix("holdfast/instances/")).keyValues().stream()
                  .map(one -> one.value().asUtf8())
                  .collect(Collectors.joining());
      await(() -> report.get().contains("\"revision\":" + revision + ","));
      assertFalse(report.get().contains("\"id\""), report);
      assertEquals(1, logged(Level.WARNING).stream().filter(line -> line.contains(advice)).count());
    }
  }

  private Connection asRoot() {
    Properties user = new Properties();
    user.setProperty("user", "root");
    user.setProperty("password", PASSWORD);
    return Drivers.connect(store.url(), user);
  }

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
  }

  @Test
  void aWrongPasswordEndsTheStartInWords() throws Exception {
    switchUsersOn();
    set("holdfast.config.driver.user", "root");
    set("holdfast.config.driver.password", PASSWORD + "!");
    // The driver goes on trying, so all of this time is spent.
    set("holdfast.config.startup-timeout", "5s");
    IllegalStateException failed = assertThrows(IllegalStateException.class, this::config);
    assertTrue(
        failed.getMessage().contains("Check the user name and the password"), failed.getMessage());
    assertFalse(failed.getMessage().contains("Start the store"), failed.getMessage());
    assertSecretIsKept(trace(failed));
  }

  @Test
  void aPasswordThatChangesLaterIsLoggedWithTheRemedy() throws Exception {
    connection.put("config/demo/greeting", "hello");
    switchUsersOn();
    set("holdfast.config.driver.user", "root");
    set("holdfast.config.driver.password", PASSWORD);
    assertEquals("hello", config().getValue("greeting", String.class));
    try (Connection root = asRoot()) {
      Administration.of(root).users().changePassword("root", "another".toCharArray());
    }
    store.kill();
    store.restart();
    await(() -> logged(Level.WARNING).toString().contains("refuses the credentials"));
    String warnings = logged(Level.WARNING).toString();
    assertTrue(warnings.contains("Check the user name and the password"), warnings);
    assertSecretIsKept("");
  }

  @Test
  void aStartThatTimesOutAtASlowStoreNamesTheStartupTimeout() throws Exception {
    try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      set("holdfast.config.url", "etcd://127.0.0.1:" + silent.getLocalPort());
      set("holdfast.config.startup-timeout", "6s");
      set("holdfast.config.busy-timeout", "6s");
      String message = assertThrows(IllegalStateException.class, this::config).getMessage();
      assertTrue(message.contains("Raise holdfast.config.startup-timeout"), message);
    }
  }

  @Test
  void aWrongPasswordIsNamedAfterAnEndpointTimedOut() throws Exception {
    switchUsersOn();
    int port = URI.create(store.url()).getPort();
    try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        Relay third = new Relay(port)) {
      set(
          "holdfast.config.url",
          "etcd://root@127.0.0.1:%s,%s,%s?loadBalanceHosts=false"
              .formatted(silent.getLocalPort(), store.endpoint(), third.endpoint()));
      set("holdfast.config.driver.password", PASSWORD + "!");
      set("holdfast.config.startup-timeout", "8s");
      String message = assertThrows(IllegalStateException.class, this::config).getMessage();
      assertTrue(message.contains("Check the user name and the password"), message);
    }
  }

  @Test
  void aPasswordWithDollarSignsSignsIn() throws Exception {
    connection.put("config/demo/greeting", "hello");
    switchUsersOn();
    set("holdfast.config.driver.user", "root");
    // Each password, followed by the ways to write it that already worked.
    List<List<String>> passwords =
        List.of(
            List.of("s3cret$$", "s3cret$$$$"),
            List.of("a${s3cret}", "a\\${s3cret}"),
            List.of("${s3cret"),
            List.of("${s3cret::b}"),
            List.of("a${java.version}s3cret"));
    Properties admin = new Properties();
    admin.setProperty("user", "root");
    admin.setProperty("password", PASSWORD);
    for (List<String> spellings : passwords) {
      try (Connection root = Drivers.connect(store.url(), admin)) {
        Administration.of(root).users().changePassword("root", spellings.get(0).toCharArray());
      }
      admin.setProperty("password", spellings.get(0));
      for (String spelling : spellings) {
        set("store.secret", spelling);
        for (String value : List.of(spelling, "${store.secret}")) {
          set("holdfast.config.driver.password", value);
          SmallRyeConfig config = config();
          assertEquals("hello", config.getValue("greeting", String.class), spelling);
          source(config).orElseThrow().close();
        }
      }
    }
    assertSecretIsKept("");
  }

  @Test
  void anUnsetVariableIsNamed() {
    set("holdfast.config.labels", "zone=${UNSET_ZONE}");
    set("holdfast.config.prefix", "${indirect}");
    set("indirect", "teams/${UNSET_TEAM}");
    set("holdfast.config.instance", "${UNSET_NAME:}");
    set("holdfast.config.more", "team");
    set("holdfast.config.more.team.saved-values-key", "${UNSET_KEY}");
    config();
    assertEquals(
        List.of("UNSET_ZONE", "UNSET_KEY", "UNSET_TEAM"),
        logged(Level.WARNING).stream()
            .map(line -> line.replaceFirst(".* refers to (\\w+), which is not set.*", "$1"))
            .toList());

    set("holdfast.config.driver.user", "demo");
    set("holdfast.config.driver.password", "${UNSET_PASSWORD}");
    String message = assertThrows(IllegalArgumentException.class, this::config).getMessage();
    assertTrue(message.contains("driver.password has no value"), message);
    assertTrue(message.contains("UNSET_PASSWORD"), message);

    log.clear();
    System.clearProperty("holdfast.config.more");
    System.clearProperty("holdfast.config.more.team.saved-values-key");
    set("holdfast.config.url", "${UNSET_URL:}");
    assertTrue(source(config()).isEmpty());
    set("holdfast.config.url", "${UNSET_URL}");
    set("holdfast.config.enabled", "false");
    assertTrue(source(config()).isEmpty());
    assertEquals(List.of(), logged(Level.WARNING));
    set("holdfast.config.enabled", "true");
    assertTrue(source(config()).isEmpty());
    assertTrue(logged(Level.WARNING).toString().contains("refers to UNSET_URL"), log::toString);
  }

  /** The driver speaks of URLs and properties; the application's settings are named here. */
  @ParameterizedTest
  @CsvSource({
    "etcd://root:s3cret@127.0.0.1, holdfast.config.driver.password",
    "etcd://127.0.0.1?password=s3cret, holdfast.config.driver.password",
    "http://root:s3cret@127.0.0.1, etcd://",
    "etcd://root@127.0.0.1, holdfast.config.driver.password",
    "etcd://127.0.0.1?tls=on, holdfast.config.driver.tls",
    "etcd://127.0.0.1?tls=verify-full&rootcert=/missing.pem, /missing.pem"
  })
  void anUnusableUrlNamesTheSetting(String url, String mend) {
    set("holdfast.config.url", url);
    IllegalArgumentException refused = assertThrows(IllegalArgumentException.class, this::config);
    assertTrue(refused.getMessage().contains("holdfast.config.url"), refused.getMessage());
    assertTrue(refused.getMessage().contains(mend), refused.getMessage());
    assertSecretIsKept(trace(refused));
  }

  private void assertSecretIsKept(String trace) {
    assertFalse(trace.contains(PASSWORD), trace);
    for (Level level : new Level[] {Level.INFO, Level.WARNING, Level.SEVERE}) {
      assertFalse(logged(level).toString().contains(PASSWORD), () -> logged(level).toString());
    }
    for (LogRecord entry : log) {
      assertFalse(entry.getThrown() != null && trace(entry.getThrown()).contains(PASSWORD));
    }
  }

  private static String trace(Throwable thrown) {
    StringWriter text = new StringWriter();
    thrown.printStackTrace(new PrintWriter(text));
    return text.toString();
  }

  private void switchUsersOn() throws Exception {
    ask("auth/user/add", "{\"name\":\"root\",\"password\":\"" + PASSWORD + "\"}");
    ask("auth/role/add", "{\"name\":\"root\"}");
    ask("auth/user/grant", "{\"user\":\"root\",\"role\":\"root\"}");
    ask("auth/enable", "{}");
  }
}
