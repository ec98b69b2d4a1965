package io.holdfast.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.harness.Cluster;
import io.holdfast.harness.Etcdctl;
import io.holdfast.harness.Flavor;
import io.holdfast.harness.KubernetesApi;
import io.holdfast.harness.MemberProcess;
import io.holdfast.harness.Programs;
import io.holdfast.harness.fault.Needs;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A Kubernetes API server works on an etcd, goes on with a member of Holdfast that is made of the
 * etcd's snapshot, and then with an etcd that is made of the member's. Each time it finds all
 * objects with the versions that they had, and tells watchers what has happened since an old one.
 */
@Tag("client")
@Tag("kubernetes")
class KubernetesIT {
  private static final String MAPS = "/api/v1/namespaces/default/configmaps";
  private static final Pattern VERSION = Pattern.compile("\"resourceVersion\":\"([0-9]+)\"");
  private static final int OBJECTS = 30;

  @TempDir Path directory;

  private Path program;
  private String firstVersion;
  private String watchedFrom;
  private int changes;

  /** What a client of the API server sees. */
  private record Seen(String objects, List<String> events) {}

  @Test
  void goesOnFromOneStoreToTheOther() throws Exception {
    Optional<Path> found = Programs.find("kube-apiserver");
    assumeTrue(found.isPresent() || Needs.skipped("kube-apiserver is not on the PATH"));
    assumeTrue(Needs.programs("etcd", "etcdctl"));
    program = found.get();
    Optional<Path> snapshot = Optional.empty();
    Seen before = null;
    for (Flavor flavor : List.of(Flavor.ETCD, Flavor.HOLDFAST, Flavor.ETCD)) {
      Path own = directory.resolve("after-" + changes);
      Cluster cluster = Cluster.prepare(flavor, 1, own);
      snapshot.ifPresent(file -> restore(flavor, file, cluster.member(0)));
      try (Cluster store = cluster.start();
          KubernetesApi api = new KubernetesApi(program, own.resolve("api"), store.endpoints())) {
        if (before == null) {
          addObjects(api);
        } else {
          assertEquals(before, look(api), flavor + api.logTail());
        }
        change(api);
        before = look(api);
        snapshot = Optional.of(save(store, own.resolve("snapshot.db")));
      }
    }
  }

  private void addObjects(KubernetesApi api) throws Exception {
    for (int i = 0; i < OBJECTS; i++) {
      String added = answer(201, api.send("POST", MAPS, map(i, "", "first")));
      if (i == 0) {
        firstVersion = version(added);
      }
    }
    watchedFrom = version(answer(200, api.send("GET", MAPS, "")));
    for (int i = 1; i < OBJECTS; i += 3) {
      answer(200, api.send("PUT", MAPS + "/map" + i, map(i, "", "second")));
      answer(200, api.send("DELETE", MAPS + "/map" + (i + 1), ""));
      changes += 2;
    }
  }

  /** Changes an object by its version, as all controllers do: an old one is refused. */
  private void change(KubernetesApi api) throws Exception {
    String path = MAPS + "/map0";
    String current = version(answer(200, api.send("GET", path, "")));
    String value = "change " + changes;
    if (!current.equals(firstVersion)) {
      answer(409, api.send("PUT", path, map(0, firstVersion, value)));
    }
    String changed = version(answer(200, api.send("PUT", path, map(0, current, value))));
    assertTrue(Long.parseLong(changed) > Long.parseLong(current), changed + " after " + current);
    changes++;
  }

  private Seen look(KubernetesApi api) throws Exception {
    String list = answer(200, api.send("GET", MAPS, ""));
    return new Seen(
        list.substring(list.indexOf("\"items\"")), api.events(MAPS, watchedFrom, changes));
  }

  private static String map(int number, String version, String value) {
    return """
        {"metadata": {"name": "map%d", "resourceVersion": "%s"}, "data": {"key": "%s"}}"""
        .formatted(number, version, value);
  }

  private static String version(String object) {
    Matcher version = VERSION.matcher(object);
    assertTrue(version.find(), object);
    return version.group(1);
  }

  private static String answer(int status, HttpResponse<String> answer) {
    assertEquals(status, answer.statusCode(), answer.body());
    return answer.body();
  }

  private static Path save(Cluster store, Path file) {
    Programs.Outcome saved =
        new Etcdctl(store.endpoints()).run("snapshot", "save", file.toString());
    assertEquals(0, saved.exitCode(), saved.err());
    return file;
  }

  /** Each store by its own tool. */
  private static void restore(Flavor flavor, Path file, MemberProcess member) {
    String tool =
        flavor == Flavor.HOLDFAST
            ? flavor.command().get(0)
            : Programs.find("etcdctl").orElseThrow().toString();
    List<String> command = new ArrayList<>(List.of(tool, "snapshot", "restore", file.toString()));
    if (flavor == Flavor.HOLDFAST) {
      // As in a migration, where nothing is written after the snapshot and watches resume.
      command.add("--bump-revision=0");
    }
    for (String flag :
        List.of(
            "name",
            "data-dir",
            "initial-cluster",
            "initial-cluster-token",
            "initial-advertise-peer-urls")) {
      command.add("--" + flag + "=" + member.flag(flag).orElseThrow());
    }
    Programs.Outcome restored =
        Programs.run(
            command, Map.of("ETCDCTL_API", "3", "HOLDFAST_BUILD", "never"), Duration.ofMinutes(1));
    assertEquals(0, restored.exitCode(), restored.err());
  }
}
