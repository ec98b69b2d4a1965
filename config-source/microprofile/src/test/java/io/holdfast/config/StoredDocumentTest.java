package io.holdfast.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.DeleteRequest;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.TxnRequest;
import io.holdfast.formats.keys.StoredValue;
import io.smallrye.config.SmallRyeConfig;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.logging.Level;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Keys that hold a whole file. */
@Tag("process")
class StoredDocumentTest extends ApplicationWithStore {
  @Test
  void whereEntriesStandAndWhatWins() {
    connection.put("config/demo/application.yaml", "a: 1\nb: 1\nmail:\n  host: post\n");
    connection.put("config/demo/mail/settings.JSON", "{\n\t\"port\": 25,\r\n\t\"tls\": true}");
    connection.put("config/demo/b", "a key of its own wins");
    connection.put("config/application/shared.properties", "\uFEFFa=2\r\nc\\:d = ${a}\r\n");
    SmallRyeConfig config = config();
    Map<String, String> expected = new HashMap<>();
    expected.put("a", "1");
    expected.put("b", "a key of its own wins");
    expected.put("mail.host", "post");
    expected.put("mail.port", "25");
    expected.put("mail.tls", "true");
    expected.put("c:d", "${a}");
    Map<String, String> seen = new HashMap<>(source(config).orElseThrow().getProperties());
    // The key's own name is not listed, and has the whole text.
    assertTrue(config.getValue("application.yaml", String.class).startsWith("a: 1"));
    assertTrue(config.getValue("mail.settings.JSON", String.class).startsWith("{"));
    assertTrue(config.getValue("shared.properties", String.class).contains("a=2"));
    assertEquals(expected, seen);
    assertEquals("1", config.getValue("c:d", String.class));
    assertEquals(List.of(), logged(Level.WARNING));
  }

  @Test
  void theContentTypeThatIsStoredWithAKeyCounts() throws Exception {
    connection.txn(
        TxnRequest.of(
            PutRequest.of("config/demo/limits", "{\"max\":5,\"days\":[\"mon\",\"tue\"]}"),
            PutRequest.of("config/demo/limits\0content-type", "application/json; charset=utf-8"),
            PutRequest.of("config/demo/doors", "[\"front\",\"back\"]"),
            PutRequest.of("config/demo/doors\0content-type", "application/json")));
    SmallRyeConfig config = config();
    assertEquals(5, config.getValue("limits.max", Integer.class));
    assertEquals("tue", config.getValue("limits.days[1]", String.class));
    assertEquals("back", config.getValue("doors[1]", String.class));
    assertFalse(source(config).orElseThrow().getPropertyNames().toString().contains("content"));
    // Written otherwise, it is a plain value again.
    connection.put("config/demo/limits", "{\"max\":6}");
    awaitValue(config, "limits", "{\"max\":6}");
    assertEquals(Optional.empty(), config.getOptionalValue("limits.max", String.class));
  }

  @Test
  void aDocumentThatCannotBeReadKeepsItsFormerEntries() throws Exception {
    connection.put("config/demo/application.yaml", "a: 1\nb: 2\n");
    SmallRyeConfig config = config();
    connection.put("config/demo/application.yaml", "a: 2\npassword: \"canary\nb: 3\n");
    connection.put("config/demo/other", "1");
    awaitValue(config, "other", "1");
    assertEquals("1", config.getValue("a", String.class));
    String warnings = logged(Level.WARNING).toString();
    assertTrue(warnings.contains("config/demo/application.yaml"), warnings);
    assertTrue(warnings.contains("line 2, column 11"), warnings);
    assertFalse(warnings.contains("canary"), warnings);
    connection.put("config/demo/application.yaml", "a: 3\n");
    awaitValue(config, "a", "3");
    assertEquals(Optional.empty(), config.getOptionalValue("b", String.class));
  }

  @Test
  void noEventShowsASecretThatStandsInADocument() throws Exception {
    SmallRyeConfig config = config();
    BlockingQueue<ConfigChanged> told = new LinkedBlockingQueue<>();
    ConfigWatch.open(config, told::add);
    connection.txn(
        TxnRequest.of(
            PutRequest.of("config/demo/application.yaml", "db: {password: canary}"),
            PutRequest.of("config/demo/broken.json", "{\"token\": \"canary\""),
            PutRequest.of("config/demo/mail.properties", "mail.password canary"),
            PutRequest.of("config/demo/db/url", "jdbc:h2:mem:shop;PASSWORD=canary"),
            PutRequest.of("config/demo/login", "https://login.example/token")));
    Map<String, String> shown = new HashMap<>();
    told.poll(30, TimeUnit.SECONDS)
        .changes()
        .forEach((name, change) -> change.after().ifPresent(value -> shown.put(name, value)));
    assertEquals(Map.of("login", "https://login.example/token"), shown);
  }

  @Test
  void jsonIsReadAsJsonAndTheLastBlockKeepsItsLineBreak() {
    connection.put("config/demo/links.json", "{\"url\": \"https:\\/\\/example.org\"}");
    connection.put("config/demo/application.yaml", "cors: {~: true}\nmotd: |\n  hello\n");
    connection.put("config/demo/log.console.json", "true");
    assertEquals(
        Map.of(
            "url",
            "https://example.org",
            "cors",
            "true",
            "motd",
            "hello\n",
            "log.console.json",
            "true"),
        source(config()).orElseThrow().getProperties());
  }

  @Test
  void aVerbatimValueKeepsItsLineBreakAndIsNoDocument() {
    connection.txn(
        TxnRequest.of(
            PutRequest.of("config/demo/rules.json", "{\"a\": 1}\n"),
            PutRequest.of("config/demo/rules.json\0content-type", StoredValue.VERBATIM)));
    assertEquals(
        Map.of("rules.json", "{\"a\": 1}\n"), source(config()).orElseThrow().getProperties());
  }

  @Test
  void indexedKeysAreAlsoOneValue() throws Exception {
    connection.put("config/demo/origins[0]", "a");
    connection.put("config/demo/origins[1]", "b,c");
    SmallRyeConfig config = config();
    assertEquals("a,b\\,c", config.getValue("origins", String.class));
    connection.put("config/demo/origins[1]", "d");
    awaitValue(config, "origins", "a,d");
    connection.txn(
        TxnRequest.of(
            DeleteRequest.of(KeyRange.prefix("config/demo/origins")),
            PutRequest.of("config/demo/done", "1")));
    awaitValue(config, "done", "1");
    assertEquals(Optional.empty(), config.getOptionalValue("origins", String.class));
  }

  @Test
  void documentsCanBeLeftWhole() {
    set("holdfast.config.documents", "false");
    connection.put("config/demo/template.json", "{\"from\": {\"file\": \"x\"}}");
    SmallRyeConfig config = config();
    assertEquals("file", config.getValue("from.file", String.class));
    assertEquals(Set.of("template.json"), source(config).orElseThrow().getPropertyNames());
  }
}
