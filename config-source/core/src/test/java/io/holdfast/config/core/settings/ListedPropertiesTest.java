package io.holdfast.config.core.settings;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which of the two lists decides about a name. */
@Tag("unit")
class ListedPropertiesTest {
  @ParameterizedTest
  @CsvSource({
    "pool.*, pool.size, pool.size, false, restart",
    "pool.size, *, pool.size, false, live",
    "pool.size, pool.size, pool.size, false, restart",
    "pool.*, pool, pools.size, false, neither",
    "*/mp-rest/url, (, a.Client/mp-rest/url, false, live",
    "hosts, other, hosts[1].name, false, live",
    "hosts, other, Hosts.1, true, live",
    "max-size, other, maxSize, false, neither",
    "pools.*.max-size, other, pools[a.b].maxSize, true, live"
  })
  void theLongestEntryWins(
      String live, String restart, String name, boolean relaxed, String result) {
    ListedProperties listed = new ListedProperties(List.of(live), List.of(restart), relaxed);
    assertEquals(result.equals("live"), listed.isLive(name));
    assertEquals(result.equals("restart"), listed.needsRestart(name));
  }
}
