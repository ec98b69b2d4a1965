package io.holdfast.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.smallrye.config.ConfigMapping;
import io.smallrye.config.SmallRyeConfig;
import io.smallrye.config.WithDefault;
import jakarta.annotation.PostConstruct;
import jakarta.enterprise.context.Dependent;
import jakarta.enterprise.context.RequestScoped;
import jakarta.enterprise.context.control.RequestContextController;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import jakarta.validation.constraints.Max;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.ConfigProvider;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** How beans take a change over when values are bad, observers slow, or changes close together. */
@Tag("process")
@Tag("library-features")
class TakingOverTest extends ContainerWithStore {
  @ConfigMapping(prefix = "db")
  interface Database {
    @WithDefault("1")
    @Max(100)
    int size();
  }

  @RefreshScoped
  static class Pool {
    @Inject Database database;

    int size() {
      return database.size();
    }
  }

  @RequestScoped
  static class Visit {
    @Inject Database database;

    @Inject
    @ConfigMapping(prefix = "spare")
    Database spare;

    List<Integer> sizes() {
      return List.of(database.size(), spare.size());
    }
  }

  /** Asks for the address only once it is switched on. */
  @RefreshScoped
  static class Mirror {
    @Inject Config config;
    private String address = "off";

    @PostConstruct
    void open() {
      if (config.getOptionalValue("switched", Boolean.class).orElse(false)) {
        address = config.getValue("address", String.class);
      }
    }

    String address() {
      return address;
    }
  }

  /** Waits in its setter, and then looks up what belongs to the value. */
  @Singleton
  static class Slow {
    private final List<String> seen = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Boolean> goOn = new CompletableFuture<>();

    @Inject
    void setLeft(@ConfigProperty(name = "left", defaultValue = "0") String left) {
      if (!left.equals("0")) {
        seen.add("left " + left);
        goOn.join();
        seen.add("right " + ConfigProvider.getConfig().getValue("right", String.class));
      }
    }
  }

  @Dependent
  static class Limits {
    @Inject
    @ConfigProperty(name = "limit")
    int limit;

    @Inject
    @ConfigProperty(name = "greeting", defaultValue = "hello")
    volatile String greeting;

    @Inject
    @LiveConfig(name = "greeting", defaultValue = "hello")
    Live<String> live;
  }

  @Singleton
  static class Observer {
    private final List<String> told = new CopyOnWriteArrayList<>();
    private volatile Runnable then = () -> {};

    void changed(@Observes ConfigChanged changed) {
      told.addAll(changed.names());
      then.run();
    }

    void rejected(@Observes ConfigRejected rejected) {
      told.add("rejected " + rejected.target());
      throw new IllegalStateException("an observer's own mistake");
    }
  }

  private <T> T inRequest(Supplier<T> work) {
    RequestContextController request = bean(RequestContextController.class);
    request.activate();
    try {
      return work.get();
    } finally {
      request.deactivate();
    }
  }

  @Test
  void aRefreshedBeanFollowsItsMappingButNotWithinARequest() throws Exception {
    startContainer(Database.class, Pool.class);
    Pool pool = bean(Pool.class);
    RequestContextController request = bean(RequestContextController.class);
    request.activate();
    try {
      assertEquals(1, pool.size());
      change(Map.of("db/size", "2"));
      assertEquals(1, pool.size());
    } finally {
      request.deactivate();
    }
    assertEquals(2, pool.size());
  }

  @Test
  void requestsGetThePresentMappingOfEachPrefixAndNeverARejectedOne() throws Exception {
    startContainer(Database.class, Visit.class);
    Visit visit = bean(Visit.class);
    change(Map.of("db/size", "2", "spare/size", "3"));
    assertEquals(List.of(2, 3), inRequest(visit::sizes));
    change(Map.of("db/size", "1000"));
    assertEquals(List.of(2, 3), inRequest(visit::sizes));
    SmallRyeConfig config = ConfigProvider.getConfig().unwrap(SmallRyeConfig.class);
    assertEquals(2, config.getConfigMapping(Database.class).size());
  }

  @Test
  void aBeanThatCouldNotBeMadeIsMadeWhenWhatItMissedAppears() throws Exception {
    startContainer(Mirror.class);
    Mirror mirror = bean(Mirror.class);
    assertEquals("off", mirror.address());
    change(Map.of("switched", "true"));
    assertEquals("off", mirror.address());
    assertNull(ConfigProvider.getConfig().getConfigValue("switched").getValue());
    change(Map.of("address", "north"));
    assertEquals("north", mirror.address());
  }

  @Test
  void aChangeIsTakenOverAtItsOwnRevision() throws Exception {
    startContainer(Slow.class);
    Slow slow = bean(Slow.class);
    connection.put("config/demo/right", "1");
    connection.put("config/demo/left", "1");
    await(() -> !slow.seen.isEmpty());
    connection.put("config/demo/right", "2");
    await(() -> ConfigProvider.getConfig().getValue("right", String.class).equals("2"));
    slow.goOn.complete(true);
    await(() -> slow.seen.size() == 2);
    assertEquals(List.of("left 1", "right 1"), slow.seen);
  }

  @Test
  void aRequiredPrimitiveOutlivesItsKey() throws Exception {
    connection.put("config/demo/limit", "7");
    startContainer(Limits.class, Observer.class);
    Limits limits = bean(Limits.class);
    awaitTold(connection.delete("config/demo/limit").revision());
    assertEquals(7, limits.limit);
    assertEquals(7, bean(Limits.class).limit);
    assertEquals(List.of("rejected limit as int"), bean(Observer.class).told);
  }

  @Test
  void aFailingObserverOfRejectionsLosesNothing() throws Exception {
    connection.put("config/demo/limit", "7");
    startContainer(Limits.class, Observer.class);
    Limits limits = bean(Limits.class);
    change(Map.of("limit", "many", "greeting", "ahoy"));
    assertEquals("ahoy", limits.greeting);
    assertTrue(bean(Observer.class).told.contains("greeting"));
  }

  @Test
  void slowObserversHoldUpNoFieldAndNoHolder() throws Exception {
    connection.put("config/demo/limit", "7");
    startContainer(Limits.class, Observer.class);
    Limits limits = bean(Limits.class);
    CompletableFuture<Boolean> goOn = new CompletableFuture<>();
    bean(Observer.class).then = goOn::join;
    limits.live.onChange(value -> goOn.join());
    try {
      for (String greeting : List.of("one", "two")) {
        connection.put("config/demo/greeting", greeting);
        await(() -> limits.greeting.equals(greeting) && limits.live.get().equals(greeting));
      }
    } finally {
      goOn.complete(true);
    }
  }
}
