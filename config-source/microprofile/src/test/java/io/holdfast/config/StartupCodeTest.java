package io.holdfast.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.config.inject.Following;
import jakarta.annotation.PostConstruct;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Inject;
import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.FilterConfig;
import jakarta.servlet.ServletContextEvent;
import jakarta.servlet.ServletContextListener;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServlet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.IntSupplier;
import org.eclipse.microprofile.config.ConfigProvider;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What becomes of a value that other code has copied, and how the application can overrule it. */
@Tag("process")
@Tag("library-features")
class StartupCodeTest extends ContainerWithStore {
  @ApplicationScoped
  static class Limits {
    @Inject
    @ConfigProperty(name = "pool.size", defaultValue = "1")
    int size;

    int depth;

    @Inject
    void setDepth(@ConfigProperty(name = "pool.depth", defaultValue = "0") String text) {
      depth = Integer.parseInt(text);
    }

    int total() {
      return size + depth;
    }
  }

  static class Reader {
    @Inject Limits limits;
    Integer copy;

    int copy() {
      return copy;
    }
  }

  static class InServlet extends HttpServlet {
    private static final long serialVersionUID = 1;

    @Inject
    @ConfigProperty(name = "pool.size", defaultValue = "1")
    int size;

    int copy;

    @Override
    public void init() {
      copy = size;
    }
  }

  static class InListener extends Reader implements ServletContextListener {
    @Override
    public void contextInitialized(ServletContextEvent event) {
      copy = limits.total();
    }
  }

  static class InFilter extends Reader implements Filter {
    @Override
    public void init(FilterConfig config) {
      copy = ConfigProvider.getConfig().getValue("pool.size", Integer.class);
    }

    @Override
    public void doFilter(ServletRequest request, ServletResponse response, FilterChain chain) {
      copy = limits.total();
    }
  }

  private Object health(String entry) {
    Class<?> data = BundledCore.type("status.HealthData");
    return Objects.toString(
        ((Map<?, ?>) BundledCore.call(data, "of", null, bean(Following.class))).get(entry), "");
  }

  @ParameterizedTest
  @ValueSource(classes = {InServlet.class, InListener.class, InFilter.class})
  void whatALifecycleCallbackReadsNeedsARestart(Class<?> reader) throws InterruptedException {
    startContainer(Limits.class, reader);
    change(Map.of("pool.size", "2"));
    assertEquals("pool.size", health("restart-required"));
  }

  @RefreshScoped
  static class Pool extends Reader {
    @PostConstruct
    void open() {
      copy = limits.total();
    }
  }

  static class Clients {
    @Produces
    @RefreshScoped
    IntSupplier client(Pool pool) {
      int size = pool.copy();
      return () -> size;
    }
  }

  @Test
  void aRefreshScopedBeanIsRecreatedForWhatItReadsFromOtherBeans() throws InterruptedException {
    startContainer(Limits.class, Pool.class, Clients.class);
    assertEquals(1, bean(Limits.class).total());
    IntSupplier client = bean(IntSupplier.class);
    assertEquals(1, client.getAsInt());
    change(Map.of("pool.size", "2"));
    assertEquals(List.of(2, 2), List.of(bean(Pool.class).copy(), client.getAsInt()));
    change(Map.of("pool.depth", "3"));
    assertEquals(5, client.getAsInt());
    assertEquals(List.of("", ""), List.of(health("restart-required"), health("unread")));
  }

  static class InThread extends Reader {
    @PostConstruct
    void open() {
      new Thread(() -> copy = limits.total()).start();
    }
  }

  static class OnFirstUse extends Reader {
    void open() {
      if (copy == null) {
        copy = limits.total();
      }
    }
  }

  @ParameterizedTest
  @ValueSource(classes = {InThread.class, OnFirstUse.class})
  void whatIsNotKnownIsNotApplied(Class<?> reader) throws InterruptedException {
    startContainer(Limits.class, reader);
    change(Map.of("pool.size", "2"));
    assertEquals(
        "pool.size (it is not known whether "
            + reader.getSimpleName()
            + ".open() keeps the previous value; list the"
            + " property in holdfast.config.live-properties or holdfast.config.restart-properties)",
        health("unread"));
    assertEquals("", health("restart-required"));
  }

  @Test
  void theSettingsOverrideTheAnalysis() throws InterruptedException {
    set("holdfast.config.live-properties", "pool.*");
    set("holdfast.config.restart-properties", "pool.depth, *.url");
    set("db.url", "jdbc:${host}");
    connection.put("config/demo/host", "a");
    connection.put("config/demo/pool.depth", "0");
    startContainer(Limits.class, InServlet.class);
    change(Map.of("pool.size", "2", "pool.depth", "2", "pool.other", "2", "host", "b"));
    assertEquals("host,pool.depth", health("restart-required"));
    assertEquals(List.of("", ""), List.of(health("startup"), health("unread")));

    change(Map.of("pool.size", "many", "pool.depth", "0", "host", "a"));
    assertEquals(List.of("", ""), List.of(health("startup"), health("restart-required")));
    assertEquals(Set.of("pool.size as int"), bean(Following.class).rejections().keySet());
  }
}
