package io.holdfast.server.cli.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.input.SavedForm;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.EnumSource.Mode;

/** What flags and variables mean together; nothing is connected to. */
@Tag("unit")
class AccessTest {
  @TempDir private Path folder;
  private InputStream input = InputStream.nullInputStream();
  private String typed;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      nullValues = "-",
      value = {
        "--user=ann:pw               | ann  | pw",
        "--user=ann:p:w              | ann  | p:w",
        "--user=ann:b --password=pw  | ann:b| pw",
        "--user=ann                  | ann  | typed",
        "ETCDCTL_USER=ann:pw         | ann  | pw",
        "HOLDFAST_USER=ann HOLDFAST_PASSWORD=pw   | ann  | pw",
        "HOLDFAST_USER=ann ETCDCTL_USER=bob:other | ann  | typed",
        "--user=ann ETCDCTL_PASSWORD=pw           | ann  | pw",
        "--user=ann:x HOLDFAST_PASSWORD=pw        | ann  | x",
        "HOLDFAST_USER=ann ETCDCTL_PASSWORD=pw --password=x | ann | x",
        "HOLDFAST_PASSWORD=pw        | -    | -",
        "HOLDFAST_USER= ETCDCTL_USER=bob:pw | bob  | pw"
      })
  void whoAsks(String given, String name, String password) {
    typed = "typed";
    Optional<Login> login = access(given.strip().split(" ")).login();
    assertEquals(Optional.ofNullable(name), login.map(Login::name));
    assertEquals(Optional.ofNullable(password), login.map(Login::password));
  }

  /** Blanks behind a password may be a part of it. */
  @ParameterizedTest
  @EnumSource(value = SavedForm.class, mode = Mode.EXCLUDE, names = "WITH_BLANKS_BEHIND_LINES")
  void aPasswordReadsTheSameHoweverItsFileWasSaved(SavedForm form) throws IOException {
    Path file = Files.write(folder.resolve("password"), form.save("geheim ü\n"));
    assertEquals("geheim ü", password("--user=ann", "--password-file=" + file));
  }

  @Test
  void aPasswordIsTheFirstLineOfItsFile() throws IOException {
    Path file = folder.resolve("password");
    Files.writeString(file, "\uFEFFgeheim ü\r\n\r\n");
    assertEquals("geheim ü", password("--user=ann", "--password-file=" + file));
    assertEquals("geheim ü", password("HOLDFAST_USER=ann", "HOLDFAST_PASSWORD_FILE=" + file));
    Files.writeString(file, "geheim\na note\n");
    assertEquals("geheim", password("--user=ann", "--password-file=" + file));
    Files.write(file, "geheim ü".getBytes(StandardCharsets.ISO_8859_1));
    String refusal = refusal("--user=ann", "--password-file=" + file);
    assertTrue(refusal.endsWith("not UTF-8 at line 1; save it as UTF-8"), refusal);
    assertFalse(refusal.contains("geheim"), refusal);
  }

  @Test
  void aTimeoutHasTheUnitsOfEveryOtherDuration() {
    OptionValues options = new OptionValues(Map.of("command-timeout", "1d"), Map.of());
    assertEquals(Duration.ofDays(1), Durations.of(options, "command-timeout", "5s"));
  }

  @Test
  void whatFollowsThePasswordOnStandardInputIsLeftThere() throws IOException {
    input = new ByteArrayInputStream("pw\nthe value".getBytes(StandardCharsets.UTF_8));
    assertEquals("pw", password("--user=ann", "--password-file=-"));
    assertEquals("the value", new String(input.readAllBytes(), StandardCharsets.UTF_8));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "--user=ann                 | user ann needs a password, but there is no terminal",
        "--password=secret          | a password was given without a user",
        "ETCDCTL_USER=:secret       | ETCDCTL_USER contains no user name",
        "--cert=pom.xml             | --cert requires --key",
        "HOLDFAST_CACERT=absent.pem | HOLDFAST_CACERT=absent.pem: no such file",
        "--endpoints=http://a,https://b | the endpoints mix http:// and https://",
        "--endpoints=root:secret@a:1 | --endpoints: an endpoint with an @ is not a valid endpoint",
        "ETCDCTL_ENDPOINTS=a:b      | ETCDCTL_ENDPOINTS: \"a:b\" is not a valid endpoint",
        "--endpoints=a:70000        | --endpoints: \"a:70000\" is not a valid endpoint",
        "--endpoints=,              | --endpoints contains no endpoint",
        "--command-timeout=5        | --command-timeout=5: invalid duration",
        "HOLDFAST_DIAL_TIMEOUT=-1s  | HOLDFAST_DIAL_TIMEOUT=-1s: invalid duration"
      })
  void refusesWhatCannotBeUsedAndShowsNoSecret(String given, String message) {
    String refusal = refusal(given.strip().split(" "));
    assertTrue(refusal.startsWith(message), refusal);
    assertFalse(refusal.contains("secret"), refusal);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "--endpoints=a              | a:2379        | false",
        "--endpoints=a:1,b:2,a:1,   | a:1,b:2       | false",
        "--endpoints=HTTPS://a_b:1/ | a_b:1         | true",
        "--endpoints=[::1]:7        | [::1]:7       | false",
        "--endpoints=unix:///run/s  | unix:/run/s   | false",
        "ETCDCTL_ENDPOINTS=a:1 HOLDFAST_ENDPOINTS=b:1 | b:1 | false",
        "--endpoints=a --cacert=pom.xml          | a:2379 | true",
        "--endpoints=http://a --cacert=pom.xml   | a:2379 | false"
      })
  void where(String given, String names, boolean secure) {
    Access access = access(given.strip().split(" "));
    assertEquals(names, access.names());
    assertEquals(secure, access.secure());
  }

  @Test
  void lengthsOfTimeAreWrittenAsForEtcdctl() {
    assertEquals(Duration.ofSeconds(5), access().commandTimeout());
    assertEquals(Duration.ofMillis(90_500), access("--command-timeout=1m30.5s").commandTimeout());
    assertEquals(Duration.ofMillis(300), access("ETCDCTL_DIAL_TIMEOUT=300ms").dialTimeout());
  }

  @Test
  void aLoginIsShownWithoutItsPassword() {
    assertFalse(access("--user=ann:secret").toString().contains("secret"));
  }

  private String password(String... given) {
    return access(given).login().orElseThrow().password();
  }

  private String refusal(String... given) {
    return assertThrows(CommandFailure.class, () -> access(given)).getMessage();
  }

  /** Flags as {@code --name=value}, variables as {@code NAME=value}. */
  private Access access(String... given) {
    Map<String, String> flags = new HashMap<>();
    Map<String, String> environment = new HashMap<>();
    for (String one : given) {
      String[] parts = one.split("=", 2);
      if (parts[0].startsWith("--")) {
        flags.put(parts[0].substring(2), parts[1]);
      } else {
        environment.put(parts[0], parts[1]);
      }
    }
    return Access.from(
        new OptionValues(flags, environment), input, question -> Optional.ofNullable(typed));
  }
}
