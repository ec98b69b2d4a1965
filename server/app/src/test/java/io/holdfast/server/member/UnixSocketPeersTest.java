package io.holdfast.server.member;

import static io.holdfast.server.member.TestCluster.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.apply.Command;
import io.holdfast.server.disk.SocketFile;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StartupException;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.member.config.MemberConfig;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.RangeQuery;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Members that reach each other through Unix sockets. */
@Tag("unit")
@Timeout(120)
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "Unix sockets are not supported")
class UnixSocketPeersTest {
  @TempDir Path directory;

  @Test
  void aPathThatTheJdkCannotBindIsRefusedBeforehand() {
    UnixDomainSocketAddress address = UnixDomainSocketAddress.of("s".repeat(107));
    IOException refused = assertThrows(IOException.class, () -> SocketFile.check(address));
    assertTrue(refused.getMessage().contains("must not exceed"), refused.getMessage());
  }

  @Test
  void twoMembersFoundAClusterAndAThirdJoins() throws Exception {
    leaveStaleSocket("a");
    try (Member a = Member.start(config("a", "a", "b").build());
        Member b = Member.start(config("b", "a", "b").build())) {
      await(a.joined());
      await(b.joined());
      await(a.keyValues().put(Command.Put.of(Key.of("k"), new byte[] {1})));
      assertEquals(
          "rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(socket("a"))));

      await(b.cluster().memberAdd(urls("c"), true));
      try (Member c = Member.start(config("c", "a", "b", "c").foundsCluster(false).build())) {
        await(c.joined());
        assertEquals(
            1, await(c.keyValues().range(RangeQuery.of(KeyRange.all()), true)).body().count());
      }
    }
    assertFalse(Files.exists(socket("a")));
  }

  @Test
  void aFileThatIsNotASocketIsKept() throws Exception {
    Files.writeString(socket("a"), "notes");
    String refusal =
        assertThrows(StartupException.class, () -> Member.start(config("a", "a", "b").build()))
            .getMessage();
    assertTrue(refusal.contains("exists and is not a socket"), refusal);
    assertEquals("notes", Files.readString(socket("a")));
    assertFalse(Files.exists(directory.resolve("a")));
  }

  /** It may have members of an earlier release, which cannot connect to a Unix socket. */
  @Test
  void aClusterWithoutUnixSocketsRefusesToAddOne() throws Exception {
    try (Member member = Member.start(MemberConfig.builder("default", directory).build())) {
      await(member.joined());
      StoreException refusal =
          assertThrows(
              StoreException.class, () -> await(member.cluster().memberAdd(urls("b"), true)));
      assertEquals(EtcdError.MEMBER_URLS_INVALID, refusal.error());
    }
  }

  private void leaveStaleSocket(String name) throws Exception {
    try (ServerSocketChannel channel = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      channel.bind(UnixDomainSocketAddress.of(socket(name)));
    }
  }

  private MemberConfig.Builder config(String name, String... members) {
    SortedMap<String, List<String>> cluster = new TreeMap<>();
    for (String member : members) {
      cluster.put(member, urls(member));
    }
    return MemberConfig.builder(name, directory.resolve(name))
        .initialCluster(cluster)
        .listenPeerUrls(urls(name))
        .initialAdvertisePeerUrls(urls(name))
        .strictReconfigCheck(false)
        .heartbeatIntervalMillis(50)
        .electionTimeoutMillis(500);
  }

  private List<String> urls(String name) {
    return List.of("unix://" + socket(name));
  }

  private Path socket(String name) {
    return directory.resolve(name + ".sock");
  }
}
