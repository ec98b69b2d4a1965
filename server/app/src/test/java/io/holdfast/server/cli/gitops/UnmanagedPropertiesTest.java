package io.holdfast.server.cli.gitops;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.holdfast.server.cli.access.ExitCodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What a folder does not manage is neither deleted, written nor pulled. */
@Tag("unit")
@Tag("slow")
@Timeout(120)
class UnmanagedPropertiesTest extends GitOpsFixture {
  private static final String LIST = ".holdfast-unmanaged";
  private static final String CONDITIONAL =
      "---\nspring.config.activate.on-profile: '!test'\nport: 1\n";

  @Test
  void theyStayInEverySpellingAndAreNoDrift() throws IOException {
    List.of(
            "orders/db/password",
            "orders,dev/db.password",
            "orders/api.clientId",
            "orders/%prod.pin",
            "orders,prod/pin",
            "orders/hosts[0]",
            "orders/hosts[1]",
            "orders/users[0]/key")
        .forEach(key -> put(key, "kept"));
    put("orders/users[0]/name", "ann");
    Map<String, String> kept = keys();
    put("orders,dev/pin", "1");
    put("orders/hostsfile", "1");
    file(
        LIST,
        "\ufeff# Vault\r\n*.password\r\n\norders/api/client-id\norders,prod/pin\nhosts\nusers[*].key\n");
    file("orders.yml", "db: {password: changeme}\nusers: [{name: ann}]\n");

    apply("--prune", "--draft=d").exits(0);
    assertEquals(2, draft().keys());
    apply("--prune").exits(0).says("db.password of orders.yml is ignored").omits("skipped");
    assertEquals(kept, keys());
    assertSettled("--prune");
    plan().omits("--prune");
    pull().exits(0).says("unchanged");
    Files.delete(folder.resolve("orders.yml"));
    pull().exits(0);
    assertFalse(Files.readString(folder.resolve("orders/application.yaml")).contains("kept"));
  }

  @Test
  void aDocumentThatHasOneStays() throws IOException {
    put("orders/secrets.yaml", "token: kept\n");
    put("orders/base.yaml", "size: 1\nold: 1\n\"%prod\": {pin: kept}\n");
    file(LIST, "token\norders,prod/pin\n");
    file("orders.yml", "size: 2\n");

    apply("--prune").exits(0).says("old is not pruned").omits("secrets.yaml");
    assertEquals(
        Map.of("size", "2", "old", "1", "pin", "kept", "token", "kept"),
        properties("orders", "prod"));
    assertSettled("--prune");
    pull("--force").exits(ExitCodes.FAILED).says("base.yaml");
    file("orders.yml", "size: 2\nold: 1\n");
    pull().exits(0).says("unchanged");
  }

  @Test
  void aFileThatIsStoredWholeCannotChangeOne() throws IOException {
    put("orders/application.yaml", "size: 1\n" + CONDITIONAL + "pin: hunter2\n");
    file(LIST, "orders,prod/pin\n");
    file("orders.yml", "size: 2\n" + CONDITIONAL);
    apply().exits(ExitCodes.FAILED).says("key of its own").omits("hunter2");

    put("orders/application.yaml", "size: 1\n" + CONDITIONAL);
    put("orders,prod/pin", "hunter2");
    apply("--prune").exits(0);
    assertEquals("hunter2", properties("orders", "prod").get("pin"));
  }

  @Test
  void pullListsTheSecretsThatItLeavesOut() throws IOException {
    put("orders/size", "1");
    put("orders/db/password", "${PASSWORD}");
    put("orders,prod/db/password", "hunter2");
    put("orders/%dev,test.token", "hunter2");
    put("application/secret", "hunter2");
    file(LIST, "# Ours");

    pull("--no-secrets").exits(0);
    assertSettled("--prune");
    pull("--no-secrets").exits(0).omits("wrote");
    assertEquals(
        "# Ours\napplication,/secret\norders,dev/token\norders,prod/db.password\norders,test/token\n",
        Files.readString(folder.resolve(LIST)));
  }

  @Test
  void aSavedPlanCoversTheListAndAMistakeInItIsRefused() throws IOException {
    put("orders/db/password", "kept");
    file("orders.yml", "size: 1\n");

    for (String line :
        List.of("db/password", prefix + "orders/db/password", "*/db.*", "orders,/db.password")) {
      file(LIST, line);
      plan("--prune").exits(0).omits("password");
    }
    Path saved = work.resolve("plan");
    plan("--prune", "--out=" + saved).exits(0);
    Files.delete(folder.resolve(LIST));
    applySaved(saved).exits(ExitCodes.FAILED).says("stale: the files");

    for (String line :
        List.of(
            "orders/", "a=hunter2", "- a", "a # b", "<<<<<<< HEAD", "../list", "!a", "%prod.a")) {
      file(LIST, line);
      apply("--prune").exits(ExitCodes.USAGE).says(LIST).omits("hunter2");
    }
  }

  @Test
  void theLayerOfAnExcludedFileIsNotPruned() throws IOException {
    file("orders/application.yaml", "size: 1\n");
    file("orders/application-prod.yaml", "pin: 1\n");
    file("till.yml", "size: 1\n\"%test\": {size: 2}\n");
    file("till-dev.yml", "size: 3\n");
    file("application-eu.yml", "size: 4\n");
    apply().exits(0);
    put("orders/%prod.inline", "1");
    Map<String, String> kept = keys();
    put("orders/old", "1");

    apply("--prune", "--exclude=*/*-prod.yaml", "--exclude=application-eu.yml").exits(0);
    assertEquals(kept, keys());
    apply("--prune", "--exclude=orders", "--application=orders").exits(0).says("not pruned");
    apply("--prune", "--exclude=till.yml", "--application=till", "--known-applications=till")
        .exits(0);
    assertEquals(kept, keys());
  }
}
