package io.holdfast.springtests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.config.Live;
import io.holdfast.spring.LiveValue;
import jakarta.validation.constraints.Min;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Scope;
import org.springframework.validation.annotation.Validated;

/** Values are validated for the beans that do not exist yet. */
@Tag("process")
@Tag("spring-features")
@Tag("contract")
class LazyBeansIT extends WithVerdicts {
  private static final String[] INVALID = {
    "times=twice",
    "fixed=x",
    "made=x",
    "fresh=x",
    "live=x",
    "held.size=x",
    "limits.size=0",
    "mail.max-size=0",
    "other.max-size=x"
  };

  record Fixed(@Value("${fixed:1}") int number) {}

  @Scope("prototype")
  record Fresh(@Value("${fresh:1}") int number) {}

  @Validated
  @ConfigurationProperties("limits")
  record Limits(@Min(1) @DefaultValue("1") int size) {}

  @ConfigurationProperties("held")
  record Held(int size) {}

  record Holder(@LiveValue("${live:1}") Live<Integer> number, Live<Held> held) {}

  record Sum(@Value("#{@made.get() + ${fixed:1}}") int number) {}

  record Unused(@Value("${times:1}${absent}") String text) {}

  @Import({Greeter.class, Fixed.class, Fresh.class, Holder.class, Sum.class, Unused.class})
  @EnableConfigurationProperties({Limits.class, Mail.class})
  static class Beans {
    @Bean
    AtomicInteger made(@Value("${made:1}") int number) {
      return new AtomicInteger(number);
    }

    @Bean
    @ConfigurationProperties("other")
    Mail other() {
      return new Mail();
    }
  }

  record Slow(@Value("${fixed:1}") int number, Runnable meanwhile) {
    Slow {
      meanwhile.run();
    }
  }

  @BeforeEach
  void initializeLazily() {
    settings.put("spring.main.lazy-initialization", "true");
  }

  @Test
  void theInstanceRejectsAnInvalidValue() {
    settings.put("holdfast.config.report", "true");
    start(Beans.class);
    assertEach(this::isRejected, INVALID);
    change("times=2", "fixed=2", "limits.size=2");
    assertEquals(Map.of(), config().rejected());
    assertEquals(Set.of(), config().restartRequired());
    rollOut(ONE_INSTANCE, "times", "twice");
    assertRolledBack("cannot be converted to int");
    assertEach(
        bean -> !context.getBeanFactory().containsSingleton(bean),
        "made",
        "other",
        Greeter.class.getName());
    assertEquals("hello!hello!", bean(Greeter.class).greet());
    assertEquals(2, bean(Fixed.class).number());
    change("fixed=3");
    assertEquals(Set.of("fixed"), config().restartRequired());
  }

  @Test
  void aChangeDuringTheCreationOfABeanIsNotMissed() {
    start(Slow.class);
    Runnable meanwhile = () -> change("fixed=2");
    context.getBeanFactory().registerSingleton("meanwhile", meanwhile);
    assertEquals(1, bean(Slow.class).number());
    change("unrelated=1");
    assertEquals(Set.of("fixed"), config().restartRequired());
  }

  @Test
  void theStoreRefusesAnInvalidValue() {
    settings.put("holdfast.config.publish-schema", "true");
    start(Complete.class, Beans.class);
    awaitSchema();
    assertEach(this::isRefused, INVALID);
    assertTrue(isRefused("spring.jdbc.template.max-rows=many"));
    assertFalse(isRefused("times=2"));
  }
}
