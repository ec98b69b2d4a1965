package io.holdfast.springtests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.zaxxer.hikari.metrics.IMetricsTracker;
import com.zaxxer.hikari.metrics.MetricsTrackerFactory;
import io.holdfast.springtests.CopiedValuesIT.Pool;
import io.holdfast.springtests.CopiedValuesIT.Reader;
import io.holdfast.springtests.kotlin.LazyTarget;
import java.util.Set;
import java.util.function.Supplier;
import org.jasypt.salt.SaltGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;

/** The evidence rests on types and on the application's settings, and not on names. */
@Tag("process")
@Tag("spring-features")
class EvidenceIT extends WithStore {
  private void assertReported(String detail, Class<?>... beans) {
    settings.put("holdfast.config.report", "true");
    start(beans);
    change("pool.size=2", "unused=2");
    await(
        () ->
            report().contains("unused")
                && report().contains("\"revision\":" + config().revision()));
    assertTrue(report().contains(detail), this::report);
  }

  interface JobRunner {
    int run();
  }

  static class Jobs extends Reader implements JobRunner {
    @Override
    public int run() {
      return pool.getSize();
    }

    int init() {
      return run();
    }
  }

  @Test
  void aNameDoesNotMakeStartupCode() {
    start(Pool.class, Jobs.class);
    change("pool.size=2");
    assertEquals(Set.of(), config().restartRequired());
  }

  static class InRunner extends Reader {
    @Bean
    ApplicationRunner runner() {
      return arguments -> copy = pool.getSize();
    }
  }

  static class Memo {
    private final Supplier<Integer> supplier;
    private Integer value;

    Memo(Supplier<Integer> supplier) {
      this.supplier = supplier;
    }

    int get() {
      if (value == null) {
        value = supplier.get();
      }
      return value;
    }
  }

  static class InMemo extends Reader {
    final Memo size = new Memo(() -> pool.getSize());
  }

  @ParameterizedTest
  @ValueSource(classes = {InRunner.class, InMemo.class})
  void aLambdaThatRunsOnceRequiresARestart(Class<?> reader) {
    assertReported("\"restartRequired\":[\"pool.size\"]", Pool.class, reader);
  }

  @Test
  void aLazyPropertyOfKotlinRequiresARestart() {
    start(LazyTarget.class);
    assertEquals("a", bean(LazyTarget.class).getTarget().getHost());
    change("lazy.url=http://b", "lazy.port=2", "lazy.path=b", "lazy.label=b");
    assertEquals(Set.of("lazy.url", "lazy.port", "lazy.path"), config().restartRequired());
    assertEquals("b", bean(LazyTarget.class).getCurrent().invoke());
  }

  static class ForLibrary extends Reader implements SaltGenerator {
    @Override
    public byte[] generateSalt(int length) {
      return new byte[pool.getSize()];
    }

    @Override
    public boolean includePlainSaltInEncryptionResults() {
      return true;
    }
  }

  static class LambdaForLibrary extends Reader {
    @Bean
    MetricsTrackerFactory trackers() {
      return (poolName, statistics) -> {
        copy = pool.getSize();
        return new IMetricsTracker() {};
      };
    }
  }

  @ParameterizedTest
  @ValueSource(classes = {ForLibrary.class, LambdaForLibrary.class})
  void whenALibraryCallsBackIsNotKnown(Class<?> reader) {
    assertReported(
        "\"unread\",\"detail\":\"it is not known whether " + reader.getSimpleName(),
        Pool.class,
        reader);
    assertEquals(Set.of(), config().restartRequired());
  }

  @ConfigurationProperties("pool")
  record Sizes(int size, int maxIdle) {}

  @EnableConfigurationProperties(Sizes.class)
  static class WithRecord {}

  @Test
  void theAdviceForARecordNamesLive() {
    assertReported("inject Live<Sizes>", WithRecord.class);
  }

  @Test
  void theSettingsOverrideTheAnalysis() {
    settings.put("holdfast.config.liveProperties", "pool.max-*,mail.*");
    settings.put("holdfast.config.restart-properties[0]", "mail.max-size");
    settings.put("holdfast.config.restart-properties[1]", "*.url");
    settings.put("db.url", "jdbc:${host:a}");
    start(WithRecord.class, Mail.class);
    change("pool.maxIdle=2", "pool.size=2", "mail.max_size=2", "host=b");
    assertEquals(Set.of("pool.size", "mail.max_size", "host"), config().restartRequired());
    change("pool.size", "mail.max_size", "host");
    assertEquals(Set.of(), config().restartRequired());
    change("pool.maxIdle=many");
    assertEquals(Set.of("pool.maxIdle (Sizes)"), config().rejected().keySet());
  }
}
