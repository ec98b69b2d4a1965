package io.holdfast.adapters;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.HoldfastException;
import io.holdfast.harness.JavaProcess;
import java.io.BufferedOutputStream;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the shop on copies of its framework in which one private part has another name. */
@Tag("process")
@Tag("monitoring-and-frameworks")
class OtherFrameworksIT extends WithStore {
  private static final String CLASS_PATH = System.getProperty("java.class.path");

  @TempDir Path classes;

  @ParameterizedTest(name = "{0} without {1}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
    smallrye | propertyNames | a lookup of a list or map can fail | ports=[[2, 2, 3]]
    smallrye | buildMappings | changes of config mappings are rejected | ports=[[2, 2]]
    smallrye | addDefaults | a Live of a config mapping needs | ports=[[2, 2, 3]]
    smallrye | interceptorChain | the schema checks no values | ports=[[2, 2, 3]]
    spring | serializableFactories | part of an expression are refused | mode=calm note=null
    spring | OnExpressionCondition | part of an expression are refused | mode=calm note=null
    spring | expressionParser | a custom SpEL parser is replaced | mode=calm note=#{6*7}
    spring | ApplicationContextAwareProcessor | child contexts of libraries are not updated | mode=calm note=#{6*7}
    """)
  void theApplicationStartsAndSaysWhatIsOff(
      String framework, String part, String off, String result) throws Exception {
    List<String> path = new ArrayList<>();
    for (String jar : CLASS_PATH.split(File.pathSeparator, -1)) {
      boolean ofFramework =
          Path.of(jar)
              .getFileName()
              .toString()
              .matches(framework + "-(config|beans|context|boot-auto).*");
      path.add(ofFramework ? renamed(part, Path.of(jar)).toString() : jar);
    }
    try (JavaProcess shop = start(framework, String.join(File.pathSeparator, path))) {
      shop.await("started with");
      for (String place : List.of("is not fully supported", "unsupported=")) {
        assertTrue(
            shop.log().lines().anyMatch(line -> line.contains(place) && line.contains(off)),
            shop.log());
      }
      write("size=2", "net.ports[2]=3", "mode=#{6*7}", "note=#{6*7}");
      shop.await(" done");
      assertTrue(shop.log().contains(result), shop.log());
    }
  }

  @Test
  void anInterceptorThatIsDeclaredPassiveLeavesTheSchemaItsChecks() throws Exception {
    String name = ShopMain.Passive.class.getName();
    Path services = Files.createDirectories(classes.resolve("META-INF/services"));
    Files.writeString(services.resolve("io.smallrye.config.ConfigSourceInterceptor"), name);
    String path = CLASS_PATH + File.pathSeparator + classes;
    String publish = "-Dholdfast.config.publish-schema=true";
    try (JavaProcess shop = start("smallrye", path, publish)) {
      shop.await(
          name
              + "; if it changes no values, add that class name to holdfast.config.passive-interceptors");
    }
    try (JavaProcess shop =
        start("smallrye", path, publish, "-Dholdfast.config.passive-interceptors=other, " + name)) {
      shop.await("published the schema");
      assertFalse(shop.log().contains("not fully supported"), shop.log());
      String refusal = assertThrows(HoldfastException.class, () -> write("size=many")).getMessage();
      assertTrue(refusal.contains("size must be"), refusal);
    }
  }

  private JavaProcess start(String framework, String path, String... options) throws IOException {
    // Without a schema by default, so that tests can store values that the application rejects.
    List<String> arguments = new ArrayList<>(List.of("-Dholdfast.config.publish-schema=false"));
    arguments.addAll(List.of(options));
    arguments.addAll(List.of("-cp", path, ShopMain.class.getName(), framework, url()));
    return new JavaProcess(JavaProcess.OWN_JAVA, classes, arguments);
  }

  /** The new name has the same length, so the class files stay valid. */
  private Path renamed(String part, Path jar) throws IOException {
    String other = "X" + part.substring(1);
    Path copy = classes.resolve(jar.getFileName());
    try (ZipFile in = new ZipFile(jar.toFile());
        ZipOutputStream out =
            new ZipOutputStream(new BufferedOutputStream(Files.newOutputStream(copy)))) {
      out.setLevel(0);
      for (ZipEntry entry : in.stream().toList()) {
        String bytes =
            new String(in.getInputStream(entry).readAllBytes(), StandardCharsets.ISO_8859_1);
        out.putNextEntry(new ZipEntry(entry.getName().replace(part, other)));
        out.write(bytes.replace(part, other).getBytes(StandardCharsets.ISO_8859_1));
      }
    }
    return copy;
  }
}
