package io.holdfast.driver.shared.internal;

import java.io.File;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Detects whether the application runs in a test, in dev mode or as a deployment. Only what is
 * running counts, because test libraries often end up on the class path of a deployment.
 */
public enum RunMode {
  TEST,
  DEV,
  DEPLOYED;

  private static final List<String> TEST_RUNNERS =
      List.of(
          "org.junit.",
          "org.testng.",
          "io.cucumber.",
          "io.kotest.",
          "org.scalatest.",
          "org.apache.maven.surefire.",
          "org.gradle.api.internal.tasks.testing.");

  /** Where Maven, Gradle, IntelliJ IDEA and Eclipse put the classes of a project. */
  private static final Pattern BUILD_OUTPUT =
      Pattern.compile(
          "(.*/)?(target/classes|build/classes/\\w+/main|out/production/[^/]+|bin/main)/?");

  public static RunMode current(List<String> profiles) {
    String quarkus = quarkusLaunchMode();
    if (quarkus.equals("TEST") || runsTests(Thread.currentThread().getStackTrace())) {
      return TEST;
    }
    // Check for dev mode before looking for test threads: Quarkus's continuous testing runs tests
    // in the same JVM as the application in dev mode.
    if (isFrameworkDevMode()) {
      return DEV;
    }
    if (isQuarkusIntegrationTest()
        || Thread.getAllStackTraces().values().stream().anyMatch(RunMode::runsTests)) {
      return TEST;
    }
    // The prod profile rules out dev mode: some platforms build an application where it runs, and
    // start it from the build's output.
    boolean production = profiles.stream().anyMatch(profile -> profile.startsWith("prod"));
    return !production && hasBuildOutput(System.getProperty("java.class.path", ""))
        ? DEV
        : DEPLOYED;
  }

  /**
   * Returns whether the framework itself runs the application in dev mode. Otherwise {@link #DEV}
   * is a guess from the class path, which some deployments also have.
   */
  public static boolean isFrameworkDevMode() {
    return quarkusLaunchMode().equals("DEVELOPMENT");
  }

  private static boolean runsTests(StackTraceElement[] stack) {
    return Stream.of(stack)
        .anyMatch(frame -> TEST_RUNNERS.stream().anyMatch(frame.getClassName()::startsWith));
  }

  private static boolean hasBuildOutput(String classPath) {
    return Stream.of(classPath.replace('\\', '/').split(File.pathSeparator, -1))
        .anyMatch(BUILD_OUTPUT.asMatchPredicate());
  }

  /**
   * Detects a Quarkus integration test by the settings with which it starts the packaged
   * application, under the profile prod.
   */
  private static boolean isQuarkusIntegrationTest() {
    String log = System.getProperty("quarkus.log.file.path", "").replace('\\', '/');
    return (!log.isEmpty() && System.getProperty("test.url") != null)
        || log.matches(".*/(target|build)/quarkus\\.log")
        || (System.getenv("TEST_URL") != null
            && System.getenv("QUARKUS_LOG_CATEGORY__IO_QUARKUS__LEVEL") != null);
  }

  /** Returns the name of Quarkus' launch mode, or empty text on other runtimes. */
  private static String quarkusLaunchMode() {
    try {
      return Class.forName("io.quarkus.runtime.LaunchMode")
          .getMethod("current")
          .invoke(null)
          .toString();
    } catch (ClassNotFoundException otherRuntime) {
      return "";
    } catch (ReflectiveOperationException otherRelease) {
      throw new IllegalStateException("unsupported version of Quarkus", otherRelease);
    }
  }
}
