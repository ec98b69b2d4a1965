package io.holdfast.server.app.flag;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.input.MemberUrl;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("unit")
class FlagTypeTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "localhost:2379",
        "http://localhost",
        "ftp://localhost:21",
        "http://localhost:2379/path",
        "http://user@localhost:2379",
        "http://localhost:99999",
        "http://localhost:2379?x=1",
        "https://localhost",
        "http:// :1",
        "2379"
      })
  void unusableUrlsAreRefused(String url) {
    assertTrue(new FlagType.Urls().problemWith(url).isPresent());
    assertTrue(new FlagType.Urls().problemWith("http://127.0.0.1:1," + url).isPresent());
  }

  @ParameterizedTest
  @CsvSource({
    "unix:///run/store.sock,/run/store.sock",
    "unix:/run/store.sock,/run/store.sock",
    "unix://localhost:2379,localhost:2379",
    "unix://m_1/store.sock,m_1/store.sock"
  })
  void unixSocketsAreNamedAsInEtcd(String text, String path) {
    assertEquals(Optional.empty(), new FlagType.Urls().problemWith(text));
    MemberUrl url = MemberUrl.parse(text);
    assertTrue(url.isUnixSocket());
    assertEquals(path, url.host());
    assertEquals("unix://" + path, url.toString());
    assertEquals(url, MemberUrl.parse(url.toString()));
  }

  @ParameterizedTest
  @ValueSource(strings = {"unix://", "unix:", "unix:store", "unix:///a?b", "unix:///a/"})
  void unusableUnixSocketsAreRefused(String url) {
    assertTrue(new FlagType.Urls().problemWith(url).isPresent());
  }

  @Test
  void namesOfUnixSocketsFitTheSystem() {
    String longest = "/" + "s".repeat(106);
    assertTrue(new FlagType.Urls().problemWith("unix://" + longest).isEmpty());
    assertTrue(new FlagType.Urls().problemWith("unix://" + longest + "s").isPresent());
  }

  @Test
  void numbersHaveBounds() {
    FlagType type = new FlagType.Whole(1, 10, "number");
    assertTrue(type.problemWith("10").isEmpty());
    for (String bad : List.of("0", "11", "-1", "1.5", "", "99999999999999999999", "0x5")) {
      assertTrue(type.problemWith(bad).isPresent(), bad);
    }
  }
}
