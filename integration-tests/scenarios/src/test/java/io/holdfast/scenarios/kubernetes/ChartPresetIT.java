package io.holdfast.scenarios.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.harness.Programs;
import io.holdfast.harness.fault.Needs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What Helm renders without a cluster. {@code integration-tests/drill.sh node} runs the preset. */
@Tag("process")
class ChartPresetIT {
  private static final Path CHART = Installation.CHECKOUT.resolve("k8s/chart");
  private static final String OWN_SECRETS =
      "preset=production,auth.existingSecret=root,encryption.existingSecret=keys,"
          + "tls.client.issuerRef.name=clients,tls.peer.existingSecret=peers";
  private static final String DEVELOPMENT = "preset=development";
  private static final String PRESET = OWN_SECRETS + ",backups.className=shared";

  @BeforeAll
  static void needsHelm() {
    assumeTrue(Programs.find("helm").isPresent() || Needs.skipped("helm is not on the PATH"));
  }

  @Test
  void thePresetSecuresTheMembersWithFlagsThatExist() throws IOException {
    String manifests = render(PRESET + ",flags.oidc-issuers[0].username-prefix=ci:");
    assertHas(
        manifests,
        "--listen-client-urls=https:",
        "--peer-client-cert-auth",
        "--initial-root-password-file=/etc/holdfast/auth/password",
        "--initial-encryption=true",
        "--auto-compaction-retention=24h",
        "--audit-log=",
        "--archive=/var/backups/",
        "--bootstrap-marker-file=/var/backups/",
        "ci:",
        "k8s:",
        "prometheus.io/scrape",
        "helm.sh/resource-policy: keep",
        "kind: Certificate");
    assertLacks(manifests, "kind: Secret", "kind: Job", "--trusted-ca-file");
    String reference = Files.readString(Installation.CHECKOUT.resolve("docs/reference/flags.md"));
    Matcher flags = Pattern.compile("- \"?(--[a-z0-9-]+)").matcher(manifests);
    while (flags.find()) {
      assertTrue(reference.contains("| `" + flags.group(1) + "` |"), flags.group(1));
    }
  }

  @Test
  void withoutAPresetTheClusterIsSecuredBeforeItListens() {
    String manifests = render(OWN_SECRETS + ",preset=,encryption.existingSecret=");
    assertHas(
        manifests,
        "--listen-client-urls=https:",
        "--peer-client-cert-auth",
        "--initial-root-password-file=/etc/holdfast/auth/password");
    assertLacks(manifests, "kind: Job", "encryption", "archive", "oidc", "marker", "audit");
    // The selector of a cluster that was rendered earlier cannot change.
    assertLacks(manifests, "holdfast/secured");
  }

  @Test
  void renderingDoesNotGuessTheModeOfACluster() {
    assertRefused("replicas=3", "--set preset=development");
    assertRefused("tls.peer.existingSecret=peers", "--set preset=development");
    assertHas(helm(CHART, "replicas=3", "--is-upgrade").err(), "--dry-run=server");
  }

  @Test
  void aDevelopmentClusterHasNothingOfTheProductionPreset() {
    assertLacks(render(DEVELOPMENT), "https:", "secret", "archive", "oidc", "marker", "audit");
  }

  @Test
  void aDevelopmentClusterAcceptsItsNamesAndThoseOfTheValues() {
    String manifests =
        render(
            DEVELOPMENT
                + ",clusterDomain=example.org,flags.host-whitelist=ingress.example,"
                + "service.annotations.external-dns\\.alpha\\.kubernetes\\.io/hostname=lb.example",
            "--namespace=shop");
    assertHas(
        manifests,
        ",holdfast,holdfast.shop,holdfast.shop.svc,holdfast.shop.svc.example.org,",
        ",$(POD_NAME).holdfast-peers.shop.svc,",
        ",lb.example,ingress.example");
    assertLacks(manifests, "--host-whitelist");
    assertLacks(
        render(DEVELOPMENT + ",extraEnv[0].name=ETCD_HOST_WHITELIST,extraEnv[0].value=*"),
        "{name: ETCD_HOST_WHITELIST");
  }

  @Test
  void flagsOverrideThePreset() {
    String manifests = render(PRESET + ",flags.initial-encryption=false");
    assertHas(manifests, "--initial-encryption=false");
    assertLacks(manifests, "--initial-encryption=true");
  }

  @Test
  void theRestoreReadsTheMembersBucket() {
    String manifests =
        render(
            OWN_SECRETS
                + ",flags.archive=s3://bucket,backups.s3Secret=s3,replicas=0,restore.enabled=true,"
                + "flags.archive-s3-endpoint=https://s3.example,"
                + "restore.options=--bump-revision=2000000000");
    assertLacks(manifests, "holdfast-backups");
    assertHas(
        manifests.substring(manifests.indexOf("kind: Job")),
        "--archive=s3://bucket",
        "--archive-s3-credentials-file=/etc/holdfast/s3/credentials",
        "mountPath: /etc/holdfast/s3",
        "--encryption-key-file=",
        "--mark-compacted",
        "--bump-revision=2000000000");
  }

  @Test
  void unsafeValuesAreRefused() {
    assertRefused(PRESET + ",encryption.existingSecret=", "would generate different secrets");
    assertRefused(OWN_SECRETS, "needs a location for backups");
    assertRefused(PRESET + ",flags.archive=/var/lib/holdfast/archive", "would be lost");
    assertRefused("preset=prod", "unknown preset");
    assertRefused(PRESET + ",restore.enabled=true", "requires replicas=0");
    assertRefused(PRESET + ",tls.peer.issuerRef.name=peers", "remove one");
  }

  @Test
  void valuesWithoutEffectCauseAWarning() {
    assertHas(
        render(
            "backups.className=shared,serviceAccountIssuer=https://a,nameOverride=a,stage=production,"
                + "ttl=5,reset=true,path.a=b,resources.limit.memory=4Gi,storage.size=16,clusterState=old,"
                + "membership.stopTimeoutSeconds=0,flags.archive=s3://bucket,flags.logLevel=info,"
                + "preset=development,tls.enabled=true,tls.client.existingSecret=client,auth.enabled=false",
            "--set-json=image.tag=1.2",
            "--set-string=podDisruptionBudget.enabled=false"),
        "holdfast:1.2",
        "WARNING: backups.className has no effect without the production preset",
        "WARNING: serviceAccountIssuer has no effect without the production preset",
        "WARNING: nameOverride has no effect",
        "WARNING: stage has no effect",
        "WARNING: resources.limit has no effect",
        "WARNING: tls.enabled has no effect",
        "WARNING: image.tag is the number 1.2",
        "WARNING: storage.size",
        "WARNING: clusterState",
        "WARNING: membership.stopTimeoutSeconds",
        "WARNING: flags.logLevel",
        "WARNING: a bucket needs",
        "WARNING: podDisruptionBudget.enabled is the string");
    assertHas(
        render(PRESET + ",backups.s3Secret=s3"),
        "WARNING: backups.s3Secret has no effect without a bucket");
  }

  @Test
  void everyValueOfTheChartIsKnown() {
    assertLacks(render(DEVELOPMENT) + render(PRESET), "WARNING");
  }

  @Test
  void aRestoreFillsTheMembersDataDirectory() {
    String values =
        PRESET + ",flags.data-dir=/var/lib/holdfast/own,replicas=0,restore.enabled=true";
    String job = render(values, "--show-only=templates/restore.yaml");
    assertHas(job, "--data-dir=/var/lib/holdfast/own");
    assertLacks(job, "--data-dir=/var/lib/holdfast/data");
  }

  @Test
  void valuesThatWouldLoseDataOrProtectionAreRefused() {
    assertRefused("presets=production", "did you mean preset?");
    assertRefused("Perset=production", "did you mean preset?");
    assertRefused("encrpytion.existingSecret=keys", "did you mean encryption?");
    assertRefused("tls.client.existingsecret=client", "did you mean tls.client.existingSecret?");
    assertRefused(PRESET + ",tls.client.requireCertificate=true", "requireCertificates?");
    assertRefused(DEVELOPMENT + ",auth.enabled=true", "would lack its protection");
    assertRefused("replicas=null", "replicas is empty");
    assertRefused(PRESET + ",flags.data-dir=/tmp/data", "flags.data-dir would be lost");
    assertRefused(PRESET + ",flags.wal-dir=/tmp/wal", "flags.wal-dir would be lost");
    assertHas(
        render(DEVELOPMENT + ",flags.data-dir=/tmp/data"),
        "WARNING: flags.data-dir is not on a persistent");
    assertRefused(PRESET + ",restore.option=--to-revision=5", "unknown value restore.option");
    String own =
        PRESET
            + ",flags.archive=/b/a,extraVolumeMounts[0].name=b,extraVolumeMounts[0].mountPath=/b,"
            + "extraVolumes[0].name=b,extraVolumes[0].";
    assertRefused(own + "emptyDir.medium=Memory", "would be lost");
    assertHas(render(own + "nfs.path=/"), "--archive=/b/a");
    assertRefused(PRESET + ",flags.archive=backups", "would be lost");
  }

  @Test
  void aNullFlagIsNotSet() {
    assertEquals(render(PRESET), render(PRESET + ",flags.archive=null,flags.log-level=null"));
  }

  @Test
  void whatAParentChartPassesCausesNoWarning(@TempDir Path parent) throws IOException {
    Files.createSymbolicLink(
        Files.createDirectory(parent.resolve("charts")).resolve("holdfast"), CHART);
    Files.writeString(
        parent.resolve("Chart.yaml"),
        """
        apiVersion: v2
        name: shop
        version: 1.0.0
        dependencies: [{name: holdfast, version: ">=0.0.0-0", condition: holdfast.enabled}]
        """);
    Files.writeString(
        parent.resolve("values.yaml"),
        """
        global: {imageRegistry: example}
        holdfast:
          enabled: true
          preset: development
          x-team: &team {team: shop}
          podLabels: *team
          replicas: "5"
          serviceAccount: {create: "true"}
          image: {tag: 20260301}
          resources: null
          podDisruptionBudget: {maxUnavailable: 20%}
        """);
    Programs.Outcome outcome = helm(parent, "global.team=shop");
    assertHas(outcome.out() + outcome.err(), "replicas: 5", "holdfast:20260301");
    assertLacks(outcome.out(), "WARNING");
  }

  @Test
  void theValuesOfTheManualAndTheDrillAreAccepted(@TempDir Path directory) throws IOException {
    String page = Files.readString(Installation.CHECKOUT.resolve("docs/operate/kubernetes.md"));
    List<String> options = new ArrayList<>(List.of("--is-upgrade"));
    Matcher block = Pattern.compile("(?s)```yaml\n(?!apiVersion)(.*?)```").matcher(page);
    while (block.find()) {
      options.add(
          "--values="
              + Files.writeString(directory.resolve(block.start() + ".yaml"), block.group(1)));
    }
    assertHas(
        render("replicas=3", options.toArray(String[]::new)),
        "--archive-s3-ca-file=/etc/holdfast/s3-ca/ca.crt",
        "mountPath: /etc/holdfast/s3-ca",
        "kind: Certificate",
        "whenUnsatisfiable: ScheduleAnyway");
    assertLacks(
        render(
            "preset=production,backups.className=shared",
            "--values=" + Installation.CHECKOUT.resolve("integration-tests/node/values.yaml")),
        "ScheduleAnyway");
  }

  @Test
  void aDryRunWorksOrNamesTheRemedy() {
    String values = "preset=production,backups.className=shared";
    assertLacks(render(values, "--is-upgrade"), "kind: Secret");
    assertRefused(values, "--dry-run=server");
  }

  @Test
  void theVerificationHasTheKeysAndNoMembersVolume() {
    String job =
        render(
            PRESET + ",restore.verify=true,restore.options=--bump-revision 5 --to-revision=7",
            "--show-only=templates/verify.yaml");
    assertHas(job, "pre-upgrade", "- extract", "--encryption-key-file=", "--to-revision=7");
    assertLacks(job, "data-holdfast", "bump", "\"5\"");
  }

  @Test
  void eachRestoreHasItsOwnJobWithoutSidecars() {
    String values =
        PRESET
            + ",replicas=0,restore.enabled=true,podLabels.sidecar\\.istio\\.io/inject=false,"
            + "podAnnotations.linkerd\\.io/inject=disabled,podAnnotations.agent-inject=true";
    String job = render(values, "--show-only=templates/restore.yaml");
    assertHas(job, "\"sidecar.istio.io/inject\":\"false\"", "\"linkerd.io/inject\":\"disabled\"");
    assertLacks(job, "agent-inject");
    String name =
        job.lines()
            .filter(line -> line.contains("name: holdfast-restore"))
            .findFirst()
            .orElseThrow();
    assertLacks(render(values + ",restore.options=--to-revision=7"), name);
  }

  private static void assertHas(String text, String... parts) {
    for (String part : parts) {
      assertTrue(text.contains(part), () -> part + " is not in " + text);
    }
  }

  private static void assertLacks(String text, String... parts) {
    for (String part : parts) {
      assertFalse(text.contains(part), () -> part + " is in " + text);
    }
  }

  private static void assertRefused(String values, String reason) {
    Programs.Outcome outcome = helm(CHART, values);
    assertNotEquals(0, outcome.exitCode(), values);
    assertHas(outcome.err(), reason);
  }

  private static String render(String values, String... options) {
    Programs.Outcome outcome = helm(CHART, values, options);
    assertEquals(0, outcome.exitCode(), outcome.err());
    return outcome.out();
  }

  private static Programs.Outcome helm(Path chart, String values, String... options) {
    List<String> command =
        new ArrayList<>(List.of("helm", "template", "holdfast", chart.toString(), "--set", values));
    command.addAll(List.of(options));
    return Programs.run(command, Map.of(), Duration.ofMinutes(2));
  }
}
