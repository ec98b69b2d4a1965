package io.holdfast.server.cli.gitops;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.cli.DiffCommand;
import io.holdfast.server.cli.content.CopyCommand;
import io.holdfast.server.cli.content.ExportCommand;
import io.holdfast.server.cli.content.ImportCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** No command copies, writes or prints a secret unless it is asked to. */
@Tag("unit")
@Tag("slow")
class SecretsStayTest extends GitOpsFixture {
  @BeforeEach
  void storeTwoProfiles() {
    prefix += "config/";
    put("pay/size", "1");
    put("pay,dev/size", "2");
    put("pay,dev/db.password", "hunter-dev");
    put("pay,dev/db/url", "pg://dev");
    put("pay,dev/pin", "hunter-pin");
    put("pay,prod/db.password", "hunter-prod");
    put("pay,prod/db.url", "pg://app:hunter-url@prod");
    put("pay,prod/token", "hunter-token");
    put("pay,prod/old", "1");
    admin("schema secrets " + prefix + "pay/ pin").exits(0);
  }

  @Test
  void aCopyNeitherWritesNorDeletesASecret() {
    copy("pay,dev", "pay,prod", "--replace")
        .exits(0)
        .says("pay,prod/db.password holds a secret", "--with-secrets")
        .omits("hunter");
    assertEquals(
        Map.of(
            "size", "2",
            "db.password", "hunter-prod",
            "db.url", "pg://app:hunter-url@prod",
            "token", "hunter-token"),
        properties("pay", "prod"));
  }

  @Test
  void aCopyTakesSecretsOnRequest() {
    copy("pay,dev", "pay,prod", "--with-secrets", "--draft=up").exits(2).says("--with-secrets");
    copy("pay,dev", "pay,prod", "--with-secrets", "--replace").exits(0).omits("hunter");
    assertEquals(properties("pay", "dev"), properties("pay", "prod"));
  }

  @Test
  void aCopyOfTheWholeStoreFollowsTheSameRule() {
    run(new CopyCommand(), "", "whole", ROOT).exits(0).omits("hunter");
    String copy = "whole/" + prefix + "pay,dev/";
    assertTrue(store.get(copy + "size").isPresent());
    assertTrue(store.get(copy + "pin").isEmpty());
    assertTrue(store.get(copy + "db.password").isEmpty());
  }

  @Test
  void aDiffStillReportsASecretThatDiffers() {
    put("a/password", "hunter-a");
    put("b/password", "hunter-b");
    run(new DiffCommand(), prefix + "a", prefix + "b", "--exit-code", ROOT)
        .exits(8)
        .omits("hunter");
  }

  @Test
  void aPullWritesSecretsOnlyOnRequest() throws IOException {
    pull().exits(0).says("pay,prod/token is a secret");
    assertEquals("old: 1\n", Files.readString(folder.resolve("pay/application-prod.yaml")));
    assertSettled("--prune");

    folder = Files.createDirectory(work.resolve("private"));
    pull("--with-secrets").exits(0);
    assertTrue(Files.readString(folder.resolve("pay/application-dev.yaml")).contains("hunter-pin"));
    pull().exits(0).says("pay: unchanged");
    assertFalse(Files.exists(folder.resolve(Unmanaged.FILE)));
  }

  @Test
  void aPullRefusesADocumentWithASecret() {
    put("till/application.yaml", "password: hunter\n");
    pull("--application=till").exits(1).says("--with-secrets");
    assertFalse(Files.exists(folder.resolve("till")));
  }

  @Test
  void anExportAsksWhatToDoWithSecrets() {
    put("pay,dev/mail.password", "${MAIL_PASSWORD}");
    for (String style : new String[] {"--style=flat", "--style=exact", "--style=application"}) {
      Result refused = export(style).exits(1).says("pin", "--reveal", "--no-secrets");
      assertEquals("", refused.out());
      export(style, "--no-secrets").exits(0).says("pg://dev", "MAIL_PASSWORD").omits("hunter");
      export(style, "--reveal").exits(0).says("hunter-dev", "hunter-pin");
    }
    run(new ExportCommand(), prefix + "pay", ROOT).exits(0).says("size: ");
  }

  @Test
  void importingAnExportWithoutSecretsDeletesNone() throws IOException {
    put("pay,dev/clients[0]/id", "a");
    put("pay,dev/clients[0]/secret", "hunter-client");
    Map<String, String> before = keys();
    for (String style : new String[] {"--style=flat", "--style=application"}) {
      file(
          "dev.yaml", export(style, "--no-secrets").exits(0).says("its list holds a secret").out());
      run(new ImportCommand(), prefix + "pay,dev", folder.resolve("dev.yaml").toString(), ROOT)
          .exits(0);
      assertEquals(before, keys());
    }
  }

  @Test
  void anExportOfAnEarlierRevisionFindsItsSecrets() {
    put("till/url", "pg://app:hunter@db");
    String revision = "--rev=" + revision();
    put("till/url", "pg://db");
    run(new ExportCommand(), prefix + "till", revision, ROOT).exits(1).omits("hunter");
  }

  @Test
  void aFileOfValuesIsCompleteOrRefused() {
    String show = "config show pay --profile=dev --format=env --prefix=" + prefix;
    assertEquals("", admin(show).exits(1).says("db.password", "--reveal", "--no-secrets").out());
    assertEquals("DB_URL='pg://dev'\nSIZE='2'\n", admin(show + " --no-secrets").exits(0).out());
    admin(show + " --reveal").exits(0).says("PIN='hunter-pin'");

    put("pay/path", ".");
    assertEquals("", admin(show + " --reveal").exits(1).says("PATH", "--env-prefix").out());
    admin(show + " --reveal --env-prefix=PAY_").exits(0).says("PAY_PATH='.'");
  }

  @Test
  void jsonMasksWhatTheTableMasks() {
    admin("encryption add " + prefix + "pay/").exits(0);
    put("pay/host", "hunter-host");
    admin("config show pay -w json --prefix=" + prefix).exits(0).says("host").omits("hunter");
  }

  @Test
  void aViewersPlanHasNoErrorAboutTheViewer() throws IOException {
    file("pay/application.yaml", "size: 5\n");
    file("pay/application-dev.yaml", "size: 2\n");
    String viewer = user("pipeline", "pay", "viewer", "*");
    plan(viewer, "-w", "markdown")
        .exits(0)
        .says("1 -> 5")
        .omits("Errors")
        .omits("Refusals")
        .omits("may not write")
        .omits("would fail");
    plan(viewer, "--fail-on-refusal").exits(1).says("you may not write");
  }

  private Result copy(String from, String to, String... options) {
    return run(new CopyCommand(), with(options, prefix + from, prefix + to, ROOT));
  }

  private Result export(String... options) {
    return run(new ExportCommand(), with(options, prefix + "pay,dev", ROOT));
  }

  private static String[] with(String[] options, String... more) {
    return Stream.concat(Stream.of(options), Stream.of(more)).toArray(String[]::new);
  }
}
