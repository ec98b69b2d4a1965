package io.holdfast.server.app.flag;

import io.holdfast.driver.shared.internal.DurationText;
import io.holdfast.server.app.flag.Flag.Support;
import io.holdfast.server.input.CommaList;
import java.math.BigInteger;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Interprets flag values that etcd accepts although they are empty, out of range or in a rare
 * notation.
 */
final class EtcdValues {
  private static final String JOURNAL = "systemd/journal";
  private static final int DIGITS_MAX = 66;

  private static final Set<String> EMPTY_IS_DEFAULT =
      Set.of(
          "advertise-client-urls",
          "auth-token",
          "auto-compaction-mode",
          "auto-compaction-retention",
          "initial-advertise-peer-urls",
          "initial-cluster-token",
          "listen-client-urls",
          "listen-peer-urls",
          "log-format",
          "log-level",
          "log-outputs",
          "tls-min-version");

  private static final Set<String> ZERO_IS_DEFAULT =
      Set.of(
          "auth-token-ttl",
          "max-concurrent-streams",
          "self-signed-cert-validity",
          "snapshot-catchup-entries",
          "snapshot-count");

  /**
   * The flags that have an upper limit in Holdfast but none in etcd. A larger value is reduced to
   * the limit.
   */
  private static final Set<String> CAPPED =
      Set.of(
          "auth-token-ttl",
          "max-learners",
          "max-request-bytes",
          "max-txn-ops",
          "self-signed-cert-validity",
          "snapshot-catchup-entries",
          "snapshot-count");

  private EtcdValues() {}

  /**
   * Returns the effective value of a flag. That is usually the given value, but etcd takes an empty
   * {@code --log-level}, for example, to mean the default.
   */
  static String meaning(Flag flag, String value) {
    if (value.isEmpty() && EMPTY_IS_DEFAULT.contains(flag.name())) {
      return flag.defaultValue();
    }
    if (flag.type() instanceof FlagType.Whole range) {
      return integer(value).map(number -> whole(flag, range, number)).orElse(value);
    }
    if (flag.type() instanceof FlagType.Time) {
      return duration(flag, value);
    }
    if (flag.equals(Flags.LOG_OUTPUTS) && value.contains(JOURNAL)) {
      // systemd sends a unit's standard error to the journal.
      return CommaList.of(value).stream()
          .map(output -> output.equals(JOURNAL) ? "stderr" : output)
          .distinct()
          .collect(Collectors.joining(","));
    }
    boolean anyWord = flag.name().equals("metrics") && flag.type().problemWith(value).isPresent();
    return anyWord ? flag.defaultValue() : value;
  }

  /**
   * Parses an integer as Go does, including {@code 0x10}, {@code 0o20}, {@code 0b10000} and {@code
   * 1_6}.
   */
  private static Optional<BigInteger> integer(String value) {
    String digits = value.toLowerCase(Locale.ROOT).replace("_", "");
    if (digits.length() > DIGITS_MAX || value.startsWith("_") || value.endsWith("_")) {
      return Optional.empty();
    }
    if (digits.matches("0x[0-9a-f]+|0o[0-7]+|0b[01]+")) {
      int radix = digits.charAt(1) == 'x' ? 16 : digits.charAt(1) == 'o' ? 8 : 2;
      return Optional.of(new BigInteger(digits.substring(2), radix));
    }
    return digits.matches("-?[0-9]+") ? Optional.of(new BigInteger(digits)) : Optional.empty();
  }

  private static String whole(Flag flag, FlagType.Whole range, BigInteger number) {
    boolean negative = number.signum() < 0;
    boolean below = number.compareTo(BigInteger.valueOf(range.min())) < 0;
    boolean above = number.compareTo(BigInteger.valueOf(range.max())) > 0;
    boolean anyIsDefault =
        flag.support() == Support.INERT || (flag.equals(Flags.BCRYPT_COST) && !negative);
    if ((number.signum() == 0 && ZERO_IS_DEFAULT.contains(flag.name()))
        || (anyIsDefault && (below || above))) {
      return flag.defaultValue();
    }
    if (negative && flag.equals(Flags.MAX_LEARNERS)) {
      return "0";
    }
    return above && CAPPED.contains(flag.name()) ? Long.toString(range.max()) : number.toString();
  }

  /**
   * Returns the effective value of a duration flag, in a notation that Holdfast parses. etcd also
   * accepts negative durations. For some flags, a value that is too small is replaced by a minimum
   * or by the default. An unparsable value is returned unchanged.
   */
  private static String duration(Flag flag, String value) {
    boolean negative = value.startsWith("-");
    String unsigned = negative || value.startsWith("+") ? value.substring(1) : value;
    Optional<Duration> parsed = DurationText.parse(unsigned);
    if (parsed.isEmpty()) {
      return value;
    }
    long nanos = negative ? -parsed.get().toNanos() : parsed.get().toNanos();
    String valid = negative ? value : unsigned;
    return switch (flag.name()) {
      case "watch-progress-notify-interval" ->
          nanos <= 0 ? flag.defaultValue() : atLeast(100, nanos, valid);
      case "compact-hash-check-time" -> atLeast(100, nanos, valid);
      case "corrupt-check-time" -> atLeast(1, nanos, valid);
      case "warning-unary-request-duration" ->
          nanos == 0 ? flag.defaultValue() : negative ? "0s" : valid;
      case "grpc-keepalive-interval",
          "grpc-keepalive-min-time",
          "grpc-keepalive-timeout",
          "warning-apply-duration" ->
          negative ? "0s" : valid;
      default -> negative && flag.support() == Support.INERT ? "0s" : valid;
    };
  }

  private static String atLeast(long millis, long nanos, String value) {
    return nanos > 0 && nanos < Duration.ofMillis(millis).toNanos() ? millis + "ms" : value;
  }
}
