package io.holdfast.server.cli.mirror;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.DeleteRequest;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.Lease;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.rollout.KeyChange;
import io.holdfast.driver.rollout.Value;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.configuration.check.SchemaStore;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Mirrors a prefix to another prefix of the same member, where a schema applies. */
@Tag("unit")
@Tag("slow")
@Timeout(120)
class MirrorTest {
  private static SchemaStore member;
  private static Connection store;

  private final StringWriter err = new StringWriter();
  private CompletableFuture<Exception> end;
  private Thread mirror;
  private String from;
  private String to;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    member = new SchemaStore(directory);
    store = member.connection();
  }

  @AfterAll
  static void stop() throws Exception {
    member.close();
  }

  @BeforeEach
  void choosePrefixes(TestInfo test) {
    String name = test.getTestMethod().orElseThrow().getName();
    from = "source/" + name + "/";
    to = name + "/config/shop/";
    member.set(to, SchemaStore.shop("'provided':[]", "'name':'a','type':'int'"));
  }

  @AfterEach
  void stopMirror() throws InterruptedException {
    mirror.interrupt();
    mirror.join();
  }

  @Test
  void aRevisionThatIsValidOnlyAsAWholeArrives() throws Exception {
    try (Lease lease = store.lease(Duration.ofMinutes(10), (reason, deadline) -> {})) {
      apply(List.of(typed("old"), KeyChange.put(from + "z", "x")));
      store.put(PutRequest.of(from + "k1", "leased in the source").withLease(lease.id()));
      startMirror();
      awaitMirrored();
      store.put(PutRequest.of(to + "k2", "leased in the destination").withLease(lease.id()));

      List<KeyChange> changes = dependent();
      changes.addAll(List.of(typed("new"), KeyChange.delete(from + "old")));
      apply(changes);
      awaitMirrored();

      List<KeyValue> copies = store.range(KeyRange.prefix(to)).keyValues();
      assertEquals(1, copies.stream().map(KeyValue::modRevision).distinct().count());
      assertEquals(List.of(0L), copies.stream().map(KeyValue::leaseId).distinct().toList());
    }
  }

  @Test
  void theFirstCopyIsWrittenWhole() throws Exception {
    apply(dependent());
    store.put(from + "z", "2");
    startMirror();
    awaitMirrored();
  }

  @Test
  void aRevisionIsNotSplitToFillATransaction() throws Exception {
    long first = apply(fillers("j", 127));
    apply(List.of(KeyChange.put(from + "a", "${z}"), KeyChange.put(from + "z", "1")));
    startMirror("--rev=" + first);
    awaitMirrored();
  }

  @Test
  void aRefusedRevisionIsNamedSoThatTheMirrorCanContinueThere() throws Exception {
    long first = apply(fillers("j", 2));
    long refused = apply(List.of(KeyChange.put(from + "a", "x"), KeyChange.delete(from + "j1")));
    startMirror("--rev=" + first);
    CommandFailure failure = assertInstanceOf(CommandFailure.class, end.get());
    assertTrue(failure.getMessage().contains("schema violation"), failure.getMessage());
    assertTrue(failure.remedy().contains("--rev " + refused), failure.remedy());
    assertEquals(Map.of("j0", "v", "j1", "v"), keys(to));

    startMirror("--rev=" + refused, "--override-schema");
    awaitMirrored();
  }

  @Test
  void aRevisionBeyondTheLimitsArrivesInPartsWithAWarning() throws Exception {
    member.schemas().delete(to);
    long first = apply(fillers("j", 5_001));
    apply(fillers("k", 5_000));
    long deleted = store.delete(DeleteRequest.of(KeyRange.prefix(from))).revision();
    store.put(from + "last", "1");
    startMirror("--rev=" + first);
    awaitMirrored();
    assertTrue(err.toString().contains("revision " + deleted + " "), err.toString());
  }

  /** The first of 202 keys refers to the last. */
  private List<KeyChange> dependent() {
    List<KeyChange> changes = new ArrayList<>(List.of(KeyChange.put(from + "a", "${z}")));
    changes.addAll(fillers("k", 200));
    changes.add(KeyChange.put(from + "z", "1"));
    return changes;
  }

  private List<KeyChange> fillers(String name, int count) {
    return IntStream.range(0, count)
        .mapToObj(one -> KeyChange.put(from + name + one, "v"))
        .toList();
  }

  private KeyChange typed(String name) {
    Value value = new Value(Bytes.utf8("v"), Optional.of(Bytes.utf8("text/plain")));
    return new KeyChange(Bytes.utf8(from + name), Optional.of(value), OptionalLong.empty());
  }

  private static long apply(List<KeyChange> changes) {
    return Administration.of(store).rollouts().apply(changes).revision();
  }

  private void startMirror(String... options) {
    List<String> words = new ArrayList<>(List.of(options));
    words.addAll(
        List.of(
            member.endpoint(),
            "--prefix=" + from,
            "--dest-prefix=" + to,
            "--endpoints=" + member.endpoint(),
            "--dial-timeout=60s",
            "--command-timeout=60s"));
    CompletableFuture<Exception> failure = new CompletableFuture<>();
    CommandLine command =
        new CommandLine(new MirrorCommand())
            .setErr(new PrintWriter(err, true))
            .setExecutionExceptionHandler(
                (thrown, line, parsed) -> failure.complete(thrown) ? 1 : 0);
    end = failure;
    mirror = new Thread(() -> command.execute(words.toArray(String[]::new)));
    mirror.setDaemon(true);
    mirror.start();
  }

  private void awaitMirrored() throws InterruptedException {
    Map<String, String> source = keys(from);
    while (!keys(to).equals(source)) {
      assertFalse(end.isDone(), () -> "the mirror has exited: " + end.join());
      Thread.sleep(50);
    }
  }

  private static Map<String, String> keys(String prefix) {
    Map<String, String> keys = new TreeMap<>();
    for (KeyValue pair : store.range(KeyRange.prefix(prefix)).keyValues()) {
      keys.put(pair.key().asUtf8().substring(prefix.length()), pair.value().asUtf8());
    }
    return keys;
  }
}
