package io.holdfast.server.cli.content;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.RangeRequest;
import io.holdfast.driver.admin.Administration;
import io.holdfast.server.cli.DiffCommand;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.admin.DraftCommand;
import io.holdfast.server.cli.admin.EncryptionCommand;
import io.holdfast.server.cli.admin.RolloutCommand;
import io.holdfast.server.cli.application.ConfigCommand;
import io.holdfast.server.grpc.LiveMember;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import picocli.CommandLine;

/** The commands leave an application with the properties that they promise, or refuse. */
@Tag("unit")
@Tag("alone")
@Timeout(120)
@Isolated("it replaces System.out")
class EffectiveValuesTest {
  @TempDir static Path directory;
  private static LiveMember member;
  private static Connection store;

  private String out;
  private String err;

  @BeforeAll
  static void start() throws Exception {
    member = LiveMember.start(directory.resolve("data"));
    store = Drivers.connect("etcd://" + endpoint() + "?connectTimeout=60s&requestTimeout=60s");
  }

  @AfterAll
  static void stop() throws Exception {
    store.close();
    member.close();
  }

  @Test
  void aSecondImportLeavesOneKey() throws IOException {
    ok(new ImportCommand(), "config/twice", file("a.properties", "mail.port=25\n"));
    ok(new ImportCommand(), "config/twice", file("a.yaml", "mail: {port: 587}\n"));
    assertEquals(List.of("config/twice/mail/port"), keys("config/twice/"));
    assertHas("config/twice/mail.port is deleted", err);
    assertHas("mail.port: 25 -> 587", err);
  }

  @Test
  void showingAMisspelledApplicationNamesTheKnownOne() {
    put("typo/config/", "application/region", "eu", "orders/threads", "8");
    ok(new ConfigCommand(), "show ordrs --prefix typo/config/");
    assertHas("did you mean orders?", err);
  }

  @Test
  void aHiddenSpellingIsNotRevived() throws IOException {
    put("config/old/", "mail.port", "25", "mail/port", "587");
    long revision = revision();
    ok(new ConfigCommand(), "show old");
    assertHas("delete config/old/mail.port", out);

    ok(new CopyCommand(), "config/old config/copied");
    assertEquals("587", property("copied", "mail.port"));
    ok(new ExportCommand(), "config/old --style exact");
    ok(new ImportCommand(), "config/imported", file("old.yaml", out));
    assertEquals("587", property("imported", "mail.port"));
    ok(new ExportCommand(), "config/old");
    assertHas("config/old/mail/port and config/old/mail.port both set mail.port", err);

    put("config/old/", "mail.port", "26");
    ok(new RollbackCommand(), "config/old/ " + revision);
    assertEquals("587", property("old", "mail.port"));
  }

  @Test
  void plainDataKeepsBothSpellings() throws IOException {
    put("data/", "a.b", "1", "a/b", "2");
    ok(new CopyCommand(), "data copy");
    assertEquals(List.of("copy/a.b", "copy/a/b"), keys("copy/"));
    assertHas("--prefix", err);
    for (String style : List.of("flat", "exact")) {
      ok(new ExportCommand(), "data --style " + style);
      ok(new ImportCommand(), style, file("data.yaml", out));
      assertEquals(List.of(style + "/a.b", style + "/a/b"), keys(style + "/"));
    }
    put("own/shop/", "a.b", "1", "a/b", "2");
    ok(new CopyCommand(), "own/shop own/till --prefix own");
    assertEquals(List.of("own/till/a/b"), keys("own/till/"));
  }

  @Test
  void anOrderThatOneRevisionReversesNeedsSteps() {
    put("config/docs/", "a.yaml", "n: 1", "z.yaml", "n: 2");
    assertEquals(1, run(new CopyCommand(), "config/docs config/stepped"));
    assertHas("config/stepped/z.yaml must stay newer than config/stepped/a.yaml", err);
    assertEquals(List.of(), keys("config/stepped/"));
    ok(new CopyCommand(), "config/docs config/stepped --in-steps");
    assertEquals("2", property("stepped", "n"));
  }

  @Test
  void stepsDoNotReverseATie() {
    put("config/wide/", "z.yaml", "n: 1", "a.yaml", "n: 2");
    for (int index = 0; index < 70; index++) {
      put("config/wide/", "m" + index, "1");
    }
    ok(new CopyCommand(), "config/wide config/split --in-steps");
    assertEquals("2", property("split", "n"));
  }

  @Test
  void aRevertRestoresWhatTheApplicationRead() throws IOException {
    put("config/undo/", "base.yaml", "threads: 1\nx: 1", "application.yaml", "threads: 2");
    publish("undo", file("base.yaml", "threads: 1\nx: 2"));
    assertEquals("1", property("undo", "threads"));
    ok(new RolloutCommand(), "revert undo");
    assertEquals("2", property("undo", "threads"));
    assertEquals("1", property("undo", "x"));
  }

  @Test
  void aRevertThatCannotRestoreItIsRefused() throws IOException {
    put("config/stuck/", "base.yaml", "threads: 1\nx: 1", "local.yaml", "threads: 2");
    publish("stuck", file("base.yaml", "threads: 1\nx: 2"));
    assertEquals(1, run(new RolloutCommand(), "revert stuck"));
    assertHas("config/stuck/local.yaml must stay newer than config/stuck/base.yaml", err);
    assertEquals("2", property("stuck", "x"));
  }

  @Test
  void aRewriteChangesNoProperty() {
    put("config/sealed/", "base.yaml", "threads: 1", "application.yaml", "threads: 2");
    long before = revision();
    ok(new EncryptionCommand(), "rewrite config/sealed/");
    assertEquals("2", property("sealed", "threads"));
    assertTrue(store.get("config/sealed/base.yaml").orElseThrow().modRevision() > before);

    put("config/sealed/", "local.yaml", "threads: 3");
    assertEquals(1, run(new EncryptionCommand(), "rewrite config/sealed/"));
    assertHas("config/sealed/base.yaml was not rewritten", err);
    assertEquals("3", property("sealed", "threads"));
  }

  @Test
  void profileLayersThatAreLeftOutAreNamed() throws IOException {
    put("config/orders/", "size", "1");
    long revision = revision();
    ok(new ImportCommand(), "config/orders", file("o.properties", "size=2\n%prod.size=0\n"));
    ok(new RollbackCommand(), "config/orders/ " + revision);
    assertHas("config/orders,prod/", err);
    assertHas("holdfast config rollback orders " + revision, err);
    ok(new CopyCommand(), "config/orders config/billing");
    assertHas("config/orders,prod/", err);
    ok(new ExportCommand(), "config/orders");
    assertHas("config/orders,prod/", err);
  }

  @Test
  void diffsMaskSecrets() throws IOException {
    put("config/vault/", "db.password", "hunter1", "a.yaml", "token: hunter2");
    String file = file("v.properties", "db.password=hunter3\nurl=pg://me:hunter4@db\nsize=7\n");
    assertEquals(8, run(new DiffCommand(), "config/vault --exit-code --file", file));
    assertFalse((out + err).contains("hunter"), out + err);
    assertHas("config/vault/db.password\n- ***\n+ ***\n", out);
    assertHas("+ 7", out);
    ok(new DiffCommand(), "config/vault --reveal --file", file);
    assertHas("- hunter1\n+ hunter3\n", out);
    ok(new ImportCommand(), "config/vault --replace", file);
    assertFalse((out + err).contains("hunter"), out + err);
    ok(new DiffCommand(), "config/vault --exit-code --file", file);
  }

  @Test
  void aDraftGivesAPropertyOneKey() throws IOException {
    ok(
        new DraftCommand(),
        "create one --application one --set mail.port=2 --file",
        file("m.yaml", "mail: {port: 1}\n"));
    ok(new RolloutCommand(), "start one");
    assertEquals(List.of("config/one/mail/port"), keys("config/one/"));
    assertEquals("2", property("one", "mail.port"));
  }

  private void publish(String name, String document) {
    ok(
        new DraftCommand(),
        "create " + name + " --application " + name + " --document --file",
        document);
    ok(new RolloutCommand(), "start " + name);
  }

  private static void put(String folder, String... namesAndValues) {
    for (int index = 0; index < namesAndValues.length; index += 2) {
      store.put(folder + namesAndValues[index], namesAndValues[index + 1]);
    }
  }

  private static String property(String application, String name) {
    return Administration.of(store)
        .schemas()
        .properties("config/", application, List.of(), true)
        .properties()
        .stream()
        .filter(one -> one.name().equals(name))
        .findFirst()
        .flatMap(one -> one.source())
        .flatMap(source -> source.value())
        .orElseThrow();
  }

  private static List<String> keys(String prefix) {
    return store.range(RangeRequest.of(KeyRange.prefix(prefix))).keyValues().stream()
        .map(pair -> pair.key().asUtf8())
        .toList();
  }

  private static long revision() {
    return store.range(RangeRequest.of(KeyRange.single("any"))).revision();
  }

  private static String file(String name, String text) throws IOException {
    return Files.writeString(directory.resolve(name), text).toString();
  }

  private static String endpoint() {
    return "127.0.0.1:" + member.address().getPort();
  }

  private static void assertHas(String part, String text) {
    assertTrue(text.contains(part), text);
  }

  private void ok(Object command, String words, String... more) {
    int code = run(command, words, more);
    assertEquals(0, code, err);
  }

  private int run(Object command, String words, String... more) {
    List<String> arguments = new ArrayList<>(List.of(words.split(" ", -1)));
    arguments.addAll(List.of(more));
    arguments.addAll(
        List.of("--endpoints=" + endpoint(), "--dial-timeout=60s", "--command-timeout=60s"));
    StringWriter errors = new StringWriter();
    ByteArrayOutputStream data = new ByteArrayOutputStream();
    PrintStream original = System.out;
    System.setOut(new PrintStream(data, true, StandardCharsets.UTF_8));
    try {
      return new CommandLine(command)
          .setErr(new PrintWriter(errors, true))
          .setExecutionExceptionHandler(
              (thrown, line, parsed) -> {
                if (!(thrown instanceof CommandFailure failure)) {
                  throw thrown;
                }
                errors.append(failure.getMessage());
                return failure.exitCode();
              })
          .execute(arguments.toArray(String[]::new));
    } finally {
      System.setOut(original);
      out = data.toString(StandardCharsets.UTF_8);
      err = errors.toString();
    }
  }
}
