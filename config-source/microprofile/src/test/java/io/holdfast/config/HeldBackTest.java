package io.holdfast.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import jakarta.annotation.PostConstruct;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.Initialized;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.spi.CDI;
import jakarta.inject.Inject;
import jakarta.inject.Provider;
import jakarta.inject.Singleton;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.eclipse.microprofile.config.ConfigProvider;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A property that needs a restart keeps its value everywhere until then. */
@Tag("process")
@Tag("library-features")
class HeldBackTest extends ContainerWithStore {
  private static final String NAME = "index.directory";

  @TempDir private Path directory;

  @Singleton
  static class Index {
    @Inject
    @ConfigProperty(name = NAME, defaultValue = "default")
    String directory;

    String opened;

    @PostConstruct
    void open() {
      opened = directory;
    }
  }

  @Singleton
  static class Search {
    @Inject Index index;

    @Inject
    @ConfigProperty(name = NAME, defaultValue = "default")
    Provider<String> provider;

    @Inject
    @LiveConfig(name = NAME, defaultValue = "default")
    Live<String> live;

    @Inject
    @ConfigProperty(name = "limit", defaultValue = "1")
    int limit;

    volatile ConfigChanged event;

    void changed(@Observes ConfigChanged changed) {
      event = changed;
    }
  }

  @ApplicationScoped
  static class Early {
    private static Runnable meanwhile = () -> {};

    void initialized(@Observes @Initialized(ApplicationScoped.class) Object event) {
      meanwhile.run();
    }
  }

  @AfterEach
  void forgetApplication() {
    Early.meanwhile = () -> {};
  }

  private Search startSearch() {
    startContainer(Index.class, Search.class, Early.class);
    return bean(Search.class);
  }

  private static String lookUp() {
    return ConfigProvider.getConfig().getOptionalValue(NAME, String.class).orElse("default");
  }

  private static void assertEverywhere(String expected, Search search) {
    assertEquals(
        Collections.nCopies(5, expected),
        List.of(
            search.index.opened,
            search.index.directory,
            search.provider.get(),
            search.live.get(),
            lookUp()));
  }

  @Test
  void neitherAPutNorADeletionReachesFieldsOrLookups() throws InterruptedException {
    connection.put("config/demo/" + NAME, "old");
    Search search = startSearch();

    change(Map.of(NAME, "new", "limit", "2"));
    assertEverywhere("old", search);
    assertEquals(2, search.limit);
    assertEquals(Set.of(NAME), search.event.restartRequired());
    assertEquals(Optional.of("old"), search.event.changes().get(NAME).after());

    change(Map.of("limit", "3"));
    assertEquals(Set.of("limit"), search.event.names());

    awaitTold(connection.delete("config/demo/" + NAME).revision());
    assertEverywhere("old", search);
    assertEquals(Set.of(NAME), search.event.restartRequired());
  }

  @Test
  void aRestartFromTheLocalCacheAppliesTheValue() throws InterruptedException {
    set("holdfast.config.saved-values", directory.resolve("saved").toString());
    Search search = startSearch();
    change(Map.of(NAME, "new"));
    assertEverywhere("default", search);
    endContainer();

    store.kill();
    try {
      assertEverywhere("new", startSearch());
    } finally {
      store.restart();
    }
  }

  @Test
  void aNewContainerWithTheSameConfigGetsTheValue() throws InterruptedException {
    startSearch();
    change(Map.of(NAME, "new"));
    container.close();

    assertEverywhere("new", startSearch());
  }

  @Test
  void livePropertiesOverrideIt() throws InterruptedException {
    set("holdfast.config.live-properties", NAME);
    Search search = startSearch();

    change(Map.of(NAME, "new"));

    assertEquals(List.of("new", "new"), List.of(search.index.directory, lookUp()));
    assertEquals(Set.of(), search.event.restartRequired());
  }

  @Singleton
  static class Viewer {
    @Inject
    @ConfigProperty(name = NAME, defaultValue = "default")
    String directory;
  }

  @Test
  void aChangeDuringTheStartLeavesNoFieldWithAnotherValue() throws InterruptedException {
    Early.meanwhile =
        () -> {
          CDI.current().select(Index.class).get();
          connection.put("config/demo/" + NAME, "new");
          while (!"new"
              .equals(
                  HoldfastConfigSource.among(ConfigProvider.getConfig())
                      .get(0)
                      .getProperties()
                      .get(NAME))) {
            Thread.onSpinWait();
          }
          assertEquals("new", CDI.current().select(Viewer.class).get().directory);
        };
    startContainer(Index.class, Viewer.class, Early.class);
    awaitTold(0);

    assertEquals(
        Collections.nCopies(3, "default"),
        List.of(bean(Index.class).opened, bean(Viewer.class).directory, lookUp()));
  }
}
