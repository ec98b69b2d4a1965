package io.holdfast.ways.quarkus;

import io.holdfast.ways.Topic;
import io.quarkus.runtime.annotations.ConfigPhase;
import io.quarkus.runtime.annotations.ConfigRoot;
import io.smallrye.config.ConfigMapping;
import io.smallrye.config.WithDefault;
import io.vertx.ext.web.Router;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Named;
import jakarta.inject.Singleton;
import java.util.List;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/**
 * Has properties of its own that look like those of Quarkus, and is created before the startup
 * event.
 */
@Named("registry")
@Singleton
public class Registry implements Topic {
  /** Annotated and named as the mapping of an extension is. */
  @ConfigRoot(phase = ConfigPhase.RUN_TIME)
  @ConfigMapping(prefix = "quarkus.registry")
  public interface Settings {
    @WithDefault("start")
    String path();

    Paging paging();
  }

  /** A nested group. */
  public interface Paging {
    @WithDefault("10")
    int size();
  }

  @ConfigProperty(name = "quarkus.catalog.title", defaultValue = "start")
  String title;

  private final Settings settings;
  private final Paging paging;
  private volatile String route;

  Registry(Settings settings) {
    this.settings = settings;
    paging = settings.paging();
  }

  void addRoute(@Observes Router router) {
    route = settings.path();
  }

  @Override
  public String read(String what) {
    return List.of(route, settings.path(), paging.size(), title).toString();
  }
}
