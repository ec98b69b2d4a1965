package io.holdfast.server.input;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("unit")
class MemberUrlTest {
  @ParameterizedTest
  @CsvSource({
    "http://etcd_1:2379,etcd_1,2379",
    "http://etcd.svc.1a:2379,etcd.svc.1a,2379",
    "http://1:2379,1,2379",
    "http://my-etcd-0.my-etcd.ns.svc.cluster.local:2380,"
        + "my-etcd-0.my-etcd.ns.svc.cluster.local,2380",
    "HTTP://Node:2379/,Node,2379",
    "http://[fe80::1%eth0]:2379,fe80::1%eth0,2379",
    "https://[::1]:0,::1,0"
  })
  void hostsAreWhateverAResolverTakes(String text, String host, int port) {
    MemberUrl url = MemberUrl.parse(text);
    assertEquals(host, url.host());
    assertEquals(port, url.port());
    assertEquals(url, MemberUrl.parse(url.toString()));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "http://:2379",
        "http://a:b:1",
        "http://a",
        "http://a:",
        "http://a:65536",
        "a_1:1"
      })
  void whatNamesNoAddressIsRefused(String text) {
    assertThrows(IllegalArgumentException.class, () -> MemberUrl.parse(text));
  }

  @Test
  void listsAreReadWithoutRepetitionsAndWithACommaTooMany() {
    List<MemberUrl> urls =
        MemberUrl.list("http://a:1, http://[::1]:2379/,http://a:1,http://0.0.0.0:3,");
    assertEquals(
        List.of("http://a:1", "http://[::1]:2379", "http://0.0.0.0:3"),
        urls.stream().map(MemberUrl::toString).toList());
    assertTrue(urls.get(2).isWildcard());
    assertFalse(urls.get(1).isWildcard());
  }

  @Test
  void clustersAreListedByName() {
    assertEquals(
        Map.of(
            "m1", MemberUrl.list("http://a:1,http://b:1"),
            "m2", MemberUrl.list("http://etcd_2:1")),
        NamedUrls.parse("m1=http://a:1, m2=http://etcd_2:1,m1=http://b:1,"));
    for (String unusable :
        List.of("http://a:1", "=http://a:1", "m1=", "a=http://a:1,b=http://a:1")) {
      assertThrows(IllegalArgumentException.class, () -> NamedUrls.parse(unusable), unusable);
    }
  }
}
