package io.holdfast.server.webhook;

import static io.holdfast.server.member.TestCluster.awaitTrue;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.holdfast.driver.admin.Administration;
import io.holdfast.server.cli.admin.WebhookCommand;
import io.holdfast.server.cli.snapshot.SnapshotCommand;
import io.holdfast.server.configuration.check.SchemaStore;
import io.holdfast.server.input.Webhook;
import io.holdfast.server.input.WebhookProgress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** A backup that is restored under another name leaves the original's receivers alone. */
@Tag("unit")
@Tag("slow")
class RestoredCopyTest {
  @TempDir Path directory;
  private ScriptedReceiver receiver;
  private long clusterId;

  @BeforeEach
  void backUpAStoreWithAWebhook() throws Exception {
    receiver = new ScriptedReceiver();
    Files.writeString(directory.resolve("url"), receiver.url());
    try (SchemaStore original = new SchemaStore(directory.resolve("original"))) {
      clusterId = clusterId(original);
      setWebhook(original);
      Administration.of(original.connection())
          .maintenance()
          .snapshot(original.endpoint(), directory.resolve("backup.db"));
    }
  }

  @AfterEach
  void close() {
    receiver.close();
  }

  @ParameterizedTest
  @CsvSource({"copy,localhost:2380", "default,127.0.0.1:2380", "default,localhost:2480"})
  void aCopySendsNothingUntilTheWebhookIsSetAgain(String name, String host) throws Exception {
    try (SchemaStore copy = restoreAs(name, host)) {
      copy.put("config/shop/size", "1");
      awaitTrue("a decision", () -> isDisabled(copy) || !receiver.requests().isEmpty());
      assertEquals(List.of(), receiver.requests());
      assertNotEquals(clusterId, clusterId(copy));

      // Encrypting a key writes it again with the same value.
      String key = Webhook.DEFINITIONS + "chat";
      copy.connection().delete(Webhook.PROGRESS + "chat");
      copy.put(key, copy.connection().get(key).orElseThrow().value().asUtf8());
      awaitTrue("a decision", () -> isDisabled(copy) || !receiver.requests().isEmpty());
      assertEquals(List.of(), receiver.requests());

      setWebhook(copy);
      assertEquals("size", receiver.nextProperty());
    }
  }

  @Test
  void theRestoredOriginalGoesOnSending() throws Exception {
    try (SchemaStore restored = restoreAs("default", "localhost:2380")) {
      restored.put("config/shop/size", "1");
      assertEquals("size", receiver.nextProperty());
    }
  }

  private static long clusterId(SchemaStore store) {
    return Administration.of(store.connection()).maintenance().status(store.endpoint()).clusterId();
  }

  private static boolean isDisabled(SchemaStore store) {
    return store
        .connection()
        .get(Webhook.PROGRESS + "chat")
        .flatMap(pair -> WebhookProgress.decode(pair.value().asUtf8()))
        .filter(progress -> progress.failures().disabled())
        .isPresent();
  }

  private SchemaStore restoreAs(String member, String host) throws Exception {
    Path data = directory.resolve("restored");
    String backup = directory.resolve("backup.db").toString();
    run(
        new SnapshotCommand(),
        "restore",
        backup,
        "--name=" + member,
        "--initial-advertise-peer-urls=http://" + host,
        "--data-dir=" + data);
    return new SchemaStore(data);
  }

  private void setWebhook(SchemaStore store) {
    run(
        new WebhookCommand(),
        "set",
        "chat",
        "--url-file=" + directory.resolve("url"),
        "--endpoints=" + store.endpoint(),
        "--dial-timeout=60s",
        "--command-timeout=60s");
  }

  private static void run(Object command, String... arguments) {
    assertEquals(0, new CommandLine(command).execute(arguments));
  }
}
