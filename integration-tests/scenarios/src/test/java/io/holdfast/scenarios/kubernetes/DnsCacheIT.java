package io.holdfast.scenarios.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.harness.Programs;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The JVM ignores a change of its DNS cache that comes after any lookup, even a library's. */
@Tag("process")
class DnsCacheIT {
  @Test
  void aMemberCachesLookupsForASecondUnlessConfigured() throws Exception {
    assertEquals("1 1", secondsInEffect());
    assertEquals("7 1", secondsInEffect("-Dsun.net.inetaddr.ttl=7"));
  }

  private static String secondsInEffect(String... javaOptions) throws Exception {
    Path probe = Path.of(Probe.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    Path server = Installation.CHECKOUT.resolve("server/app/target/quarkus-app/quarkus-run.jar");
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of(javaOptions));
    command.addAll(
        List.of(
            "--add-exports=java.base/sun.net=ALL-UNNAMED",
            "--class-path=" + server + File.pathSeparator + probe,
            Probe.class.getName(),
            "server",
            // Refused for lack of a pod's name, so that the process exits by itself.
            "--kubernetes-membership=true"));
    Programs.Outcome outcome = Programs.run(command, Map.of(), Duration.ofMinutes(2));
    assertTrue(outcome.err().contains("requires the pod's name"), outcome.err());
    return outcome.out().strip();
  }

  /** Runs the server, and at its exit prints how long found and missing names are cached. */
  public static final class Probe {
    private Probe() {}

    public static void main(String... arguments) throws ReflectiveOperationException {
      Runtime.getRuntime()
          .addShutdownHook(
              new Thread(() -> System.out.println(policy("get") + " " + policy("getNegative"))));
      Class.forName("io.quarkus.bootstrap.runner.QuarkusEntryPoint")
          .getMethod("main", String[].class)
          .invoke(null, (Object) arguments);
    }

    private static Object policy(String method) {
      try {
        return Class.forName("sun.net.InetAddressCachePolicy").getMethod(method).invoke(null);
      } catch (ReflectiveOperationException e) {
        throw new LinkageError("this JDK keeps the policy elsewhere", e);
      }
    }
  }
}
