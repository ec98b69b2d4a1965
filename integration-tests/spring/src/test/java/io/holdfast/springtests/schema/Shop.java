package io.holdfast.springtests.schema;

import jakarta.validation.Valid;
import jakarta.validation.constraints.DecimalMax;
import jakarta.validation.constraints.Email;
import jakarta.validation.constraints.Max;
import jakarta.validation.constraints.Min;
import jakarta.validation.constraints.NotBlank;
import jakarta.validation.constraints.NotEmpty;
import jakarta.validation.constraints.NotNull;
import jakarta.validation.constraints.Positive;
import jakarta.validation.constraints.Size;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.nio.charset.Charset;
import java.time.Duration;
import java.time.Period;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Pattern;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.context.PropertyPlaceholderAutoConfiguration;
import org.springframework.boot.autoconfigure.task.TaskExecutionProperties;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.ConfigurationPropertiesBinding;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.context.properties.bind.Name;
import org.springframework.boot.convert.DataSizeUnit;
import org.springframework.boot.convert.DurationUnit;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.core.convert.converter.Converter;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.util.unit.DataSize;
import org.springframework.util.unit.DataUnit;
import org.springframework.validation.annotation.Validated;

/** An application that reads properties in every way that a schema describes. */
@EnableScheduling
@EnableConfigurationProperties({
  Shop.Scalars.class,
  Shop.Containers.class,
  Shop.Pool.class,
  Shop.Strict.class,
  Shop.Custom.class,
  TaskExecutionProperties.class
})
@Import({PropertyPlaceholderAutoConfiguration.class, Shop.Injected.class, Shop.Jobs.class})
class Shop {
  enum Mode {
    READ_ONLY,
    ON,
    OFF
  }

  enum Color {
    RED
  }

  @ConfigurationProperties("one")
  record Scalars(
      byte tiny,
      Short small,
      int maxSize,
      Long boxedLong,
      float ratio,
      Double share,
      BigInteger big,
      BigDecimal price,
      boolean flag,
      Boolean boxedFlag,
      char letter,
      Character boxedLetter,
      Mode mode,
      Duration timeout,
      @DurationUnit(ChronoUnit.DAYS) Duration keep,
      Period period,
      DataSize size,
      @DataSizeUnit(DataUnit.GIGABYTES) DataSize disk,
      UUID id,
      URI uri,
      Charset charset,
      Pattern regex,
      String text,
      Optional<Integer> maybe,
      @Name("default") int renamed,
      int fromEnv,
      int derived) {}

  record Door(String label, Integer width, List<Mode> modes) {}

  @ConfigurationProperties("many")
  record Containers(
      List<Integer> numbers,
      List<String> texts,
      Set<Mode> modes,
      List<Duration> waits,
      List<Door> doors,
      Door mainDoor,
      Map<String, Integer> limits,
      Map<String, Duration> timeouts,
      Map<String, Door> rooms,
      Map<String, List<Integer>> ports,
      Map<String, Object> free,
      List<Integer> fromEnv) {}

  record Host(@NotBlank String name, @DefaultValue("80") @Max(100) int port) {}

  @Validated
  @ConfigurationProperties("pool")
  static class Pool {
    private @Min(1) @Max(16) int size = 4;
    private @NotNull Duration needed;
    private @Positive int workers;
    private @DecimalMax("2.5") Double load;
    private @NotEmpty @Size(max = 3) String tag = "a";
    private @Size(max = 2) final List<@Positive Integer> steps = new ArrayList<>();
    private final List<@Valid Host> hosts = new ArrayList<>();
    private @Valid Host backup;
    private Host loose;

    public int getSize() {
      return size;
    }

    public void setSize(int value) {
      size = value;
    }

    public Duration getNeeded() {
      return needed;
    }

    public void setNeeded(Duration value) {
      needed = value;
    }

    public int getWorkers() {
      return workers;
    }

    public void setWorkers(int value) {
      workers = value;
    }

    public Double getLoad() {
      return load;
    }

    public void setLoad(Double value) {
      load = value;
    }

    public String getTag() {
      return tag;
    }

    public void setTag(String value) {
      tag = value;
    }

    public List<Integer> getSteps() {
      return steps;
    }

    public List<Host> getHosts() {
      return hosts;
    }

    public Host getBackup() {
      return backup;
    }

    public void setBackup(Host value) {
      backup = value;
    }

    public Host getLoose() {
      return loose;
    }

    public void setLoose(Host value) {
      loose = value;
    }
  }

  @ConfigurationProperties(prefix = "strict", ignoreUnknownFields = false)
  record Strict(Integer size, String text) {}

  @Validated
  @ConfigurationProperties("custom")
  record Custom(Color color, @Email String mail, @DefaultValue("hunter2") String apiKey) {}

  static class AnyColor implements Converter<String, Color> {
    @Override
    public Color convert(String text) {
      return Color.RED;
    }
  }

  @Bean
  @ConfigurationPropertiesBinding
  static AnyColor anyColor() {
    return new AnyColor();
  }

  static class Injected {
    @Value("${value.an-int:1}")
    int anInt;

    @Value("${value.boxed-long:}")
    Long boxedLong;

    @Value("${value.a-flag:on}")
    boolean aFlag;

    @Value("${value.boxed-flag:}")
    Boolean boxedFlag;

    @Value("${value.a-double:1}")
    double aDouble;

    @Value("${value.big:1}")
    BigInteger big;

    @Value("${value.letter:x}")
    char letter;

    @Value("${value.mode:off}")
    Mode mode;

    @Value("${value.wait:1s}")
    Duration wait;

    @Value("${value.size:1}")
    DataSize size;

    @Value("${value.period:1}")
    Period period;

    @Value("${value.id:}")
    UUID id;

    @Value("${value.uri:}")
    URI uri;

    @Value("${value.charset:}")
    Charset charset;

    @Value("${value.regex:}")
    Pattern regex;

    @Value("${value.text:}")
    String text;

    @Value("${value.numbers:}")
    List<Integer> numbers;

    @Value("${value.array:1}")
    int[] array;

    @Value("${value.modes:}")
    Set<Mode> modes;

    @Value("${value.camelCase:1}")
    int camelCase;

    @Value("${value.needed}")
    int needed;

    @Value("${value.chained:${other.ref:1}}")
    int chained;

    @Value("${value.in-file}")
    int inFile;

    @Value("${value.from-env}")
    int fromEnv;

    @Value("#{'${value.spel:a}'.length()}")
    int spel;

    @Value("#{${value.operand:1}}")
    Object operand;
  }

  static class Jobs {
    @Scheduled(cron = "${job.cron:-}")
    @Scheduled(fixedDelayString = "${job.every:1h}")
    @Scheduled(fixedRate = 3_600_000, initialDelayString = "${job.delay:1h}")
    void run() {}
  }
}
