package io.holdfast.server.member;

import static io.holdfast.server.member.TestCluster.await;
import static io.holdfast.server.member.TestCluster.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.FeatureLevel;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.disk.RealDisk;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.member.config.MemberConfig;
import io.holdfast.server.member.opening.Restore;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.KeyValue;
import io.holdfast.server.mvcc.RangeQuery;
import io.holdfast.server.service.KeyValueService;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/**
 * What the first release with users has written opens whole, and its users may do what they could.
 */
@Tag("unit")
@Timeout(120)
class ReleasedDataTest {
  @TempDir Path directory;

  @BeforeEach
  void unpack() throws IOException {
    String[] files;
    try (InputStream text = getClass().getResourceAsStream("/released/with-users.txt")) {
      files = new String(text.readAllBytes(), StandardCharsets.UTF_8).split("(?m)^file ", -1);
    }
    for (int i = 1; i < files.length; i++) {
      int lineEnd = files[i].indexOf('\n');
      Path file = directory.resolve(files[i].substring(0, lineEnd));
      Files.createDirectories(file.getParent());
      byte[] packed = Base64.getMimeDecoder().decode(files[i].substring(lineEnd));
      try (InputStream in = new GZIPInputStream(new ByteArrayInputStream(packed))) {
        Files.copy(in, file);
      }
    }
  }

  @Test
  void aDataDirectoryOpens() throws Exception {
    check(MemberConfig.builder("default", directory).build(), "ahoy");
  }

  @Test
  void aBackupIsRestored() throws Exception {
    MemberConfig restored = MemberConfig.builder("new", directory.resolve("restored")).build();
    Path backup = directory.resolve("backup.db");
    new Restore(new RealDisk(), new Restore.Plan(backup, restored, 0, false), bytes -> {}).run();
    check(restored, "hi");
  }

  private static void check(MemberConfig config, String greeting) throws Exception {
    try (Member member = Member.start(config)) {
      await(member.joined());
      KeyValueService ann = member.keyValues().as(signedIn(member, "ann", "annes"));
      assertEquals(greeting, get(ann, "config/shop/greeting", 0));
      assertEquals("hello", get(ann, "config/shop/greeting", 2));
      assertEquals("7", get(ann, "config/billing/rate", 0));
      refused(() -> put(ann, "config/billing/rate"));
      refused(() -> get(ann, "config/billing/other", 0));
      put(ann, "config/shop/greeting");
      TestCluster.awaitTrue(
          "the latest level", () -> FeatureLevelTest.level(member) == FeatureLevel.LATEST);
      Caller rootUser = signedIn(member, "root", "geheim");
      KeyValueService root = member.keyValues().as(rootUser);
      assertEquals("new", get(root, "config/shop/greeting", 0));
      put(root, "config/billing/rate");
      assertEquals(1, await(member.leases().as(rootUser).leases()).body().size());
      assertEquals(
          EtcdError.AUTHENTICATION_FAILED,
          assertThrows(StoreException.class, () -> signedIn(member, "ann", "another")).error());
    }
  }

  private static Caller signedIn(Member member, String user, String password) throws Exception {
    return member.auth().recognize(await(member.auth().authenticate(user, password)).body());
  }

  private static void refused(Executable call) {
    assertEquals(EtcdError.PERMISSION_DENIED, assertThrows(StoreException.class, call).error());
  }

  private static void put(KeyValueService store, String key) throws Exception {
    await(store.put(Command.Put.of(Key.of(key), bytes("new"))));
  }

  private static String get(KeyValueService store, String key, long revision) throws Exception {
    RangeQuery query = RangeQuery.builder(KeyRange.single(bytes(key))).revision(revision).build();
    List<KeyValue> found = await(store.range(query, false)).body().keyValues();
    return found.isEmpty() ? "-" : new String(found.get(0).value(), StandardCharsets.UTF_8);
  }
}
