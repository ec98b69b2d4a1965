package io.holdfast.server.app;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.server.input.MemberUrl;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Which addresses the URLs of one flag come down to. */
@Tag("unit")
class PortsTest {
  @Test
  void anAddressWithAndWithoutTlsIsOne() {
    assertEquals(
        List.of("https://h:1", "http://h:2", "unixs://h:1"),
        perAddress("http://h:1", "https://h:1", "http://h:2", "unixs://h:1", "unix://h:1"));
  }

  @Test
  void portsThatTheSystemChoosesAreNeverTheSame() {
    assertEquals(List.of("http://h:0", "https://h:0"), perAddress("http://h:0", "https://h:0"));
  }

  private static List<String> perAddress(String... urls) {
    List<MemberUrl> all = List.of(urls).stream().map(MemberUrl::parse).toList();
    return Listeners.perAddress(all).stream().map(MemberUrl::toString).toList();
  }
}
