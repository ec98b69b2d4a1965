package io.holdfast.scenarios.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.harness.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * A new cluster is secured, and an existing one keeps its mode. These tests need Kubernetes' API
 * server and controllers, but start no member; {@code integration-tests/drill.sh node} does.
 */
@Tag("process")
@Tag("kubernetes")
@Isolated
class ClusterModeIT {
  private static final Path CURRENT = Installation.CHECKOUT.resolve("k8s");
  private static final String DEVELOPMENT = "--set=preset=development";

  @TempDir static Path directory;

  private static ControlPlane plane;
  private static Path released;

  @BeforeAll
  static void start() throws Exception {
    assumeTrue(ControlPlane.isUsable());
    plane = ControlPlane.start(directory);
    Path tree = Files.createDirectory(directory.resolve("released"));
    String tar = tree.resolve("files.tar").toString();
    String clone = Installation.CHECKOUT.toString();
    plane.run(
        List.of(
            "git", "-C", clone, "archive", "-o", tar, Installation.RELEASE, "k8s", "monitoring"));
    plane.run(List.of("tar", "-C", tree.toString(), "-xf", tar));
    released = tree.resolve("k8s");
  }

  @AfterAll
  static void stop() throws Exception {
    if (plane != null) {
      plane.close();
    }
  }

  @Test
  void aNewClusterIsSecuredAndStaysSo() {
    Site site = Site.create("secured");
    String notes = site.install(CURRENT);
    site.assertSecured(true);
    assertTrue(notes.contains("HOLDFAST_CACERT=ca.crt HOLDFAST_USER=root"), notes);
    JsonNode password = site.secret("auth").path("data");
    assertFalse(notes.contains(password.required("password").asText()));
    assertTrue(site.secret("encryption").isMissingNode());

    site.install(CURRENT, "--reset-values");
    site.assertSecured(true);
    assertRefused("would remove --cert-file", () -> site.install(CURRENT, DEVELOPMENT));
    assertRefused("would replace", () -> site.install(CURRENT, "--set=fullnameOverride=other"));

    site.uninstall();
    assertRefused("belong to a secured cluster", () -> site.install(CURRENT, DEVELOPMENT));
    site.install(CURRENT);
    site.assertSecured(true);
    assertEquals(password, site.secret("auth").path("data"));

    site.uninstall();
    site.run("kubectl", "delete", "secrets", "--all");
    assertRefused("holdfast-auth is missing", () -> site.install(CURRENT));
  }

  @Test
  void aReleasedPlainClusterStaysPlain() {
    Site site = Site.create("plain");
    site.install(released);
    for (String option : List.of("--reuse-values", "--reset-values=false", "--reset-values")) {
      site.install(CURRENT, option);
      site.assertSecured(false);
    }
    site.run("helm", "rollback", "holdfast", "1");
    site.install(CURRENT);
    site.assertSecured(false);
    site.uninstall();
    site.install(CURRENT);
    site.assertSecured(false);
    assertTrue(site.secret("auth").isMissingNode());
  }

  @Test
  void aDevelopmentClusterStaysPlainBesideTheSecretsOfAnEarlierOne() {
    Site site = Site.create("development");
    site.install(CURRENT, "--set=replicas=0");
    site.run("helm", "uninstall", "holdfast");
    site.install(CURRENT, DEVELOPMENT);
    site.install(CURRENT, "--reset-values");
    site.assertSecured(false);
    site.uninstall();
    site.install(CURRENT);
    site.assertSecured(false);
  }

  @Test
  void aReleasedProductionClusterDoesNotLoseItsPreset() {
    Site site = Site.create("production");
    String values = "--set=preset=production,backups.existingClaim=own";
    site.install(released, values);
    site.install(CURRENT, "--reuse-values");
    site.assertSecured(true);
    assertRefused("would remove --encryption", () -> site.install(CURRENT, "--reset-values"));
    site.uninstall();
    assertRefused("a cluster with preset=production", () -> site.install(CURRENT));
    site.install(CURRENT, values);
    site.assertSecured(true);
  }

  @Test
  void kubernetesRefusesToApplyTheOtherMode() {
    Site plain = Site.create("released-base");
    plain.apply(released.resolve("base"));
    assertRefused("is invalid", () -> plain.apply(CURRENT.resolve("base")));
    plain.apply(CURRENT.resolve("development"));
    plain.assertSecured(false);

    Site secured = Site.create("base");
    secured.apply(CURRENT.resolve("base"));
    assertRefused("is invalid", () -> secured.apply(CURRENT.resolve("development")));
    secured.assertSecured(true);
  }

  @Test
  void renderedManifestsUpgradeAReleasedCluster() {
    Site plain = Site.create("rendered-plain");
    plain.applyRendered(released, "--set=replicas=0");
    assertRefused(
        "--set preset=development", () -> plain.applyRendered(CURRENT, "--set=replicas=0"));
    plain.applyRendered(CURRENT, DEVELOPMENT + ",replicas=0");
    plain.assertSecured(false);

    Site secured = Site.create("rendered-secured");
    String values =
        "--set=replicas=0,auth.existingSecret=root,"
            + "tls.client.existingSecret=client,tls.peer.existingSecret=peer";
    secured.applyRendered(released, values);
    secured.applyRendered(CURRENT, values);
    secured.assertSecured(true);
  }

  private static void assertRefused(String reason, Executable command) {
    String message = assertThrows(IllegalStateException.class, command).getMessage();
    assertTrue(message.contains(reason), message);
  }

  private record Site(String namespace) {
    static Site create(String namespace) {
      plane.send("POST", "/api/v1/namespaces", Map.of("metadata", Map.of("name", namespace)));
      return new Site(namespace);
    }

    String install(Path k8s, String... options) {
      List<String> command = new ArrayList<>(List.of("helm", "upgrade", "--install", "holdfast"));
      command.add(k8s.resolve("chart").toString());
      command.addAll(List.of(options));
      return run(command.toArray(String[]::new));
    }

    /** Leaves the members' claims behind. */
    void uninstall() {
      Await.until(
          () -> !get("persistentvolumeclaims/data-holdfast-2").isMissingNode(),
          Duration.ofMinutes(5),
          () -> "the controller creates no claims");
      run("helm", "uninstall", "holdfast");
    }

    void apply(Path kustomization) {
      run("kubectl", "apply", "-k", kustomization.toString());
    }

    /** Renders the chart without access to the cluster, as Argo CD does. */
    void applyRendered(Path k8s, String values) {
      Path manifests = directory.resolve(namespace + "-manifests");
      String chart = k8s.resolve("chart").toString();
      run("helm", "template", "holdfast", chart, values, "--output-dir=" + manifests);
      run("kubectl", "apply", "--recursive", "--filename=" + manifests);
    }

    JsonNode secret(String use) {
      return get("secrets/holdfast-" + use);
    }

    void assertSecured(boolean secured) {
      String container =
          plane
              .get("/apis/apps/v1/namespaces/" + namespace + "/statefulsets/holdfast")
              .requiredAt("/spec/template/spec/containers/0")
              .toString();
      for (String part :
          List.of(
              "client-urls=https:", "--peer-client-cert-auth", "--initial-root-password-file")) {
        assertEquals(secured, container.contains(part), part + " in " + container);
      }
      assertEquals(!secured, container.contains("ETCD_HOST_WHITELIST"), container);
    }

    String run(String... command) {
      List<String> all = new ArrayList<>(List.of(command));
      all.add("--namespace=" + namespace);
      return plane.run(all);
    }

    private JsonNode get(String path) {
      return plane.get("/api/v1/namespaces/" + namespace + "/" + path);
    }
  }
}
