package io.holdfast.server.cli.gitops;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.admin.Administration;
import io.holdfast.server.cli.admin.DraftCommand;
import io.holdfast.server.cli.admin.EncryptionCommand;
import io.holdfast.server.cli.admin.SchemaCommand;
import io.holdfast.server.cli.application.ConfigCommand;
import io.holdfast.server.cli.content.CopyCommand;
import io.holdfast.server.cli.content.ImportCommand;
import io.holdfast.server.cli.content.RollbackCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Output for people masks secrets. In these tests, every secret value contains "hunter". */
@Tag("unit")
@Tag("slow")
@Timeout(120)
class MaskingTest extends GitOpsFixture {
  private static final String SECRET = "hunter";

  private String root() {
    return "--prefix=" + prefix;
  }

  private void encrypt(String keys) {
    run(new EncryptionCommand(), "add", prefix + keys, ROOT).exits(0);
  }

  private Result declare(String target, String... more) {
    String words = "secrets " + prefix + target + " " + ROOT + " " + String.join(" ", more);
    return run(new SchemaCommand(), words.strip().split(" ", -1));
  }

  private Result importing(String target, String file, String text, String user)
      throws IOException {
    String path = Files.writeString(work.resolve(file), text).toString();
    return run(new ImportCommand(), prefix + target, path, "--dry-run", root(), user).exits(0);
  }

  @Test
  void aPlanMasksTheUsualNamesAndValues() throws IOException {
    file(
        "orders/application.properties",
        """
        stripe.key=hunter1
        aes.key=hunter2
        redis.auth=hunter3
        app.salt=hunter4
        alerts.url=https://hooks.slack.com/services/T0/B0/hunter5
        db.pass\u200bword=hunter6
        cache.key=by-user
        mail.smtp.auth=true
        """);
    for (String form : List.of("--write-out=simple", "--write-out=markdown")) {
      plan(form).exits(0).says("stripe.key", "alerts.url", "by-user", "true").omits(SECRET);
    }
    plan("--reveal").exits(0).says("hunter1", "hunter5");
    apply().exits(0).says("by-user").omits(SECRET);
  }

  @Test
  void anEncryptedLayerIsMaskedForEveryReader() throws IOException {
    encrypt("application/");
    encrypt("orders,prod/");
    put("application/region", "hunter1");
    put("orders,prod/host", "hunter2");
    long revision = revision();
    put("orders,prod/host", "hunter3");
    String editor = user("editor", "orders", "editor", "*");

    file("orders/application.properties", "url=https://${region}/\nthreads=eight\n");
    file("orders/application-prod.properties", "host=hunter4\n");
    plan(editor, "--write-out=markdown").exits(0).says("url", "host", "eight").omits(SECRET);
    plan(editor, "--reveal").exits(0).says("https://hunter1/", "hunter4");
    run(new ConfigCommand(), "show", "orders", "--profile=prod", root(), editor)
        .exits(0)
        .says("region", "host")
        .omits(SECRET);
    run(
            new ConfigCommand(),
            "show",
            "orders",
            "--profile=prod",
            "-w",
            "json",
            "--reveal",
            root(),
            editor)
        .exits(0)
        .says("hunter1", "hunter3");
    importing("orders,prod", "a.properties", "host=hunter5", editor).says("host").omits(SECRET);
    run(new RollbackCommand(), prefix + "orders,prod/", "" + revision, "--dry-run", editor)
        .exits(0)
        .says("host")
        .omits(SECRET);
    run(
            new CopyCommand(),
            prefix + "orders,prod",
            prefix + "orders,dev",
            "--with-secrets",
            "--dry-run",
            root(),
            editor)
        .exits(0)
        .says("orders,dev/host", "the target is not encrypted, so 1 encrypted value")
        .omits(SECRET);
    run(
            new CopyCommand(),
            prefix + "orders,prod",
            prefix + "orders,dev",
            "--with-secrets",
            root(),
            editor)
        .exits(1)
        .says("holdfast encryption add");
    assertFalse(keys().containsKey("orders,dev/host"));
    run(
            new DraftCommand(),
            "create",
            "one",
            "--application=orders",
            "--profile=prod",
            root(),
            "--set=host=hunter6",
            editor)
        .exits(0)
        .says("host")
        .omits(SECRET);
    run(new DraftCommand(), "diff", "one", "-w", "json", editor).exits(0).omits(SECRET);
    run(new DraftCommand(), "diff", "one", "--reveal", editor).exits(0).says("hunter6");
  }

  @Test
  void anEncryptedKeyIsMaskedOutsideAnyLayer() throws IOException {
    encrypt("single");
    importing("", "a.properties", "single=hunter1\nother=plain", ROOT).says("plain").omits(SECRET);
  }

  @Test
  void aTeamNamesMoreSecrets() throws IOException {
    declare("orders/", "partner", "door.max-code").exits(0);
    declare("application/", "pin").exits(0);
    declare("orders/").exits(0).says("door.max-code\npartner\n");
    put("application/partner/shared", "hunter1");
    String viewer = user("viewer", "orders", "viewer", "prod");

    file(
        "orders/application-prod.properties",
        "partner.id=hunter2\nDoor.maxCode=hunter3\npin=hunter4\nlink=/${pin}\npartners=three\n");
    plan(viewer, "--profile=prod").exits(0).says("partner.id", "link", "three").omits(SECRET);
    put("bank/partner/id", "open");
    run(new ConfigCommand(), "show", "bank", root(), ROOT).says("open", "shared").omits(SECRET);

    // The lines between two changes are printed too.
    String document = prefix + "orders/a.properties";
    store.put(document, "a=1\npartner.code=hunter5\nz=1");
    long revision = revision();
    store.put(document, "a=2\npartner.code=hunter5\nz=2");
    run(new RollbackCommand(), document, "" + revision, "--dry-run", root(), ROOT)
        .exits(0)
        .says("a: 2 -> 1")
        .omits(SECRET);

    declare("orders/", "partner", "--remove").exits(0);
    plan(viewer, "--profile=prod").exits(0).says("hunter2").omits("hunter3");
    declare("orders/", "partner", "--remove").exits(1).says("partner is not declared");
    declare("orders/", "x", viewer).says("may not change the secrets");
    declare("orders,prod/", "x").says("all profiles");
    declare("orders/", "partner.*").says("below");
  }

  @Test
  void aSchemaMessageQuotesNoPartOfASecret() {
    String schema =
        "{'holdfastSchema':1,'application':'shop','provided':[],'properties':["
            + "{'name':'a','type':'string'},{'name':'b','type':'string'},"
            + "{'name':'c','type':'string'}]}";
    Administration.of(store).schemas().set(prefix + "shop/", Bytes.utf8(schema.replace('\'', '"')));
    encrypt("shop/a");
    declare("shop/", "b").exits(0);
    for (String name : List.of("a", "b", "c")) {
      String refusal =
          assertThrows(HoldfastException.class, () -> put("shop/" + name, "x${hunter}"))
              .getMessage();
      assertTrue(refusal.contains(name.equals("c") ? "${hunter}" : "to a property"), refusal);
    }
  }
}
