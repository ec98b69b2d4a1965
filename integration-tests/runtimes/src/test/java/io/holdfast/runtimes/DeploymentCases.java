package io.holdfast.runtimes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.KeyRange;
import io.holdfast.harness.RealStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What holds on a server that runs several applications, and applications with several modules. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
abstract class DeploymentCases {
  private static final String OWN = "config/shop/";
  private static final String THREADS = "/monitor/threads";

  /** The tests without an order use the EAR, and come before its undeployment. */
  private static final int UNDEPLOYS = Order.DEFAULT + 1;

  private final EnterpriseServer kind;
  private RealStore store;
  private Connection connection;
  private RunningApplication server;
  private Path directory;

  DeploymentCases(EnterpriseServer kind) {
    this.kind = kind;
  }

  @BeforeAll
  void start(@TempDir Path temporary) throws IOException {
    directory = temporary;
    store = RealStore.borrow();
    connection = Drivers.connect(store.url() + "?requestTimeout=60s");
    deploy("monitor.war", Archive.war("monitor"));
    server = RunningApplication.launch(kind, directory, List.of());
    server.awaitDeployed(THREADS, "[]");
    deploy(
        "shop.ear",
        Archive.ear()
            .withLibraryIn("lib")
            .with("lib/common.jar", Archive.jar("common").withProperties(settings("shop")))
            .with("stock.jar", Archive.jar("stock"))
            .with("front.war", Archive.war("front").withProperties("color=red"))
            .with("office.war", Archive.war("office").withProperties("color=blue")));
    // What a request looks up before that counts as read at startup, until it is repeated.
    awaitDeployment("shop");
    await("/front/read/ledger", "0");
    awaitModes("start");
    server.await(() -> reports("shop").toString(), all -> all.contains("\"id\""), "a report");
  }

  @AfterAll
  void stop() {
    if (server != null) {
      server.close();
    }
    if (store != null) {
      connection.close();
      store.close();
    }
  }

  @Test
  void anEarIsOneInstanceWithOneConnectionAndOneRevision() {
    OneStage baking = new OneStage(connection, server, OWN + "mode", "draft", Duration.ofHours(1));
    try {
      assertEquals(1, server.logLines("Holdfast config source: store").size());
      awaitModes("draft");
      assertEquals(1, reports("shop").size());
    } finally {
      baking.abort();
    }
  }

  @Test
  void theSchemaCoversAllModules() {
    EarSchema.check(kind, connection, server);
  }

  @Test
  void aGoodRolloutCompletesAndChecksRunInTheirModule() {
    assertEquals(OneStage.COMPLETED, rollOut("mode", "good").result());
    awaitModes("good");
    await("/front/read/check", "good complete in front");
  }

  @ParameterizedTest
  @ValueSource(strings = {"front", "stock"})
  void theCheckOfEachModuleRollsBack(String module) {
    rollOut("mode", "no-" + module).assertRolledBack("the readiness check " + module + " is down");
  }

  @ParameterizedTest
  @ValueSource(strings = {"title", "hours", "sign"})
  void whatAWebModuleReadsAtItsStartNeedsARestart(String name) {
    rollOut(name, "other").assertRolledBack("a restart is required for " + name);
  }

  @ParameterizedTest
  @ValueSource(strings = {"setter", "refresh", "observer", "listener"})
  void theCodeOfAWebModuleRunsInItsContext(String part) {
    connection.put(OWN + "round", part);
    await("/front/read/" + part, part + " complete in front");
    await("/front/read/ledger", part);
  }

  @Test
  void theSetterOfAnEnterpriseBeanHasAContext() {
    connection.put(OWN + "round", "stock");
    await("/front/read/stock", "stock complete");
  }

  @Test
  void afterADeletionEachModuleHasTheValueOfItsOwnFile() {
    String front = server.get("/front/read/color");
    String office =
        server.await(
            () -> server.get("/office/color"), body -> !body.startsWith("status"), "the office");
    connection.put(OWN + "color", "green");
    await("/front/read/color", "green green");
    await("/office/color", "green");
    connection.delete(OWN + "color");
    await("/front/read/color", front);
    await("/office/color", office);
  }

  @ParameterizedTest
  @ValueSource(strings = {"war", "ear"})
  @Order(UNDEPLOYS + 4)
  void aBeanThatTheHealthEndpointCreatesHasTheStoredValues(String packaging) throws IOException {
    assumeTrue(kind == EnterpriseServer.PAYARA, "only Payara calls checks with its own loader");
    String name = "probed-" + packaging;
    connection.put("config/" + name + "/mode", packaging);
    deploy(
        name + "." + packaging,
        packaging.equals("war")
            ? Archive.war("probed").withLibraryIn("WEB-INF/lib").withProperties(settings(name))
            : Archive.ear()
                .withLibraryIn("lib")
                .with("lib/common.jar", Archive.jar("common").withProperties(settings(name)))
                .with("probed.war", Archive.war("probed")));
    try {
      awaitDeployment(name);
      server.awaitCheck("probed" + (" " + packaging).repeat(4));
    } finally {
      undeploy(name + "." + packaging);
    }
    awaitInstances(name, 0);
  }

  @Test
  @Order(UNDEPLOYS)
  void nothingOutlivesAnUndeployment() throws IOException {
    undeploy("shop.ear");
    awaitNothingOf("shop");
  }

  @ParameterizedTest
  @CsvSource({"incomplete, no.such.property", "failing, this module cannot start"})
  @Order(UNDEPLOYS + 1)
  void nothingOutlivesAFailedDeployment(String name, String failure) throws IOException {
    deploy(
        name + ".war",
        Archive.war(name).withLibraryIn("WEB-INF/lib").withProperties(settings(name)));
    removeFailed(name + ".war", name, failure);
  }

  @Test
  @Order(UNDEPLOYS + 3)
  void nothingOfAFailedDeploymentStaysInASharedLibrary() throws IOException {
    deploy(
        "north.war",
        withSharedLibrary(Archive.war("incomplete").withProperties(settings("north"))));
    removeFailed("north.war", "north", "no.such.property");
  }

  private void removeFailed(String file, String application, String failure) throws IOException {
    String opened = "layers config/" + application + "/";
    server.await(
        server::log,
        log -> log.contains(opened) && log.lastIndexOf(failure) > log.indexOf(opened),
        failure);
    if (kind != EnterpriseServer.WILDFLY) {
      // The others stop a failed application at once, and need its archive until they have.
      awaitNothingOf(application);
    }
    undeploy(file);
    awaitNothingOf(application);
  }

  /** On Payara, each application brings its own copy. */
  private Archive withSharedLibrary(Archive war) throws IOException {
    return kind == EnterpriseServer.PAYARA
        ? war.withLibraryIn("WEB-INF/lib")
        : war.with(
            "META-INF/MANIFEST.MF",
            "Manifest-Version: 1.0\nDependencies: io.holdfast services meta-inf annotations\n");
  }

  @Test
  @Order(UNDEPLOYS + 2)
  void twoApplicationsWithTheSameSettingsStayTwo() throws IOException {
    Archive war = withSharedLibrary(Archive.war("office").withProperties(settings("twin")));
    deploy("east.war", war);
    deploy("west.war", war);
    server.awaitDeployed("/east/color", "none");
    server.awaitDeployed("/west/color", "none");
    awaitInstances("twin", 2);
    connection.put("config/twin/color", "green");
    await("/east/color", "green");
    await("/west/color", "green");
    undeploy("east.war");
    awaitInstances("twin", 1);
    connection.put("config/twin/color", "yellow");
    await("/west/color", "yellow");
    undeploy("west.war");
    awaitNothingOf("twin");
  }

  private String settings(String application) {
    return """
        holdfast.config.url=%s
        holdfast.config.application=%s
        holdfast.config.report=true
        holdfast.config.publish-schema=true
        """
        .formatted(store.url(), application);
  }

  /** The server must not see a file that is half written. */
  private void deploy(String name, Archive archive) throws IOException {
    Path file = kind.file(directory, name);
    Files.createDirectories(file.getParent());
    Files.move(
        Files.write(directory.resolve(name), archive.bytes()),
        file,
        StandardCopyOption.ATOMIC_MOVE);
  }

  private void awaitDeployment(String name) {
    server.awaitLog(
        Pattern.compile(
            "(CWWKZ0001I|WFLYSRV0010).*" + name + "|" + name + " was successfully deployed"));
  }

  private void undeploy(String name) throws IOException {
    Files.delete(kind.file(directory, name));
  }

  private OneStage rollOut(String name, String value) {
    return new OneStage(connection, server, OWN + name, value, Duration.ZERO);
  }

  private void await(String path, String expected) {
    server.await(() -> server.get(path), expected::equals, path + " = " + expected);
  }

  /** Waits for a field, a provider and a lookup, in the web module and in the EJB module. */
  private void awaitModes(String expected) {
    await("/front/read/modes", String.join(" ", Collections.nCopies(6, expected)));
  }

  private List<String> reports(String application) {
    return connection
        .range(KeyRange.prefix("holdfast/instances/" + application + "/"))
        .keyValues()
        .stream()
        .map(report -> report.value().asUtf8())
        .toList();
  }

  private void awaitInstances(String application, int count) {
    server.await(() -> reports(application), all -> all.size() == count, count + " instances");
  }

  private void awaitNothingOf(String application) {
    awaitInstances(application, 0);
    await(THREADS, "[]");
  }
}
