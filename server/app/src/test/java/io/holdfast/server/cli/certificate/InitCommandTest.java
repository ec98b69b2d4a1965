package io.holdfast.server.cli.certificate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.app.ServerOptionsReader;
import io.holdfast.server.app.flag.FlagValues;
import io.holdfast.server.app.flag.ServerOptions;
import io.holdfast.server.app.flag.UsageException;
import io.holdfast.server.input.SavedForm;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

@Tag("unit")
@Isolated
class InitCommandTest {
  @TempDir Path directory;

  private int init(String arguments) {
    List<String> words = new ArrayList<>(List.of(arguments.split(" ", -1)));
    words.add("--directory=" + directory.resolve("cluster"));
    return new CommandLine(new InitCommand())
        .setErr(new PrintWriter(new StringWriter()))
        .execute(words.toArray(String[]::new));
  }

  private static ServerOptions read(Path folder) {
    return ServerOptionsReader.read(
        FlagValues.of(Map.of("config-file", folder.resolve("holdfast.yaml").toString()), Map.of()));
  }

  @Test
  void anEditedRootPasswordIsReadOrRefusedWithTheCause() throws IOException {
    assertEquals(0, init("n1"));
    Path member = directory.resolve("cluster/n1");
    Path file = member.resolve("initial-root-password");
    Files.write(file, SavedForm.UTF_16_OF_WINDOWS.save("ein grünes Passwort\n"));
    assertEquals(Optional.of("ein grünes Passwort"), read(member).bootstrap().rootPassword());
    Files.writeString(file, "ein grünes Passwort", StandardCharsets.ISO_8859_1);
    String refusal = assertThrows(UsageException.class, () -> read(member)).getMessage();
    assertTrue(refusal.endsWith("not UTF-8 at line 1; save it as UTF-8"), refusal);
  }

  @Test
  void aFolderWorksAtAnotherPath() throws IOException {
    assertEquals(0, init("n1.example null=[2001:db8::1]:3000 192.0.2.1"));
    Path moved = Files.move(directory.resolve("cluster/null"), directory.resolve("a b,$c"));

    ServerOptions options = read(moved);

    assertEquals(List.of(), options.warnings());
    assertEquals("null", options.name());
    assertEquals(moved.resolve("data"), options.dataDir());
    assertEquals("[https://[::]:3000]", options.listenClientUrls().toString());
    assertEquals(
        "[https://n1.example:2380]", options.initialCluster().get("n1.example").toString());
    String password = Files.readString(directory.resolve("cluster/admin/root-password")).strip();
    assertEquals(Optional.of(password), options.bootstrap().rootPassword());
    assertFalse(options.toString().contains(password));
  }

  @Test
  @DisabledOnOs(OS.WINDOWS)
  void onlyTheOwnerHasAccess() throws IOException {
    assertEquals(0, init("n1"));
    try (Stream<Path> files = Files.walk(directory.resolve("cluster"))) {
      for (Path file : files.toList()) {
        String mode = PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
        assertEquals(Files.isDirectory(file) ? "rwx------" : "rw-------", mode, file.toString());
      }
    }
  }

  @Test
  void onlyTheFolderOfAnotherHostHasToBeCopied() {
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    PrintStream original = System.out;
    System.setOut(new PrintStream(printed, true, StandardCharsets.UTF_8));
    try {
      assertEquals(0, init("a=localhost b=127.0.0.1:2479 c=n1.example"));
    } finally {
      System.setOut(original);
    }
    Path cluster = directory.resolve("cluster");
    assertEquals(
        List.of(
            "Wrote " + cluster.resolve("a") + " for this host.",
            "Wrote " + cluster.resolve("b") + " for this host.",
            "Copy " + cluster.resolve("c") + " to n1.example."),
        printed.toString(StandardCharsets.UTF_8).lines().limit(3).toList());
  }

  @Test
  void neverOverwrites() throws IOException {
    assertEquals(0, init("n1"));
    Path file = directory.resolve("cluster/n1/encryption-keys");
    String key = Files.readString(file);
    assertEquals(1, init("n1"));
    assertEquals(key, Files.readString(file));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "n1 N1",
        "a=h b=h:2381",
        "Admin",
        "../a=h",
        "https://h",
        "h:0",
        "h:65534",
        "0.0.0.0",
        "10.0.0.256",
        "[::1]",
        "a,b",
        "h --days=0"
      })
  void writesNothingForInvalidArguments(String arguments) {
    assertEquals(2, init(arguments));
    assertFalse(Files.exists(directory.resolve("cluster")));
  }

  @ParameterizedTest
  @CsvSource({
    "/bootstrapped, /data/bootstrapped, outside --data-dir",
    "/initial-root-password, /missing, cannot be read",
    "length: 12, length: 40, a password of 40 characters",
    "encryption-key-file, '#', requires --initial-root-password-file",
    "initial-root-password-file, '#', requires --initial-root-password-file"
  })
  void aMemberRefusesUnsafeEdits(String before, String after, String message) throws IOException {
    assertEquals(0, init("n1"));
    Path file = directory.resolve("cluster/n1/holdfast.yaml");
    Files.writeString(file, Files.readString(file).replace(before, after));
    String refusal = assertThrows(UsageException.class, () -> read(file.getParent())).getMessage();
    assertTrue(refusal.contains(message), refusal);
  }
}
