package io.holdfast.server.cli.gitops;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.admin.Administration;
import io.holdfast.server.cli.access.ExitCodes;
import io.holdfast.server.cli.application.ConfigCommand;
import io.holdfast.server.cli.content.ImportCommand;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Where the store would differ from Spring Cloud Config, or expose a value, the commands say so.
 */
@Tag("unit")
@Tag("slow")
@Timeout(120)
class ConfigServerFilesTest extends GitOpsFixture {
  private static final String SPRING = "--dialect=spring";

  @Test
  void anEditorCannotCopyAnEncryptedValueIntoAPlainLayer() throws IOException {
    String editor = user("ed", "orders", "editor", "*");
    Administration.of(store).encryption().encrypt(Bytes.utf8(prefix + "application,"));
    file("application-prod.yml", "db.password: hunter2\n");
    file("orders.yml", "db.password: dev\n");
    apply(editor, "--application=orders")
        .exits(ExitCodes.FAILED)
        .says("encryption add " + prefix + "orders,prod/");
    assertEquals(Map.of(), keys());
    Administration.of(store).encryption().encrypt(Bytes.utf8(prefix + "orders,"));
    apply(editor, "--application=orders").exits(0).omits("only administrators");
  }

  @Test
  void aUserSeesOnlyTheEncryptedKeysThatItMayRead() {
    user("vi", "orders", "viewer", "*");
    for (String layer : List.of("orders/", "till/")) {
      Administration.of(store).encryption().encrypt(Bytes.utf8(prefix + layer));
    }
    Properties login = new Properties();
    login.putAll(Map.of("user", "vi", "password", "pw", "requestTimeout", "60s"));
    try (Connection viewer = Drivers.connect("etcd://" + endpoint(), login)) {
      assertEquals(
          List.of(KeyRange.prefix(prefix + "orders/")),
          Administration.of(viewer).encryption().readableRanges());
    }
  }

  @Test
  void aSharedChangeThatWouldLeaveCopiesIsRefused() throws IOException {
    file("application-prod.yml", "size: 2\nport: 2\n");
    file("orders.yml", "size: 1\n");
    file("till.yml", "port: 1\n");
    apply().exits(0).omits("does not reach");
    file("application-prod.yml", "size: 3\nport: 2\n");
    file("broken.yml", "a: [\n");
    apply("--application=application")
        .exits(ExitCodes.FAILED)
        .says("size does not reach orders", "cannot tell whether broken")
        .omits("reach till");
    apply("--application=orders").exits(0);
    apply("--application=application").exits(0);
    assertEquals("3", properties("orders", "prod").get("size"));
  }

  @Test
  void aSectionThatCanWinOverAProfilesFileIsNamed() throws IOException {
    file("orders.yml", "spring.config.activate.on-profile: eu\nmax-size: 1\n");
    file("orders-prod.yml", "maxSize: 1\n");
    plan(SPRING).exits(0).omits("last active profile");
    file("orders-prod.yml", "maxSize: 2\n");
    plan(SPRING)
        .exits(0)
        .says("orders-prod.yml and the eu section of orders.yml", "last active profile");
  }

  @Test
  void aSharedSectionThatWouldLoseIsRefused() throws IOException {
    String prod = "---\nspring.config.activate.on-profile: prod\n";
    file("application.yml", "a: 1\n" + prod + "max-size: 2\nsame: 1\nown: 2\nhosts: [a]\n");
    file("orders.yml", "a: 2\nmaxSize: 1\nsame: 1\nown: 1\nhosts: [a, b]\n" + prod + "own: 3\n");
    apply(SPRING)
        .exits(ExitCodes.FAILED)
        .says(
            "maxSize of orders.yml wins over a profile section of application.yml",
            "hosts[0] of orders.yml")
        .omits(" a of orders.yml")
        .omits("same of orders.yml")
        .omits("own of orders.yml");
    file("application.yml", "a: 1\n");
    file("application-prod.yml", "max-size: 2\n");
    apply(SPRING).exits(0).omits("wins over a profile section");
    assertEquals("2", properties("orders", "prod").get("max-size"));
    file("application.yml", prod + "a: 3\n");
    plan(SPRING).exits(ExitCodes.FAILED).says(" a of orders.yml");
  }

  @Test
  void whatCanDifferForSeveralNamesIsNamedOnce() throws IOException {
    String prod = "---\nspring.config.activate.on-profile: prod\n";
    file("application-prod.yml", "copy: 1\n");
    file("kafka.yml", "copy: 2\nplain: 1\n" + prod + "base: 1\nfile: 1\nboth: 1\n");
    file("orders.yml", "base: 2\nboth: 2\nplain: 2\n" + prod + "both: 3\n");
    file("orders-prod.yml", "copy: 3\nfile: 2\nplain: 3\n");
    apply(SPRING)
        .exits(0)
        .says("file: base (kafka and orders), copy (kafka and orders), file (kafka and orders)")
        .omits("plain (");
    plan(SPRING).exits(0).omits("several names");
  }

  @Test
  void aFileThatConfigServerAlsoServesOtherwiseIsRefused() throws IOException {
    for (String name :
        List.of(
            "orders",
            "orders-api",
            "orders-default",
            "orders-prod",
            "orders-eu",
            "application-eu")) {
      file(name + ".yml", name + ": 1\n");
    }
    plan(SPRING).exits(ExitCodes.USAGE).says("orders-api.yml can be").omits("orders-eu.yml");
    apply(SPRING, "--known-applications=orders")
        .exits(ExitCodes.FAILED)
        .says("orders-default.yml applies only under");
    file("orders.yml", "spring.config.activate.on-profile: default\nmore: 1\n");
    apply(SPRING, "--known-applications=orders", "--exclude=orders-default.yml").exits(0);
  }

  @Test
  void anUnknownDialectIsNamedIfItDecidesOverTheSharedLayer() throws IOException {
    file("application-prod.yml", "a: shared\n");
    file("orders/application.yml", "a: own\n");
    plan().exits(0).says("choose with --dialect");
    plan("--dialect=smallrye").exits(0).omits("choose with");
  }

  @Test
  void anUnknownDialectIsNamedIfItDecidesOverSpellings() throws IOException {
    file("orders.yml", "max-size: 1\n");
    file("orders-prod.yml", "maxSize: 2\n");
    plan().exits(0).says("max-size and maxSize", "choose with --dialect");
    plan("--dialect=smallrye").exits(0).omits("choose with");
  }

  @Test
  void importingAProfilesFileIntoTheBaseLayerNeedsTheOption() throws IOException {
    file("orders-prod.yml", "a: 1\n");
    String file = folder.resolve("orders-prod.yml").toString();
    run(new ImportCommand(), "config/orders", file, "--dry-run", ROOT)
        .exits(2)
        .says("use --profile prod");
    run(new ImportCommand(), "config/orders", file, "--dry-run", "--profile=", ROOT)
        .exits(0)
        .omits("use --profile");
  }

  @Test
  void aLoginOfASchemaRegistryIsASecret() throws IOException {
    file(
        "orders.yml",
        "spring.kafka.properties.basic.auth.user.info: a:hunter2\noauth.user-info-uri: /me\n");
    plan().exits(0).says("/me").omits("hunter2");
  }

  @Test
  void unusualMapKeysAreExplained() throws IOException {
    file("orders.yml", "levels: {0: a, 1: b}\npaths: {/x/y: 3}\n");
    apply(SPRING).exits(0).says("a map with the key 0");
    run(new ConfigCommand(), "show", "orders", "--prefix=" + prefix, SPRING, ROOT)
        .exits(0)
        .omits("hides");
  }
}
