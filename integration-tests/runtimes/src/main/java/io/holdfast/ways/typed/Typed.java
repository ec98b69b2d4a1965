package io.holdfast.ways.typed;

import jakarta.enterprise.context.Dependent;
import jakarta.inject.Inject;
import jakarta.inject.Provider;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.Period;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Supplier;
import org.eclipse.microprofile.config.inject.ConfigProperties;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/** Has an injection point of each kind that MicroProfile Config specifies. */
@Dependent
public class Typed {
  /** Has an implicit converter. */
  public enum Mode {
    FAST,
    READ_ONLY
  }

  @Inject
  @ConfigProperty(name = "typed.string")
  Optional<String> string;

  @Inject
  @ConfigProperty(name = "typed.bool")
  Optional<Boolean> bool;

  @Inject
  @ConfigProperty(name = "typed.tiny")
  Optional<Byte> tiny;

  @Inject
  @ConfigProperty(name = "typed.small")
  Optional<Short> small;

  @Inject
  @ConfigProperty(name = "typed.integer")
  Optional<Integer> integer;

  @Inject
  @ConfigProperty(name = "typed.large")
  Optional<Long> large;

  @Inject
  @ConfigProperty(name = "typed.single")
  Optional<Float> single;

  @Inject
  @ConfigProperty(name = "typed.real")
  Optional<Double> real;

  @Inject
  @ConfigProperty(name = "typed.letter")
  Optional<Character> letter;

  @Inject
  @ConfigProperty(name = "typed.bigInteger")
  Optional<BigInteger> bigInteger;

  @Inject
  @ConfigProperty(name = "typed.decimal")
  Optional<BigDecimal> decimal;

  @Inject
  @ConfigProperty(name = "typed.mode")
  Optional<Mode> mode;

  @Inject
  @ConfigProperty(name = "typed.duration")
  Optional<Duration> duration;

  @Inject
  @ConfigProperty(name = "typed.instant")
  Optional<Instant> instant;

  @Inject
  @ConfigProperty(name = "typed.date")
  Optional<LocalDate> date;

  @Inject
  @ConfigProperty(name = "typed.uri")
  Optional<URI> uri;

  @Inject
  @ConfigProperty(name = "typed.custom")
  Optional<Period> custom;

  @Inject
  @ConfigProperty(name = "typed.optionalInt")
  OptionalInt optionalInt;

  @Inject
  @ConfigProperty(name = "typed.withDefault", defaultValue = "7")
  int withDefault;

  @Inject
  @ConfigProperty(name = "typed.flag", defaultValue = "true")
  boolean flag;

  @Inject
  @ConfigProperty(name = "typed.text", defaultValue = "a")
  String text;

  @Inject
  @ConfigProperty(name = "typed.packaged")
  Integer packaged;

  @Inject
  @ConfigProperty(name = "typed.required")
  Integer required;

  @Inject
  @ConfigProperty(name = "typed.requiredList")
  List<Integer> requiredList;

  @Inject
  @ConfigProperty(name = "typed.list", defaultValue = "7")
  List<Integer> list;

  @Inject
  @ConfigProperty(name = "typed.set", defaultValue = "a")
  Set<String> set;

  @Inject
  @ConfigProperty(name = "typed.flags", defaultValue = "true")
  List<Boolean> flags;

  @Inject
  @ConfigProperty(name = "typed.array", defaultValue = "7")
  int[] array;

  @Inject
  @ConfigProperty(name = "typed.provider", defaultValue = "7")
  Provider<Integer> provider;

  @Inject
  @ConfigProperty(name = "typed.supplier", defaultValue = "7")
  Supplier<Integer> supplier;

  @Inject @ConfigProperties TypedGroup group;
}
