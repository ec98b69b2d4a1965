package io.holdfast.server.audit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.server.audit.AuditRecord.Deed;
import io.holdfast.server.audit.AuditRecord.Touched;
import io.holdfast.server.auth.Origin;
import io.holdfast.server.logfile.LogRotation;
import io.holdfast.server.logfile.LogSnapshot;
import io.holdfast.server.mvcc.KeyRange;
import io.vertx.core.json.JsonObject;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("unit")
class AuditLogTest {
  private static final LogRotation SMALL = new LogRotation(2_000, 0, Duration.ZERO, false, true);

  private static final long BEGIN_MILLIS = 1_700_000_000_000L;

  @TempDir Path directory;

  @Test
  void everyRecordIsALineWhateverIsInIt() throws Exception {
    Path file = directory.resolve("audit.log");
    try (AuditLog log = AuditLog.open(file, SMALL)) {
      log.note(
          new AuditRecord(
              new Origin("10.0.0.5:51234", "KV/Txn", 1_700_000_000_123L),
              "ann \"the\nfirst\"",
              false,
              List.of(
                  new Touched(key("a\nb"), Deed.PUT, 1),
                  new Touched(KeyRange.single(new byte[] {(byte) 0xff}), Deed.PUT, 1),
                  new Touched(KeyRange.prefix("old/"), Deed.DELETE, 3)),
              List.of(),
              7,
              42,
              ""));
      log.sync();
      List<String> lines = Files.readAllLines(file);
      assertEquals(1, lines.size());
      assertEquals(
          new JsonObject(
              "{\"time\":\"2023-11-14T22:13:20.123Z\",\"user\":\"ann \\\"the\\nfirst\\\"\","
                  + "\"address\":\"10.0.0.5:51234\",\"call\":\"KV/Txn\","
                  + "\"put\":[\"a\\nb\",{\"base64\":\"/w==\"}],"
                  + "\"deleted\":[{\"from\":\"old/\",\"to\":\"old0\",\"count\":3}],"
                  + "\"index\":7,\"revision\":42}"),
          new JsonObject(lines.get(0)));
      assertEquals(lines.get(0), AuditLine.of(AuditLine.parse(lines.get(0)).orElseThrow()));
    }
  }

  @Test
  void aPageOfLargeRecordsEndsEarly() {
    LogRotation large = new LogRotation(64 << 20, 0, Duration.ZERO, false, true);
    try (AuditLog log = AuditLog.open(directory.resolve("audit.log"), large)) {
      for (int i = 0; i < 5; i++) {
        log.note(refusal("ben", key("k".repeat(1 << 20))));
      }
      AuditPage page =
          log.read(new AuditQuery(Optional.empty(), "", 0, Long.MAX_VALUE, false, 0, 30));
      assertEquals(2, page.records().size());
      assertTrue(page.more());
    }
  }

  @Test
  void aFurtherPageBeginsWhereTheLastOneEnded() throws Exception {
    LogRotation compressing = new LogRotation(20_000, 0, Duration.ZERO, true, true);
    List<AuditRecord> all = new ArrayList<>();
    try (AuditLog log = AuditLog.open(directory.resolve("audit.log"), compressing)) {
      List<AuditRecord> found = new ArrayList<>();
      AuditPage page;
      do {
        for (int i = 0; i < 40 && all.size() < 1_000; i++) {
          all.add(i % 3 == 0 ? refusal("Zoë 東京", key("größe" + all.size())) : put(all.size() + 1));
          log.note(all.get(all.size() - 1));
        }
        page =
            log.read(
                new AuditQuery(Optional.empty(), "", 0, Long.MAX_VALUE, false, found.size(), 17));
        found.addAll(page.records());
      } while (page.more());
      assertEquals(
          all.stream().map(AuditLine::of).toList(), found.stream().map(AuditLine::of).toList());
    }
  }

  @Test
  void pagesReadTheLogAboutOnce() throws Exception {
    StringBuilder text = new StringBuilder();
    for (int i = 1; i <= 20_000; i++) {
      text.append(AuditLine.of(put(i))).append('\n');
    }
    byte[] bytes = text.toString().getBytes(StandardCharsets.UTF_8);
    long[] read = {0};
    LogSnapshot.Content counting =
        () ->
            new ByteArrayInputStream(bytes) {
              @Override
              public synchronized int read(byte[] target, int offset, int length) {
                read[0] += length;
                return super.read(target, offset, length);
              }
            };
    List<LogSnapshot.Part> files = List.of(new LogSnapshot.Part(BEGIN_MILLIS, counting));
    Optional<AuditSearch.Bookmark> next = Optional.empty();
    for (int skip = 0; skip < 20_000; skip += 2_000) {
      AuditQuery query =
          new AuditQuery(Optional.empty(), "", 0, Long.MAX_VALUE, false, skip, 2_000);
      AuditSearch.Result result = AuditSearch.find(files, query, next);
      assertEquals(put(skip + 1), result.page().records().get(0));
      next = result.next();
    }
    assertTrue(read[0] < 1.5 * bytes.length, read[0] + " of " + bytes.length);
  }

  @Test
  void aSearchByUserFindsTheirSignInsButNotWhatOthersDidToThem() throws Exception {
    try (AuditLog log = AuditLog.open(directory.resolve("audit.log"), SMALL)) {
      for (String call : List.of("Auth/Authenticate", "Auth/UserAdd")) {
        Origin origin = new Origin("127.0.0.1:1", call, BEGIN_MILLIS);
        log.note(new AuditRecord(origin, "", false, List.of(), List.of("ann"), 0, 0, ""));
      }
      assertEquals(1, count(log, Optional.empty(), "ann", 0));
      assertEquals(0, count(log, Optional.empty(), "bob", 0));
    }
  }

  /** What an earlier process has written is not to come twice. */
  @Test
  void theLastEntryIsFoundInWhateverFileItIs() throws Exception {
    Path file = directory.resolve("audit.log");
    for (int start = 0; start < 5; start++) {
      try (AuditLog log = AuditLog.open(file, SMALL)) {
        assertEquals(start * 20L, log.lastIndex());
        for (int i = 1; i <= 20; i++) {
          log.note(put(start * 20L + i));
        }
        log.sync();
        assertEquals(20, log.writtenTotal());
      }
    }
    List<String> lines = new ArrayList<>();
    try (AuditLog log = AuditLog.open(file, SMALL);
        LogSnapshot files = log.files()) {
      assertTrue(files.parts().size() > 2, () -> "only " + directory.toFile().list().length);
      for (LogSnapshot.Part part : files.parts()) {
        AuditSearch.lines(part, lines::add);
      }
    }
    assertEquals(100, lines.size());
    for (int i = 0; i < lines.size(); i++) {
      assertEquals(i + 1, new JsonObject(lines.get(i)).getLong("index"));
    }
  }

  @Test
  void theLastIndexIsThatOfTheLastLineEvenAfterHigherOnes() throws Exception {
    Path file = directory.resolve("audit.log");
    Files.write(file, List.of(AuditLine.of(put(900)), AuditLine.of(put(4))));
    try (AuditLog log = AuditLog.open(file, SMALL)) {
      assertEquals(4, log.lastIndex());
    }
  }

  @Test
  void aTornLineIsEndedBeforeTheNextOne() throws Exception {
    Path file = directory.resolve("audit.log");
    String line = AuditLine.of(put(2));
    for (int length : new int[] {1, 30, line.length()}) {
      String torn = line.substring(0, length);
      Files.writeString(file, torn);
      try (AuditLog log = AuditLog.open(file, SMALL)) {
        log.note(put(3));
      }
      assertEquals(List.of(torn, AuditLine.of(put(3))), Files.readAllLines(file));
    }
  }

  /** Earlier releases wrote such files after a crash. */
  @Test
  void aRecordAppendedToATornLineIsRead() throws Exception {
    Path file = directory.resolve("audit.log");
    String first = AuditLine.of(put(1));
    Files.write(
        file, List.of(first.substring(0, 30) + first, AuditLine.of(put(2)) + AuditLine.of(put(3))));
    try (AuditLog log = AuditLog.open(file, SMALL)) {
      assertEquals(3, count(log, Optional.empty(), "", 0));
      assertEquals(3, log.lastIndex());
      assertEquals(Set.of(2L), log.authors(key("key1"), 2, 2).keySet());
    }
  }

  @Test
  void whatWasSetAsideIsCompressedWhenItHasClosed() throws Exception {
    try (AuditLog log = AuditLog.open(directory.resolve("audit.log"), SMALL)) {
      for (int index = 1; index <= 1_000; index++) {
        log.note(put(index));
      }
    }
    try (Stream<Path> files = Files.list(directory)) {
      List<String> names = files.map(file -> file.getFileName().toString()).toList();
      assertEquals(
          List.of("audit.log"), names.stream().filter(name -> !name.endsWith(".gz")).toList());
      assertTrue(names.size() > 1, "nothing was set aside");
    }
  }

  @Test
  void isSearchedByKeyUserAndTimePageByPage() {
    try (AuditLog log = AuditLog.open(directory.resolve("audit.log"), SMALL)) {
      for (int index = 1; index <= 50; index++) {
        log.note(put(index));
      }
      log.note(refusal("ben", KeyRange.prefix("key")));
      assertEquals(51, count(log, Optional.empty(), "", 0));
      assertEquals(2, count(log, Optional.of(key("key7")), "", 0));
      assertEquals(12, count(log, Optional.of(KeyRange.prefix("key1")), "", 0));
      assertEquals(1, count(log, Optional.of(KeyRange.prefix("key1")), "ben", 0));
      assertEquals(11, count(log, Optional.empty(), "", BEGIN_MILLIS + 41));
      assertEquals(0, count(log, Optional.of(key("other")), "", 0));

      AuditPage first =
          log.read(new AuditQuery(Optional.empty(), "", 0, Long.MAX_VALUE, false, 0, 30));
      AuditPage second =
          log.read(new AuditQuery(Optional.empty(), "", 0, Long.MAX_VALUE, false, 30, 30));
      assertTrue(first.more() && !second.more());
      assertEquals(31, second.records().get(0).index());
      AuditPage refused =
          log.read(new AuditQuery(Optional.empty(), "", 0, Long.MAX_VALUE, true, 0, 30));
      assertEquals(List.of("ben"), refused.records().stream().map(AuditRecord::user).toList());
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 3})
  void aSearchHasNoGapWhileFilesAreRotatedCompressedAndDeleted(int backups) throws Exception {
    LogRotation rotation = new LogRotation(500, backups, Duration.ZERO, false, true);
    try (AuditLog log = AuditLog.open(directory.resolve("audit.log"), rotation)) {
      CompletableFuture<Void> writer =
          CompletableFuture.runAsync(
              () -> {
                for (int index = 1; index <= 300; index++) {
                  log.note(put(index));
                  log.sync();
                }
              },
              work -> new Thread(work).start());
      while (!writer.isDone()) {
        long written = log.writtenTotal();
        List<AuditRecord> found =
            log.read(new AuditQuery(Optional.empty(), "", 0, Long.MAX_VALUE, false, 0, 1_000))
                .records();
        if (written > 0 && backups == 0) {
          assertTrue(found.size() >= written, "found " + found.size() + " of " + written);
          assertEquals(found.size(), found.get(found.size() - 1).index());
        }
      }
      writer.get();
    }
  }

  @Test
  void aSearchByKeyParsesFewLinesButMissesNone() {
    Random random = new Random(1);
    for (int round = 0; round < 20_000; round++) {
      KeyRange touched = randomKeys(random);
      KeyRange wanted = randomKeys(random);
      String line = AuditLine.of(refusal("ann", touched));
      assertTrue(!touched.overlaps(wanted) || AuditLine.mayTouch(wanted).test(line), line);
    }
    String line = AuditLine.of(put(12));
    assertFalse(AuditLine.mayTouch(KeyRange.prefix("key2")).test(line));
    assertFalse(AuditLine.mayTouch(key("key13")).test(line));
  }

  private static KeyRange randomKeys(Random random) {
    byte[] start = randomKey(random);
    return switch (random.nextInt(6)) {
      case 0 -> KeyRange.of(start, randomKey(random));
      case 1 -> KeyRange.fromKey(start);
      case 2 -> KeyRange.prefix(start);
      default -> KeyRange.single(start);
    };
  }

  private static byte[] randomKey(Random random) {
    byte[] alphabet = {'a', 'b', '/', '"', '\\', '\n', 0x7f, (byte) 0xc3, (byte) 0xa4};
    byte[] key = new byte[1 + random.nextInt(3)];
    for (int at = 0; at < key.length; at++) {
      key[at] = alphabet[random.nextInt(alphabet.length)];
    }
    return key;
  }

  @Test
  void knowsWhoMadeAVersionInWhicheverFileItIs() {
    try (AuditLog log = AuditLog.open(directory.resolve("audit.log"), SMALL)) {
      for (int index = 1; index <= 100; index++) {
        log.note(put(index));
        log.sync();
      }
      for (long index = 1; index <= 100; index += 33) {
        KeyRange key = key("key" + index);
        assertEquals("ann", log.authors(key, index + 1, index + 1).get(index + 1).user());
        assertEquals(Set.of(index + 1), log.authors(key, 1, Long.MAX_VALUE).keySet());
        assertEquals(Map.of(), log.authors(key, index + 2, Long.MAX_VALUE));
      }
    }
  }

  private static int count(AuditLog log, Optional<KeyRange> keys, String user, long sinceMillis) {
    return log.read(new AuditQuery(keys, user, sinceMillis, Long.MAX_VALUE, false, 0, 1_000))
        .records()
        .size();
  }

  private static AuditRecord refusal(String user, KeyRange asked) {
    return new AuditRecord(
        new Origin("127.0.0.1:1", "KV/Range", BEGIN_MILLIS + 1_000),
        user,
        false,
        List.of(new Touched(asked, Deed.NOTHING, 0)),
        List.of(),
        0,
        0,
        "etcdserver: permission denied");
  }

  @Test
  void whatCannotBeWrittenIsCounted() {
    Path full = Path.of("/dev/full");
    assumeTrue(Files.exists(full), "no device that is always full");
    try (AuditLog log = AuditLog.open(full, SMALL)) {
      log.note(put(1));
      log.note(put(2));
      log.sync();
      assertEquals(2, log.lostTotal());
    }
  }

  @Test
  @Timeout(60)
  void aFileThatStallsIsWaitedForOnce() throws Exception {
    StallingClock clock = new StallingClock();
    int records = 12_000;
    try (AuditLog log = AuditLog.open(directory.resolve("audit.log"), SMALL, clock)) {
      try {
        assertTimeoutPreemptively(
            Duration.ofSeconds(20),
            () -> {
              for (int index = 1; index <= records; index++) {
                log.note(put(index));
              }
            });
        assertTimeoutPreemptively(Duration.ofSeconds(4), log::sync);
      } finally {
        clock.goesOn.complete(null);
      }
      long lost = log.lostTotal();
      assertTrue(lost > 0, "nothing had to wait");
      while (log.writtenTotal() < records - lost) {
        Thread.sleep(5);
      }
      // Once the file has caught up, it is waited for again.
      log.note(put(records));
      while (log.writtenTotal() <= records - lost) {
        Thread.sleep(5);
      }
      log.note(put(records + 1));
      log.sync();
      assertEquals(records - lost + 2, log.writtenTotal());
      assertEquals(lost, log.lostTotal());
    }
  }

  /** Holds the thread that writes where it names the file that it sets aside. */
  private static final class StallingClock extends Clock {
    private final CompletableFuture<Void> goesOn = new CompletableFuture<>();

    @Override
    public Instant instant() {
      if (Thread.currentThread().getName().equals("holdfast-audit")) {
        goesOn.join();
      }
      return Instant.now();
    }

    @Override
    public ZoneId getZone() {
      return ZoneOffset.UTC;
    }

    @Override
    public Clock withZone(ZoneId zone) {
      return this;
    }
  }

  private static AuditRecord put(long index) {
    return new AuditRecord(
        new Origin("127.0.0.1:1", "KV/Put", BEGIN_MILLIS + index),
        "ann",
        false,
        List.of(new Touched(key("key" + index), Deed.PUT, 1)),
        List.of(),
        index,
        index + 1,
        "");
  }

  private static KeyRange key(String key) {
    return KeyRange.single(key.getBytes(StandardCharsets.UTF_8));
  }
}
