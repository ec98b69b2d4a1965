package io.holdfast.server.cli.gitops;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.server.cli.access.ExitCodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A Config Server repository gives Config Server's values, or is refused with a remedy. */
@Tag("unit")
@Tag("slow")
@Timeout(120)
class RepositoryLayoutsTest extends GitOpsFixture {
  private static final String SPRING = "--dialect=spring";
  private static final String PROD = "---\nspring.config.activate.on-profile: prod\n";

  @Test
  void aFolderForEachProfileNeedsItsSearchPath() throws IOException {
    file("orders.yml", "a: root\nb: root\nc: root\nd: root\n");
    file("application-prod.yml", "c: shared file\n");
    file("dev/orders-dev.yml", "a: dev\n");
    file("prod/application.yml", "a: shared folder\nb: shared folder\n");
    file("prod/orders.yml", "a: prod\nc: prod\n");
    refused().says("dev/orders-dev.yml", "prod/orders.yml", "--search-paths");

    Path saved = work.resolve("plan");
    plan("--search-paths={profile}", "--out=" + saved).exits(0);
    applySaved(saved).exits(0);
    assertEquals(
        Map.of("a", "prod", "b", "shared folder", "c", "shared file", "d", "root"),
        properties("orders", "prod"));
    assertEquals(
        Map.of("a", "dev", "b", "root", "c", "root", "d", "root"), properties("orders", "dev"));
    assertSettled("--search-paths={profile}");
    plan("--search-paths={profile}", "--prune", "--exclude=prod", "--exit-code").exits(0);
    pull("--search-paths={profile}", "--force").exits(ExitCodes.USAGE);
  }

  @Test
  void aFolderThatIsNamedLikeAProfileIsNoApplicationUnlessDeclared() throws IOException {
    file("prod/application.yml", "a: 1\n");
    refused().says("prod/", "--search-paths", "--known-applications");
    plan("--known-applications=prod").exits(0);
  }

  @Test
  void aProfileIsNotAppliedWithoutItsSectionInAFileThatIsStoredWhole() throws IOException {
    file("orders.yml", "a: 1\n---\nspring.config.activate.on-profile: '!test'\na: 2\n");
    file("orders-prod.yml", "b: 3\n");
    file("orders-test.yml", "b: 4\n");
    refused(SPRING, "--profile=prod").says("orders.yml", "--profile ''");

    apply(SPRING, "--profile=test").exits(0);
    assertEquals(Map.of("b", "4"), properties("orders", "test"));
    apply(SPRING, "--profile=prod", "--profile=").exits(0);
    assertEquals(Map.of("a", "2", "b", "3"), properties("orders", "prod"));
    file("orders-prod.yml", "b: 5\n");
    apply(SPRING, "--profile=prod", "--exclude=orders.yml", "--known-applications=orders").exits(0);
    assertEquals(Map.of("a", "2", "b", "5"), properties("orders", "prod"));
  }

  @Test
  void laterSearchPathsWin() throws IOException {
    file("orders.yml", "a: root\nb: root\nc: root\n");
    file("orders-prod.yml", "d: root\n");
    file("orders/application.yml", "a: folder\nb: folder\n");
    file("orders/prod/application.yml", "b: nested\ne: nested\n");
    file("teams/x/common/application.yml", "c: common\ne: common\n");
    file("teams/x/common/application-prod.yml", "d: common\n");
    refused().says("orders/prod/application.yml");

    apply("--search-paths={application},{application}/{profile},/**/comm*").exits(0);
    assertEquals(
        Map.of("a", "folder", "b", "nested", "c", "common", "d", "common", "e", "common"),
        properties("orders", "prod"));
  }

  @Test
  void twoFilesThatConfigServerRanksTheOtherWayAreRefused() throws IOException {
    file("orders.yml", "a: top\n");
    file("orders/application.yml", "a: folder\n");
    refused(SPRING).says("orders.yml and orders/application.yml", "--search-paths");
  }

  @Test
  void aFolderThatTwoSearchPathsMatchIsAnApplicationOrAProfile() throws IOException {
    String paths = "--search-paths={application},{profile}";
    file("orders/application.yml", "a: 1\n");
    file("prod/application.yml", "b: 2\n");
    refused(paths).says("orders/ can be", "--known-applications orders").omits("prod/");
    apply(paths, "--known-applications=orders").exits(0);
    assertEquals(Map.of("orders/a", "1", "application,prod/b", "2"), keys());
    refused("--search-paths={label}").says("Replace {label}");
  }

  @Test
  void aConfigurationFileThatNothingReadsIsRefused() throws IOException {
    file("orders/orders.yml", "a: 1\n");
    file("README.md", "");
    file("pom.xml", "<project/>");
    plan().exits(0);
    for (String path : List.of("orders/kafka.yml", "a/b/c/orders.properties", "orders.xml")) {
      file(path, "<!DOCTYPE properties>");
      refused().says(path, "--exclude");
      plan("--exclude=" + path).exits(0);
      Files.delete(folder.resolve(path));
    }
    // Config Server searches this folder only for an application of that name.
    file("application/application.yml", "b: 1\n");
    refused("--search-paths={application}").says("application/application.yml");
  }

  @Test
  void importedFilesAreServedWithSpringsPrecedence() throws IOException {
    file(
        "orders.yml",
        "spring.config.import: [parts/db.yml, 'optional:kafka.properties', 'optional:gone.yml']\n"
            + "a: own\nb: own\n"
            + PROD
            + "spring.config.import: parts/live.yml\nc: section\n");
    file("orders-prod.yml", "e: own\n");
    file("parts/db.yml", "spring.config.import: ../orders.yml,pool.yml\na: db\nb: db\nc: db\n");
    file("parts/db-prod.yml", "e: variant\n");
    file("parts/pool.yml", "d: pool\n");
    file("parts/live.yml", "f: live\n");
    file("kafka.properties", "b=kafka\n");
    apply().exits(0).omits("imports no files");

    assertEquals(
        Map.of("a", "db", "b", "kafka", "c", "db", "d", "pool"), ownProperties("orders", "dev"));
    assertEquals(
        Map.of("a", "db", "b", "kafka", "c", "section", "d", "pool", "e", "variant", "f", "live"),
        ownProperties("orders", "prod"));
    assertSettled("--prune");

    Path saved = work.resolve("plan");
    plan("--out=" + saved).exits(0);
    file("parts/pool.yml", "d: '{cipher}x'\n");
    applySaved(saved).exits(ExitCodes.USAGE).says("pool.yml, line 1", "--keep-ciphers");
  }

  @Test
  void anImportThatCannotBeFollowedIsRefused() throws IOException {
    Files.writeString(work.resolve("outside.yml"), "a: private\n");
    file("kafka.yml", "a: 1\n");
    for (String location :
        List.of("gone.yml", "../outside.yml", "classpath:kafka.yml", "${NAME}.yml", "parts/")) {
      file("orders.yml", "spring.config.import: " + location + "\n");
      refused().says("orders.yml, line 1").omits("private");
    }
    file("orders.yml", "spring.config.import: optional:configserver:http://localhost\n");
    plan().exits(0);
  }

  @Test
  void theOrderOfAMapIsAChangeAndSurvivesAPull() throws IOException {
    put("orders/rules[\\/**]", "user");
    put("orders/rules[\\/login]", "none");
    pull(SPRING).exits(0);
    plan(SPRING, "--exit-code").exits(0);

    file("orders/application.yaml", "a: 1\nrules: {'[/login]': none, '[/**]': user}\n");
    refused().says("--dialect");
    apply(SPRING).exits(0);
    String document = "orders/ordered-maps.properties";
    assertEquals(
        Map.of("orders/a", "1", document, "rules[/login]=none\nrules[/**]=user\n"), keys());
    assertSettled(SPRING);

    folder = work.resolve("pulled");
    pull(SPRING).exits(0);
    assertSettled("--prune");

    folder = work.resolve("repo");
    file("orders/application.yaml", "a: 1\nrules: {'[/**]': user, '[/login]': none}\n");
    apply(SPRING).exits(0);
    assertEquals("rules[/**]=user\nrules[/login]=none\n", keys().get(document));
    file("orders/application.yaml", "a: 1\n");
    apply(SPRING).exits(0);
    assertEquals(Map.of("orders/a", "1"), keys());
  }

  @Test
  void ciphersAreRefusedInEveryDialect() throws IOException {
    file("orders.yml", "b: '{cipher}hunter2'\n");
    refused().says("--keep-ciphers").omits("hunter2");
  }

  @Test
  void oneRunNamesAllAmbiguousFiles() throws IOException {
    for (String name : List.of("a-dev", "a-prod", "b-c-prod", "orders", "orders-api")) {
      file(name + ".yml", "a: 1\n");
    }
    refused().says("a-dev.yml", "a-prod.yml", "b-c-prod.yml", "orders-api.yml", "a,b-c,orders-api");
    refused("--known-applications=a,b-c").says("orders-api.yml");
    apply("--known-applications=a,b-c,orders").exits(0);
    // The store now shows that api is a profile.
    plan("--known-applications=a,b-c").exits(0);
  }

  @Test
  void aFileThatTheDialectsReadDifferentlyNeedsOne() throws IOException {
    file("orders.yml", "version: 1.10\n");
    refused().says("orders.yml, line 1", "--dialect");
    apply("--dialect=smallrye").exits(0);
    assertEquals("1.10", keys().get("orders/version"));
  }

  @Test
  void aSavedPlanWithANamedSharedLayerIsApplied() throws IOException {
    put("billing/a", "0");
    put("kafka/b", "0");
    admin("application use billing kafka --prefix=" + prefix).exits(0);
    file("billing.yml", "a: 1\n");
    file("kafka.yml", "b: 1\n");
    Path saved = work.resolve("plan");
    plan("--out=" + saved).exits(0);
    applySaved(saved).exits(0);
    assertEquals(Map.of("a", "1", "b", "1"), properties("billing"));
  }

  private Result refused(String... options) {
    long before = revision();
    Result result = apply(options).exits(ExitCodes.USAGE);
    assertEquals(before, revision());
    return result;
  }
}
