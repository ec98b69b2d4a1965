package io.holdfast.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.smallrye.config.SmallRyeConfig;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.logging.Level;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An application that starts from its last good values. */
@Tag("process")
class SavedValuesTest extends ApplicationWithStore {
  @TempDir private Path directory;

  @Test
  void aDocumentsNameStaysUnlistedAfterAStartFromTheFile() throws Exception {
    set("holdfast.config.saved-values", directory.resolve("config.saved").toString());
    connection.put("config/demo/mail/settings.json", "{\"host\": \"post\"}");
    source(config()).orElseThrow().close();
    store.kill();
    SmallRyeConfig config = config();
    assertEquals(Set.of("mail.host"), source(config).orElseThrow().getPropertyNames());
    assertEquals("{\"host\": \"post\"}", config.getValue("mail.settings.json", String.class));
  }

  @Test
  void anApplicationStartsFromThemWhileTheStoreIsAwayAndFollowsItAgain() throws Exception {
    Path written = directory.resolve("config.saved");
    set("holdfast.config.saved-values", written.toString());
    set("holdfast.config.startup-timeout", "60s");
    connection.put("config/demo/greeting", "hello");
    connection.put("config/demo/old", "1");
    SmallRyeConfig first = config();
    assertEquals("hello", first.getValue("greeting", String.class));
    connection.put("config/demo/greeting", "saved");
    awaitValue(first, "greeting", "saved");
    source(first).orElseThrow().close();
    store.kill();

    long start = System.nanoTime();
    SmallRyeConfig second = config();
    assertTrue(System.nanoTime() - start < 30_000_000_000L, "it has waited for the store");
    assertEquals("saved", second.getValue("greeting", String.class));
    assertTrue(
        logged(Level.WARNING).toString().contains("starting from the local cache of revision"),
        logged(Level.WARNING)::toString);
    assertFalse(ConfigStatus.of(second).get(0).current());

    store.restart();
    connection.delete("config/demo/old");
    awaitValue(second, "old", "(missing)");
    await(() -> ConfigStatus.of(second).get(0).current());
    connection.put("config/demo/greeting", "live");
    awaitValue(second, "greeting", "live");
  }

  @Test
  void theLastChangeIsSavedWhenTheApplicationEnds() throws Exception {
    Path written = directory.resolve("config.saved");
    set("holdfast.config.saved-values", written.toString());
    SmallRyeConfig config = config();
    BlockingQueue<ConfigChanged> told = new LinkedBlockingQueue<>();
    try (ConfigWatch watch = ConfigWatch.open(config, told::add)) {
      await(() -> Files.exists(written));
      connection.put("config/demo/greeting", "the last word");
      assertNotNull(told.poll(30, TimeUnit.SECONDS));
    }
    assertTrue(Files.readString(written, StandardCharsets.ISO_8859_1).contains("the last word"));
  }

  /** Otherwise an application that ends at once would start again from an older value. */
  @Test
  void aValueIsNotInForceBeforeItWaitsToBeSaved() throws Exception {
    set("holdfast.config.saved-values", directory.resolve("config.saved").toString());
    connection.put("config/demo/greeting", "old");
    SmallRyeConfig config = config();
    await(() -> ConfigWatch.isQuiet(config));
    Object saver = source(config).orElseThrow().store().saver().orElseThrow();
    synchronized (saver) {
      connection.put("config/demo/greeting", "new");
      await(() -> isAnyThreadIn(frame -> frame.toString().contains("ValueSaver.offer")));
      assertEquals("old", config.getValue("greeting", String.class));
    }
    awaitValue(config, "greeting", "new");
  }

  private static boolean isAnyThreadIn(Predicate<StackTraceElement> place) {
    return Thread.getAllStackTraces().values().stream().flatMap(Arrays::stream).anyMatch(place);
  }
}
