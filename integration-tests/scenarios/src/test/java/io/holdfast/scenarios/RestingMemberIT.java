package io.holdfast.scenarios;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.harness.Await;
import io.holdfast.harness.Cluster;
import io.holdfast.harness.Flavor;
import io.holdfast.harness.MemberProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The heap of a member that the launcher has started follows the load, down and up again. */
@Tag("process")
@Tag("member-operations")
class RestingMemberIT {
  private static final int KEYS = 400;
  private static final int VALUE_BYTES = 100_000;
  private static final long KIB_PER_MIB = 1024;
  private static final long WIDE_EDEN_KIB_MIN = 39 * KIB_PER_MIB;
  private static final long SMALLEST_EDEN_KIB_MAX = 8 * KIB_PER_MIB;

  /** The log keeps its last entries in memory, and the young generation follows the old one. */
  private static final long NARROW_EDEN_KIB_MAX = 24 * KIB_PER_MIB;

  /** The young generation alone gives so much; the rest depends on when it was collected. */
  private static final long RETURNED_KIB_MIN = 40 * KIB_PER_MIB;

  private static final Duration PATIENCE = Duration.ofMinutes(3);

  @TempDir Path directory;

  @Test
  void givesMemoryBackAndTakesItAgain() {
    try (Cluster cluster = Cluster.start(Flavor.HOLDFAST, 1, directory)) {
      MemberProcess member = cluster.member(0);
      Await.until(
          () -> edenKib(member) <= SMALLEST_EDEN_KIB_MAX, PATIENCE, () -> "wide after the start");
      Filling.put(member.endpoint(), KEYS, RestingMemberIT::key, RestingMemberIT::value);
      readUntilWide(member);
      long workingKib = residentKib(member);

      Await.until(
          () -> residentKib(member) < workingKib - RETURNED_KIB_MIN,
          PATIENCE,
          () -> workingKib + " KiB at work, " + residentKib(member) + " at rest");
      assertTrue(edenKib(member) <= NARROW_EDEN_KIB_MAX, "values or pages were kept");
      readUntilWide(member);
    }
  }

  private static void readUntilWide(MemberProcess member) {
    try (Connection connection =
        Drivers.connect("etcd://" + member.endpoint() + "/?requestTimeout=20s")) {
      readUntil(
          () -> edenKib(member) >= WIDE_EDEN_KIB_MIN, "narrow under load", member, connection);
      // The larger young generation is resident only when it has been filled.
      long before = youngCollections(member);
      readUntil(() -> youngCollections(member) > before, "no young GC", member, connection);
    }
  }

  private static void readUntil(
      BooleanSupplier done, String failure, MemberProcess member, Connection connection) {
    Await.until(
        () -> {
          readEverythingFor(Duration.ofSeconds(3), member, connection);
          return done.getAsBoolean();
        },
        PATIENCE,
        () -> failure);
  }

  /** Also over REST, because gRPC sends a cached value without copying it on the heap. */
  private static void readEverythingFor(
      Duration time, MemberProcess member, Connection connection) {
    long end = System.nanoTime() + time.toNanos();
    do {
      for (int i = 0; i < KEYS; i++) {
        assertEquals(value(i), connection.get(key(i)).orElseThrow().value().asUtf8());
        member.get("/api/v1/keys/" + key(i));
      }
    } while (System.nanoTime() - end < 0);
  }

  private static String key(int number) {
    return "key" + number;
  }

  private static String value(int number) {
    return "%04d".formatted(number).repeat(VALUE_BYTES / 4);
  }

  /** Not by its metrics: whoever asks for them so often keeps a member from rest. */
  private static long residentKib(MemberProcess member) {
    try {
      return number(
          "VmRSS:\\s*(\\d+)", Files.readString(Path.of("/proc/" + member.pid(), "status")));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static long edenKib(MemberProcess member) {
    return number("eden space (\\d+)K", jcmd(member, "GC.heap_info"));
  }

  private static long youngCollections(MemberProcess member) {
    return number("sun.gc.collector.0.invocations=(\\d+)", jcmd(member, "PerfCounter.print"));
  }

  private static String jcmd(MemberProcess member, String command) {
    String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
    try {
      Process asking =
          new ProcessBuilder(
                  jcmd,
                  "-J-XX:TieredStopAtLevel=1",
                  "-J-XX:+UseSerialGC",
                  Long.toString(member.pid()),
                  command)
              .redirectErrorStream(true)
              .start();
      return new String(asking.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static long number(String pattern, String text) {
    Matcher found = Pattern.compile(pattern).matcher(text);
    assertTrue(found.find(), text);
    return Long.parseLong(found.group(1));
  }
}
