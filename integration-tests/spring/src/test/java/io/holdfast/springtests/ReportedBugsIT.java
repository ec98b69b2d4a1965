package io.holdfast.springtests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.zaxxer.hikari.HikariDataSource;
import io.holdfast.config.Live;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/**
 * Faults that were reported for spring-cloud-commons, spring-cloud-config and spring-boot, by their
 * numbers there. {@link TestSupportIT} has spring-boot 26148.
 */
@Tag("process")
@Tag("spring-features")
@Tag("contract")
class ReportedBugsIT extends WithStore {
  @Test
  void runsOnTheIntendedVersion() {
    assertTrue(SpringBootVersion.getVersion().startsWith(System.getProperty("tested.boot")));
  }

  @Test
  void commons648AnInvalidValueLeavesTheOldOnes() {
    change("mail.max-size=5", "mail.id=a");
    start(Mail.class);
    change("mail.max-size=0", "mail.id=b");
    assertEquals(
        List.of(5, "a", "5"),
        List.of(
            bean(Mail.class).getMaxSize(), bean(Mail.class).getId(), property("mail.max-size")));
    assertEquals(
        List.of("mail.max-size violates the constraint Min"),
        List.copyOf(config().rejected().values()));
    change("mail.max-size=6");
    assertEquals(List.of(6, "b"), List.of(bean(Mail.class).getMaxSize(), bean(Mail.class).getId()));
    assertEquals(Map.of(), config().rejected());
  }

  @Test
  void commons818ADeletedPropertyLosesItsValue() {
    settings.put("mail.id", "packaged");
    change("mail.maxSize=5", "mail.id=stored", "mail.limits.a=1", "mail.limits.b=2");
    start(Mail.class);
    change("mail.maxSize", "mail.id", "mail.limits.a");
    Mail mail = bean(Mail.class);
    assertEquals(
        List.of(10, "packaged", Map.of("b", 2)),
        List.of(mail.getMaxSize(), mail.getId(), mail.getLimits()));
  }

  @Test
  void commons750APublishedCollectionIsNotModified() {
    change("mail.hosts=a,b");
    start(Mail.class);
    Iterator<String> reader = bean(Mail.class).getHosts().iterator();
    change("mail.hosts=c");
    assertEquals("ab", reader.next() + reader.next());
    assertEquals(List.of("c"), bean(Mail.class).getHosts());
  }

  record MailReader(Live<Mail> mail) {}

  @Test
  void commons1727ReadersNeverSeeDefaults() {
    change("mail.id=100", "mail.max-size=100");
    start(Mail.class, MailReader.class);
    Mail mail = bean(Mail.class);
    Live<Mail> live = bean(MailReader.class).mail();
    CompletableFuture<Void> writer =
        CompletableFuture.runAsync(
            () ->
                IntStream.rangeClosed(101, 110)
                    .forEach(size -> change("mail.id=" + size, "mail.max-size=" + size)));
    while (!writer.isDone()) {
      assertTrue(mail.getMaxSize() >= 100 && mail.getId() != null);
      Mail whole = live.get();
      assertEquals(whole.getId(), Integer.toString(whole.getMaxSize()));
    }
    writer.join();
    assertEquals(List.of(110, 110), List.of(mail.getMaxSize(), live.get().getMaxSize()));
  }

  static class Several {
    @Value("${count:1}")
    int count;

    @Value("${mode:good}")
    String mode;

    @Value("${title:old}")
    String title;

    @Value("${mode:good}")
    void checkMode(String value) {
      if (!value.equals("good")) {
        throw new IllegalArgumentException(value);
      }
    }
  }

  @Test
  void commons1129EachFailureIsReportedAndTheRestApplied() {
    start(Several.class);
    change("count=hunter2", "mode=hunter2", "title=new");
    Several bean = bean(Several.class);
    assertEquals(List.of(1, "good", "new"), List.of(bean.count, bean.mode, bean.title));
    assertEquals(
        Set.of("count (Several.count)", "mode (Several.checkMode())"),
        config().rejected().keySet());
    assertFalse(config().rejected().toString().contains("hunter2"));
  }

  @Test
  void commons318ARunningPoolIsNotBoundAgain() {
    String size = "spring.datasource.hikari.maximum-pool-size";
    change(size + "=3");
    start(Complete.class);
    assertEquals(1, bean(JdbcTemplate.class).queryForObject("select 1", Integer.class));
    change(size + "=4", "spring.datasource.hikari.auto-commit=false");
    assertEquals(Set.of("spring.datasource.hikari.auto-commit"), config().restartRequired());
    assertEquals(4, bean(HikariDataSource.class).getMaximumPoolSize());
    change(size + "=many");
    assertEquals(Set.of(size + " (the connection pool dataSource)"), config().rejected().keySet());
    assertEquals(2, bean(JdbcTemplate.class).queryForObject("select 2", Integer.class));
  }

  @EnableScheduling
  static class Ticker {
    @Value("${title:old}")
    String title;

    volatile String seen = "";

    @Scheduled(fixedDelayString = "${delay:10}")
    void tick() {
      seen = title;
    }
  }

  @Test
  void commons810ScheduledTasksKeepRunning() {
    start(Ticker.class);
    change("title=new");
    await(() -> bean(Ticker.class).seen.equals("new"));
    assertEquals(Set.of(), config().restartRequired());
  }

  @Test
  void commons97AScheduleRequiresARestart() {
    start(Ticker.class);
    change("delay=20");
    assertEquals(Set.of("delay"), config().restartRequired());
    change("delay");
    assertEquals(Set.of(), config().restartRequired());
  }

  static class Slow {
    final Semaphore permits = new Semaphore(1);

    @Value("${mail.id:old}")
    void setId(String id) {
      permits.acquireUninterruptibly();
    }
  }

  @Test
  void commons755ASlowUpdateBlocksNoReader() {
    start(Mail.class, Slow.class);
    STORE.put("config/" + name + "/mail.id", "new");
    await(bean(Slow.class).permits::hasQueuedThreads);
    assertEquals(List.of("new", "new"), List.of(property("mail.id"), bean(Mail.class).getId()));
    bean(Slow.class).permits.release();
  }

  @ConfigurationProperties("fixed")
  record Fixed(int size) {}

  @ConfigurationProperties("held")
  record Held(int size) {}

  @EnableConfigurationProperties({Fixed.class, Held.class})
  record Records(Fixed fixed, Live<Held> held) {}

  @Test
  void config1851ARecordIsLiveOrRequiresARestart() {
    start(Records.class);
    change("fixed.size=2", "held.size=3", "fixed.sizr=4");
    assertEquals(new Held(3), bean(Records.class).held().get());
    assertEquals(Set.of("fixed.size"), config().restartRequired());
  }

  @Test
  void boot25766TheStoreOverridesTheFileOfAProfile(@TempDir Path folder) throws IOException {
    Files.writeString(
        folder.resolve("application.properties"),
        "spring.config.import=" + settings.remove("spring.config.import"));
    Files.writeString(
        folder.resolve("application-prod.properties"),
        "a=file\nb=file\nc=file\nspring.application.name="
            + settings.remove("spring.application.name"));
    arguments.addAll(
        List.of(
            "--spring.config.location=" + folder + "/",
            "--spring.profiles.active=prod",
            "--c=argument"));
    change("b=store", "c=store");
    start();
    assertEquals(
        List.of("file", "store", "argument"), List.of(property("a"), property("b"), property("c")));
  }
}
