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
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What Helm renders without a cluster. {@code integration-tests/drill.sh node} runs the preset. */
@Tag("process")
class ChartPresetIT {
  private static final String OWN_SECRETS =
      "preset=production,auth.existingSecret=root,encryption.existingSecret=keys,"
          + "tls.client.issuerRef.name=clients,tls.peer.existingSecret=peers";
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
  void theDefaultsHaveNothingOfThePreset() {
    assertLacks(render("replicas=3"), "https:", "secret", "archive", "oidc", "marker", "audit");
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
                + "restore.options=--bump-revision=2000000000");
    assertLacks(manifests, "holdfast-backups");
    assertHas(
        manifests.substring(manifests.indexOf("kind: Job")),
        "--archive=s3://bucket",
        "--archive-s3-credentials-file=/etc/holdfast/s3/credentials",
        "mountPath: /etc/holdfast/s3",
        "--encryption-key-file=",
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
    Programs.Outcome outcome = helm(values);
    assertNotEquals(0, outcome.exitCode(), values);
    assertHas(outcome.err(), reason);
  }

  private static String render(String values) {
    Programs.Outcome outcome = helm(values);
    assertEquals(0, outcome.exitCode(), outcome.err());
    return outcome.out();
  }

  private static Programs.Outcome helm(String values) {
    String chart = Installation.CHECKOUT.resolve("k8s/chart").toString();
    return Programs.run(
        List.of("helm", "template", "holdfast", chart, "--set", values),
        Map.of(),
        Duration.ofMinutes(2));
  }
}
