package io.holdfast.springtests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import jakarta.annotation.PostConstruct;
import java.net.URI;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.example.throttle.Throttle;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.cloud.context.scope.GenericScope;
import org.springframework.cloud.context.scope.refresh.RefreshScopeRefreshedEvent;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.EventListener;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MapPropertySource;

/** What Spring Cloud's refresh updates is updated by a change in the store. */
@Tag("process")
@Tag("spring-features")
@Tag("contract")
class RefreshIT extends WithStore {
  private void assertCurrent() {
    assertEquals(Map.of(), config().rejected());
    assertEquals(Set.of(), config().restartRequired());
  }

  @RefreshScope
  static class Link {
    private final URI target;

    Link(@Value("${link:a}") String text) {
      target = URI.create(text);
    }

    URI target() {
      return target;
    }
  }

  @Configuration
  static class Clients {
    @Value("${suffix:a}")
    String suffix;

    @Bean
    @RefreshScope
    Supplier<String> client(Mail mail, Link link, Environment environment) {
      String text =
          mail.getMaxSize() + " " + link.target() + environment.getProperty("zone", "a") + suffix;
      return () -> text;
    }
  }

  @Test
  void theAffectedBeansAreRecreated() {
    start(Complete.class, Link.class, Clients.class, Mail.class);
    Supplier<?> client = context.getBean("client", Supplier.class);
    change("link=b");
    assertEquals("10 baa", client.get());
    URI target = bean(Link.class).target();
    change("zone=b");
    assertEquals("10 bba", client.get());
    change("suffix=b");
    assertEquals("10 bbb", client.get());
    change("mail.max-size=2");
    assertEquals("2 bbb", client.get());
    assertCurrent();

    change("link=hunter2 ^", "zone=c");
    assertEquals("2 bcb", client.get());
    assertSame(target, bean(Link.class).target());
    assertEquals(Set.of("link (Link)"), config().rejected().keySet());
    assertFalse(config().rejected().toString().contains("hunter2"));
    assertEquals(Set.of(), bean(ContextRefresher.class).refresh());
    assertEquals("2 bcb", client.get());
    change("link", "zone", "suffix", "mail.max-size");
    assertEquals("10 aaa", client.get());
    assertCurrent();
  }

  @RefreshScope
  static class Flags {
    private final Map<String, String> cache = new ConcurrentHashMap<>();
    @Autowired Environment environment;

    String get(String flag) {
      return cache.computeIfAbsent(flag, first -> environment.getProperty(flag, "off"));
    }
  }

  @Test
  void aBeanThatCachesLaterLookupsIsRecreated() {
    start(Complete.class, Flags.class);
    assertEquals("off", bean(Flags.class).get("beta"));
    change("beta=on");
    assertEquals("on", bean(Flags.class).get("beta"));
    assertCurrent();
  }

  static class Copy {
    final URI target;

    Copy(Link link) {
      target = link.target();
    }
  }

  static class TextCopy {
    final String text;

    TextCopy(Supplier<String> client) {
      text = client.get();
    }
  }

  @Test
  void aSingletonThatHasCopiedFromARecreatedBeanRequiresARestart() {
    start(Complete.class, Link.class, Copy.class);
    change("link=b");
    assertEquals("a", bean(Link.class).target().toString());
    URI recreated = bean(Link.class).target();
    change("unrelated=1");
    assertSame(recreated, bean(Link.class).target(), "the value is not tried again");
    assertEquals(Set.of("link"), config().restartRequired());
    change("link");
    assertCurrent();
    context.close();
    start(Complete.class, Link.class, Clients.class, Mail.class, TextCopy.class);
    change("zone=b");
    assertEquals(Set.of("zone"), config().restartRequired());
  }

  /** Like a bean that listens on a port, it can exist only once. */
  @RefreshScope
  static class Exclusive implements AutoCloseable {
    private static final Semaphore PORT = new Semaphore(1);
    private final int size;

    Exclusive(@Value("${size:1}") int size) {
      this.size = Objects.checkIndex(size, 100);
      assertTrue(PORT.tryAcquire());
    }

    int size() {
      return size;
    }

    @Override
    public void close() {
      PORT.release();
    }
  }

  @Test
  void aResourceIsClosedFirstAndNoCallFails() {
    start(Complete.class, Exclusive.class);
    Exclusive exclusive = bean(Exclusive.class);
    CompletableFuture<Void> writer =
        CompletableFuture.runAsync(
            () -> {
              for (int size = 2; size < 12; size++) {
                change("size=" + size);
                change("size=-1");
                assertEquals(size, exclusive.size());
                assertEquals(Set.of("size (Exclusive)"), config().rejected().keySet());
              }
            });
    while (!writer.isDone()) {
      assertTrue(exclusive.size() > 0);
    }
    writer.join();
    assertEquals(Map.of(), bean(GenericScope.class).getErrors());
  }

  static class Observer {
    final List<String> seen = new CopyOnWriteArrayList<>();
    @Autowired Environment environment;

    @Value("${mode:a}")
    String mode;

    String derived;

    @PostConstruct
    void load() {
      derived = URI.create(mode) + environment.getProperty("zone", "a");
    }

    @EventListener
    void changed(EnvironmentChangeEvent event) {
      load();
      seen.add(event.getKeys() + derived);
    }

    @EventListener(RefreshScopeRefreshedEvent.class)
    void refreshed() {
      seen.add("refreshed");
    }
  }

  @Test
  void listenersGetTheAcceptedKeysAndSeeTheNewValues() {
    start(Complete.class, Observer.class, Mail.class);
    change("mode=b", "zone=b", "mail.max-size=0");
    assertEquals(List.of("[mode, zone]bb", "refreshed"), bean(Observer.class).seen);
    change("mail.max-size");
    assertCurrent();
    change("mode=^");
    assertEquals("b", bean(Observer.class).mode);
    assertEquals(Set.of("mode (a refresh listener)"), config().rejected().keySet());
  }

  @ConfigurationProperties("filter")
  static class Initialized {
    String text;
    Pattern pattern;

    Initialized(String text) {
      this.text = text;
    }

    public void setText(String text) {
      this.text = text;
    }

    @PostConstruct
    void compile() {
      pattern = Pattern.compile(text);
    }
  }

  @Import(Throttle.class)
  static class Rebound {
    @Bean
    Initialized initialized() {
      return new Initialized("a");
    }
  }

  @Test
  void propertiesBeansAreBoundAndInitializedAgain() {
    start(Complete.class, Rebound.class);
    change("filter.text=b", "throttle.rate=2");
    assertEquals("b", bean(Initialized.class).pattern.pattern());
    assertEquals("2 on 1", bean(Throttle.class).describe());
    assertCurrent();
    change("filter.text=(", "throttle.threads=2");
    assertEquals("b", bean(Initialized.class).text);
    assertEquals(Set.of("filter.text (Initialized)"), config().rejected().keySet());
    assertEquals(Set.of("throttle.threads"), config().restartRequired());
    change("filter.text", "throttle.rate", "throttle.threads");
    assertEquals("a", bean(Initialized.class).pattern.pattern());
    assertEquals("1 on 1", bean(Throttle.class).describe());
    assertCurrent();
  }

  @RefreshScope
  @ConfigurationProperties("limits")
  static class Limits {
    private int size = 1;

    public int getSize() {
      return size;
    }

    public void setSize(int size) {
      this.size = size;
    }
  }

  @RefreshScope
  static class Doubled {
    private final int size;

    Doubled(Limits limits) {
      size = 2 * Objects.checkIndex(limits.getSize(), 100);
    }

    int size() {
      return size;
    }
  }

  @Test
  void concurrentManualRefreshesLoseNoChange() {
    start(Complete.class, Limits.class, Doubled.class);
    CompletableFuture<Void> writer =
        CompletableFuture.runAsync(
            () -> {
              for (int size = 2; size < 12; size++) {
                change("limits.size=-1");
                assertEquals(Set.of("limits.size (Doubled)"), config().rejected().keySet());
                change("limits.size=" + size);
                assertEquals(2 * size, bean(Doubled.class).size());
                assertCurrent();
              }
            });
    while (!writer.isDone()) {
      bean(ContextRefresher.class).refresh();
      assertTrue(bean(Doubled.class).size() > 0);
    }
    writer.join();
  }

  @ConfigurationProperties("resource")
  static class OpenResource implements AutoCloseable {
    int size;

    public void setSize(int size) {
      this.size = size;
    }

    @Override
    public void close() {}
  }

  @Test
  void aManualRefreshStillReadsOtherSourcesAndKeepsTheEvidenceTrue() {
    change("resource.size=1", "mail.hosts=a,b");
    start(Complete.class, Mail.class, OpenResource.class);
    Iterator<String> reader = bean(Mail.class).getHosts().iterator();
    change("resource.size=2");
    bean(ContextRefresher.class).refresh();
    assertEquals(1, bean(OpenResource.class).size);
    assertEquals(Set.of("resource.size"), config().restartRequired());
    assertEquals("ab", reader.next() + reader.next());

    change("mail.id=x");
    context
        .getEnvironment()
        .getPropertySources()
        .addLast(new MapPropertySource("file", Map.of("mail.max-size", 7)));
    bean(ContextRefresher.class).refresh();
    assertEquals(7, bean(Mail.class).getMaxSize());
    change("mail.max-size=10");
    assertEquals(10, bean(Mail.class).getMaxSize());
  }

  /** Like Eureka's client, which deregisters at the end of its destruction. */
  @RefreshScope
  static class SlowToClose implements AutoCloseable {
    static final Semaphore CLOSING = new Semaphore(0);
    static final Semaphore MAY_FINISH = new Semaphore(0);

    private final String address;

    SlowToClose(@Value("${address:first}") String address) {
      this.address = address;
    }

    @Override
    public void close() {
      if (address.equals("first")) {
        CLOSING.release();
        MAY_FINISH.acquireUninterruptibly();
      }
    }
  }

  @Test
  void theShutdownWaitsForABeanThatAChangeIsDestroying() throws InterruptedException {
    start(Complete.class, SlowToClose.class);
    STORE.put("config/" + name + "/address", "second");
    SlowToClose.CLOSING.acquire();
    Thread shutdown = new Thread(context::close);
    shutdown.start();
    shutdown.join(2000);
    boolean waited = shutdown.isAlive();
    SlowToClose.MAY_FINISH.release();
    shutdown.join();
    assertTrue(waited);
  }
}
