package io.holdfast.server.cli.gitops;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.holdfast.driver.Bytes;
import io.holdfast.driver.DeleteRequest;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.Lease;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.Tenant;
import io.holdfast.driver.admin.TenantQuotas;
import io.holdfast.driver.rollout.Plan;
import io.holdfast.server.cli.DiffCommand;
import io.holdfast.server.cli.access.ExitCodes;
import io.holdfast.server.cli.admin.DraftCommand;
import io.holdfast.server.cli.application.ConfigCommand;
import io.holdfast.server.cli.content.ExportCommand;
import io.holdfast.server.cli.content.ImportCommand;
import io.holdfast.server.configuration.check.SchemaStore;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs plan, apply and pull against one secured member; each test has a prefix of its own. */
@Tag("unit")
@Tag("slow")
@Timeout(120)
class GitOpsTest extends GitOpsFixture {
  private static final String SPRING =
      """
      size: 1
      ---
      spring.config.activate.on-profile: default
      id: random
      ---
      spring.config.activate.on-profile: "!test"
      port: 80
      ---
      spring.config.activate.on-profile: docker
      size: 2
      """;

  @Test
  void eachApplicationChangesInOneRevisionAndOnlyOnce() throws IOException {
    file("application.yml", "region: eu\n");
    file("orders/application.yaml", "mail: {port: 25}\n\"%dev\": {mail: {port: 26}}\n");
    file("orders/application-prod.properties", lines(100));
    file("till/application.properties", "a=1\n");
    long before = revision();

    plan("--exit-code").exits(ExitCodes.DRIFT).says("+ mail.port: 26", "as the profile prod");
    assertEquals(before, revision());
    apply().exits(0).says("orders: changed 102 keys at revision " + (before + 2));

    assertEquals(before + 3, revision());
    assertEquals("26", properties("orders", "dev").get("mail.port"));
    assertEquals("eu", properties("orders", "prod").get("region"));
    assertSettled("--prune");
  }

  @Test
  void aPropertyKeepsTheKeyThatItIsStoredUnder() throws IOException {
    put("orders/mail.port", "25\n");
    put("orders/%prod.mail.port", "26");
    file("orders/application.yaml", "mail: {port: 25}\n");
    file("orders/application-prod.yaml", "mail: {port: 26}\n");
    assertSettled("--prune");

    file("orders/application.yaml", "mail: {port: 587}\n");
    file("orders/application-prod.yaml", "mail: {port: 588}\n");
    apply().exits(0);

    assertEquals(Map.of("orders/mail.port", "587", "orders/%prod.mail.port", "588"), keys());
  }

  @Test
  void filesOfOneLayerMergeAsTheirFrameworkDoes() throws IOException {
    String yaml = "a: {b: yaml}\nhosts: [x, y, z]\n\"%prod\": {c: section, d: section}\n";
    file("quarkus/application.yaml", yaml);
    file("quarkus/application.properties", "a.b=properties\nhosts=p\n");
    file("quarkus/application-prod.properties", "c=file\n");
    file("spring.yml", "a: {b: yaml}\nhosts: [x, y, z]\nlog: {org.acme: INFO}\n");
    file("spring.properties", "a.b=properties\nhosts[0]=p\n");

    apply().exits(0).says("spring.properties wins over spring.yml");

    assertEquals(
        Map.of(
            "quarkus/a/b", "yaml",
            "quarkus/hosts[0]", "x",
            "quarkus/hosts[1]", "y",
            "quarkus/hosts[2]", "z",
            "quarkus,prod/c", "file",
            "quarkus,prod/d", "section",
            "spring/a.b", "properties",
            "spring/hosts[0]", "p",
            "spring/log/org/acme", "INFO"),
        keys());
  }

  @Test
  void flatNamesAreDecidedByTheirSiblingsOrRefused() throws IOException {
    file("order-service-prod.yml", "a: 2\n");
    plan().exits(ExitCodes.USAGE).says("the profile prod of order-service", "--known-applications");

    file("order-service.yml", "a: 1\n");
    file("auth-service.yml", "a: 3\n");
    plan().exits(0).says("order-service-prod.yml as the profile prod", "auth-service: read");

    file("order.yml", "a: 4\n");
    plan().exits(ExitCodes.USAGE).says("ambiguous");
    apply("--known-applications=order-service").exits(0);
    assertEquals(
        Map.of(
            "order-service,prod/a",
            "2",
            "order-service/a",
            "1",
            "auth-service/a",
            "3",
            "order/a",
            "4"),
        keys());
  }

  @Test
  void encodingsLinksAndOtherFiles() throws IOException {
    file("..2026/orders.YML", "");
    Files.write(folder.resolve("..2026/orders.YML"), "name: Müller\r\n".getBytes(UTF_16));
    Files.createSymbolicLink(folder.resolve("..data"), Path.of("..2026"));
    Files.createSymbolicLink(folder.resolve("orders.YML"), Path.of("..data/orders.YML"));
    file("till/application.properties", "\ufeffa=1\r\n");
    file("till/notes.yaml", "[");
    file(".github/application.yml", "[");
    file("docker-compose.yml", "[");

    apply("--exclude=docker-*").exits(ExitCodes.USAGE).says("till/notes.yaml").omits(".github");
    Files.move(folder.resolve("till/notes.yaml"), folder.resolve("till/notes.txt"));
    Files.createSymbolicLink(folder.resolve("till/loop"), Path.of("."));
    apply("--exclude=docker-*").exits(0).says("till/notes.txt");
    assertEquals(Map.of("orders/name", "Müller", "till/a", "1"), keys());

    Path outside = Files.writeString(work.resolve("outside"), "b=private\n");
    Files.createSymbolicLink(folder.resolve("other.properties"), outside);
    plan("--exclude=docker-*").exits(ExitCodes.USAGE).says("--external-links").omits("private");
    plan("--exclude=docker-*", "--external-links").exits(0).says("private");
  }

  @Test
  void profileExpressionsAreStoredAsADocument() throws IOException {
    put("vets/size", "9");
    put("vets,docker/size", "9");
    file("vets.yml", SPRING);

    apply().exits(0).says("stored whole").omits("on-profile");

    assertEquals(Map.of("size", "1", "id", "random", "port", "80"), ownProperties("vets"));
    assertEquals(Map.of("size", "1"), ownProperties("vets", "test"));
    assertEquals(Map.of("size", "2", "port", "80"), ownProperties("vets", "docker"));
    file("vets.yml", SPRING.replace("\n", "\r\n"));
    assertSettled("--prune");

    file("vets.yaml", "port: 81\n");
    plan().exits(ExitCodes.USAGE).says("cannot be merged with vets.yaml");
  }

  @Test
  void nothingIsWrittenIfALaterApplicationWouldFail() throws IOException {
    file("a.yml", "size: 1\n");
    file("z.yml", "size: 1\nlist: [\n");
    apply().exits(ExitCodes.USAGE).says("z.yml, line ");

    file("z.yml", "size: ten\n");
    Administration.of(store).schemas().set(prefix + "z/size", Bytes.utf8("{\"type\":\"integer\"}"));
    plan("--exit-code").exits(ExitCodes.FAILED);
    apply().exits(ExitCodes.FAILED).says("Schema violations: 1.");

    file("z.yml", "size: 10\n");
    String ann = user("ann", "a", "editor", "*");
    grant("ann", "z", "viewer", "*");
    plan(ann).exits(0);
    apply(ann).exits(ExitCodes.REFUSED).says(prefix + "z/size: you may not write");
    apply(ann, "--draft=d").exits(ExitCodes.REFUSED);
    assertEquals(List.of(), Administration.of(store).rollouts().list(prefix + "a/"));

    requireApproval("z/");
    plan().exits(0).says("only through an approved draft");
    apply().exits(ExitCodes.REFUSED).says("--draft");
    assertEquals(Map.of(), keys());

    apply("--emergency").exits(0);
    assertEquals(Map.of("a/size", "1", "z/size", "10"), keys());
  }

  @Test
  void aRuleForOneProfileAllowsBaseValuesThatItOverrides() throws IOException {
    file("orders.yml", "size: 1\n");
    file("orders-prod.yml", "size: 2\n");
    apply().exits(0);
    requireApproval("orders,prod/");

    file("orders.yml", "size: 3\n");
    apply().exits(0);
    file("orders-dev.yml", "size: 4\n");
    file("orders-prod.yml", "size: 5\n");
    Result refused = apply().exits(ExitCodes.REFUSED);
    assertFalse(refused.err().contains("orders,dev/"), refused.err());
  }

  @Test
  void pruneRemovesWhatTheFilesLackAndNothingElse() throws IOException {
    file("orders.yml", "size: 1\n");
    put("orders/old", "1");
    put("orders,prod/size", "2");
    put("other/a", "1");
    put("orders-api/a", "1");
    try (Lease lease = store.lease(Duration.ofMinutes(10), (reason, deadline) -> {})) {
      store.put(
          PutRequest.of(Bytes.utf8(prefix + "orders/lock"), Bytes.EMPTY).withLease(lease.id()));

      String hidden =
          prefix + "orders,prod/size hides the files' value of size in the profile prod";
      apply().exits(1).says(hidden, "--prune");
      assertEquals(5, keys().size());
      put("orders/size", "1");
      apply().exits(0).says("warning: " + hidden);
      file("orders.yml", "size: 1\nlock: mine\n");
      apply().exits(1).says("orders/lock belongs to a client's lease");
      file("orders.yml", "size: 1\n");

      apply("--prune").exits(0).says("not in the folder: orders-api, other").omits("hides");
      assertEquals(
          Map.of("orders/size", "1", "orders/lock", "", "other/a", "1", "orders-api/a", "1"),
          keys());

      apply("--application=ordrs").exits(ExitCodes.USAGE).says("Did you mean orders?");
      apply("--prune", "--application=other").exits(0);
      assertEquals(Map.of("orders/size", "1", "orders/lock", "", "orders-api/a", "1"), keys());
    }
  }

  @Test
  void aPlanNamesTheHiddenKeysThatItDeletes() throws IOException {
    file("orders.yml", "size: 1\n");
    put("orders/mail.port", "25");
    put("orders/mail/port", "587");

    plan("--prune")
        .says("- mail.port: 587", "also deletes " + prefix + "orders/mail.port")
        .omits("also deletes " + prefix + "orders/mail/port");
  }

  @Test
  void aRoleForOneProfileAppliesItsLayer() throws IOException {
    file("orders/application.yaml", "a: 1\n\"%prod\": {b: 2}\n\"%dev\": {b: 3}\n");
    put("orders,prod/old", "1");
    String eve = user("eve", "orders", "editor", "prod");

    apply(eve, "--prune").exits(ExitCodes.REFUSED).says("--profile prod");
    apply(eve).exits(ExitCodes.REFUSED).says("--profile prod").omits("grant");
    apply(eve, "--prune", "--profile=prod").exits(0);

    assertEquals(Map.of("orders,prod/b", "2"), keys());
  }

  @Test
  void aPropertyThatLeavesTheSharedLayerIsNeverMissing() throws IOException {
    put("application/size", "1");
    file("application.yml", "region: eu\n");
    file("orders.yml", "size: 1\n");
    long before = revision();

    apply("--prune").exits(0);

    assertEquals(before + 1, revision());
    assertEquals(Map.of("application/region", "eu", "orders/size", "1"), keys());
  }

  @Test
  void anIdenticalDraftKeepsItsApproval() throws IOException {
    requireApproval("orders/");
    file("orders.yml", "password: one\n");
    file("till.yml", "size: 1\n");
    String bob = user("bob", "orders", "approver", "*");

    apply("--draft=git", "-m", "why").exits(0).says("created the draft git@till", "needs approval");
    run(new DraftCommand(), "approve", "git@" + draft().id(), bob).exits(0);
    apply("--draft=git").exits(0).says("kept the draft git@orders", "approved by bob");
    assertTrue(draft().message().startsWith("why [apply "), draft().message());

    file("orders.yml", "password: two\n");
    apply("--draft=git").exits(0).says("replaced the draft git@orders");
    assertEquals(Optional.empty(), draft().approver());
    assertEquals(Map.of(), keys());

    run(new DraftCommand(), "approve", "git@" + draft().id(), bob).exits(0);
    Administration.of(store).rollouts().start("git@" + draft().id(), Plan.AT_ONCE);
    assertSettled("--application=orders");
  }

  @Test
  void aSavedPlanIsRefusedOnceItIsStale() throws IOException {
    file("orders.yml", "size: 1\nword: hunter2\n");
    put("orders,dev/other", "1");
    Path saved = work.resolve("plan");
    List<Runnable> interferences =
        List.of(
            () -> put("orders,prod/added", "1"),
            () -> put("orders,dev/other", "1"),
            () -> store.delete(DeleteRequest.of(KeyRange.single(prefix + "orders,prod/added"))),
            () -> put("application/region", "eu"));
    for (Runnable interference : interferences) {
      plan("--out=" + saved).exits(0);
      interference.run();
      applySaved(saved).exits(ExitCodes.FAILED).says("stale: keys of");
    }
    plan("--out=" + saved, "--prune").exits(0);
    String text = Files.readString(saved);
    assertFalse(text.contains("hunter2"));

    file("orders.yml", "size: 1\nword: hunter3\n");
    applySaved(saved).exits(ExitCodes.FAILED).says("stale: the files").omits("hunter3");
    file("orders.yml", "size: 1\nword: hunter2\n");
    Path foreign =
        Files.writeString(
            work.resolve("foreign"), text.replace("\"cluster\":\"", "\"cluster\":\"1"));
    applySaved(foreign).exits(ExitCodes.FAILED).says("made for the cluster");
    applySaved(folder.resolve("orders.yml")).exits(ExitCodes.USAGE);
    run(new ApplyCommand(), saved.toString(), "--profile=dev", ROOT).exits(ExitCodes.USAGE);

    applySaved(saved).exits(0);
    assertEquals(
        Map.of("application/region", "eu", "orders/size", "1", "orders/word", "hunter2"), keys());
    applySaved(saved).exits(ExitCodes.FAILED);
  }

  @Test
  void aChangeBetweenPlanningAndWritingIsNotOverwritten() throws IOException {
    file("a.yml", "size: 1\n");
    file("z.yml", "size: 1\n");
    ByteArrayOutputStream rival =
        new ByteArrayOutputStream() {
          @Override
          public synchronized void write(byte[] bytes, int offset, int length) {
            if (new String(bytes, offset, length, UTF_8).startsWith("a: changed")) {
              put("z/size", "9");
            }
          }
        };

    run(rival, new ApplyCommand(), folder.toString(), "--prefix=" + prefix, ROOT)
        .exits(ExitCodes.FAILED)
        .says("conflict", "1 of 2 applications");

    assertEquals(Map.of("a/size", "1", "z/size", "9"), keys());
  }

  @Test
  void valuesOfAnEncryptedLayerAreNotExposed() throws IOException {
    Administration.of(store).encryption().encrypt(Bytes.utf8(prefix + "orders/"));
    file("orders/application.properties", "%prod.pin=1\n");
    apply().exits(0);
    assertEquals(Map.of("orders/%prod.pin", "1"), keys());
    assertSettled("--prune");

    file("orders/application-dev.properties", "pin=2\n");
    apply().exits(ExitCodes.FAILED).says("holdfast encryption add " + prefix + "orders,dev/");
  }

  @Test
  void jsonAndMarkdownMaskSecretsAndStayWellFormed() throws IOException {
    file("orders.properties", "a=```\\n@team <b>\ndb.password=hunter2\n" + lines(1_500));

    String markdown = plan("-w", "markdown").exits(0).omits("hunter2").out();
    assertTrue(
        markdown.getBytes(UTF_8).length < 65_536 && markdown.contains("more lines are left out"));
    assertTrue(markdown.contains("\n````diff\n") && !markdown.contains("\n@team"), markdown);

    JsonObject json =
        JsonParser.parseString(plan("-w", "json").omits("hunter2").out()).getAsJsonObject();
    assertEquals(1, json.get("changed").getAsInt());
    JsonObject orders = json.getAsJsonArray("applications").get(0).getAsJsonObject();
    assertEquals(1_502, orders.getAsJsonArray("keys").size());
    file("orders.properties", "db.password=hunter2\n");
    plan().omits("hunter2");
    plan("--reveal").says("hunter2");
  }

  @Test
  void pulledFilesGiveTheSamePropertiesInEveryProfile() throws IOException {
    put("application/region", "eu");
    put("orders/mail.port", "25");
    put("orders/mail/port", "587");
    put("orders/%dev,test.mail.port", "26");
    put("orders/hosts[0]", "a");
    put("orders/hosts[1]", "b,c");
    put("orders/flag", "yes");
    put("orders/log.json", "true");
    put("orders/base.yaml", "pool: {size: 1}\n\"%prod\": {pool: {size: 2}}\n");
    put("orders,prod/hosts", "z");
    put("orders,prod/db/password", "hunter2");
    put("flat/\"a.b\"", "1");
    put("rest/client/mp-rest/url", "http://a");
    put("vets/vets.yml", SPRING);
    put("vets/size", "5");
    store.put(PutRequest.of(Bytes.utf8(prefix + "orders/logo"), Bytes.of(new byte[] {-1, 0})));

    pull("--with-secrets")
        .exits(0)
        .says("logo gives no property", "application-prod.yaml contains secrets");
    assertSettled("--prune");
    pull().exits(0).omits("wrote");

    String original = prefix;
    for (String application : List.of("orders", "flat", "rest", "vets")) {
      for (String[] profiles : new String[][] {{}, {"dev"}, {"test"}, {"prod"}, {"docker"}}) {
        prefix = original;
        Map<String, String> expected = properties(application, profiles);
        prefix = "copy-" + original;
        if (keys().isEmpty()) {
          apply().exits(0);
        }
        assertEquals(expected, properties(application, profiles));
      }
    }
  }

  @Test
  void pullNamesWhatItReplacesOrCannotWrite() throws IOException {
    put("orders/size", "1");
    put("orders/token", "hunter2");
    put("../a", "1");
    put("two/a.yaml", SPRING);
    put("two/b.yaml", SPRING);
    file("orders.yml", "size: 2\n");
    file("orders-gone.yml", "size: 3\n");

    pull().exits(ExitCodes.FAILED).says("--force", "two is not written", ".. is not written");
    assertEquals("size: 2\n", Files.readString(folder.resolve("orders.yml")));

    pull("--application=orders", "--force", "--no-secrets")
        .exits(0)
        .says("deleted orders-gone.yml");
    assertEquals("size: 1\n", Files.readString(folder.resolve("orders/application.yaml")));
    assertFalse(Files.exists(work.resolve("application.yaml")));
  }

  @Test
  void pullLeavesOutWhatASecretRefersTo() throws IOException {
    put("orders/size", "1");
    put("orders/pw0", "hunter2");
    put("orders,prod/db/password", "${pw0}");

    put("application/pw1", "hunter2");
    put("orders,prod/mail/password", "${pw1}");
    pull("--no-secrets").exits(0).says("orders/pw0 is a secret", "application/pw1 is a secret");
    assertEquals("size: 1\n", Files.readString(folder.resolve("orders/application.yaml")));
  }

  @Test
  void pullKeepsPlaceholdersAndTheAddressOfATokenEndpoint() throws IOException {
    put("orders/password", "${PASSWORD}");
    put("orders/secret", "${SECRET:hunter2}");
    put("orders/accessTokenUri", "https://sso/token");
    put("vets/vets.yml", SPRING + "password: ${PASSWORD}\n");
    pull("--no-secrets", "-o", "properties").exits(0);
    String text = Files.readString(folder.resolve("orders/application.properties"));
    assertTrue(text.contains("${PASSWORD}") && text.contains("accessTokenUri"), text);
    assertFalse(text.contains("hunter2"), text);
  }

  @Test
  void aSharedValueIsASecretIfAnyApplicationDeclaresIt() throws IOException {
    put("application/pin", "hunter2");
    put("application/region", "eu");
    put("till/size", "1");
    file("application.yml", "pin: hunter3\nregion: us\n");
    plan().says("hunter2 -> hunter3");
    String schema = "'name':'pin','type':'string','secret':true";
    Administration.of(store)
        .schemas()
        .set(prefix + "shop/", Bytes.utf8(SchemaStore.shop("", schema)));
    plan(user("tim", "till", "viewer", "*")).says("pin: *** -> ***", "eu -> us").omits("hunter");
    pull("--no-secrets", "--force", "--application=application", "--user=tim:pw").exits(0);
    assertEquals("region: eu\n", Files.readString(folder.resolve("application/application.yaml")));
  }

  @Test
  void aDiffOfPlainKeysMasksReferencedValues() throws IOException {
    put("orders/pw0", "hunter2");
    put("orders/size", "1");
    put("orders/password", "${pw0}");
    file("new.properties", "pw0=hunter3\nsize=2\npassword=${pw0}\n");
    String[] arguments = {prefix + "orders", "--file=" + folder.resolve("new.properties"), ROOT};
    run(new DiffCommand(), arguments).exits(0).says("- 1\n+ 2").omits("hunter");
  }

  @Test
  void nothingIsWrittenIfALaterApplicationExceedsTheQuota() throws IOException {
    String editor = user("quinn", "a", "editor", "*");
    grant("quinn", "z", "editor", "*");
    Administration.of(store).roles().add("owners");
    Administration.of(store)
        .tenants()
        .set(
            new Tenant(
                "team",
                Bytes.utf8(prefix),
                "owners",
                new TenantQuotas(3, 0, 0, 0, 0),
                Duration.ZERO));
    put("a/old", "1");
    file("a.properties", lines(1));
    file("z.properties", lines(2));
    apply(editor).exits(ExitCodes.FAILED).says("quota");
    assertEquals(Map.of("a/old", "1"), keys());
    apply(editor, "--prune").exits(0);
  }

  @Test
  void aSharedProfileWinsAsInSpringCloudConfig() throws IOException {
    file("application-prod.yml", "size: 2\nhosts: [a]\nsame: 1\n");
    file("orders.yml", "size: 1\nhosts: [a, b]\nsame: 1\n");
    file("orders-prod.yml", "same: 3\n");
    file("till/application.yml", "size: 1\n");
    file("vets/vets.yml", "size: 1\n");
    apply().exits(0).says("size of application-prod.yml is copied to " + prefix + "orders,prod/");
    assertEquals(Map.of("size", "2", "hosts[0]", "a", "same", "3"), properties("orders", "prod"));
    assertEquals("1", properties("till", "prod").get("size"));
    assertEquals("2", properties("vets", "prod").get("size"));
    assertSettled("--prune");
    pull().exits(0).omits("wrote");

    Administration.of(store).encryption().encrypt(Bytes.utf8(prefix + "application,"));
    apply().exits(ExitCodes.FAILED).says("encryption add " + prefix + "orders,prod/");
  }

  @Test
  void ciphersNeedAnOption() throws IOException {
    file("orders.yml", "a: 1\nb: '{cipher}hunter2'\n");
    apply("--dialect=spring")
        .exits(ExitCodes.USAGE)
        .says("orders.yml, line 2", "--keep-ciphers")
        .omits("hunter2");
    Path saved = work.resolve("plan");
    plan("--keep-ciphers", "--dialect=spring", "--out=" + saved).exits(0);
    applySaved(saved).exits(0);
    assertEquals("{cipher}hunter2", keys().get("orders/b"));
  }

  @Test
  void theOptionOrTheSchemaGivesTheDialect() throws IOException {
    file("shop/application.yml", "log: {a.b: 010}\n");
    plan().says("Spring Boot reads this differently", "log.\"a.b\": 010");
    put("shop,default/x", "1");
    run(new ConfigCommand(), "show", "shop", "--prefix=" + prefix, "--dialect=spring", ROOT)
        .exits(0)
        .says("shop,default/");
    String schema = "{\"holdfastSchema\":2,\"dialect\":\"spring\",\"application\":\"shop\"}";
    Administration.of(store).schemas().set(prefix + "shop/", Bytes.utf8(schema));
    plan("--dialect=smallrye").says(": 010").omits("differently");

    run(new ImportCommand(), prefix + "shop", folder + "/shop/application.yml", ROOT).exits(0);
    assertEquals("8", keys().get("shop/log/a/b"));
    plan().exits(0).says("Nothing to change");
    run(new ExportCommand(), prefix + "shop", "--style=application", ROOT)
        .says("on-profile: default\nx: 1");
    pull("--force").exits(0).says("application-default.yaml");
    assertSettled("--prune");
  }

  @Test
  void pruneIsSuggestedOnlyIfItWouldDeleteAKey() throws IOException {
    put("orders/%prod.name", "P");
    put("orders/%staging.name", "S");
    put("orders,staging/name", "S2");
    pull().exits(0);
    assertSettled("--prune");
    plan().exits(0).omits("--prune");

    put("orders/old", "1");
    plan().exits(0).says("see --prune");
    plan("--prune").exits(0).says("- old: 1");
  }

  @Test
  void theFolderKeysOfTheConsoleAreNoDrift() throws IOException {
    put("orders/", "");
    put("orders,prod/", "");
    pull().exits(0).says("wrote orders/application-prod.yaml").omits("no property");
    assertSettled("--prune");
    file("orders/application.yaml", "size: 1\n");
    apply().exits(0).omits("--prune");
    plan("--prune").omits("no property");
    String own = "--file=" + folder.resolve("orders/application.yaml");
    run(new DiffCommand(), prefix + "orders", own, "--exit-code", ROOT).exits(0);
    for (String format : List.of("yaml", "json", "properties")) {
      Path file = work.resolve("export." + format);
      Files.writeString(
          file, run(new ExportCommand(), prefix + "orders", "-o", format, ROOT).exits(0).out());
      run(new DiffCommand(), prefix + "orders", "--file=" + file, "--exit-code", ROOT).exits(0);
    }
    run(new ExportCommand(), prefix + "orders", "--style=application", ROOT).exits(0).says("size");
    folder = Files.createDirectory(work.resolve("empty"));
    apply("--prune", "--application=orders").exits(0);
    assertEquals(Map.of(), keys());
  }

  @Test
  void pullFindsTheApplicationsThatAUserMayRead() {
    put("orders/size", "1");
    put("till/size", "1");
    pull(user("pat", "orders", "editor", "*")).exits(0).says("wrote orders/").omits("till");
  }

  @Test
  void diffReportsDrift() throws IOException {
    file("a.yml", "size: 1\n");
    String[] arguments = {prefix + "a", "--file=" + folder.resolve("a.yml"), "--exit-code", ROOT};

    run(new DiffCommand(), arguments).exits(ExitCodes.DRIFT);
    apply().exits(0);
    run(new DiffCommand(), arguments).exits(0);
  }
}
