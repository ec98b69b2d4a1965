package io.holdfast.server.cli.gitops;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.server.cli.access.ExitCodes;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A folder at the wrong level, or with files that are not configuration, changes nothing. */
@Tag("unit")
@Tag("slow")
@Timeout(120)
class WrongFolderTest extends GitOpsFixture {
  @Test
  void theFolderOfOneApplicationIsRefused() throws IOException {
    file("orders/application.yaml", "size: 1\n");
    file("orders/application-prod.yaml", "password: hunter2\n");
    apply().exits(0);
    file("till/application.yaml", "size: 1\n");

    folder = work.resolve("repo/orders/.");
    assertRefused("too deep", "--prune", "--application=orders");
    assertRefused("too deep", "--prune", "--application=orders,application");
    assertRefused("too deep");
    file("orders.yml", "size: 2\n");
    file("bootstrap.yml", "size: 2\n");
    assertRefused("too deep", "--prune");
    pull("--force").exits(ExitCodes.USAGE);
    folder = work.resolve("repo/till");
    assertRefused("too deep");
  }

  @Test
  void aCheckoutShowsTheLevelWhileTheStoreIsEmpty() throws IOException {
    file(".git/HEAD", "");
    file("application.yml", "region: eu\n");
    file("orders/application-prod.yaml", "password: hunter2\n");
    folder = work.resolve("repo/orders");
    assertRefused("too deep");
    folder = work;
    assertRefused("too high");
  }

  @Test
  void theFolderAboveIsRefused() throws IOException {
    file("orders/application.yaml", "size: 1\n");
    file("till.yml", "size: 1\n");
    apply().exits(0);

    folder = work;
    assertRefused("too high", "--prune", "--application=orders");
    assertRefused("too high");
    file("repo/application.yml", "region: eu\n");
    assertRefused("too high", "--prune");
    assertRefused("too high", "--prune", "--application=till", "--exclude=repo/orders");
  }

  @Test
  void sharedFilesAloneAndDeliberateDeletionsAreAccepted() throws IOException {
    List.of("orders", "till", "vets").forEach(name -> put(name + "/size", "1"));
    file("application.yml", "region: eu\n");
    apply("--prune").exits(0);
    apply("--prune", "--application=till").exits(0);
    file("archive/vets/application.yml", "size: 1\n");
    apply("--prune", "--application=vets", "--exclude=archive").exits(0);

    folder = Files.createDirectory(work.resolve("orders"));
    file("application.yml", "region: us\n");
    apply("--application=application").exits(0);
    file(".git/HEAD", "");
    apply().exits(0);
    Files.delete(folder.resolve("application.yml"));
    apply("--prune", "--application=orders").exits(0);
    assertEquals(Map.of("application/region", "us"), keys());
  }

  @Test
  void aCheckoutMayHaveSharedFilesForEachCluster() throws IOException {
    put("application/region", "eu");
    file(".git/HEAD", "");
    file("dev/application.yml", "region: eu\n");
    file("prod/application.yml", "region: us\n");
    folder = folder.resolve("prod");
    apply().exits(0);
  }

  @Test
  void ciphertextLinksAndConflictsAreRefused() throws IOException {
    put("orders/password", "hunter2");
    file("a.yml", "size: 1\n");
    for (String path : List.of("orders/application.yaml", "orders/application.properties")) {
      file(path, "a: 1\n<<<<<<< HEAD\nb: 2\n");
      assertRefused("line 2, column 1: a marker of a merge conflict");
      file(path, "../common/" + path);
      assertRefused("symbolic link that Git wrote as text", "--prune");
      file(path, "password: ENC[AES256_GCM,data:AA==,type:str]\n");
      assertRefused("SOPS");
      plan("--as-written=" + path).exits(0);
      Files.delete(folder.resolve(path));
    }
  }

  @Test
  void aLinkToAFolderThatGitWroteAsTextDeletesNothing() throws IOException {
    put("orders/size", "1");
    file("orders", "../services/orders");
    assertRefused("symbolic link that Git wrote as text", "--prune", "--application=orders");
  }

  private void assertRefused(String cause, String... options) {
    long before = revision();
    apply(options).exits(ExitCodes.USAGE).says(cause).omits("--document");
    plan(options).exits(ExitCodes.USAGE).says(cause);
    assertEquals(before, revision());
  }
}
