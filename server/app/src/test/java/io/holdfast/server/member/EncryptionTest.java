package io.holdfast.server.member;

import static io.holdfast.server.member.TestCluster.await;
import static io.holdfast.server.member.TestCluster.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.CommandResult;
import io.holdfast.server.apply.Compare;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.crypto.KeyRing;
import io.holdfast.server.crypto.KeySource;
import io.holdfast.server.disk.RealDisk;
import io.holdfast.server.encryption.EncryptionUseCases;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StartupException;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.member.config.MemberConfig;
import io.holdfast.server.member.opening.Restore;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.KeyValue;
import io.holdfast.server.mvcc.RangeQuery;
import io.holdfast.server.service.Backup;
import io.holdfast.server.service.BackupForm;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Encrypted values, on a member with its real files. */
@Tag("unit")
@Timeout(120)
class EncryptionTest {
  private static final String SECRET = "the canary sings at midnight";
  private static final String FIRST = key(1);
  private static final String SECOND = key(2);

  @TempDir Path directory;
  private final Caller nobody = Caller.ANONYMOUS;
  private Member member;

  private static String key(int seed) {
    byte[] secret = new byte[32];
    secret[0] = (byte) seed;
    return Base64.getEncoder().encodeToString(secret);
  }

  @AfterEach
  void close() {
    if (member != null) {
      member.close();
    }
  }

  private void start(String... keys) throws Exception {
    Path file = directory.resolve("keys");
    Files.writeString(file, String.join("\r\n", keys));
    MemberConfig.Builder config = MemberConfig.builder("default", directory.resolve("data"));
    if (keys.length > 0) {
      config.encryptionKeys(KeyRing.open(new KeySource.KeyFile(file)));
    }
    member = Member.start(config.build());
    await(member.joined());
  }

  private void change(List<String> marked, List<String> unmarked) throws Exception {
    await(
        member
            .extensions()
            .get(EncryptionUseCases.class)
            .change(
                nobody,
                marked.stream().map(Key::of).toList(),
                unmarked.stream().map(Key::of).toList()));
  }

  private void put(String key, String value) throws Exception {
    await(member.keyValues().put(Command.Put.of(Key.of(key), bytes(value))));
  }

  private String get(String key, long revision) throws Exception {
    RangeQuery query = RangeQuery.builder(KeyRange.single(bytes(key))).revision(revision).build();
    KeyValue found = await(member.keyValues().range(query, false)).body().keyValues().get(0);
    return new String(found.value(), StandardCharsets.UTF_8);
  }

  /** The files in which a text can be read. */
  private List<String> filesWith(String text) throws IOException {
    List<String> found = new ArrayList<>();
    try (Stream<Path> files = Files.walk(directory.resolve("data"))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        if (contains(Files.readAllBytes(file), text)) {
          found.add(file.getFileName().toString());
        }
      }
    }
    return found;
  }

  private static boolean contains(byte[] bytes, String text) {
    return new String(bytes, StandardCharsets.ISO_8859_1).contains(text);
  }

  @Test
  void noFileHoldsTheValue() throws Exception {
    start(FIRST);
    put("plain", "everybody may read this");
    change(List.of("secrets/"), List.of());
    put("secrets/a", SECRET);
    put("secrets/a", SECRET + " again");
    Compare isSecret =
        Compare.value(
            KeyRange.single(bytes("secrets/a")), Compare.Relation.EQUAL, bytes(SECRET + " again"));
    Command.Put inside = Command.Put.of(Key.of("secrets/b"), bytes(SECRET));
    CommandResult.Txn done =
        await(
                member
                    .keyValues()
                    .txn(new Command.Txn(List.of(isSecret), List.of(inside), List.of())))
            .body();
    assertTrue(done.succeeded(), "the value is compared as it was written");
    assertEquals(SECRET, get("secrets/a", 3));
    byte[] backup = backup(BackupForm.HOLDFAST);
    byte[] forEtcd = backup(BackupForm.ETCD);
    member.close();
    assertEquals(List.of(), filesWith("canary"));
    assertTrue(!filesWith("everybody may read this").isEmpty(), "the files are looked through");
    assertTrue(!contains(backup, "canary") && !contains(forEtcd, "canary"), "a backup tells it");
    assertTrue(contains(forEtcd, "everybody may read this"), "the backup is looked through");
    start(FIRST);
    assertEquals(SECRET + " again", get("secrets/a", 0));
    assertEquals(SECRET, get("secrets/b", 0));
  }

  private byte[] backup(BackupForm form) throws Exception {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try (Backup backup = await(member.maintenance().backup(form))) {
      backup.writeTo(out);
    }
    return out.toByteArray();
  }

  @Test
  void aBackupNeedsTheKeyToo() throws Exception {
    start(FIRST);
    change(List.of("secrets/"), List.of());
    put("secrets/a", SECRET);
    Path file = Files.write(directory.resolve("backup.db"), backup(BackupForm.HOLDFAST));
    member.close();
    MemberConfig.Builder restored = MemberConfig.builder("restored", directory.resolve("restored"));
    Restore.Plan plan = new Restore.Plan(file, restored.build(), 0, false);
    new Restore(new RealDisk(), plan, bytes -> {}).run();
    StartupException refusal =
        assertThrows(StartupException.class, () -> Member.start(restored.build()));
    assertTrue(
        refusal.getMessage().contains("start it with --encryption-key-file"), refusal::getMessage);
    member =
        Member.start(
            restored
                .encryptionKeys(KeyRing.open(new KeySource.KeyFile(directory.resolve("keys"))))
                .build());
    await(member.joined());
    assertEquals(SECRET, get("secrets/a", 0));
  }

  @Test
  void withoutTheKeyNothingStarts() throws Exception {
    start(FIRST);
    change(List.of(""), List.of());
    put("a", SECRET);
    member.close();
    StartupException refusal = assertThrows(StartupException.class, this::start);
    assertTrue(
        refusal.getMessage().contains("start it with --encryption-key-file"), refusal::getMessage);
    refusal = assertThrows(StartupException.class, () -> start(SECOND));
    assertTrue(
        refusal.getMessage().contains("does not provide: add it there"), refusal::getMessage);
    start(SECOND, FIRST);
    assertEquals(SECRET, get("a", 0));
  }

  @Test
  void theKeyChangesWhileTheMemberRuns() throws Exception {
    start(FIRST);
    change(List.of("a"), List.of());
    String old =
        await(member.extensions().get(EncryptionUseCases.class).status(nobody)).body().keyId();
    put("a", SECRET);
    Files.writeString(directory.resolve("keys"), SECOND + "\n" + FIRST);
    change(List.of(), List.of());
    assertTrue(
        !old.equals(
            await(member.extensions().get(EncryptionUseCases.class).status(nobody)).body().keyId()),
        "same key");
    put("a", SECRET + " again");
    assertEquals(SECRET, get("a", 2));
    assertEquals(SECRET + " again", get("a", 0));
    change(List.of(), List.of("a"));
    put("a", "in the clear");
    member.close();
    assertEquals(List.of(), filesWith("canary"));
    assertTrue(!filesWith("in the clear").isEmpty(), "it is still encrypted");
  }

  @Test
  void whatCannotBeEncryptedIsRefused() throws Exception {
    start();
    assertEquals(EtcdError.NO_ENCRYPTION_KEY, refusal(List.of("a"), List.of()));
    member.close();
    start(FIRST);
    assertEquals(EtcdError.PREFIX_IS_NOT_ENCRYPTED, refusal(List.of(), List.of("a")));
  }

  private EtcdError refusal(List<String> marked, List<String> unmarked) {
    return assertThrows(StoreException.class, () -> change(marked, unmarked)).error();
  }
}
