package io.holdfast.server.cli.libraries;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.cli.access.CommandFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("unit")
class MavenSettingsTest {
  @TempDir Path home;

  @Test
  void defaultsToTheRepositoryInTheHomeDirectory() throws IOException {
    assertEquals(home.resolve(".m2/repository"), find(Map.of()));
    settings("<!-- <localRepository>/path/to/local/repo</localRepository> --><localRepository/>");
    assertEquals(home.resolve(".m2/repository"), find(Map.of()));
  }

  @Test
  void expandsPlaceholdersInTheSettings() throws IOException {
    settings("<localRepository>\n  ${user.home}/${env.TEAM}\n</localRepository>");
    assertEquals(home.resolve("a $team"), find(Map.of("TEAM", "a $team")));
  }

  @Test
  void followsThePrecedenceOfMaven() throws IOException {
    settings("<localRepository>${user.home}/settings</localRepository>");
    String options = "-Xmx1g -Dmaven.repo.local=options -Dmaven.repo.local.tail=tail";
    assertEquals(Path.of("options").toAbsolutePath(), find(Map.of("MAVEN_OPTS", options)));
    assertEquals(
        Path.of("last").toAbsolutePath(),
        find(
            Map.of(
                "MAVEN_OPTS",
                options,
                "MAVEN_ARGS",
                "-Dmaven.repo.local=first -Dmaven.repo.local=last")));
    Path other = Files.writeString(home.resolve("other.xml"), "<settings/>");
    assertEquals(
        home.resolve(".m2/repository"), find(Map.of("MAVEN_ARGS", "-B -s \"" + other + "\"")));
  }

  @ParameterizedTest
  @CsvSource({
    "<localRepository>${env.UNSET}</localRepository>, ${env.UNSET} is not set",
    "<password>a&canary</password>, invalid XML in line 1"
  })
  void refusesUnusableSettingsWithoutQuotingThem(String content, String reason) throws IOException {
    settings(content);
    String message = assertThrows(CommandFailure.class, () -> find(Map.of())).getMessage();
    assertTrue(message.endsWith(reason), message);
    assertFalse(message.contains("canary"), message);
  }

  private void settings(String content) throws IOException {
    Files.writeString(
        Files.createDirectories(home.resolve(".m2")).resolve("settings.xml"),
        "<settings xmlns='http://maven.apache.org/SETTINGS/1.0.0'>" + content + "</settings>");
  }

  private Path find(Map<String, String> environment) {
    return MavenSettings.localRepository(home, environment);
  }
}
