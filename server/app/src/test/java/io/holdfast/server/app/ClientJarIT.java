package io.holdfast.server.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The client jar lacks nothing, even for rare errors. ReleasesIT runs the commands from it. */
@Tag("process")
@Tag("member-features")
class ClientJarIT {
  /** jdeps does not follow annotations to subcommands, nor service files. */
  private static final Pattern ROOTS =
      Pattern.compile(".*\\.(app\\.Main|EtcdDriver|server\\.cli\\..*)");

  /** The commands that the launcher's client.sh gives the server's class path. */
  private static final Pattern WITH_SERVER_JARS =
      Pattern.compile(
          ".*\\.app\\.(ServerProcess|DoctorCommand|DebugCommand|cluster\\.).*|.*\\.cli\\.(demo|rehearsal)\\..*");

  private static final Pattern DEPENDENCY = Pattern.compile("(?m)^ +(\\S+) +-> (\\S+) +(.*)$");

  /**
   * Where jdeps may find a class. It also looks on this test's class path, which does not count.
   */
  private static final Pattern PRESENT = Pattern.compile("client\\.jar|java\\.|jdk\\.|JDK ");

  private static Path jar;

  @BeforeAll
  static void merge(@TempDir Path folder) throws IOException {
    jar = folder.resolve("client.jar");
    try (Stream<Path> files = Files.walk(Path.of("target", "quarkus-app"))) {
      ClientJar.write(
          files
              .filter(file -> file.toString().endsWith(".jar") && !file.endsWith("quarkus-run.jar"))
              .sorted()
              .toList(),
          jar);
    }
  }

  @Test
  void hasEveryClassThatAClientCommandRefersTo() {
    Map<String, List<String>> uses = new HashMap<>();
    Set<String> absent = new HashSet<>();
    Matcher line = DEPENDENCY.matcher(dependenciesOfOwnClasses());
    while (line.find()) {
      uses.computeIfAbsent(line.group(1), unused -> new ArrayList<>()).add(line.group(2));
      if (!PRESENT.matcher(line.group(3)).lookingAt()) {
        absent.add(line.group(2));
      }
    }
    // The JVM ignores an absent annotation, and the driver looks these libraries up before use.
    absent.removeIf(name -> name.endsWith(".QuarkusMain"));
    uses.keySet().removeIf(name -> name.matches(".*\\.(MicrometerMetrics|OpenTelemetrySpans).*"));

    Set<String> reached = new HashSet<>();
    Set<String> missing = new TreeSet<>();
    Deque<String> next = new ArrayDeque<>(uses.keySet());
    next.removeIf(
        name -> !ROOTS.matcher(name).matches() || WITH_SERVER_JARS.matcher(name).matches());
    while (!next.isEmpty()) {
      String user = next.pop();
      for (String used : uses.getOrDefault(user, List.of())) {
        if (absent.contains(used)) {
          missing.add(user + " -> " + used);
        } else if (!WITH_SERVER_JARS.matcher(used).matches() && reached.add(used)) {
          next.push(used);
        }
      }
    }
    assertTrue(reached.contains("io.netty.handler.ssl.SslContext"), "jdeps' output has changed");
    assertTrue(absent.contains("io.quarkus.runtime.Quarkus"), "absent classes go unnoticed");
    assertEquals(Set.of(), missing);
  }

  /** Help, completion and the suggestions for a mistyped command do that. */
  @Test
  void canSetUpAllCommands() throws Exception {
    URL[] only = {jar.toUri().toURL()};
    try (URLClassLoader loader = new URLClassLoader(only, ClassLoader.getPlatformClassLoader())) {
      Method setUp =
          loader
              .loadClass(CommandLineRunner.class.getName())
              .getDeclaredMethod("commandLine", String[].class);
      setUp.setAccessible(true);
      Object all = setUp.invoke(null, (Object) new String[0]);
      Map<?, ?> commands = (Map<?, ?>) all.getClass().getMethod("getSubcommands").invoke(all);
      assertEquals(CommandLineRunner.commandLine().getSubcommands().keySet(), commands.keySet());
    }
  }

  @Test
  void grpcFindsAlpnWithoutTheDefaultTlsContext() throws Exception {
    URL[] only = {jar.toUri().toURL()};
    try (URLClassLoader loader = new URLClassLoader(only, ClassLoader.getPlatformClassLoader())) {
      Class<?> probe = loader.loadClass("io.grpc.okhttp.internal.Platform");
      Object platform = probe.getMethod("get").invoke(null);
      assertEquals("JdkAlpnPlatform", platform.getClass().getSimpleName());
    }
    StringWriter code = new StringWriter();
    PrintWriter out = new PrintWriter(code);
    String[] arguments = {"-c", "-p", "-cp", jar.toString(), "io.grpc.okhttp.internal.Platform"};
    assertEquals(0, ToolProvider.findFirst("javap").orElseThrow().run(out, out, arguments));
    assertFalse(code.toString().contains("SSLContext.getDefault"));
  }

  private static String dependenciesOfOwnClasses() {
    StringWriter output = new StringWriter();
    PrintWriter out = new PrintWriter(output);
    String[] arguments = {
      "-verbose:class", "-filter:none", "-include", "io\\.holdfast\\..*", jar.toString()
    };
    int exitCode = ToolProvider.findFirst("jdeps").orElseThrow().run(out, out, arguments);
    assertEquals(0, exitCode, output::toString);
    return output.toString();
  }
}
