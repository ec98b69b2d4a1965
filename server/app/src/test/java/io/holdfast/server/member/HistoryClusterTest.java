package io.holdfast.server.member;

import static io.holdfast.server.member.TestCluster.await;
import static io.holdfast.server.member.TestCluster.awaitTrue;
import static io.holdfast.server.member.TestCluster.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.apply.Command;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.undo.UndoEntry;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The history of applications, on every member. */
@Tag("unit")
@Tag("slow")
@Timeout(120)
class HistoryClusterTest {
  private static final Key LAYER = Key.of("config/shop/");

  @TempDir Path directory;

  @Test
  void itStartsWithTheFirstWriteAndIsTheSameOnAllMembers() throws Exception {
    try (TestCluster cluster = TestCluster.prepare(directory, 31_870)) {
      cluster.startMember(0);
      cluster.startMember(1);
      Member first = cluster.member(0);
      cluster.awaitLeader();
      put(first, "config/shop/size", "recorded");
      put(first, "plain/size", "not-needed");
      assertEquals(1, entries(first).size());
      UndoEntry entry = entries(first).get(0);
      assertEquals("recorded", entry.annotation().message());
      assertTrue(entry.annotation().timeMillis() > 0);
      assertTrue(isOnDisk("recorded"));
      assertFalse(isOnDisk("not-needed"));

      cluster.startMember(2);
      cluster.stopMember(1);
      cluster.startMember(1);
      for (int i = 0; i < TestCluster.SIZE; i++) {
        Member member = cluster.member(i);
        awaitTrue("the entry", () -> entries(member).equals(List.of(entry)));
      }
    }
  }

  private static void put(Member member, String key, String message) throws Exception {
    Command.Put put = Command.Put.of(Key.of(key), bytes("" + message.length()));
    await(member.keyValues().writing(Set.of(), message, note -> {}).put(put));
  }

  private static List<UndoEntry> entries(Member member) {
    List<UndoEntry> entries = new ArrayList<>();
    member.context().applier().undo().table().forEachEntry(LAYER, entries::add);
    return entries;
  }

  /** Looks at the start of each WAL segment, which is enough for so few entries. */
  private boolean isOnDisk(String text) throws Exception {
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.filter(one -> one.toString().endsWith(".wal")).toList()) {
        try (var in = Files.newInputStream(file)) {
          if (new String(in.readNBytes(1 << 20), StandardCharsets.ISO_8859_1).contains(text)) {
            return true;
          }
        }
      }
    }
    return false;
  }
}
