package io.holdfast.config.inject;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.holdfast.config.internal.ModuleContexts;
import jakarta.enterprise.inject.spi.Bean;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** When a replaced instance is destroyed. */
@Tag("unit")
class RefreshedBeansTest {
  private static final Set<ValuePoint> MAPPING = Set.of(new ValuePoint.Group(Object.class, "db"));

  private final AtomicInteger made = new AtomicInteger();
  private final BlockingQueue<Object> destroyed = new LinkedBlockingQueue<>();
  private final RefreshedBeans beans =
      new RefreshedBeans(type -> MAPPING, Duration.ZERO, new ModuleContexts());

  /** Its instances are the numbers from 1. */
  private final Bean<?> bean =
      (Bean<?>)
          Proxy.newProxyInstance(
              getClass().getClassLoader(),
              new Class<?>[] {Bean.class},
              (proxy, method, arguments) ->
                  switch (method.getName()) {
                    case "create" -> made.incrementAndGet();
                    case "destroy" -> destroyed.add(arguments[0]);
                    case "getBeanClass" -> Integer.class;
                    case "hashCode" -> 1;
                    default -> throw new UnsupportedOperationException(method.getName());
                  });

  private void replace() {
    beans.refresh(Set.of(), MAPPING, any -> null, any -> false);
  }

  @Test
  void itGoesAfterItsTimeAndItsLastRequest() throws InterruptedException {
    RequestInstances request = new RequestInstances();
    beans.keepFor(request);
    assertEquals(1, beans.instance(bean, null));
    replace();
    replace();
    assertEquals(2, destroyed.poll(10, TimeUnit.SECONDS));
    assertNull(destroyed.poll(50, TimeUnit.MILLISECONDS));
    assertEquals(1, beans.existingForThread(bean).instance());
    request.release();
    assertEquals(1, destroyed.poll(10, TimeUnit.SECONDS));
    beans.destroyAll();
    assertEquals(3, destroyed.poll());
    assertNull(destroyed.poll());
  }
}
