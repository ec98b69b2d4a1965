package io.holdfast.runtimes;

import java.net.URI;
import java.nio.file.Path;
import java.util.List;

/** The builds of the application for Quarkus. */
enum QuarkusBuild implements Launcher {
  FAST_JAR("fast-jar/quarkus-run.jar"),
  /** A fast-jar built with {@code -Dquarkus.profile=staging}. */
  STAGING("staging/quarkus-run.jar"),
  UBER_JAR("uber-jar/ways-runner.jar");

  private final String jar;

  QuarkusBuild(String jar) {
    this.jar = jar;
  }

  @Override
  public List<String> command(Path own, Ports ports, List<String> options) {
    return Launcher.java(
        options,
        List.of(
            "-Dquarkus.http.host=127.0.0.1",
            "-Dways.port=" + ports.http(),
            "-jar",
            Path.of("quarkus/target", jar).toAbsolutePath().toString()));
  }

  @Override
  public URI health(Ports ports) {
    return URI.create("http://127.0.0.1:" + ports.http() + "/q/health");
  }
}
