package io.holdfast.driver.packed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Drivers;
import io.holdfast.harness.RealStore;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The relocated jar does all that the driver does, alone: much was taken out of its libraries.
 *
 * <p>The system property {@code holdfast.driver.packed} names the jar; the build sets it.
 */
@Tag("process")
@Tag("driver-features")
class PackedJarTest {
  private static final String OWN = "io/holdfast/driver/";
  private static final String PASSWORD = "changeit";

  private static Path jar;
  @TempDir static Path directory;

  @BeforeAll
  static void findJar() {
    String name = System.getProperty("holdfast.driver.packed", "");
    Assumptions.assumeFalse(name.isEmpty(), "holdfast.driver.packed names no jar");
    jar = Path.of(name);
  }

  @Test
  void worksAlone() throws Exception {
    try (RealStore store = RealStore.borrow()) {
      assertEquals(List.of("requests", "watch", "lease"), run(store.url()));
    }
  }

  @Test
  void encrypts() throws Exception {
    Path certificate = directory.resolve("member.pem");
    Path key = directory.resolve("member-key.pem");
    makeCertificate(certificate, key);
    try (RealStore store =
        RealStore.startTls(
            "--cert-file=" + certificate,
            "--key-file=" + key,
            "--client-cert-auth=true",
            "--trusted-ca-file=" + certificate)) {
      String files = "&rootcert=" + certificate + "&cert=" + certificate + "&key=" + key;
      assertEquals(
          List.of("requests", "watch", "lease"),
          run(store.url() + "?requestTimeout=10s&tls=verify-full" + files));
    }
  }

  @Test
  void signsIn() throws Exception {
    try (RealStore store = RealStore.borrow()) {
      ask(store, "user/add", "{'name': 'root', 'password': 'r00t'}");
      ask(store, "user/add", "{'name': 'me', 'password': 's3cret'}");
      ask(store, "role/add", "{'name': 'root'}");
      ask(store, "user/grant", "{'user': 'root', 'role': 'root'}");
      ask(store, "enable", "{}");
      String root = "etcd://root@" + store.endpoint();
      String me = "etcd://me@" + store.endpoint();
      assertEquals(
          List.of("requests", "watch", "lease", "refused"), run(root, "r00t", me, "s3cret"));
    }
  }

  /** Whoever has other versions of the same libraries must not find these. */
  @Test
  void holdsNothingUnderNamesOfOthers() throws IOException {
    List<String> others = new ArrayList<>();
    try (JarFile file = new JarFile(jar.toFile())) {
      for (JarEntry entry : (Iterable<JarEntry>) file.stream()::iterator) {
        String name = entry.getName();
        if (!entry.isDirectory() && !name.startsWith(OWN) && !name.startsWith("META-INF/")) {
          others.add(name);
        }
      }
      assertTrue(file.getEntry("META-INF/LICENSE") != null, "the licence is missing");
    }
    assertEquals(List.of(), others);
    assertTrue(Files.size(jar) < 5_000_000, () -> "grown to " + jar.toFile().length() + " bytes");
  }

  @Test
  void holdsEveryClassOfTheDriver() throws IOException, URISyntaxException {
    Path driver =
        Path.of(Drivers.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    List<String> classes;
    if (Files.isDirectory(driver)) {
      try (Stream<Path> files = Files.walk(driver)) {
        classes = files.map(file -> driver.relativize(file).toString()).toList();
      }
    } else {
      try (JarFile file = new JarFile(driver.toFile())) {
        classes = file.stream().map(JarEntry::getName).toList();
      }
    }
    List<String> missing = new ArrayList<>();
    try (JarFile file = new JarFile(jar.toFile())) {
      classes.stream()
          .filter(name -> name.endsWith(".class") && file.getEntry(name) == null)
          .forEach(missing::add);
    }
    assertTrue(classes.contains(OWN + "Drivers.class"), classes::toString);
    assertEquals(List.of(), missing);
  }

  /** Libraries have other names in here, also where a native image is told of them. */
  @Test
  void namesWhatNativeImagesNeed() throws IOException {
    URL[] onlyTheJar = {jar.toUri().toURL()};
    try (URLClassLoader classes =
        new URLClassLoader(onlyTheJar, ClassLoader.getPlatformClassLoader())) {
      assertEquals(List.of(), NativeImageFiles.unknownNames(classes));
    }
  }

  /** protobuf's own toString would fail, because it needs accessors that the jar does not have. */
  @Test
  void aMessageCanBePrinted() throws IOException, ReflectiveOperationException {
    URL[] onlyTheJar = {jar.toUri().toURL()};
    try (URLClassLoader classes =
        new URLClassLoader(onlyTheJar, ClassLoader.getPlatformClassLoader())) {
      Class<?> type = classes.loadClass("io.holdfast.driver.shaded.api.etcdserverpb.PutRequest");
      String text = type.getMethod("getDefaultInstance").invoke(null).toString();
      assertTrue(text.startsWith(type.getName() + "@"), text);
    }
  }

  /** Runs the program in a JVM that has the jar and nothing else, and answers what it printed. */
  private static List<String> run(String... arguments)
      throws IOException, InterruptedException, URISyntaxException {
    Path program = copyProgram();
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp"));
    command.add(jar + File.pathSeparator + program);
    command.add(OnlyTheDriver.class.getName());
    command.addAll(List.of(arguments));
    Path errors = directory.resolve("errors");
    Process process = new ProcessBuilder(command).redirectError(errors.toFile()).start();
    String printed = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertTrue(process.waitFor(60, TimeUnit.SECONDS));
    assertEquals("", Files.readString(errors));
    assertEquals(0, process.exitValue());
    return printed.lines().toList();
  }

  private static Path copyProgram() throws IOException, URISyntaxException {
    Path copies = directory.resolve("program").resolve(OWN + "packed");
    Files.createDirectories(copies);
    URI classes = OnlyTheDriver.class.getResource("OnlyTheDriver.class").toURI();
    assertFalse(classes.isOpaque(), "the tests are in a jar: " + classes);
    try (DirectoryStream<Path> files =
        Files.newDirectoryStream(Path.of(classes).getParent(), "OnlyTheDriver*.class")) {
      for (Path file : files) {
        Path copy = copies.resolve(file.getFileName().toString());
        if (!Files.exists(copy)) {
          Files.copy(file, copy);
        }
      }
    }
    return directory.resolve("program");
  }

  private static void ask(RealStore store, String method, String json)
      throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://" + store.endpoint() + "/v3/auth/" + method))
            .POST(HttpRequest.BodyPublishers.ofString(json.replace('\'', '"')))
            .build();
    HttpResponse<String> answer =
        HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
    assertEquals(200, answer.statusCode(), answer.body());
  }

  private static void makeCertificate(Path certificate, Path key)
      throws IOException, InterruptedException, GeneralSecurityException {
    Path store = directory.resolve("member.p12");
    String make =
        "-genkeypair -alias member -keyalg EC -dname CN=member -validity 2 -storetype PKCS12"
            + " -ext san=ip:127.0.0.1,dns:localhost -storepass "
            + PASSWORD;
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
    command.addAll(List.of(make.split(" ")));
    command.addAll(List.of("-keystore", store.toString()));
    Process keytool = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(keytool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertTrue(keytool.waitFor(60, TimeUnit.SECONDS) && keytool.exitValue() == 0, output);
    KeyStore keys = KeyStore.getInstance("PKCS12");
    try (InputStream in = Files.newInputStream(store)) {
      keys.load(in, PASSWORD.toCharArray());
    }
    writePem(certificate, "CERTIFICATE", keys.getCertificate("member").getEncoded());
    writePem(key, "PRIVATE KEY", keys.getKey("member", PASSWORD.toCharArray()).getEncoded());
  }

  private static void writePem(Path file, String kind, byte[] content) throws IOException {
    String body = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(content);
    Files.writeString(
        file, "-----BEGIN " + kind + "-----\n" + body + "\n-----END " + kind + "-----\n");
  }
}
