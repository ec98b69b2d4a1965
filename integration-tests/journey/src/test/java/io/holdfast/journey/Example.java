package io.holdfast.journey;

/** The projects in {@code examples/}. Both have the same properties and HTTP endpoints. */
enum Example {
  QUARKUS(
      "shop",
      "microprofile",
      "quarkus-app/quarkus-run.jar",
      "/q/health/ready",
      "-Dquarkus.http.host=127.0.0.1 -Dquarkus.http.port=%s"),
  SPRING(
      "orders",
      "spring",
      "orders.jar",
      "/actuator/health/readiness",
      "-Dserver.address=127.0.0.1 -Dserver.port=%s -Dspring.profiles.active=prod");

  final String application;
  final String framework;
  final String jar;
  final String readinessPath;

  /** The JVM options that run it on loopback with the profile prod, as a format for the port. */
  final String options;

  Example(String application, String framework, String jar, String readinessPath, String options) {
    this.application = application;
    this.framework = framework;
    this.jar = jar;
    this.readinessPath = readinessPath;
    this.options = options;
  }
}
