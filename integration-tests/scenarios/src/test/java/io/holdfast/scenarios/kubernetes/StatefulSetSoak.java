package io.holdfast.scenarios.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.harness.Programs;
import io.holdfast.scenarios.alerts.Prometheus;
import io.holdfast.scenarios.kubernetes.Installation.Form;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Every situation, from the chart and from the base: {@code integration-tests/drill.sh kubernetes}.
 */
@Tag("soak")
@Execution(ExecutionMode.SAME_THREAD)
class StatefulSetSoak {
  /** The usual job for pods with {@code prometheus.io} annotations. */
  private static final String JOB =
      """
      - job_name: kubernetes-pods
        static_configs: %s
        relabel_configs:
          - {action: labelmap, regex: '__meta_kubernetes_pod_label_(.+)'}
          - {source_labels: [__meta_kubernetes_namespace], target_label: namespace}
      """;

  @TempDir Path directory;

  private ControlPlane plane;

  @BeforeEach
  void start() throws Exception {
    assertTrue(ControlPlane.isUsable(), "see the output for what is missing");
    plane = ControlPlane.start(directory);
  }

  @AfterEach
  void stop() throws Exception {
    if (plane != null) {
      plane.close();
    }
  }

  @ParameterizedTest
  @EnumSource
  void everySituationEndsInAHealthyCluster(Form form) throws Exception {
    try (Installation site = new Installation(plane, form, "shop");
        Situations situations = new Situations(site)) {
      situations.install(Installation.CHECKOUT, "base");
      situations.rollingUpdate();
      situations.updateWithAMemberDown();
      situations.gracePeriodEndsWithAMemberDown();
      situations.failedNode();
      situations.drain();
      for (int pod = 0; pod < 3; pod++) {
        situations.lostVolume(pod);
      }
      // The second time, the new pods find the volumes of removed members.
      for (int replicas : List.of(5, 3, 5, 3, 1, 3)) {
        situations.scale(replicas);
      }
      situations.stopAll();
      situations.deleteAllPods();
      situations.lostVolumeWhileStopped();
      situations.reinstall();
      situations.lostMajority(() -> expectAlerts(site));
      situations.deleteNamespaceWithAMemberDown();
    }
  }

  @ParameterizedTest
  @EnumSource
  void anInstallationOfTheLastReleaseIsUpgraded(Form form) throws Exception {
    String script = Installation.CHECKOUT.resolve("integration-tests/build-commit.sh").toString();
    Programs.Outcome built =
        Programs.run(List.of(script, Installation.RELEASE), Map.of(), Duration.ofHours(1));
    assertEquals(0, built.exitCode(), built.err());
    try (Installation site = new Installation(plane, form, "shop");
        Situations situations = new Situations(site)) {
      Path release = Path.of(built.out().strip()).getParent();
      situations.install(release, "base");
      situations.upgrade("new manifests, image of the last release", release);
      situations.upgrade("new image", Installation.CHECKOUT);
      situations.updateWithAMemberDown();
      situations.lostVolume(0);
    }
  }

  @Test
  void podsWithoutAccessToTheApiBootstrapRejoinAndStop() throws Exception {
    try (Installation site = new Installation(plane, Form.CHART, "shop");
        Situations situations = new Situations(site)) {
      situations.run(
          "install without a Role",
          () -> site.apply(Installation.CHECKOUT, "base", "rbac.create=false"));
      situations.lostVolume(0);
      situations.stopAll();
    }
  }

  @Test
  void theOverlayForOpenShiftRunsUnderAnyUserId() throws Exception {
    try (Installation site = new Installation(plane, Form.BASE, "shop");
        Situations situations = new Situations(site)) {
      situations.install(Installation.CHECKOUT, "openshift");
      for (String id : List.of("runAsUser", "runAsGroup", "fsGroup")) {
        assertEquals(List.of(), site.pods().findValues(id));
      }
    }
  }

  @Test
  void theCertificateThatTheChartAsksForCoversEveryEndpointThatItNames() throws Exception {
    try (Installation site = new Installation(plane, Form.CHART, "shop")) {
      Path authority = site.issueCertificate("client");
      String notes = site.apply(Installation.CHECKOUT, "base", "tls.client.existingSecret=client");
      site.awaitRollout();
      List<String> endpoints =
          Pattern.compile("[a-z0-9.-]*[a-z]:2379")
              .matcher(notes + site.pods().at("/0/spec/containers/0/env"))
              .results()
              .map(found -> found.group())
              .toList();
      assertTrue(endpoints.contains("holdfast.shop.svc:2379"), endpoints.toString());
      String address = site.kubelet().pods().get(0).address();
      for (String endpoint : endpoints) {
        plane.run(
            List.of(
                "curl",
                "--fail",
                "--noproxy",
                "*",
                "--cacert",
                authority.toString(),
                "--connect-to",
                "::" + address + ":",
                "https://" + endpoint + "/health"));
      }
    }
  }

  /** With two pods waiting for a cluster, and a Prometheus that finds pods by annotations. */
  private void expectAlerts(Installation site) throws IOException {
    List<Map<String, Object>> targets = new ArrayList<>();
    for (JsonNode pod : site.pods()) {
      Map<String, String> labels = new TreeMap<>();
      labels.put("__meta_kubernetes_namespace", site.namespace());
      for (Map.Entry<String, JsonNode> label : pod.at("/metadata/labels").properties()) {
        labels.put(
            "__meta_kubernetes_pod_label_" + label.getKey().replaceAll("\\W", "_"),
            label.getValue().asText());
      }
      String address = pod.at("/status/podIP").asText() + ":2381";
      targets.add(Map.of("targets", List.of(address), "labels", labels));
    }
    assertFalse(targets.isEmpty());
    String job = JOB.formatted(ControlPlane.JSON.writeValueAsString(targets));
    try (Prometheus prometheus = new Prometheus(directory.resolve("prometheus"), job)) {
      for (String alert : List.of("HoldfastNoLeader", "HoldfastNoQuorum", "HoldfastMemberDown")) {
        site.await(() -> prometheus.fires(alert), alert + " does not fire");
      }
    }
  }
}
