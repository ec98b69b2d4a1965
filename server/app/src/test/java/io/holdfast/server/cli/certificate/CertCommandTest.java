package io.holdfast.server.cli.certificate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

@Tag("unit")
@Isolated("it replaces System.out")
class CertCommandTest {
  private final PrintStream originalOut = System.out;
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final StringWriter err = new StringWriter();

  @TempDir Path directory;

  @BeforeEach
  void listen() {
    System.setOut(new PrintStream(out, true, StandardCharsets.UTF_8));
  }

  @AfterEach
  void stopListening() {
    System.setOut(originalOut);
  }

  @Test
  void withoutOptionsThereIsAllThatOneMemberAndOneClientNeed() throws IOException {
    assertEquals(0, run(), err::toString);
    assertEquals(
        Set.of("ca.pem", "ca.key", "member.pem", "member.key", "client.pem", "client.key"),
        files());
    String said = out.toString(StandardCharsets.UTF_8);
    assertTrue(said.contains("--trusted-ca-file " + directory.resolve("ca.pem")), said);
  }

  @Test
  void makesMoreOfTheSameAuthority() throws IOException {
    assertEquals(0, run("--member", "m1", "--host", "m1.example,10.0.0.1"), err::toString);
    String authority = Files.readString(directory.resolve("ca.pem"));
    assertEquals(
        directory.resolve("ca.pem") + "  the CA certificate, which signed:",
        out.toString(StandardCharsets.UTF_8).lines().findFirst().orElseThrow());
    String notes = err.toString();
    assertTrue(notes.contains("created a new CA in " + directory), notes);
    assertEquals(0, run("--client", "ann", "--client", "bob"), err::toString);
    assertEquals(notes, err.toString());
    assertEquals(
        Set.of("ca.pem", "ca.key", "m1.pem", "m1.key", "ann.pem", "ann.key", "bob.pem", "bob.key"),
        files());
    assertEquals(authority, Files.readString(directory.resolve("ca.pem")));
    assertTrue(out.toString(StandardCharsets.UTF_8).contains("m1.example, 10.0.0.1, localhost"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"../ann", "ca", ".ann", "", "a/b", "--days=0"})
  void makesNothingOfWhatCannotBeAFile(String name) throws IOException {
    assertEquals(2, run("--client=ann", name.startsWith("--") ? name : "--client=" + name));
    assertEquals(Set.of(), files());
  }

  private Set<String> files() throws IOException {
    try (Stream<Path> all = Files.list(directory)) {
      return all.map(file -> file.getFileName().toString())
          .filter(name -> !name.equals(".gitignore"))
          .collect(Collectors.toSet());
    }
  }

  private int run(String... options) {
    List<String> arguments = new ArrayList<>(List.of("--directory", directory.toString()));
    arguments.addAll(List.of(options));
    return new CommandLine(new CertCommand())
        .setErr(new PrintWriter(err, true))
        .execute(arguments.toArray(String[]::new));
  }
}
