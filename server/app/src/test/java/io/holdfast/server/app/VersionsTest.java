package io.holdfast.server.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;

import java.util.List;
import java.util.Properties;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("unit")
class VersionsTest {
  @Test
  void commitFollowsTheLinesOfEarlierReleases() {
    assertLinesMatch(
        List.of("Holdfast Version: .+", "etcd Version: .+", "Java Version: .+", "Git SHA: .+"),
        List.of(new Versions.Provider().getVersion()));
  }

  @ParameterizedTest
  @CsvSource({
    "0a1b, false, 0a1b",
    "0a1b, true, 0a1b-dirty",
    "0a1b, ${git.dirty}, 0a1b",
    "${git.commit.id}, ${git.dirty}, unknown"
  })
  void describesBuildsWithAndWithoutGit(String commit, String dirty, String expected) {
    Properties build = new Properties();
    build.setProperty("commit", commit);
    build.setProperty("dirty", dirty);
    assertEquals(expected, Versions.commit(build));
  }
}
