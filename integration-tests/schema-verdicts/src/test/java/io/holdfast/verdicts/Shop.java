package io.holdfast.verdicts;

import io.holdfast.config.Live;
import io.holdfast.config.LiveConfig;
import io.quarkus.runtime.configuration.MemorySize;
import io.smallrye.config.ConfigMapping;
import io.smallrye.config.Secret;
import io.smallrye.config.WithDefault;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.validation.constraints.DecimalMax;
import jakarta.validation.constraints.DecimalMin;
import jakarta.validation.constraints.Max;
import jakarta.validation.constraints.Min;
import jakarta.validation.constraints.NegativeOrZero;
import jakarta.validation.constraints.NotBlank;
import jakarta.validation.constraints.Pattern;
import jakarta.validation.constraints.Positive;
import jakarta.validation.constraints.Size;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.Period;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.UUID;
import org.eclipse.microprofile.config.inject.ConfigProperties;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/** An application that reads every checked type, in every way, with every checked constraint. */
@ApplicationScoped
public class Shop {
  @Inject
  @ConfigProperty(name = "text", defaultValue = "hello")
  String text;

  @Inject
  @ConfigProperty(name = "flag", defaultValue = "true")
  boolean flag;

  @Inject
  @ConfigProperty(name = "tiny", defaultValue = "1")
  byte tiny;

  @Inject
  @ConfigProperty(name = "small")
  Optional<Short> small;

  @Inject
  @ConfigProperty(name = "required")
  int required;

  @Inject
  @ConfigProperty(name = "of.file")
  int ofFile;

  @Inject
  @ConfigProperty(name = "of.environment")
  int ofEnvironment;

  @Inject
  @ConfigProperty(name = "maybe")
  OptionalInt maybe;

  @Inject
  @ConfigProperty(name = "large", defaultValue = "1")
  long large;

  @Inject
  @ConfigProperty(name = "single", defaultValue = "1")
  float single;

  @Inject
  @ConfigProperty(name = "letter", defaultValue = "x")
  char letter;

  @Inject
  @ConfigProperty(name = "mode", defaultValue = "fast")
  Mode mode;

  @Inject
  @ConfigProperty(name = "pause", defaultValue = "PT1S")
  Duration pause;

  @Inject
  @ConfigProperty(name = "memory", defaultValue = "1M")
  MemorySize memory;

  @Inject
  @ConfigProperty(name = "period")
  Optional<Period> period;

  @Inject
  @ConfigProperty(name = "instant")
  Optional<Instant> instant;

  @Inject
  @ConfigProperty(name = "date", defaultValue = "2024-02-29")
  LocalDate date;

  @Inject
  @ConfigProperty(name = "time")
  Optional<LocalTime> time;

  @Inject
  @ConfigProperty(name = "moment")
  Optional<LocalDateTime> moment;

  @Inject
  @ConfigProperty(name = "link", defaultValue = "http://shop")
  URI link;

  @Inject
  @ConfigProperty(name = "id")
  Optional<UUID> id;

  @Inject
  @ConfigProperty(name = "numbers", defaultValue = "1,2")
  List<Integer> numbers;

  @Inject
  @ConfigProperty(name = "needed")
  List<Long> needed;

  @Inject
  @ConfigProperty(name = "array", defaultValue = "1")
  int[] array;

  @Inject
  @ConfigProperty(name = "weights")
  Optional<Map<String, Integer>> weights;

  @Inject
  @LiveConfig(name = "live", defaultValue = "1")
  Live<Double> live;

  @Inject Pool pool;
  @Inject @ConfigProperties Mail mail;

  /** Makes the container create the bean. */
  public void open() {
    live.get();
  }

  /** SmallRye also accepts other spellings of these. */
  public enum Mode {
    FAST,
    READ_ONLY
  }

  /** Constraints, lists, maps and groups. */
  @ConfigMapping(prefix = "pool")
  public interface Pool {
    @Min(1)
    @Max(10)
    @WithDefault("4")
    int capacity();

    @DecimalMin(value = "0.1", inclusive = false)
    @DecimalMax("10")
    @WithDefault("1")
    double ratio();

    @Min(0)
    @Max(10)
    @WithDefault("1")
    float share();

    Optional<@DecimalMin("0.1") @DecimalMax(value = "10", inclusive = false) BigDecimal> price();

    Optional<@Positive BigInteger> count();

    Optional<@NegativeOrZero Double> offset();

    @NotBlank
    @Size(min = 2, max = 4)
    @WithDefault("abc")
    String label();

    Optional<@Pattern(regexp = "[a-z]+\\d?") String> code();

    @WithDefault("1")
    Secret<String> pin();

    @Size(min = 2, max = 3)
    @WithDefault("1,2")
    List<@Max(10) Integer> sizes();

    Optional<Set<Mode>> modes();

    Optional<List<@Size(max = 4) String>> hosts();

    Map<String, @Min(1) Integer> limits();

    Map<String, List<Integer>> routes();

    Optional<Proxy> proxy();

    List<Server> mirrors();

    Map<String, Server> servers();

    /** The file has the entry a, and the environment has e. */
    Map<String, Route> sites();

    /** The file has two elements. */
    List<Route> hops();

    Map<String, Map<String, Route>> regions();

    Map<String, List<Route>> chains();
  }

  /** A group with two required members. */
  public interface Route {
    String url();

    int weight();

    Optional<List<String>> tags();
  }

  /** A group with a required member. */
  public interface Server {
    @Min(1)
    int port();

    @WithDefault("1")
    int weight();
  }

  /** An optional group; a default would make it always present. */
  public interface Proxy {
    int port();

    OptionalInt weight();
  }

  /** The same as a class. */
  @ConfigProperties(prefix = "mail")
  public static class Mail {
    @ConfigProperty(defaultValue = "5")
    @Max(10)
    public int retries;

    public long timeout = 30;
  }
}
