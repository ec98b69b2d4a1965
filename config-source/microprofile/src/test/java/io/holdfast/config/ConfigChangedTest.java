package io.holdfast.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.TxnRequest;
import io.holdfast.harness.RealStore;
import io.smallrye.config.SmallRyeConfig;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.logging.Level;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the observers of an application are told while a real store changes. */
@Tag("process")
@Tag("library-features")
class ConfigChangedTest extends ApplicationWithStore {
  private final BlockingQueue<ConfigChanged> told = new LinkedBlockingQueue<>();

  @Test
  void aTransactionIsOneChangeAndItsValuesAreInForce() throws Exception {
    connection.put("config/demo/same", "1");
    SmallRyeConfig config = config();
    BlockingQueue<String> seen = new LinkedBlockingQueue<>();
    ConfigWatch.open(
        config,
        changed -> {
          seen.add(config.getValue("greeting", String.class));
          told.add(changed);
        });
    long revision =
        connection
            .txn(
                TxnRequest.of(
                    PutRequest.of("config/demo/greeting", "hello"),
                    PutRequest.of("config/demo/mail/host", "post"),
                    PutRequest.of("config/demo/same", "1")))
            .revision();
    assertEquals(new ConfigChanged(revision, Set.of("greeting", "mail.host")), next());
    assertEquals(List.of("hello"), List.copyOf(seen));
  }

  /** It may be read before it has all its keys, and is then told of in parts. */
  @Test
  void anotherStoreIsAChangeOfAllThatDiffers() throws Exception {
    set("holdfast.config.on-replaced", "follow");
    connection.put("config/demo/greeting", "old");
    connection.put("config/demo/only/old", "old");
    SmallRyeConfig config = config();
    ConfigWatch.open(config, told::add);
    store.kill();
    store.replace();
    connection.put("config/demo/greeting", "new");
    awaitValue(config, "greeting", "new");
    Set<String> names = new HashSet<>();
    while (!names.equals(Set.of("greeting", "only.old"))) {
      names.addAll(next().names());
    }
    assertEquals(Optional.empty(), config.getOptionalValue("only.old", String.class));
  }

  @Test
  void aSlowOrFailingObserverHoldsUpNoValues() throws Exception {
    SmallRyeConfig config = config();
    CountDownLatch busy = new CountDownLatch(1);
    CountDownLatch goOn = new CountDownLatch(1);
    ConfigWatch.open(
        config,
        changed -> {
          told.add(changed);
          busy.countDown();
          try {
            goOn.await();
          } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
          }
          throw new IllegalStateException("an observer's own mistake");
        });
    connection.put("config/demo/a", "1");
    busy.await();
    connection.put("config/demo/b", "1");
    connection.delete("config/demo/a");
    connection.put("config/demo/c", "1");
    awaitValue(config, "c", "1");
    // A change is queued for observers after it is in force, and before the next revision is.
    long unchanged = connection.put("config/demo/c", "1").revision();
    await(() -> ConfigStatus.of(config).get(0).revision() == unchanged);
    goOn.countDown();
    assertEquals(Set.of("a"), next().names());
    assertEquals(Set.of("a", "b", "c"), next().names());
    await(() -> logged(Level.WARNING).size() == 2);
  }

  @Test
  void twoStoresAreFollowedSideBySide() throws Exception {
    try (RealStore other = RealStore.borrow();
        Connection toOther = Drivers.connect(other.url())) {
      set("holdfast.config.more", "team");
      set("holdfast.config.more.team.url", other.url());
      connection.put("config/demo/greeting", "first");
      toOther.put("config/demo/greeting", "team");
      SmallRyeConfig config = config();
      ConfigWatch watch = ConfigWatch.open(config, told::add);
      assertEquals("first", config.getValue("greeting", String.class));
      toOther.put("config/demo/limit", "3");
      assertEquals(Set.of("limit"), next().names());
      connection.delete("config/demo/greeting");
      assertEquals(Set.of("greeting"), next().names());
      other.kill();
      await(() -> !ConfigStatus.of(config).get(1).current());
      assertTrue(ConfigStatus.of(config).get(0).current());
      assertEquals("team", config.getValue("greeting", String.class));
      watch.closeWithStores();
    }
  }

  /** To list them takes as long as there are names. */
  @Test
  void namesAreListedOnlyWhenOneComesOrGoes() throws Exception {
    connection.put("config/demo/db/password", "one");
    SmallRyeConfig config = config();
    config.getLatestPropertyNames();
    ConfigWatch.open(config, told::add);
    set("unlisted", "until names are listed again");
    connection.put("config/demo/db/password", "two");
    next();
    assertFalse(isListed(config, "unlisted"));
    connection.delete("config/demo/db/password");
    next();
    assertTrue(isListed(config, "unlisted"));
  }

  private static boolean isListed(SmallRyeConfig config, String name) {
    return StreamSupport.stream(config.getPropertyNames().spliterator(), false)
        .anyMatch(name::equals);
  }

  private ConfigChanged next() throws InterruptedException {
    return Optional.ofNullable(told.poll(30, TimeUnit.SECONDS)).orElseThrow();
  }
}
