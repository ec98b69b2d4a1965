package io.holdfast.scenarios.alerts;

import static org.junit.jupiter.api.Assertions.assertAll;

import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.PutRequest;
import io.holdfast.harness.Authority;
import io.holdfast.harness.Await;
import io.holdfast.harness.Cluster;
import io.holdfast.harness.Flavor;
import io.holdfast.harness.MemberProcess;
import io.holdfast.harness.Ports;
import io.holdfast.harness.fault.Link;
import io.holdfast.harness.fault.LoopDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/**
 * Three members, an application that writes all the time, and a Prometheus. The first member has a
 * small disk for its data, another for audit and backups, and a certificate.
 */
final class DrillSite {
  static final Duration PATIENCE = Duration.ofSeconds(90);
  static final int QUOTA_BYTES = 4 << 20;
  static final String UNWANTED = "unwanted/";

  private final Path directory;
  private final Deque<AutoCloseable> opened = new ArrayDeque<>();
  private final List<Link> links = new ArrayList<>();
  private final AtomicLong writes = new AtomicLong();
  private LoopDisk dataDisk;
  private LoopDisk sideDisk;
  private Authority authority;
  private Cluster cluster;
  private Connection store;
  private Prometheus prometheus;

  DrillSite(Path directory) {
    this.directory = directory;
  }

  void open() throws IOException {
    dataDisk = keep(LoopDisk.create(directory.resolve("data-disk"), 128));
    sideDisk = keep(LoopDisk.create(directory.resolve("side-disk"), 32));
    authority = new Authority(directory.resolve("certificates"));
    List<String> targets = Ports.free(3).stream().map(port -> "127.0.0.1:" + port).toList();
    prometheus = keep(new Prometheus(directory.resolve("prometheus"), targets));
    cluster =
        keep(
            new Cluster.Plan(Flavor.HOLDFAST, 3, directory)
                .flags("--quota-backend-bytes=" + QUOTA_BYTES)
                .ownFlags(index -> List.of("--listen-metrics-urls=http://" + targets.get(index)))
                .moreClientUrls(
                    index ->
                        index == 0
                            ? List.of("https://127.0.0.1:" + Ports.free(1).get(0))
                            : List.of())
                .advertisedPeerPorts(this::linkTo)
                .prepare());
    Authority.Identity identity = certificate("member", 90);
    first()
        .withFlag("--data-dir=" + dataDisk().resolve("data"))
        .withFlag("--audit-log=" + sideDisk().resolve("audit.log"))
        .withFlag("--backup-dir=" + sideDisk().resolve("backups"))
        .withFlag("--backup-interval=3s")
        .withFlag("--backup-keep=1")
        .withFlag("--cert-file=" + identity.certificate())
        .withFlag("--key-file=" + identity.key());
    cluster.start();
    startApplication();
    await(() -> prometheus.finds("sum(up) == 3"), "Prometheus scrapes all members");
  }

  private int linkTo(int peerPort) {
    Link link = keep(new Link(peerPort));
    links.add(link);
    return link.port();
  }

  private void startApplication() {
    store = keep(Drivers.connect("etcd://" + first().endpoint() + "/?requestTimeout=20s"));
    ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    opened.push(timer::shutdownNow);
    Future<?> writing =
        timer.scheduleWithFixedDelay(
            () -> store.async().put(PutRequest.of("steady", "x")).thenRun(writes::incrementAndGet),
            0,
            80,
            TimeUnit.MILLISECONDS);
    opened.push(() -> writing.cancel(false));
  }

  private <T extends AutoCloseable> T keep(T resource) {
    opened.push(resource);
    return resource;
  }

  Cluster cluster() {
    return cluster;
  }

  MemberProcess first() {
    return cluster.member(0);
  }

  /** The ways to the members' peer ports. */
  List<Link> links() {
    return links;
  }

  Connection store() {
    return store;
  }

  Prometheus prometheus() {
    return prometheus;
  }

  Path dataDisk() {
    return dataDisk.root();
  }

  Path sideDisk() {
    return sideDisk.root();
  }

  Authority.Identity certificate(String name, int days) {
    return authority.issue(name, "/CN=member", "IP:127.0.0.1", days);
  }

  /** The shell of an operator on a member's machine, as docs/operate/monitor.md sets it up. */
  Map<String, String> shellAt(MemberProcess member) {
    Map<String, String> variables = new HashMap<>(Flavor.HOLDFAST.environment());
    for (String flag : member.flags()) {
      String[] parts = flag.substring(2).split("=", 2);
      variables.put("ETCD_" + parts[0].toUpperCase(Locale.ROOT).replace('-', '_'), parts[1]);
    }
    variables.put("PATH", Flavor.launcher().getParent() + ":" + System.getenv("PATH"));
    variables.put("HOLDFAST_ENDPOINTS", cluster.endpoints());
    variables.put("HOLDFAST_DIAL_TIMEOUT", "20s");
    variables.put("HOLDFAST_COMMAND_TIMEOUT", "20s");
    variables.put("METRICS", member.flag("listen-metrics-urls").orElseThrow() + "/metrics");
    variables.put("PREFIX", UNWANTED);
    return variables;
  }

  void awaitWrites() {
    long before = writes.get();
    await(() -> writes.get() > before, "the application writes");
  }

  void await(BooleanSupplier condition, String expected) {
    Await.until(
        condition,
        PATIENCE,
        () ->
            "expected: "
                + expected
                + "\n"
                + prometheus.query("ALERTS")
                + "\n"
                + cluster.logTails());
  }

  /** Also after an opening that failed half way. */
  void close() {
    assertAll(opened.stream().map(resource -> resource::close));
  }
}
