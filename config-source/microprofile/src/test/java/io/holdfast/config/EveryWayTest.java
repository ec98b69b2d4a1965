package io.holdfast.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.micrometer.core.instrument.Metrics;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.Dependent;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.spi.DeploymentException;
import jakarta.inject.Inject;
import jakarta.inject.Provider;
import jakarta.inject.Singleton;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.logging.Level;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.ConfigProvider;
import org.eclipse.microprofile.config.inject.ConfigProperties;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.eclipse.microprofile.config.spi.Converter;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The row for Java SE in the table of runtimes, and what an application knows of its store. */
@Tag("process")
@Tag("library-features")
class EveryWayTest extends ContainerWithStore {
  private static final Path PAGE = Path.of("../..", "docs", "applications/setup.md");
  private static final String START = "start";

  /** A class as MicroProfile specifies it. */
  @ConfigProperties(prefix = "mail")
  public static class Mail {
    @ConfigProperty(defaultValue = START)
    String host;
  }

  @RefreshScoped
  static class Signal {
    @Inject
    @ConfigProperty(name = "greeting", defaultValue = START)
    String colour;

    String colour() {
      return colour;
    }
  }

  @Singleton
  static class Ways {
    @Inject Config config;

    @Inject
    @ConfigProperty(name = "greeting", defaultValue = START)
    Provider<String> provider;

    @Inject
    @ConfigProperty(name = "greeting", defaultValue = START)
    String field;

    @Inject Signal signal;
    @Inject @ConfigProperties Mail mail;

    @Inject
    @LiveConfig(name = "greeting", defaultValue = START)
    Live<String> live;

    @Inject
    @ConfigProperty(name = "limit", defaultValue = "10")
    int limit;

    volatile String setter;
    volatile String event = START;
    volatile CompletableFuture<Boolean> setterMayReturn = CompletableFuture.completedFuture(true);

    @Inject
    void setGreeting(@ConfigProperty(name = "greeting", defaultValue = START) String greeting) {
      setter = greeting;
      setterMayReturn.join();
    }

    void changed(@Observes ConfigChanged changed) {
      if (changed.names().contains("greeting")) {
        event = changed.changes().get("greeting").after().orElseThrow();
      }
    }

    /** In the order of the table's columns. */
    List<String> all() {
      return List.of(
          config.getOptionalValue("greeting", String.class).orElse(START),
          provider.get(),
          field,
          setter,
          signal.colour(),
          mail.host,
          live.get(),
          event);
    }
  }

  /** Has no way to be made of a text but {@link Metres}. */
  public record Depth(int metres) {}

  /** Named in this module's services for tests. */
  public static class Metres implements Converter<Depth> {
    @Override
    public Depth convert(String text) {
      return new Depth(Integer.parseInt(text.replace(" m", "")));
    }
  }

  @Dependent
  static class Sounding {
    @Inject
    @ConfigProperty(name = "depth", defaultValue = "4 m")
    Depth depth;

    @ConfigProperty(name = "charted")
    final Optional<Depth> charted = Optional.empty();
  }

  @ApplicationScoped
  static class Reader {
    @PinnedConfig
    List<String> twice(Runnable between) {
      String first = greeting();
      between.run();
      return List.of(first, greeting());
    }
  }

  private final SimpleMeterRegistry meters = new SimpleMeterRegistry();

  @TempDir private Path directory;

  @BeforeEach
  void keepMeters() {
    Metrics.addRegistry(meters);
  }

  @AfterEach
  void dropMeters() {
    Metrics.removeRegistry(meters);
  }

  private Ways startWays() {
    startContainer(Ways.class, Mail.class, Signal.class);
    return bean(Ways.class);
  }

  private static String greeting() {
    return ConfigProvider.getConfig().getValue("greeting", String.class);
  }

  private double gauge(String name) {
    return meters.get("holdfast.config." + name).gauge().value();
  }

  @Test
  void everyWayFollowsAndStartsWithTheLastGoodValues() throws Exception {
    set("holdfast.config.saved-values", directory.resolve("saved").toString());
    Ways ways = startWays();
    assertEquals(Collections.nCopies(8, START), ways.all());
    change(Map.of("greeting", "hello", "mail/host", "hello", "limit", "5"));
    List<String> cells = new ArrayList<>();
    ways.all().forEach(seen -> cells.add(seen.equals("hello") ? "✓" : seen));

    change(Map.of("limit", "many"));
    assertEquals(1, gauge("rejected"));
    endContainer();
    // Neither does a start that fails on that value spoil the file.
    assertThrows(DeploymentException.class, this::startWays);
    endContainer();
    store.kill();
    try {
      ways = startWays();
      assertEquals(5, ways.limit);
      cells.add(ways.all().subList(0, 7).equals(Collections.nCopies(7, "hello")) ? "✓" : "no");
      assertTrue(gauge("age") > gauge("away"), "the values are older than this start");
    } finally {
      store.restart();
    }
    change(Map.of("limit", "6"));
    assertEquals(6, ways.limit);
    await(() -> gauge("age") == 0 && gauge("away") == 0);

    assertEquals(Collections.nCopies(9, "✓"), cells);
    String row = "| Java SE with Weld 6 and SmallRye Config | Class path |";
    assertTrue(Files.readAllLines(PAGE).contains(row), row);
  }

  @Test
  void metricsTellRevisionAndLag() throws Exception {
    Ways ways = startWays();
    assertEquals(0, gauge("lag"));
    ways.setterMayReturn = new CompletableFuture<>();
    long revision = connection.put("config/demo/greeting", "hello").revision();
    try {
      await(() -> gauge("lag") > 0.01);
    } finally {
      ways.setterMayReturn.complete(true);
    }
    awaitTold(revision);
    assertEquals(0, gauge("lag"));
    assertEquals(revision, Math.round(gauge("revision")));
    endContainer();
    assertEquals(
        List.of(), List.copyOf(Metrics.globalRegistry.find("holdfast.config.lag").gauges()));
  }

  @Test
  void dependentBeansFollowByTheirConverterAndFinalFieldsAreNamed() throws Exception {
    startContainer(Sounding.class);
    Sounding early = bean(Sounding.class);
    assertEquals(new Depth(4), early.depth);
    change(Map.of("depth", "9 m"));
    Sounding late = bean(Sounding.class);
    assertNotSame(early, late);
    assertEquals(List.of(new Depth(9), new Depth(9)), List.of(early.depth, late.depth));
    change(Map.of("depth", "12 m"));
    assertEquals(List.of(new Depth(12), new Depth(12)), List.of(early.depth, late.depth));
    assertEquals(Optional.empty(), late.charted);
    List<String> warnings = logged(Level.WARNING);
    assertEquals(1, warnings.size(), warnings::toString);
    assertTrue(
        warnings.stream().allMatch(line -> line.contains("Sounding.charted (final)")),
        warnings::toString);
  }

  @Test
  void aPinHoldsItsThreadAtOneRevision() {
    connection.put("config/demo/greeting", "first");
    startContainer(Reader.class);
    assertEquals(List.of("first", "first"), bean(Reader.class).twice(() -> putElsewhere("second")));
    try (ConfigPin pin = ConfigPin.take()) {
      assertEquals("second", greeting());
      putElsewhere("third");
      ConfigPin.take().close();
      assertEquals("second", greeting());
    }
    assertEquals("third", greeting());
  }

  /** Returns when threads without a pin have the value. */
  private void putElsewhere(String greeting) {
    try {
      change(Map.of("greeting", greeting));
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(interrupted);
    }
    assertEquals(
        greeting,
        CompletableFuture.supplyAsync(EveryWayTest::greeting, task -> new Thread(task).start())
            .join());
  }
}
