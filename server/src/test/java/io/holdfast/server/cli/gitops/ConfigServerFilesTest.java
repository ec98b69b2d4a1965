package io.holdfast.server.cli.gitops;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.admin.Administration;
import io.holdfast.server.cli.access.ExitCodes;
import io.holdfast.server.cli.admin.ConfigCommand;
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
  void aSharedChangeNamesTheCopiesThatItLeaves() throws IOException {
    file("application-prod.yml", "size: 2\nport: 2\n");
    file("orders.yml", "size: 1\n");
    file("till.yml", "port: 1\n");
    apply().exits(0).omits("does not reach");
    file("application-prod.yml", "size: 3\nport: 2\n");
    file("broken.yml", "a: [\n");
    apply("--application=application")
        .exits(0)
        .says("size does not reach orders", "cannot tell whether broken")
        .omits("reach till");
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
  void importingAProfilesFileIntoTheBaseLayerWarns() throws IOException {
    file("orders-prod.yml", "a: 1\n");
    String file = folder.resolve("orders-prod.yml").toString();
    run(new ImportCommand(), "config/orders", file, "--dry-run", ROOT)
        .exits(0)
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
