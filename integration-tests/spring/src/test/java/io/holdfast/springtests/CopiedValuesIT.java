package io.holdfast.springtests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import jakarta.annotation.PostConstruct;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.CommandLineRunner;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.event.EventListener;
import org.springframework.core.env.Environment;
import org.springframework.stereotype.Component;
import reactor.core.publisher.Mono;

/** A copy of a value does not follow a change, however the application has made it. */
@Tag("process")
@Tag("spring-features")
class CopiedValuesIT extends WithStore {
  @Component("pool")
  @ConfigurationProperties("pool")
  public static class Pool {
    private int size = 1;

    public int getSize() {
      return size;
    }

    public void setSize(int size) {
      this.size = size;
    }

    public String name() {
      return "pool";
    }

    @Override
    public String toString() {
      return "size=" + size;
    }
  }

  static class Reader {
    @Autowired Pool pool;
    @Autowired Environment environment;
    volatile Object copy;
  }

  static class ByReflection {
    final Pool copy = new Pool();

    ByReflection(@Value("7") long takesTwoSlots, Pool pool) {
      BeanUtils.copyProperties(pool, copy);
    }
  }

  static class ByConcatenation extends Reader {
    ByConcatenation(Pool pool) {
      copy = "?" + pool;
    }
  }

  static class ByToString extends Reader {
    @PostConstruct
    void init() {
      copy = pool.toString();
    }
  }

  static class ByExpression {
    @Value("#{@pool.size * 2}")
    int copy;
  }

  static class InHolder {
    static Pool pool;

    static class Holder {
      static final int SIZE = pool.getSize();
    }

    int size() {
      return Holder.SIZE;
    }
  }

  static class InThread extends Reader implements Runnable {
    @PostConstruct
    void init() {
      new Thread(this).start();
    }

    @Override
    public void run() {
      copy = pool.getSize();
    }
  }

  static class InAnonymousThread extends Reader {
    @PostConstruct
    void init() {
      new Thread() {
        @Override
        public void run() {
          copy = pool.getSize();
        }
      }.start();
    }
  }

  static class InTask extends Reader {
    @PostConstruct
    void init() {
      copy = CompletableFuture.supplyAsync(() -> environment.getProperty("pool.size", "1")).join();
    }
  }

  record WarmUp() {}

  static class OnEvent extends Reader {
    @EventListener(WarmUp.class)
    void warmUp() {
      copy = pool.getSize();
    }
  }

  static class OnEventOfARunner extends OnEvent implements CommandLineRunner {
    @Autowired ApplicationEventPublisher events;

    @Override
    public void run(String... arguments) {
      events.publishEvent(new WarmUp());
    }
  }

  static class CachedLookup extends Reader {
    Object size() {
      if (copy == null) {
        copy = environment.getProperty("pool.size", Integer.class, 1);
      }
      return copy;
    }
  }

  static class BehindAFlag extends Reader {
    boolean done;

    Object size() {
      if (!done) {
        done = true;
        copy = pool.getSize();
      }
      return copy;
    }
  }

  /** As with Lombok's lazy getters. */
  static class InReference extends Reader {
    final AtomicReference<Integer> size = new AtomicReference<>();

    int size() {
      if (size.get() == null) {
        size.set(pool.getSize());
      }
      return size.get();
    }
  }

  static class InMono extends Reader {
    final Mono<Integer> size = Mono.defer(this::fetch).cache();

    Mono<Integer> fetch() {
      return Mono.fromSupplier(() -> pool.getSize());
    }
  }

  static class InheritedCache extends CachedLookup {}

  static class InMap extends Reader {
    final Map<String, Integer> sizes = new ConcurrentHashMap<>();

    int size(String host) {
      return sizes.computeIfAbsent(host, first -> pool.getSize());
    }
  }

  static class InCache extends Reader {
    @Cacheable("sizes")
    int size() {
      return pool.getSize();
    }
  }

  @ParameterizedTest
  @ValueSource(
      classes = {
        ByReflection.class,
        ByConcatenation.class,
        ByToString.class,
        ByExpression.class,
        InHolder.class,
        InThread.class,
        InAnonymousThread.class,
        InTask.class,
        OnEventOfARunner.class,
        CachedLookup.class,
        InheritedCache.class,
        BehindAFlag.class,
        InReference.class,
        InMono.class,
        InMap.class,
        InCache.class
      })
  void aCopyRequiresARestart(Class<?> reader) {
    start(Pool.class, reader);
    change("pool.size=2");
    assertEquals(Set.of("pool.size"), config().restartRequired());
    assertEquals(1, bean(Pool.class).getSize());
    assertNull(context.getEnvironment().getProperty("pool.size"));
  }

  static class WithoutCopy extends OnEvent {
    final Supplier<Integer> size;
    final Mono<Integer> deferred = Mono.fromSupplier(() -> pool.getSize());
    boolean running;

    @Value("#{'${pool.size:1}'.split(',')}")
    String[] sizes;

    WithoutCopy(Pool pool) {
      this.pool = Objects.requireNonNull(pool);
      size = () -> pool.getSize() + 1;
      copy = "the " + pool.name();
      LoggerFactory.getLogger("pool").info("{} of " + pool, pool.getSize());
    }

    void work() {
      if (!running) {
        running = true;
        copy = pool.getSize();
        running = false;
      }
    }
  }

  @Test
  void keepingOrLoggingThePropertiesDoesNot() {
    start(Pool.class, WithoutCopy.class);
    context.publishEvent(new WarmUp());
    change("pool.size=2");
    assertEquals(3, bean(WithoutCopy.class).size.get());
    assertEquals(Set.of(), config().restartRequired());
  }
}
