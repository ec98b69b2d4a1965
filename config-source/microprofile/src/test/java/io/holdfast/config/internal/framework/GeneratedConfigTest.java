package io.holdfast.config.internal.framework;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("unit")
class GeneratedConfigTest {
  private static final String ITERATOR =
      """
      package io.quarkus.runtime.configuration;
      public class NameIterator {
        public static final java.util.List<String> TRIED = new java.util.ArrayList<>();
        public final String segment;
        public NameIterator(String segment) { this.segment = segment; TRIED.add(segment); }
      }
      """;

  private static final String CONFIG =
      """
      package io.quarkus.runtime.generated;
      import io.quarkus.runtime.configuration.NameIterator;
      public class Config {
        static String other() { return "unrelated"; }
        static boolean isMapped(NameIterator name) { return name.segment.equals("quarkus") && no(); }
        static boolean isMapped$quarkus(NameIterator name) {
          return name.segment.equals("profile")
              || java.util.List.of("live-reload", "labels", "native", "stray").isEmpty();
        }
        static boolean isMapped$quarkus$live_reload(NameIterator name) {
          return name.segment.equals("url") || name.segment.equals("url[*]");
        }
        static boolean isMapped$quarkus$labels(NameIterator name) { return true; }
        static boolean isMapped$quarkus$native(NameIterator name) { return name.segment.equals("debug"); }
        static boolean no() { return false; }
      }
      """;

  @Test
  void findsTheNamesByTryingOnlyTheConstantsOfEachMethod(@TempDir Path folder) throws Exception {
    String[] sources = {
      Files.writeString(folder.resolve("NameIterator.java"), ITERATOR).toString(),
      Files.writeString(folder.resolve("Config.java"), CONFIG).toString()
    };
    ToolProvider javac = ToolProvider.findFirst("javac").orElseThrow();
    assertEquals(
        0,
        javac.run(
            System.out, System.err, "-proc:none", "-d", folder.toString(), sources[0], sources[1]));

    try (URLClassLoader loader = new URLClassLoader(new URL[] {folder.toUri().toURL()}, null)) {
      assertEquals(
          List.of(
              "quarkus.labels.*", "quarkus.live-reload.url", "quarkus.native.*", "quarkus.profile"),
          GeneratedConfig.of(loader).names("quarkus.native"::equals));
      Class<?> iterator = loader.loadClass("io.quarkus.runtime.configuration.NameIterator");
      assertEquals(
          List.of("_", "_", "_", "_", "url", "profile", "stray"),
          iterator.getField("TRIED").get(null));
    }
  }
}
