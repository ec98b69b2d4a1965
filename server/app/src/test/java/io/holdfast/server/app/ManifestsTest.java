package io.holdfast.server.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.app.flag.Flag;
import io.holdfast.server.app.flag.FlagValues;
import io.holdfast.server.app.flag.Flags;
import io.holdfast.server.app.flag.ServerOptions;
import io.holdfast.server.app.flag.UsageException;
import io.holdfast.server.input.MemberUrl;
import io.holdfast.server.member.config.StatefulSet;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;

/** Holds the Kubernetes manifests and the Dockerfile against what the server really has. */
@Tag("unit")
class ManifestsTest {
  private static final Path ROOT = Path.of("../..");
  private static final Path BASE = ROOT.resolve("k8s/base");
  private static final Path DOCKERFILE = ROOT.resolve("src/main/docker/Dockerfile.jvm");
  private static final List<String> PROBES = List.of("started", "ready", "live");

  /** Stands in for /etc/holdfast, where the pod mounts its Secrets. */
  @TempDir static Path secrets;

  @BeforeAll
  static void mountSecrets() throws IOException {
    for (Object volume : list(yaml("statefulset.yaml"), "spec", "template", "spec", "volumes")) {
      Path mount = Files.createDirectory(secrets.resolve((String) at(volume, "name")));
      for (String key : List.of("tls.crt", "tls.key", "ca.crt", "password")) {
        Files.writeString(mount.resolve(key), "content of " + key);
      }
    }
  }

  @Test
  void theKustomizationNamesExactlyTheFilesThatAreThere() throws IOException {
    List<Object> named = list(yaml("kustomization.yaml"), "resources");
    try (var files = Files.list(BASE)) {
      List<Object> present =
          files
              .map(file -> (Object) file.getFileName().toString())
              .filter(name -> !name.equals("kustomization.yaml"))
              .sorted()
              .toList();
      assertEquals(present, named.stream().sorted().toList());
    }
  }

  @Test
  void everyMembersFlagsAreAcceptedAndAgree() throws IOException {
    Map<String, List<MemberUrl>> cluster = null;
    int replicas = (int) at(yaml("statefulset.yaml"), "spec", "replicas");
    for (int ordinal = 0; ordinal < replicas; ordinal++) {
      ServerOptions options = optionsOf("holdfast-" + ordinal);
      assertTrue(options.warnings().isEmpty(), options.warnings().toString());
      assertEquals(replicas, options.initialCluster().size());
      if (cluster != null) {
        assertEquals(cluster, options.initialCluster());
      }
      cluster = options.initialCluster();
      String service = String.valueOf(at(yaml("service-headless.yaml"), "metadata", "name"));
      assertEquals(
          "holdfast-" + ordinal + "." + service, options.initialAdvertisePeerUrls().get(0).host());
      assertEquals(service, at(yaml("statefulset.yaml"), "spec", "serviceName"));
    }
  }

  @Test
  void theBaseHasTlsAndAuthentication() throws IOException {
    ServerOptions options = optionsOf("holdfast-0");
    assertEquals("https://0.0.0.0:2379", options.listenClientUrls().get(0).toString());
    assertEquals("https://0.0.0.0:2380", options.listenPeerUrls().get(0).toString());
    List<Object> arguments = list(container(), "args");
    assertTrue(arguments.contains("--peer-client-cert-auth"));
    assertTrue(arguments.contains("--initial-root-password-file=/etc/holdfast/auth/password"));
  }

  @Test
  void portsAreThoseOfTheFlags() throws IOException {
    ServerOptions options = optionsOf("holdfast-0");
    Map<String, Integer> ports = containerPorts();
    assertEquals(options.listenClientUrls().get(0).port(), ports.get("client"));
    assertEquals(options.listenPeerUrls().get(0).port(), ports.get("peer"));
    assertEquals(options.listenMetricsUrls().get(0).port(), ports.get("metrics"));
    assertEquals(defaultPort(Flags.LISTEN_CLIENT_URLS), ports.get("client"), "etcd's usual port");
    assertEquals(defaultPort(Flags.LISTEN_PEER_URLS), ports.get("peer"), "etcd's usual port");
    for (String file : List.of("service-headless.yaml", "service-client.yaml")) {
      for (Object port : list(yaml(file), "spec", "ports")) {
        assertEquals(ports.get(at(port, "targetPort")), at(port, "port"), file);
      }
    }
    Map<?, ?> annotations =
        (Map<?, ?>) at(yaml("statefulset.yaml"), "spec", "template", "metadata", "annotations");
    assertEquals(String.valueOf(ports.get("metrics")), annotations.get("prometheus.io/port"));
    assertEquals(
        applicationProperties().getProperty("quarkus.micrometer.export.prometheus.path"),
        annotations.get("prometheus.io/path"));
  }

  @Test
  void probesAskThePagesThatTheMetricsListenerServes() throws IOException {
    assertEquals("true", applicationProperties().getProperty("quarkus.management.enabled"));
    Object container = container();
    List<String> names = List.of("startupProbe", "readinessProbe", "livenessProbe");
    for (int i = 0; i < names.size(); i++) {
      Object get = at(container, names.get(i), "httpGet");
      assertEquals("metrics", at(get, "port"), names.get(i));
      assertEquals("/q/health/" + PROBES.get(i), at(get, "path"), names.get(i));
    }
    for (String changed :
        List.of("quarkus.smallrye-health.root-path", "quarkus.management.root-path")) {
      assertFalse(applicationProperties().containsKey(changed), changed + " would move the probes");
    }
  }

  @Test
  void thePodWritesToItsVolumeOnly() throws IOException {
    Object container = container();
    assertEquals(true, at(container, "securityContext", "readOnlyRootFilesystem"));
    assertEquals(false, at(container, "securityContext", "allowPrivilegeEscalation"));
    Object pod = at(yaml("statefulset.yaml"), "spec", "template", "spec");
    assertEquals(true, at(pod, "securityContext", "runAsNonRoot"));
    Path mount =
        Path.of((String) at(((List<?>) at(container, "volumeMounts")).get(0), "mountPath"));
    assertTrue(optionsOf("holdfast-0").dataDir().startsWith(mount));
    String dockerfile = Files.readString(DOCKERFILE);
    String user =
        at(pod, "securityContext", "runAsUser") + ":" + at(pod, "securityContext", "runAsGroup");
    assertTrue(dockerfile.contains("\nUSER " + user + "\n"), "the image's user is " + user);
    assertTrue(dockerfile.contains("\nVOLUME " + mount + "\n"));
  }

  @Test
  void theGracePeriodIsTenMinutes() throws IOException {
    Object pod = at(yaml("statefulset.yaml"), "spec", "template", "spec");
    assertEquals(600, at(pod, "terminationGracePeriodSeconds"));
  }

  @Test
  void selectorsMatchTheLabels() throws IOException {
    Map<?, ?> own = (Map<?, ?>) at(yaml("statefulset.yaml"), "spec", "selector", "matchLabels");
    assertEquals(
        Map.of("app.kubernetes.io/name", "holdfast", "holdfast/secured", "true"),
        own,
        "a selector is immutable");
    assertTrue(podLabels().entrySet().containsAll(own.entrySet()));
    // These also select the pods of a development cluster, over which the base may be applied.
    Map<String, String> labels = Map.of("app.kubernetes.io/name", "holdfast");
    assertEquals(labels, at(yaml("pod-disruption-budget.yaml"), "spec", "selector", "matchLabels"));
    assertEquals(labels, at(yaml("service-headless.yaml"), "spec", "selector"));
    assertEquals(labels, at(yaml("service-client.yaml"), "spec", "selector"));
    assertEquals(true, at(yaml("service-headless.yaml"), "spec", "publishNotReadyAddresses"));
  }

  @Test
  void scrapingByAnnotationsYieldsAJobThatTheAlertsSelect() throws IOException {
    List<String> selectors =
        Pattern.compile("job=~\"([^\"]+)\"")
            .matcher(Files.readString(ROOT.resolve("src/main/monitoring/alerts.yaml")))
            .results()
            .map(found -> found.group(1))
            .toList();
    assertFalse(selectors.isEmpty());
    for (String selector : selectors) {
      assertTrue(String.valueOf(podLabels().get("job")).matches(selector), selector);
    }
  }

  @Test
  void podsManageTheirMembership() throws IOException {
    StatefulSet pods = optionsOf("holdfast-4").reconfiguration().statefulSet().orElseThrow();
    assertEquals(at(yaml("statefulset.yaml"), "metadata", "name"), pods.name());
    assertEquals(4, pods.ordinal());
    assertEquals(3, pods.listed());
    assertEquals("https://holdfast-1.holdfast-peers:2380", pods.peerUrl(1));
    String refusal = assertThrows(UsageException.class, () -> optionsOf("store")).getMessage();
    assertTrue(refusal.contains("requires the pod's name as --name"), refusal);
  }

  private static Map<?, ?> podLabels() throws IOException {
    return (Map<?, ?>) at(yaml("statefulset.yaml"), "spec", "template", "metadata", "labels");
  }

  @Test
  void theImageUsesFlagsThatExistAndRunsWithoutAShell() throws IOException {
    String dockerfile = Files.readString(DOCKERFILE).replace("\\\n", " ");
    Map<String, String> environment = new HashMap<>();
    Matcher variable = Pattern.compile("(ETCD_[A-Z_]+)=(\\S+)").matcher(dockerfile);
    while (variable.find()) {
      environment.put(variable.group(1), variable.group(2));
    }
    List<String> known = Flags.all().stream().map(Flag::environmentName).toList();
    assertTrue(environment.containsKey("ETCD_DATA_DIR"), environment::toString);
    assertTrue(known.containsAll(environment.keySet()), environment.keySet().toString());
    ServerOptions options = ServerOptionsReader.read(FlagValues.of(Map.of(), environment));
    assertTrue(options.warnings().isEmpty());
    List<String> exposed = new ArrayList<>();
    for (List<MemberUrl> urls :
        List.of(
            options.listenClientUrls(), options.listenPeerUrls(), options.listenMetricsUrls())) {
      exposed.add(String.valueOf(urls.get(0).port()));
    }
    assertTrue(dockerfile.contains("\nEXPOSE " + String.join(" ", exposed) + "\n"));
    assertTrue(dockerfile.contains("\nENTRYPOINT [\"java\","), "exec form: signals reach java");
    assertTrue(dockerfile.contains("\nCMD [\"server\"]"));
    assertEquals(
        DOCKERFILE.toString(),
        applicationProperties().getProperty("quarkus.docker.dockerfile-jvm-path"));
  }

  @Test
  void theImageHasNoJvmOptionsBesidesThoseOfTheLauncher() throws IOException {
    String dockerfile = Files.readString(DOCKERFILE);
    assertTrue(dockerfile.contains("COPY src/main/launcher/jvm-options.sh "));
    assertFalse(dockerfile.contains("-XX:"), dockerfile);
  }

  private static int defaultPort(Flag flag) {
    return FlagValues.of(Map.of(), Map.of()).urls(flag).get(0).port();
  }

  private static ServerOptions optionsOf(String pod) throws IOException {
    Map<String, String> flags = new TreeMap<>();
    List<Object> arguments = new ArrayList<>((List<?>) at(container(), "args"));
    assertEquals("server", arguments.remove(0));
    for (Object argument : arguments) {
      String[] parts = ((String) argument).replace("$(POD_NAME)", pod).split("=", 2);
      assertTrue(parts[0].startsWith("--"), parts[0]);
      flags.put(
          parts[0].substring(2),
          parts.length == 2 ? parts[1].replace("/etc/holdfast", secrets.toString()) : "true");
    }
    Map<String, String> variables = new HashMap<>();
    for (Object variable : list(container(), "env")) {
      variables.put((String) at(variable, "name"), Objects.toString(at(variable, "value"), pod));
    }
    return ServerOptionsReader.read(FlagValues.of(flags, variables));
  }

  private static Map<String, Integer> containerPorts() throws IOException {
    Map<String, Integer> ports = new HashMap<>();
    for (Object port : (List<?>) at(container(), "ports")) {
      ports.put((String) at(port, "name"), (Integer) at(port, "containerPort"));
    }
    return ports;
  }

  private static Object container() throws IOException {
    return list(yaml("statefulset.yaml"), "spec", "template", "spec", "containers").get(0);
  }

  private static Object yaml(String file) throws IOException {
    return new Yaml(new SafeConstructor(new LoaderOptions()))
        .load(Files.readString(BASE.resolve(file)));
  }

  @SuppressWarnings("unchecked")
  private static List<Object> list(Object from, String... path) {
    return (List<Object>) at(from, path);
  }

  private static Object at(Object from, String... path) {
    Object value = from;
    for (String step : path) {
      assertTrue(value instanceof Map, "no section above " + step);
      value = ((Map<?, ?>) value).get(step);
    }
    return value;
  }

  private static Properties applicationProperties() throws IOException {
    Properties properties = new Properties();
    try (InputStream file = ManifestsTest.class.getResourceAsStream("/application.properties")) {
      properties.load(file);
    }
    return properties;
  }
}
