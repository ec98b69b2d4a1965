package io.holdfast.scenarios.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.harness.Authority;
import io.holdfast.harness.Await;
import io.holdfast.harness.Flavor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Holdfast in a namespace of its own, operated with helm or kubectl as the manual describes. */
final class Installation implements AutoCloseable {
  static final Path CHECKOUT = Flavor.launcher().getParent();

  /** The commit of the last release. */
  static final String RELEASE = "88b57932";

  private static final Duration PATIENCE = Duration.ofMinutes(5);

  /** Where the manifests come from. Clients need no credentials; the chart has peer TLS. */
  enum Form {
    CHART,
    BASE
  }

  private final ControlPlane plane;
  private final Form form;
  private final String namespace;
  private final Path directory;
  private final Map<String, Path> imagesByTag = new ConcurrentHashMap<>();
  private final Kubelet kubelet;
  private int revisions;

  Installation(ControlPlane plane, Form form, String namespace) throws IOException {
    this.plane = plane;
    this.form = form;
    this.namespace = namespace;
    this.directory = Files.createDirectories(plane.directory().resolve(namespace));
    Map<String, String> labels = Map.of("pod-security.kubernetes.io/enforce", "restricted");
    plane.send(
        "POST",
        "/api/v1/namespaces",
        Map.of("metadata", Map.of("name", namespace, "labels", labels)));
    if (form == Form.CHART) {
      issueCertificate("peer");
    }
    kubelet =
        new Kubelet(plane, namespace, image -> imagesByTag.get(image.replace("holdfast:", "")));
  }

  /**
   * Creates the Secret for {@code tls.client} or {@code tls.peer}, with the DNS names that
   * values.yaml asks for.
   *
   * @return the CA's certificate
   */
  Path issueCertificate(String side) throws IOException {
    String names =
        Pattern.compile("# DNS names: (.*)\n +" + side + ":")
            .matcher(Files.readString(CHECKOUT.resolve("k8s/chart/values.yaml")))
            .results()
            .flatMap(found -> Stream.of(found.group(1).split(", ")))
            .map(name -> "DNS:" + name.replace("NAMESPACE", namespace).replace("NAME", "holdfast"))
            .collect(Collectors.joining(","));
    Authority authority = new Authority(Files.createDirectories(directory.resolve(side)));
    Authority.Identity identity = authority.issue(side, names);
    kubectl(
        "create",
        "secret",
        "generic",
        side,
        "--from-file=tls.crt=" + identity.certificate(),
        "--from-file=tls.key=" + identity.key(),
        "--from-file=ca.crt=" + authority.certificate());
    return authority.certificate();
  }

  /**
   * Installs or upgrades to the manifests and the server of a built checkout.
   *
   * @param kustomization the directory below k8s/ that the base form applies
   * @param values further values for the chart
   * @return what helm or kubectl printed
   */
  String apply(Path checkout, String kustomization, String... values) throws IOException {
    return apply(checkout, checkout, kustomization, values);
  }

  /** With the server of another checkout than the manifests. */
  String apply(Path checkout, Path server, String kustomization, String... values)
      throws IOException {
    String tag = "build" + imagesByTag.size();
    Path copy = Files.createDirectories(directory.resolve(tag));
    // The release, which an upgrade starts from, was built in another folder.
    Path application =
        server
            .resolve(server.equals(CHECKOUT) ? "server/app" : "server")
            .resolve("target/quarkus-app");
    plane.run(List.of("cp", "-rL", application + "", checkout.resolve("k8s") + "", copy + ""));
    plane.run(List.of("chmod", "-R", "a+rX", copy.toString()));
    imagesByTag.put(tag, copy.resolve("quarkus-app"));
    if (form == Form.CHART) {
      List<String> all =
          new ArrayList<>(List.of("image.tag=" + tag, "tls.peer.existingSecret=peer"));
      if (imagesByTag.size() == 1 && checkout.equals(CHECKOUT)) {
        // Upgrades and later installations must find the mode by themselves.
        all.add("preset=development");
      }
      all.addAll(List.of(values));
      return helm(String.join(",", all));
    }
    String components = checkout.equals(CHECKOUT) ? "k8s/development/component" : "";
    Files.writeString(
        copy.resolve("kustomization.yaml"),
        "resources: [k8s/%s]\ncomponents: [%s]\nimages: [{name: holdfast, newTag: %s}]\n"
            .formatted(kustomization, components, tag));
    return kubectl("apply", "-k", copy.toString());
  }

  private String helm(String values) {
    Path chart = lastBuild().resolve("k8s/chart");
    return run(
        "helm", "upgrade", "--install", "holdfast", chart + "", "--reuse-values", "--set", values);
  }

  void scale(int replicas) {
    if (form == Form.CHART) {
      helm("replicas=" + replicas);
    } else {
      kubectl("scale", "statefulset/holdfast", "--replicas=" + replicas);
    }
  }

  /** Changes the pod template, which starts a rolling update. */
  void update() {
    revisions++;
    if (form == Form.CHART) {
      helm("podAnnotations.revision=r" + revisions);
    } else {
      kubectl("set", "env", "statefulset/holdfast", "REVISION=" + revisions);
    }
  }

  void forceNewCluster(boolean force) {
    if (form == Form.CHART) {
      helm("flags.force-new-cluster=" + force);
    } else {
      kubectl("set", "env", "statefulset/holdfast", "ETCD_FORCE_NEW_CLUSTER=" + force);
    }
  }

  void uninstall() {
    if (form == Form.CHART) {
      run("helm", "uninstall", "holdfast");
    } else {
      kubectl("delete", "--ignore-not-found", "-k", lastBuild().toString());
    }
  }

  private Path lastBuild() {
    return directory.resolve("build" + (imagesByTag.size() - 1));
  }

  String kubectl(String... arguments) {
    return run("kubectl", arguments);
  }

  private String run(String program, String... arguments) {
    List<String> command = new ArrayList<>(List.of(program, "--namespace", namespace));
    command.addAll(List.of(arguments));
    return plane.run(command);
  }

  /** Waits until the controller has nothing left to do and every pod is ready. */
  void awaitRollout() {
    await(
        () -> {
          JsonNode set = statefulSet();
          int replicas = set.at("/spec/replicas").asInt();
          JsonNode pods = pods();
          return set.at("/status/observedGeneration").equals(set.at("/metadata/generation"))
              && set.at("/status/updatedReplicas").asInt() == replicas
              && set.at("/status/readyReplicas").asInt() == replicas
              && pods.size() == replicas
              && pods.findValues("deletionTimestamp").isEmpty()
              && kubelet.pods().size() == replicas
              && kubelet.pods().stream().allMatch(Kubelet.Pod::isRunning);
        },
        "the rollout does not complete");
  }

  void await(BooleanSupplier condition, String otherwise) {
    Await.until(
        () -> {
          // Waits for the kubelet's turn, which also reports its failure.
          kubelet.pods();
          return condition.getAsBoolean() || pause();
        },
        PATIENCE,
        () -> otherwise + "\n" + kubectl("get", "statefulsets,pods") + kubelet.logTails());
  }

  /** Conditions ask the API server, which should not take the processor from the members. */
  private static boolean pause() {
    LockSupport.parkNanos(Duration.ofMillis(300).toNanos());
    return false;
  }

  JsonNode statefulSet() {
    return plane.get("/apis/apps/v1/namespaces/" + namespace + "/statefulsets/holdfast");
  }

  JsonNode pods() {
    return plane.get("/api/v1/namespaces/" + namespace + "/pods").path("items");
  }

  ControlPlane plane() {
    return plane;
  }

  Kubelet kubelet() {
    return kubelet;
  }

  Form form() {
    return form;
  }

  String namespace() {
    return namespace;
  }

  @Override
  public void close() throws InterruptedException {
    kubelet.close();
  }
}
