package io.holdfast.config.tck;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.config.tck.Deployments.Deployment;
import io.holdfast.harness.Cluster;
import io.holdfast.harness.Flavor;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.testng.ITestResult;
import org.testng.TestListenerAdapter;
import org.testng.TestNG;
import org.testng.xml.XmlPackage;
import org.testng.xml.XmlSuite;
import org.testng.xml.XmlTest;

/**
 * Adding the library to an application takes nothing away from what MicroProfile Config specifies.
 * The TCK is written for TestNG, which is run from here so that the store is started first and the
 * results can be counted.
 */
@Tag("process")
@Tag("library-features")
class ConfigTckIT {
  /** Of version 3.1. */
  private static final int TESTS = 378;

  /** One for each test class, including those that are meant to fail validation. */
  private static final int DEPLOYMENTS = 34;

  private static TestListenerAdapter results;
  private static String endpoint;
  private static List<Deployment> deployments;

  @BeforeAll
  static void runTck(@TempDir Path directory) {
    try (Cluster store = Cluster.start(Flavor.HOLDFAST, 1, directory)) {
      endpoint = store.endpoints();
      System.setProperty("holdfast.config.url", "etcd://" + endpoint);
      System.setProperty("holdfast.config.in-tests", "enabled");
      System.setProperty("holdfast.config.application", "tck");
      System.setProperty("holdfast.config.startup-timeout", "1m");
      int before = Deployments.seen().size();
      results = new TestListenerAdapter();
      TestNG testng = new TestNG(false);
      testng.setXmlSuites(List.of(suite()));
      testng.addListener(results);
      testng.run();
      deployments = Deployments.seen().stream().skip(before).toList();
    }
  }

  private static XmlSuite suite() {
    XmlSuite suite = new XmlSuite();
    suite.setName("MicroProfile Config TCK");
    // Otherwise one failed deployment would skip all later classes, which share a base class.
    suite.setConfigFailurePolicy(XmlSuite.FailurePolicy.CONTINUE);
    new XmlTest(suite)
        .setXmlPackages(List.of(new XmlPackage("org.eclipse.microprofile.config.tck.*")));
    return suite;
  }

  @Test
  void noTestFailsOrIsSkipped() {
    assertAll(
        Stream.of(
                results.getConfigurationFailures(),
                results.getFailedTests(),
                results.getSkippedTests())
            .flatMap(List::stream)
            .map(ConfigTckIT::failure));
  }

  private static Executable failure(ITestResult result) {
    String name = result.getTestClass().getName() + "#" + result.getName();
    return () -> {
      throw new AssertionError(name + ": " + result.getThrowable(), result.getThrowable());
    };
  }

  @Test
  void everyTestRuns() {
    int passed = results.getPassedTests().size();
    System.out.printf("TCK: %d tests passed in %d deployments%n", passed, deployments.size());
    assertTrue(passed >= TESTS, "expected " + TESTS + " tests to pass, but " + passed + " did");
  }

  @Test
  void theLibraryIsActiveInEveryDeployment() {
    assertTrue(deployments.size() >= DEPLOYMENTS, "only " + deployments.size() + " deployments");
    for (Deployment deployment : deployments) {
      assertEquals(List.of(endpoint), deployment.stores(), "the stores among the config sources");
      assertTrue(deployment.extensionRan(), "the library's CDI extension did not run");
      assertTrue(deployment.hasBeans(), "the library's beans were not discovered");
    }
  }
}
