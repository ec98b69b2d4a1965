package io.holdfast.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.holdfast.config.inject.Following;
import io.smallrye.config.ConfigMapping;
import io.smallrye.config.WithDefault;
import io.smallrye.config.WithDefaults;
import io.smallrye.config.WithName;
import io.smallrye.config.WithParentName;
import jakarta.annotation.PostConstruct;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.Dependent;
import jakarta.enterprise.context.Initialized;
import jakarta.enterprise.context.RequestScoped;
import jakarta.enterprise.context.control.RequestContextController;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.Startup;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntSupplier;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.ConfigProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A config mapping is live wherever it is injected, apart from what startup code has read. */
@Tag("process")
@Tag("library-features")
class LiveMappingTest extends ContainerWithStore {
  enum Mode {
    FAST,
    SAFE
  }

  /** Has each kind of member, and a type that is less visible than itself. */
  @ConfigMapping(prefix = "app")
  public interface App {
    @WithDefault("fast")
    Mode mode();

    @WithDefault("1000")
    int maxSize();

    @WithName("dir")
    @WithDefault("${data.root:old}/index")
    String directory();

    Feeds feeds();

    Optional<Endpoint> proxy();

    @WithDefaults
    Map<String, Client> clients();

    Optional<List<String>> tags();

    List<Endpoint> mirrors();

    default int twice() {
      return 2 * maxSize();
    }
  }

  /** A nested group. */
  public interface Feeds {
    @WithParentName
    @WithDefault("true")
    boolean enabled();

    @WithDefault("PT1S")
    Duration interval();
  }

  /** A group with a required member. */
  public interface Endpoint {
    String host();

    OptionalInt port();
  }

  /** The entry of a map. */
  public interface Client {
    @WithDefault("1")
    int timeout();
  }

  /** Keeps the mapping and its groups, and reads their values at each use. */
  @Singleton
  static class Service {
    final App app;
    final Feeds feeds;

    @Inject
    Service(App app) {
      this.app = app;
      feeds = app.feeds();
    }

    void initialized(@Observes @Initialized(ApplicationScoped.class) Object event) {
      // The observer makes the container create this bean before live updates begin.
    }
  }

  @Dependent
  static class Sizes {
    @Produces
    @Singleton
    IntSupplier size(App app) {
      return app::twice;
    }
  }

  private Service startService(Class<?>... beans) {
    connection.put("config/demo/app.mirrors[0].host", "a");
    startContainer(
        Stream.concat(Stream.of(App.class, Service.class), Stream.of(beans))
            .toArray(Class<?>[]::new));
    return bean(Service.class);
  }

  private Set<String> restartRequired() {
    Object outcome = BundledCore.call(Following.class, "outcome", bean(Following.class));
    return Set.copyOf(
        ((Set<?>) BundledCore.call(outcome.getClass(), "restartRequired", outcome))
            .stream().map(String.class::cast).toList());
  }

  private void delete(String name) throws InterruptedException {
    awaitTold(connection.delete("config/demo/" + name).revision());
  }

  @Test
  void aMappingAndItsGroupsAreLiveInConstructorsAndProducers() throws InterruptedException {
    connection.put("config/demo/app.proxy.host", "p");
    connection.put("config/demo/app.clients.tax.timeout", "2");
    Service service = startService(Sizes.class);
    IntSupplier size = bean(IntSupplier.class);
    Endpoint proxy = service.app.proxy().orElseThrow();
    Endpoint mirror = service.app.mirrors().get(0);
    Client tax = service.app.clients().get("tax");

    change(
        Map.of(
            "app.mode", "safe",
            "app.max-size", "2000",
            "app.feeds.interval", "PT2S",
            "app.proxy.port", "81",
            "app.mirrors[0].host", "b",
            "app.clients.tax.timeout", "3",
            "app.clients.mail.timeout", "4"));

    assertEquals(
        List.of(Mode.SAFE, 4000, Duration.ofSeconds(2), OptionalInt.of(81), "b", 3),
        List.of(
            service.app.mode(),
            size.getAsInt(),
            service.feeds.interval(),
            proxy.port(),
            mirror.host(),
            tax.timeout()));
    assertEquals(Set.of("tax", "mail"), service.app.clients().keySet());
    assertEquals(1, service.app.clients().get("other").timeout());
    assertEquals(List.of(), logged(Level.WARNING));

    delete("app.clients.tax.timeout");
    assertEquals(Set.of("mail"), service.app.clients().keySet());
    assertEquals(3, tax.timeout(), "a removed group keeps its last values");
    change(Map.of("app.max-size", "many"));
    assertEquals(2000, service.app.maxSize());
  }

  @Test
  void aPinHoldsAMappingAtTheRevisionOfItsLookups() throws InterruptedException {
    Service service = startService();
    // One change, and then more than the mapping remembers.
    for (int changes : new int[] {1, 6}) {
      int before = service.app.maxSize();
      try (ConfigPin pin = ConfigPin.take()) {
        assertEquals(before, ConfigProvider.getConfig().getValue("app.max-size", Integer.class));
        for (int size = before + 1; size <= before + changes; size++) {
          change(Map.of("app.max-size", "" + size, "app.feeds.interval", "PT" + size + "S"));
        }
        assertEquals(
            before + changes,
            CompletableFuture.supplyAsync(service.app::maxSize, task -> new Thread(task).start())
                .join());
        assertEquals(before, service.app.maxSize());
        assertEquals(before == 1000 ? 1 : before, service.feeds.interval().toSeconds());
      }
      assertEquals(before + changes, service.feeds.interval().toSeconds());
    }
  }

  /** Reads some members at startup, one of them only in a branch that is not taken. */
  @Singleton
  static class Index {
    @Inject App app;
    Object opened;

    void open(@Observes Startup startup) {
      Feeds feeds = app.feeds();
      opened = List.of(app.directory(), feeds.enabled(), app.tags(), app.clients().keySet());
      if (app.proxy().isPresent()) {
        opened = app.maxSize();
      }
    }
  }

  @Test
  void exactlyWhatStartupCodeHasReadKeepsItsValue() throws InterruptedException {
    connection.put("config/demo/app.clients.tax.timeout", "2");
    App app = startService(Index.class).app;

    change(
        Map.of(
            "data.root", "new",
            "app.feeds", "false",
            "app.feeds.interval", "PT2S",
            "app.tags[0]", "x",
            "app.max-size", "5",
            "app.proxy.host", "p",
            "app.clients.tax.timeout", "3",
            "app.clients.mail.timeout", "1"));

    assertEquals(
        Set.of(
            "data.root",
            "app.feeds",
            "app.tags",
            "app.tags[0]",
            "app.proxy.host",
            "app.clients.mail.timeout"),
        restartRequired());
    assertEquals(
        List.of("old/index", true, Optional.empty(), Optional.empty(), Set.of("tax")),
        List.of(
            app.directory(),
            app.feeds().enabled(),
            app.tags(),
            app.proxy(),
            app.clients().keySet()));
    assertFalse(ConfigProvider.getConfig().getOptionalValue("data.root", String.class).isPresent());
    assertEquals(
        List.of(5, Duration.ofSeconds(2), 3),
        List.of(app.maxSize(), app.feeds().interval(), app.clients().get("tax").timeout()));
  }

  @Test
  void livePropertiesOverrideWhatStartupCodeHasRead() throws InterruptedException {
    set("holdfast.config.live-properties", "app.dir,app.clients.*");
    App app = startService(Index.class).app;

    change(Map.of("data.root", "new", "app.clients.mail.timeout", "2"));

    assertEquals(
        List.of("new/index", Set.of("mail")), List.of(app.directory(), app.clients().keySet()));
    assertEquals(Set.of(), restartRequired());
  }

  /** Logs some values at startup, and also keeps two of them. */
  @Singleton
  static class Banner {
    private static final Logger LOG = Logger.getLogger("banner");
    @Inject App app;
    @Inject Config config;
    Object kept;

    void print(@Observes Startup startup) {
      LOG.fine("every " + app.feeds().interval() + " in the mode " + app.mode());
      LOG.fine("enabled: " + getFeatures());
      LOG.fine("owner: " + config.getOptionalValue("owner", String.class).orElse("nobody"));
      LOG.fine("index: " + app.directory() + ", " + app.maxSize());
      kept = List.of(app.directory(), app.twice());
    }

    List<String> getFeatures() {
      return app.feeds().enabled() ? List.of("feeds") : List.of();
    }
  }

  @Test
  void whatStartupCodeOnlyLogsStaysLive() throws InterruptedException {
    App app = startService(Banner.class).app;

    change(
        Map.of(
            "app.feeds.interval", "PT2S",
            "app.mode", "safe",
            "app.feeds", "false",
            "owner", "ann",
            "app.dir", "new",
            "app.max-size", "5"));

    assertEquals(Set.of("app.dir", "app.max-size"), restartRequired());
    assertEquals(
        List.of(Duration.ofSeconds(2), Mode.SAFE, false, "ann"),
        List.of(
            app.feeds().interval(),
            app.mode(),
            app.feeds().enabled(),
            ConfigProvider.getConfig().getValue("owner", String.class)));
  }

  /** Is created at its first use, and copies a value then. */
  @ApplicationScoped
  static class Cache {
    @Inject App app;
    private int capacity;

    @PostConstruct
    void open() {
      capacity = app.maxSize();
    }

    int capacity() {
      return capacity;
    }
  }

  /** Copies a value for one request. */
  @RequestScoped
  static class Request {
    @Inject App app;
    private int size;

    @PostConstruct
    void open() {
      size = app.maxSize();
    }

    int size() {
      return size;
    }
  }

  @Test
  void aMemberIsLiveUntilALongLivedBeanIsCreatedWithIt() throws InterruptedException {
    App app = startService(Cache.class, Request.class).app;
    RequestContextController requests = bean(RequestContextController.class);
    for (int request = 0; request < 50; request++) {
      requests.activate();
      assertEquals(1000, bean(Request.class).size());
      requests.deactivate();
    }
    change(Map.of("app.max-size", "2"));
    assertEquals(2, app.maxSize());

    assertEquals(2, bean(Cache.class).capacity());
    delete("app.max-size");
    assertEquals(2, app.maxSize());
    assertEquals(Set.of("app.max-size"), restartRequired());

    change(Map.of("app.max-size", "2"));
    assertEquals(Set.of(), restartRequired());
  }

  /** Reads a member at startup, and again if an event names it. */
  @Singleton
  static class Pool {
    @Inject App app;
    volatile int size;

    void open(@Observes Startup startup) {
      size = app.maxSize();
    }

    void resize(@Observes ConfigChanged changed) {
      if (changed.names().contains("app.max-size")) {
        size = app.maxSize();
      }
    }
  }

  @Singleton
  static class Timer {
    volatile Duration interval;

    @Inject
    void configure(App app) {
      interval = app.feeds().interval();
    }
  }

  @RefreshScoped
  static class Engine {
    @Inject App app;
    private Mode mode;

    @PostConstruct
    void open() {
      mode = app.mode();
    }

    Mode mode() {
      return mode;
    }
  }

  @Test
  void observersSettersAndRefreshScopedBeansNeedNoRestart() throws InterruptedException {
    App app = startService(Pool.class, Timer.class, Engine.class).app;
    assertNotNull(bean(Timer.class).interval);
    assertEquals(List.of(Mode.FAST, 1000), List.of(bean(Engine.class).mode(), app.maxSize()));

    change(Map.of("app.max-size", "2", "app.feeds.interval", "PT2S", "app.mode", "safe"));

    assertEquals(
        List.of(2, Duration.ofSeconds(2), Mode.SAFE),
        List.of(bean(Pool.class).size, bean(Timer.class).interval, bean(Engine.class).mode()));
    assertEquals(Set.of(), restartRequired());
  }
}
