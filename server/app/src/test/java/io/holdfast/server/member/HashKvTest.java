package io.holdfast.server.member;

import static io.holdfast.server.member.TestCluster.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.holdfast.server.apply.Command;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.member.config.MemberConfig;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.service.KeyValueHash;
import io.holdfast.server.service.Response;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The hashes that clients get. */
@Tag("unit")
@Timeout(120)
class HashKvTest {
  /** What etcd returns for an empty store. */
  private static final int EMPTY = 1_084_519_789;

  @TempDir Path directory;

  @Test
  void theHashAtARevisionIsTheSameAfterCompactingAtIt() throws Exception {
    try (Member member = start()) {
      writeHistory(member);
      KeyValueHash before = hash(member, 4);
      await(member.keyValues().compact(4, true));
      await(member.maintenance().defragment());
      put(member, "c");
      Response<KeyValueHash> after = await(member.maintenance().hashKv(4));
      assertEquals(before, after.body());
      assertEquals(6, after.header().revision());

      await(member.keyValues().compact(5, true));
      assertEquals(
          EtcdError.COMPACTED, assertThrows(StoreException.class, () -> hash(member, 4)).error());
    }
  }

  @Test
  void theCurrentHashIsAlwaysComputed() throws Exception {
    try (Member member = start()) {
      writeHistory(member);
      KeyValueHash before = hash(member, 0);
      await(member.keyValues().compact(5, true));
      assertEquals(5, hash(member, 0).compactRevision());
      assertEquals(before, hash(member, 5));
    }
  }

  @Test
  void anEmptyHistoryHasTheHashOfAnEmptyEtcd() throws Exception {
    try (Member member = start()) {
      assertEquals(new KeyValueHash(EMPTY, -1, 1), hash(member, 0));
      writeHistory(member);
      await(member.keyValues().compact(4, true));
      assertEquals(new KeyValueHash(EMPTY, 4, 4), hash(member, 4));
    }
  }

  private Member start() throws Exception {
    Member member = Member.start(MemberConfig.builder("default", directory).build());
    await(member.joined());
    return member;
  }

  /** Revision 4 deletes the only key. */
  private static void writeHistory(Member member) throws Exception {
    put(member, "a");
    put(member, "a");
    await(member.keyValues().deleteRange(new Command.DeleteRange(KeyRange.all(), false)));
    put(member, "b");
  }

  private static void put(Member member, String key) throws Exception {
    await(member.keyValues().put(Command.Put.of(Key.of(key), new byte[] {1})));
  }

  private static KeyValueHash hash(Member member, long revision) throws Exception {
    return await(member.maintenance().hashKv(revision)).body();
  }
}
