package io.holdfast.server.cli.gitops;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.holdfast.driver.DeleteRequest;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.TxnRequest;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.rollout.Rollouts;
import io.holdfast.server.cli.PutCommand;
import io.holdfast.server.cli.content.CopyCommand;
import io.holdfast.server.cli.content.ExportCommand;
import io.holdfast.server.cli.content.ImportCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A created application refuses other profiles, and a known one refuses invalid documents. */
@Tag("unit")
@Tag("slow")
@Tag("command-features")
@Timeout(300)
class DeclaredProfilesTest extends GitOpsFixture {
  private static final String REFUSED = "shop has no profile prdo, only dev, prod";
  private static final String BROKEN = "pool: [";
  private static final String INVALID = "invalid YAML document: line 1";

  /** Each test has its own prefix, but the names of roles and instances have none. */
  @AfterEach
  void forgetApplications() {
    Rollouts rollouts = Administration.of(store).rollouts();
    rollouts.approvalRules().forEach(rule -> rollouts.removeApproval(rule.prefix()));
    for (String kind : List.of("user", "role")) {
      admin(kind + " list")
          .out()
          .lines()
          .filter(name -> !name.equals("root"))
          .forEach(name -> admin(kind + " delete " + name).exits(0));
    }
    store.delete(DeleteRequest.of(KeyRange.prefix("holdfast/instances/")));
  }

  private Result command(String words) {
    return admin(words + " --prefix=" + prefix);
  }

  private void create(String words) {
    command("application create " + words + " --no-encryption").exits(0);
  }

  private Result write(String key, String value) {
    return run(new PutCommand(), prefix + key, value, ROOT);
  }

  private void reportInstance(String application, String profile) {
    store.put(
        "holdfast/instances/" + application + "/1",
        "{\"prefixes\":[\"%1$s%2$s,%3$s/\",\"%1$s%2$s/\"]}"
            .formatted(prefix, application, profile));
  }

  private static void assertRefused(Result result) {
    result.exits(1).says(REFUSED, "holdfast application create shop --profiles prdo");
  }

  @Test
  void noWriteReachesAnotherProfile() throws IOException {
    create("shop");
    put("shop,dev/mode", "test");
    Path imported = Files.writeString(work.resolve("application.properties"), "%prdo.mode=1");
    file("shop/application-prdo.yaml", "mode: 1");
    String dev = prefix + "shop,dev";
    String typo = prefix + "shop,prdo";
    Map<String, String> before = keys();
    assertAll(
        () -> assertRefused(write("shop,prdo/mode", "1")),
        () -> assertRefused(write("shop,prdo/", "")),
        () -> assertRefused(write("shop/%prdo.mode", "1")),
        () -> assertRefused(write("shop,dev/%dev,prdo.mode", "1")),
        () -> assertRefused(write("shop/application-prdo.yaml", "mode: 1")),
        () -> assertRefused(write("shop/a.yaml", "'%prdo':\n  mode: 1")),
        () -> assertRefused(write("shop/b.yaml", "spring.config.activate.on-profile: prdo\na: 1")),
        () -> assertRefused(run(new ImportCommand(), prefix + "shop", imported.toString(), ROOT)),
        () -> assertRefused(apply()),
        () -> assertRefused(run(new CopyCommand(), dev, typo, ROOT)),
        () ->
            assertRefused(
                run(new CopyCommand(), dev, typo, "--draft=promoted", "--prefix=" + prefix, ROOT)),
        () -> assertRefused(command("draft create d --application=shop --profile=prdo --set=a=1")));
    assertEquals(before, keys());
    write("shop/%prod.mode", "1").exits(0);
    Files.writeString(imported, "%test.mode=1");
    run(new ImportCommand(), prefix + "shop", imported.toString(), ROOT).exits(0);
    write("shop/c.yaml", "spring.config.activate.on-profile: default | dev\na: 1").exits(0);
  }

  @Test
  void noRuleFilterOrExportNamesAnotherProfile() throws IOException {
    create("shop");
    put("shop/mode", "open");
    file("shop/application-prod.yaml", "mode: closed");
    admin("config record-history " + prefix).exits(0);
    Path url = Files.writeString(work.resolve("url"), "http://" + endpoint() + "/hook");
    String hook = "webhook set hook --application=shop --profile=prdo --url-file=" + url;
    assertAll(
        () -> assertRefused(admin("approval require " + prefix + "shop,prdo/")),
        () -> assertRefused(command(hook)),
        () -> assertRefused(command("config show shop --profile=prod,prdo --format=env")),
        () -> assertRefused(command("config history shop --profile=prdo")),
        () -> assertRefused(command("config rollback shop " + revision() + " --profile=prdo")),
        () -> assertRefused(command("rollout restart --application=shop --profile=prdo")),
        () -> assertRefused(pull("--profile=prdo")),
        () -> assertRefused(plan("--profile=prdo")),
        () -> assertRefused(apply("--profile=prdo")),
        () ->
            assertRefused(
                run(
                    new ExportCommand(),
                    prefix + "shop",
                    "--style=application",
                    "--profile=prdo",
                    ROOT)));
    admin("approval require " + prefix + "shop,prod/").exits(0);
  }

  @Test
  void theCommandInTheRefusalAddsTheProfile() {
    create("shop");
    String remedy = "application create shop --profiles qa --prefix " + prefix + " --no-encryption";
    write("shop,qa/mode", "1").exits(1).says("run holdfast " + remedy);
    admin(remedy).exits(0);
    write("shop,qa/mode", "1").exits(0);
    write("shop,dev/mode", "1").exits(0);
    write("shop/%eu,us.mode", "1").exits(1).says("no profile eu or us", "--profiles eu,us");
  }

  @Test
  void aProfileThatJoinsAProtectedGroupIsProtected() {
    create("shop --require-approval=prod");
    command("application create shop --profiles=prod+eu --no-encryption")
        .exits(0)
        .says("application describe shop")
        .omits("in place of any earlier lines");
    write("shop,eu/mode", "1").exits(5);
  }

  @Test
  void aProfileThatHasValuesStaysUntilTheyAreDeleted() {
    put("shop,prdo/mode", "1");
    put("shop/%named.mode", "1");
    put("shop/application.yaml", "'%section':\n  mode: 1");
    create("shop --adopt");
    for (String profile : new String[] {"prdo", "named", "section"}) {
      write("shop," + profile + "/size", "2").exits(0);
      command("config show shop --profile=" + profile).exits(0);
    }
    store.delete(prefix + "shop,prdo/mode");
    store.delete(prefix + "shop,prdo/size");
    assertRefused(write("shop,prdo/mode", "1"));
  }

  @Test
  void theProfileOfAnInstanceOrASharedLayerCanBeReadButNotWritten() {
    put("application,eu/zone", "eu");
    create("shop");
    reportInstance("shop", "cloud");
    command("config show shop --profile=prod,cloud,eu").exits(0);
    write("shop,cloud/mode", "1").exits(1).says("no profile cloud");
    write("shop,eu/mode", "1").exits(1).says("no profile eu");
  }

  @Test
  void otherApplicationsHaveEveryProfile() {
    create("shop");
    create("free --profiles=");
    write("free,any/mode", "1").exits(0);
    write("plain,any/mode", "1").exits(0);
    write("application,other/mode", "1").exits(0);
  }

  @Test
  void aSharedLayerHasTheProfilesOfItsReaders() {
    create("db");
    create("shop --use=db --profiles=qa");
    write("db,qa/mode", "1").exits(0);
    write("application,qa/mode", "1").exits(0);
    write("db,prdo/mode", "1").exits(1).says("application create db --profiles prdo");
    write("application,prdo/mode", "1").exits(1).says("has the profile prdo, only dev, prod, qa");
  }

  @Test
  void aRefusalNamesOnlyProfilesThatTheUserMayRead() {
    create("shop");
    String viewer = user("vic", "shop", "viewer", "dev");
    command("config show shop --profile=prdo " + viewer)
        .exits(1)
        .says("prdo, only dev; to add it, ask root");
  }

  @Test
  void aKnownApplicationGetsNoInvalidDocument() {
    prefix += "config/";
    write("application/old.yaml", BROKEN).exits(0);
    write("plain/application.yaml", BROKEN).exits(0);
    put("db/mode", "1");
    create("shop --use=db");
    reportInstance("running", "prod");
    for (String layer : new String[] {"shop", "shop,dev", "db", "application", "running"}) {
      write(layer + "/application.yaml", BROKEN).exits(1).says(INVALID);
      write(layer + "/application.yaml", "pool: []").exits(0);
    }
    write("shop/application-prod.yaml", BROKEN).exits(1).says(INVALID);
    write("shop/routes.json", "{\"a\":").exits(1).says("invalid JSON document");
    write("shop/routes.json", "{\"a\":1,}").exits(1).says("invalid JSON document");
    run(
            new CopyCommand(),
            prefix + "plain",
            prefix + "shop,dev",
            "--draft=d",
            "--prefix=" + prefix,
            ROOT)
        .exits(1)
        .says(INVALID);
    write("application/old.yaml", BROKEN).exits(0);
    write("plain/other.yaml", BROKEN).exits(0);
    admin("schema mode " + prefix + "shop/ off").exits(0);
    write("shop/template.json", "{{name}}").exits(0);
  }

  @Test
  void aContentTypeMakesADocument() {
    create("shop");
    assertEquals(
        ErrorState.SCHEMA_VIOLATION,
        assertThrows(
                HoldfastException.class,
                () ->
                    store.txn(
                        new TxnRequest(
                            List.of(),
                            List.of(
                                PutRequest.of(prefix + "shop/db", BROKEN),
                                PutRequest.of(
                                    prefix + "shop/db\0content-type", "application/yaml")),
                            List.of())))
            .errorState());
  }
}
