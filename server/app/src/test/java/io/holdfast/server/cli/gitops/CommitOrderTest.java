package io.holdfast.server.cli.gitops;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.History;
import io.holdfast.driver.rollout.Plan;
import io.holdfast.server.cli.access.ExitCodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The pipeline of an older commit does not undo that of a newer one. */
@Tag("unit")
@Tag("slow")
@Timeout(120)
class CommitOrderTest extends GitOpsFixture {
  private static final String OLDER = "is older than";

  private int day;

  /** The tags v1 to v3 set the size to their number. */
  @BeforeEach
  void createRepository() throws Exception {
    prefix += "config/";
    try {
      git("init");
    } catch (IOException missing) {
      assumeTrue(System.getenv("CI") != null, "git is not installed");
      throw missing;
    }
    for (day = 1; day <= 3; day++) {
      file("orders/application-dev.yaml", "size: " + day + "\n");
      file("orders/application-prod.yaml", "size: " + day + "\n");
      git("add", ".");
      git("commit", "--no-gpg-sign", "-m", "Resize");
      git("tag", "--no-sign", "v" + day);
    }
  }

  @Test
  void applyReadsTheCommitByItself() throws Exception {
    apply("-m", "Why").exits(0);
    git("checkout", "v2");
    apply().exits(ExitCodes.FAILED).says(OLDER);
    assertEquals("3", keys().get("orders,prod/size"));
  }

  @Test
  void applyRemovesWhatItWroteAndNothingElse() throws Exception {
    file("orders/application.properties", "auth.disabled=true\npin=changeme\n");
    file("till.yml", "size: 1\n");
    apply().exits(0);
    Path repository = folder;
    folder = Files.createDirectory(work.resolve("other"));
    file("orders/application.properties", "other=1\n");
    file("vets.yml", "size: 1\n");
    apply().exits(0);
    folder = repository;
    Map<String, String> all = keys();

    apply("--exclude=till.yml", "--exclude=orders/application-dev.yaml").exits(0);
    assertEquals(all, keys());

    put("orders/pin", "hunter2");
    all.put("orders/pin", "hunter2");
    file("orders/application.properties", "");
    Files.delete(folder.resolve("orders/application-dev.yaml"));
    Files.delete(folder.resolve("till.yml"));
    file("till", "../services/till");
    plan().exits(0).says("not in the folder: till");
    Files.delete(folder.resolve("till"));
    plan("--exit-code").exits(ExitCodes.DRIFT).says("- auth.disabled");
    apply().exits(0);
    all.keySet().removeAll(List.of("orders/auth.disabled", "orders,dev/size", "till/size"));
    assertEquals(all, keys());

    plan("--exit-code").exits(ExitCodes.DRIFT).says("orders/pin", "--prune").omits("hunter2");
    file(".holdfast-unmanaged", "pin\nother\n");
    plan("--exit-code").exits(0);
  }

  @Test
  void anotherCloneRemovesWhatApplyWroteButAnotherBranchDoesNot() throws Exception {
    git("remote", "add", "origin", "https://ci:hunter2@example.org/acme/config.git");
    apply().exits(0);
    git("clone", folder.toString(), "../clone");
    folder = work.resolve("clone");
    git("remote", "set-url", "origin", "git@example.org:acme/config");
    for (String start : List.of("v2", "v3")) {
      git("checkout", start);
      git("rm", "orders/application-dev.yaml");
      git("commit", "--no-gpg-sign", "-m", "Delete");
      apply("--profile=dev").exits(0);
      assertEquals(start.equals("v2"), keys().containsKey("orders,dev/size"));
    }
  }

  @Test
  void applyRemovesWhatItsDraftWroteAlsoWithoutGit() throws Exception {
    folder = Files.createDirectory(work.resolve("plain"));
    file("orders.yml", "a: 1\nb: 1\n");
    apply("--draft=d").exits(0);
    Administration.of(store).rollouts().start("d@" + draft().id(), Plan.AT_ONCE);
    file("orders.yml", "a: 1\n");
    apply().exits(0);
    assertEquals(Map.of("orders/a", "1"), keys());
  }

  @Test
  void aConflictWithoutMarkersIsRefused() throws Exception {
    git("checkout", "v1");
    git("rm", "orders/application-prod.yaml", "orders/application-dev.yaml");
    git("commit", "--no-gpg-sign", "-m", "Delete");
    git("read-tree", "-m", "v1", "HEAD", "v3");
    apply("--prune", "--application=orders").exits(2).says("unresolved merge conflict");
  }

  @Test
  void aPlanWithoutAMessageFindsTheCommitThatApplyFinds() throws Exception {
    apply("-m", git("log", "-1", "--format=%h %cI %s")).exits(0);
    List.of("a", "b", "c").forEach(name -> put("orders,dev/" + name, "1"));
    git("checkout", "v1");
    plan("--fail-on-refusal").exits(1).says("is older than");
  }

  @Test
  void whatIsNotCheckedOutOrStillEncryptedIsNotPruned() throws Exception {
    put("till/size", "1");
    apply().exits(0);
    Map<String, String> all = keys();
    git("update-index", "--skip-worktree", "orders/application-prod.yaml");
    Files.delete(folder.resolve("orders/application-prod.yaml"));
    Path dev = folder.resolve("orders/application-dev.yaml");
    Files.move(dev, dev.resolveSibling("application-dev.yaml.gpg"));
    git("update-index", "--add", "--cacheinfo", "160000," + git("rev-parse", "HEAD") + ",till");
    Files.createDirectory(folder.resolve("till"));

    apply("--prune", "--application=orders", "--application=till").exits(0).says("not pruned");
    assertEquals(all, keys());
    folder = folder.resolve("till");
    apply("--prune", "--application=till").exits(2).says("submodule");
  }

  @Test
  void whatACrashOrAMergeLeavesIsRefused() throws IOException {
    file("orders/application.properties", "\0".repeat(40));
    apply().exits(2).says("zero bytes");
    file("orders/application-prod_BACKUP_1234.yaml", "size: 1\n");
    apply().exits(2).says("mergetool");
  }

  @Test
  void anOlderCommitIsRefusedUnlessItIsARollback() throws Exception {
    String message = git("log", "-1", "--format=%h %s");
    apply("-m", message).exits(0);
    History.Scope scope = new History.Scope(prefix, "orders", Optional.empty());
    assertLinesMatch(
        List.of(message + " \\[apply \\w{8}]"),
        Administration.of(store)
            .history()
            .list(scope, 0, 1, false)
            .entries()
            .get(0)
            .message()
            .stream()
            .toList());
    git("checkout", "v1");
    long before = revision();

    pipeline().exits(ExitCodes.FAILED).says(OLDER, message.substring(0, 7), "--allow-older-commit");
    Path saved = work.resolve("plan");
    plan("--out=" + saved).exits(0).says("refused: ", OLDER);
    plan("--fail-on-refusal").exits(ExitCodes.FAILED);
    applySaved(saved).exits(ExitCodes.FAILED).says(OLDER);
    pipeline("--draft=d").exits(ExitCodes.FAILED).says(OLDER);
    assertEquals(before, revision());
    List.of("7", "8", "9").forEach(value -> put("orders,prod/size", value));
    pipeline("--profile=prod").exits(ExitCodes.FAILED).says(OLDER);

    pipeline("--allow-older-commit").exits(0);
    git("checkout", "v2");
    pipeline().exits(0).omits("warning");
    assertEquals(Map.of("orders,dev/size", "2", "orders,prod/size", "2"), keys());
  }

  @Test
  void eachProfileHasItsOwnOrderAndAnEditorSeesIt() throws Exception {
    String eve = user("eve", "orders", "editor", "prod");
    pipeline("--profile=dev").exits(0);
    git("checkout", "v2");
    pipeline(eve, "--profile=prod").exits(0);
    pipeline().exits(ExitCodes.FAILED).says(OLDER);
    git("checkout", "v1");
    pipeline(eve, "--profile=prod").exits(ExitCodes.FAILED).says(OLDER);
  }

  @Test
  void aLayerBeyondTheListedKeysOfALargeChangeCounts() throws Exception {
    file("orders/application-a.properties", lines(30));
    pipeline().exits(0);
    git("checkout", "v2");
    pipeline().exits(ExitCodes.FAILED).says(OLDER);
  }

  @Test
  void theDraftOfANewerCommitStays() throws Exception {
    git("checkout", "v1");
    pipeline().exits(0);
    git("checkout", "v3");
    pipeline("--draft=d").exits(0);
    for (String tag : List.of("v1", "v2")) {
      git("checkout", tag);
      pipeline("--draft=d").exits(ExitCodes.FAILED).says(OLDER, "the draft d@");
    }
    Administration.of(store).rollouts().start("d@" + draft().id(), Plan.AT_ONCE);
    pipeline().exits(ExitCodes.FAILED).says(OLDER);
  }

  @Test
  void theDatesDecideInAShallowCloneAndWithoutGit() throws Exception {
    for (String tag : List.of("v1", "v2", "v3")) {
      git("clone", "--depth=1", "--branch=" + tag, folder.toUri().toString(), "../" + tag);
    }
    folder = work.resolve("v2");
    pipeline().exits(0);
    folder = work.resolve("v1");
    pipeline().exits(ExitCodes.FAILED).says(OLDER);
    String message = git("log", "-1", "--format=%h %cI %s");
    Files.move(folder.resolve(".git"), work.resolve("removed"));
    apply("-m", message).exits(ExitCodes.FAILED).says(OLDER);

    folder = work.resolve("v3");
    apply("-m", git("log", "-1", "--format=%h")).exits(0).omits("warning");
    folder = work.resolve("v2");
    apply("-m", "Resize").exits(0).says("cannot tell whether");
  }

  @Test
  void aPrefixWithoutHistoryIsNamed() throws Exception {
    prefix = "unrecorded/";
    pipeline().exits(0).says("order of commits is not checked", "record-history");
  }

  private Result pipeline(String... options) throws IOException, InterruptedException {
    List<String> words = new ArrayList<>(List.of("-m", git("log", "-1", "--format=%h %cI %s")));
    words.addAll(List.of(options));
    return apply(words.toArray(String[]::new));
  }

  private String git(String... arguments) throws IOException, InterruptedException {
    List<String> words =
        new ArrayList<>(List.of("git", "-c", "user.name=Ann", "-c", "user.email=ann@example.org"));
    words.addAll(List.of(arguments));
    ProcessBuilder builder =
        new ProcessBuilder(words).directory(folder.toFile()).redirectErrorStream(true);
    builder.environment().keySet().removeIf(name -> name.startsWith("GIT_"));
    builder.environment().put("GIT_COMMITTER_DATE", "2026-01-1" + day + "T12:00:00+01:00");
    Process process = builder.start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertEquals(0, process.waitFor(), output);
    return output.strip();
  }
}
