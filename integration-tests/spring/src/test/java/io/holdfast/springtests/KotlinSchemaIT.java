package io.holdfast.springtests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.holdfast.springtests.kotlin.CacheLimits;
import io.holdfast.springtests.kotlin.Mailer;
import io.holdfast.springtests.kotlin.Pool;
import io.holdfast.springtests.kotlin.Sender;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.autoconfigure.context.PropertyPlaceholderAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.MapPropertySource;

/** The store refuses exactly the values with which Spring cannot create or use Kotlin beans. */
@Tag("process")
@Tag("spring-features")
class KotlinSchemaIT extends WithVerdicts {
  private static final List<String> STORED =
      words(
          """
      pool.name pool.port pool.note pool.hosts pool.login.user pool.login.attempts pool.region
      pool.size pool.spare pool.unchecked pool.label pool.timeout pool.is-fair pool.retry.times
      pool.limits.a cache.size cache.owner mailer.host mailer.sender mailer.port mailer.signature
      mailer.secure sender.threads sender.queue sender.greeting sender.limit
      """);
  private static final List<String> ABSENT =
      words(
          """
      pool.proxy.user pool.proxy.attempts pool.retry.mode pool.replicas[0].user
      pool.replicas[0].attempts
      """);
  private static final Map<String, Class<?>> BEANS =
      Map.of(
          "pool",
          Pool.class,
          "cache",
          CacheLimits.class,
          "mailer",
          Mailer.class,
          "sender",
          Sender.class);

  @Import({Sender.class, PropertyPlaceholderAutoConfiguration.class})
  @EnableConfigurationProperties({Pool.class, CacheLimits.class, Mailer.class})
  static class Beans {}

  private static List<String> words(String text) {
    return List.of(text.strip().split("\\s+"));
  }

  @BeforeEach
  void storeValidValues() {
    change(STORED.stream().map(one -> one + "=1").toArray(String[]::new));
  }

  @Test
  void eachChangeGetsSpringsVerdict() {
    settings.put("holdfast.config.publish-schema", "true");
    start(Beans.class);
    awaitSchema();
    String[] changes =
        Stream.concat(STORED.stream(), ABSENT.stream())
            .flatMap(one -> Stream.of("", "=", "=0", "=10", "=x").map(one::concat))
            .toArray(String[]::new);
    try (ConfigurableApplicationContext plain =
        new SpringApplicationBuilder(Beans.class)
            .properties(settings)
            .properties("holdfast.config.enabled=false")
            .lazyInitialization(true)
            .run()) {
      assertEach(change -> isRefused(change) != accepts(plain, change), changes);
    }
    assertEach(this::isRefused, "pool.size=0", "pool.name");
    assertFalse(schemas().contains("the store has no such constraint"));
  }

  private static boolean accepts(ConfigurableApplicationContext plain, String change) {
    Map<String, Object> values = new HashMap<>();
    STORED.forEach(one -> values.put(one, "1"));
    String[] parts = change.split("=", 2);
    values.compute(parts[0], (same, former) -> parts.length == 2 ? parts[1] : null);
    plain.getEnvironment().getPropertySources().addLast(new MapPropertySource("tried", values));
    String bean = plain.getBeanNamesForType(BEANS.get(change.substring(0, change.indexOf('.'))))[0];
    ((DefaultListableBeanFactory) plain.getBeanFactory()).destroySingleton(bean);
    try {
      return !(plain.getBean(bean) instanceof Mailer mailer) || mailer.host != null;
    } catch (BeanCreationException rejected) {
      return false;
    }
  }

  @Test
  void withoutASchemaTheInstanceRejects() {
    start(Beans.class);
    change("mailer.host=new", "mailer.secure=false", "mailer.signature", "sender.greeting=ahoy");
    assertEquals(Set.of(), config().restartRequired());
    assertFalse(bean(Mailer.class).isSecure());
    assertNull(bean(Mailer.class).getSignature());
    assertEquals("ahoy", bean(Sender.class).getGreeting());
    change("mailer.host", "pool.name", "cache.size=0");
    assertEquals("new", bean(Mailer.class).getHost());
    assertEquals(
        Set.of("mailer.host (Mailer)", "pool.name (Pool)", "cache.size (CacheLimits)"),
        config().rejected().keySet());
  }
}
