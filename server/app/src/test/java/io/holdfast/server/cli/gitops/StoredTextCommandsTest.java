package io.holdfast.server.cli.gitops;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.admin.Administration;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.server.cli.PutCommand;
import io.holdfast.server.cli.TxnCommand;
import io.holdfast.server.cli.admin.DraftCommand;
import io.holdfast.server.cli.admin.RolloutCommand;
import io.holdfast.server.cli.content.ImportCommand;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Literal values on the command line, and the warnings about values that are not literal. */
@Tag("unit")
@Tag("slow")
@Timeout(120)
class StoredTextCommandsTest extends GitOpsFixture {
  private static final String PASSWORD = "pa$$word${x}";

  private String key() {
    return prefix + "orders/db/password";
  }

  private void putLiteral() {
    assertEquals("", run(new PutCommand(), "--literal", key(), PASSWORD, ROOT).exits(0).err());
  }

  private boolean isLiteral() {
    long revision = store.get(key()).orElseThrow().modRevision();
    return store
        .get(key() + "\0content-type")
        .filter(type -> type.modRevision() == revision)
        .filter(type -> type.value().asUtf8().equals(StoredValue.LITERAL))
        .isPresent();
  }

  @Test
  void aValueThatExpansionChangesMayGetAWarning() {
    for (String value : List.of("pa$$word", "pa\\$word", "pa${word}", "pa#{word}")) {
      Result result = run(new PutCommand(), key(), value, ROOT).exits(0).omits(value);
      assertTrue(result.err().contains("put --literal"), result.err());
    }
    assertEquals("", run(new PutCommand(), key(), "$2a$10$hash", ROOT).err());
    assertEquals("", run(new PutCommand(), prefix + "orders/url", "${base}/a", ROOT).err());
    Administration.of(store).encryption().encrypt(Bytes.utf8(prefix + "vault/"));
    run(new PutCommand(), prefix + "vault/pin", "1$$2", ROOT).exits(0).says("put --literal");
  }

  @Test
  void aSecretThatWouldLoseACharacterIsRefused() {
    String key = prefix + "config/orders/db/password";
    for (String value : List.of("pa$$word", "pa\\$word")) {
      run(new PutCommand(), key, value, ROOT).exits(2).says("put --literal").omits(value);
    }
    assertTrue(store.get(key).isEmpty());
  }

  @Test
  void aTransactionWithSuchASecretIsRefused() {
    String key = prefix + "config/orders/db/password";
    withInput("\nput " + key + " pa$$word\n", () -> run(new TxnCommand(), ROOT))
        .exits(2)
        .says("put --literal")
        .omits("pa$$word");
    assertTrue(store.get(key).isEmpty());
  }

  @Test
  void aSectionForOnePlatformIsNotImported() throws IOException {
    file("orders.yml", "a: 1\n---\nspring.config.activate.on-cloud-platform: kubernetes\na: 2\n");
    apply("--dialect=spring").exits(2).says("orders.yml", "line 3", "on-profile");
    String file = folder.resolve("orders.yml").toString();
    run(new ImportCommand(), prefix + "orders", file, ROOT).exits(2).says("on-profile");
    assertEquals(Map.of(), keys());
  }

  @Test
  void aPutOfAnExpressionSaysThatConfigServerClientsMustAllowIt() {
    String key = "config/" + prefix.replace("/", "") + "/answer";
    String remedy = "spring.cloud.config.headers.holdfast-allow-expressions";
    run(new PutCommand(), key, "#{6*7}", ROOT).exits(0).says(remedy).omits("6*7");
    run(new PutCommand(), "--literal", key, "pw#{1+1}x", ROOT).exits(0).says(remedy);
    run(new PutCommand(), key, "${a:#{null}}", ROOT).exits(0).omits(remedy);
    store.delete(key);
  }

  @Test
  void aLiteralValueIsStoredAndShownAsItWasTyped() {
    putLiteral();
    assertTrue(isLiteral());
    assertEquals(PASSWORD, store.get(key()).orElseThrow().value().asUtf8());
    assertEquals(Map.of("db.password", PASSWORD), properties("orders"));
    put("orders/db/password", PASSWORD);
    assertFalse(isLiteral());
    run(new PutCommand(), "--literal", "--ignore-value", key(), ROOT).exits(0);
    assertTrue(isLiteral());
  }

  @Test
  void aFileHasALiteralValueInItsEscapedForm() throws IOException {
    putLiteral();
    file("orders/application.yml", "db:\n  password: pa\\$\\$word\\${x}\n");
    plan("--exit-code", "--dialect=smallrye").exits(0).says("Nothing to change");
    file("orders/application.yml", "db:\n  password: ${vault.password}\n");
    apply("--dialect=smallrye").exits(0);
    assertFalse(isLiteral());
    putLiteral();
    String file = folder.resolve("orders/application.yml").toString();
    run(new ImportCommand(), prefix + "orders", file, ROOT).exits(0);
    assertFalse(isLiteral());
  }

  @Test
  void aDraftSetsALiteralValue() {
    put("orders/db/password", PASSWORD);
    String set = "--set=db.password=" + PASSWORD;
    String[] where = {"--application=orders", "--prefix=" + prefix};
    run(new DraftCommand(), "create", "plain", where[0], where[1], set + "2", ROOT)
        .exits(0)
        .says("use --literal")
        .omits(PASSWORD);
    run(new DraftCommand(), "create", "exact", where[0], where[1], set, "--literal", ROOT)
        .exits(0)
        .omits("warning");
    run(new RolloutCommand(), "start", "exact", "--wait", ROOT).exits(0);
    assertTrue(isLiteral());
  }

  @Test
  void aPlanWarnsOfAnExpressionInASpringFile() throws IOException {
    file("orders.yml", "a: ${A:#{null}}\nb: '#{hunter2}'\nc: '#{1}'\n");
    plan("--dialect=spring")
        .exits(0)
        .says("orders.yml", "line 2: warning: b ", "line 3: warning: c ", "put --literal")
        .says("holdfast.config.allow-expressions", "headers.holdfast-allow-expressions")
        .omits("line 1");
    plan("--dialect=smallrye").exits(0).omits("allow-expressions");
  }
}
