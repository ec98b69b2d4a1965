package io.holdfast.server.member.opening;

import static io.holdfast.server.member.TestCluster.await;
import static io.holdfast.server.member.TestCluster.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.holdfast.api.etcdserverpb.AlarmRequest;
import io.holdfast.api.etcdserverpb.AuthUserAddRequest;
import io.holdfast.api.etcdserverpb.DeleteRangeRequest;
import io.holdfast.api.etcdserverpb.PutRequest;
import io.holdfast.server.alarm.Alarm;
import io.holdfast.server.alarm.AlarmType;
import io.holdfast.server.apply.Command;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.backupfile.etcd.BoltWriter;
import io.holdfast.server.backupfile.etcd.EtcdFixture;
import io.holdfast.server.disk.RealDisk;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.member.Member;
import io.holdfast.server.member.config.MemberConfig;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.KeyValue;
import io.holdfast.server.mvcc.RangeQuery;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Members that are made of an etcd's file. */
@Tag("unit")
class EtcdRestoreTest {
  private static final int PAGE_BYTES = 4_096;

  @TempDir Path directory;

  @Test
  void everythingIsThereAtItsRevision() throws Exception {
    MemberConfig config = MemberConfig.builder("m", directory.resolve("m")).build();
    BoltWriter file = new EtcdFixture(PAGE_BYTES).file();
    file.put("auth", EtcdFixture.bytes("authEnabled"), new byte[] {0});
    Restore.Result result = restore(file.snapshot(), config);
    assertEquals(EtcdFixture.LAST, result.revision());
    assertEquals(11, result.keyCount());
    assertEquals(List.of(new Alarm(AlarmType.NO_SPACE, 0xABC)), result.alarms());
    try (Member member = Member.start(config)) {
      await(member.joined());
      KeyValue leased = at(member, "key9", 0);
      assertEquals(EtcdFixture.LAST - 1, leased.modRevision());
      assertEquals(2, leased.createRevision());
      assertEquals(13, leased.version());
      assertEquals(EtcdFixture.LEASE, leased.leaseId());
      assertEquals(
          "value of 25", new String(at(member, "key5", 30).value(), StandardCharsets.UTF_8));
      assertEquals(List.of(EtcdFixture.LEASE), await(member.leases().leases()).body());
      assertEquals(0, at(member, "a", 0).leaseId(), "its lease was lost long ago");
      StoreException compacted =
          assertThrows(StoreException.class, () -> at(member, "a", EtcdFixture.COMPACTED - 1));
      assertEquals(EtcdError.COMPACTED, compacted.error());
      await(member.leases().revoke(EtcdFixture.LEASE));
      assertEquals(EtcdFixture.LAST + 1, member.counters().revision());
    }
  }

  @Test
  void anAlarmStandsUntilItIsCleared() throws Exception {
    MemberConfig config = MemberConfig.builder("m", directory.resolve("m")).build();
    BoltWriter file = new EtcdFixture(PAGE_BYTES).file();
    file.put("auth", EtcdFixture.bytes("authEnabled"), new byte[] {0});
    Alarm alarm = restore(file.snapshot(), config).alarms().get(0);
    try (Member member = Member.start(config)) {
      await(member.joined());
      StoreException refused = assertThrows(StoreException.class, () -> put(member));
      assertEquals(EtcdError.NO_SPACE, refused.error());
      await(member.maintenance().setAlarm(Caller.CLUSTER, alarm, false));
      put(member);
    }
  }

  @Test
  void changesThatOnlyTheLogHasAreMadeOrTheReasonIsTold() throws Exception {
    BoltWriter file = new EtcdFixture(PAGE_BYTES).file();
    file.put("auth", EtcdFixture.bytes("authEnabled"), new byte[] {0});
    Path store = directory.resolve("member/snap/db");
    Files.createDirectories(store.getParent());
    Files.write(store, file.file());
    ByteArrayOutputStream log = new ByteArrayOutputStream();
    PutRequest put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("key1")).build();
    AlarmRequest calm =
        AlarmRequest.newBuilder()
            .setAction(AlarmRequest.AlarmAction.DEACTIVATE)
            .setAlarm(io.holdfast.api.etcdserverpb.AlarmType.NOSPACE)
            .setMemberID(0xABC)
            .build();
    int checksum = EtcdFixture.logRequest(log, 0, EtcdFixture.APPLIED, 4, put);
    checksum = EtcdFixture.logRequest(log, checksum, EtcdFixture.APPLIED + 1, 10, calm);
    checksum = EtcdFixture.logRequest(log, checksum, EtcdFixture.APPLIED + 2, 4, put);
    Path segment = directory.resolve("member/wal/0000000000000000-0000000000000000.wal");
    Files.createDirectories(segment.getParent());
    Files.write(segment, log.toByteArray());
    Restore.Result result = restoreFile(store, "m");
    assertEquals(EtcdFixture.LAST + 1, result.revision());
    assertEquals(List.of(), result.alarms());
    AuthUserAddRequest add =
        AuthUserAddRequest.newBuilder().setName("new").setPassword("as older etcds log it").build();
    EtcdFixture.logRequest(log, checksum, EtcdFixture.APPLIED + 3, 1100, add);
    Files.write(segment, log.toByteArray());
    String refused =
        assertThrows(IOException.class, () -> restoreFile(store, "never")).getMessage();
    assertTrue(refused.contains("only etcd can apply (UserAdd): start that etcd"), refused);
    assertFalse(Files.exists(directory.resolve("never")));
  }

  /** An etcd that ran with --wal-dir: nothing that only its log has may be lost in silence. */
  @Test
  void aLogThatLiesElsewhereIsAskedFor() throws Exception {
    Path store = directory.resolve("old/member/snap/db");
    Files.createDirectories(store.getParent());
    BoltWriter file = new EtcdFixture(PAGE_BYTES).file();
    Files.write(store, file.put("auth", EtcdFixture.bytes("authEnabled"), new byte[] {0}).file());
    String refused =
        assertThrows(IOException.class, () -> restoreFile(store, "never")).getMessage();
    assertTrue(refused.contains("pass its --wal-dir as --etcd-wal-dir"), refused);
    Path elsewhere = Files.createDirectories(directory.resolve("logs"));
    ByteArrayOutputStream log = new ByteArrayOutputStream();
    DeleteRangeRequest deletion =
        DeleteRangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("key1")).build();
    EtcdFixture.logRequest(log, 0, EtcdFixture.APPLIED + 1, 5, deletion);
    Files.write(elsewhere.resolve("0000000000000000-0000000000000000.wal"), log.toByteArray());
    MemberConfig config = MemberConfig.builder("m", directory.resolve("m")).build();
    Restore.Plan plan =
        new Restore.Plan(store, config, 0, false, Optional.of(elsewhere), OptionalLong.empty());
    assertEquals(
        EtcdFixture.LAST + 1, new Restore(new RealDisk(), plan, read -> {}).run().revision());
  }

  private Restore.Result restoreFile(Path file, String name) throws IOException {
    MemberConfig config = MemberConfig.builder(name, directory.resolve(name)).build();
    return new Restore(new RealDisk(), new Restore.Plan(file, config, 0, false), read -> {}).run();
  }

  @Test
  void ofARefusedFileNothingIsMade() throws Exception {
    MemberConfig config = MemberConfig.builder("m", directory.resolve("never")).build();
    byte[] good = new EtcdFixture(PAGE_BYTES).file().file();
    // A page in the middle of the history, when much of it was written already.
    good[6 * PAGE_BYTES + 20] ^= 64;
    IOException refused = assertThrows(IOException.class, () -> restore(good, config));
    assertTrue(refused.getMessage().contains("corrupt in its page 6: "), refused.getMessage());
    assertFalse(Files.exists(config.dataDirectory()));
  }

  private Restore.Result restore(byte[] file, MemberConfig config) throws IOException {
    Path written = Files.write(directory.resolve("etcd.db"), file);
    Restore.Plan plan = new Restore.Plan(written, config, 0, false);
    return new Restore(new RealDisk(), plan, read -> {}).run();
  }

  private static void put(Member member) throws Exception {
    Key key = Key.of(bytes("new"));
    await(member.keyValues().put(new Command.Put(key, bytes("1"), 0, false, false, false)));
  }

  private static KeyValue at(Member member, String key, long revision) throws Exception {
    RangeQuery query = RangeQuery.builder(KeyRange.single(bytes(key))).revision(revision).build();
    return await(member.keyValues().range(query, true)).body().keyValues().get(0);
  }
}
