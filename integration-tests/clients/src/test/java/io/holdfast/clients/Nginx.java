package io.holdfast.clients;

import io.holdfast.harness.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** nginx in front of a member, with the configuration from the manual. */
final class Nginx implements AutoCloseable {
  private static final String PAGE = "docs/operate/tls.md";
  private static final Pattern EXAMPLE = Pattern.compile("```nginx\n(.*?)```", Pattern.DOTALL);
  private static final String CONFIGURATION =
      """
      daemon off;
      master_process off;
      pid nginx.pid;
      error_log stderr;
      events {}
      http {
        access_log off;
        client_body_temp_path body;
        proxy_temp_path proxy;
        fastcgi_temp_path fastcgi;
        scgi_temp_path scgi;
        uwsgi_temp_path uwsgi;
        include example.conf;
      }
      """;

  private final Process process;

  private Nginx(Process process) {
    this.process = process;
  }

  /** Returns when nginx listens. */
  static Nginx start(Path directory, int port, String member)
      throws IOException, InterruptedException {
    Matcher example =
        EXAMPLE.matcher(Files.readString(Path.of(System.getProperty("holdfast.root"), PAGE)));
    if (!example.find()) {
      throw new IllegalStateException(PAGE + " has no nginx example");
    }
    Files.writeString(
        directory.resolve("example.conf"),
        example.group(1).replace(":8080;", ":" + port + ";").replace("127.0.0.1:2379", member));
    Path file = Files.writeString(directory.resolve("nginx.conf"), CONFIGURATION);
    Path log = directory.resolve("nginx.log");
    String program = Programs.find("nginx").orElseThrow().toString();
    Process process =
        new ProcessBuilder(program, "-p", directory.toString(), "-c", file.toString())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    // nginx writes its pid file after it has opened its ports.
    for (int tries = 0; !Files.exists(directory.resolve("nginx.pid")); tries++) {
      if (process.waitFor(50, TimeUnit.MILLISECONDS) || tries == 1200) {
        process.destroyForcibly();
        throw new IllegalStateException("nginx did not start: " + Files.readString(log));
      }
    }
    return new Nginx(process);
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
