package io.holdfast.server.app;

import io.holdfast.server.app.flag.Flag;
import io.holdfast.server.app.flag.FlagNames;
import io.holdfast.server.app.flag.FlagValues;
import io.holdfast.server.app.flag.Flags;
import io.holdfast.server.app.flag.ServerOptions;
import io.holdfast.server.app.flag.UsageException;
import io.holdfast.server.app.log.Logs;
import io.holdfast.server.logfile.LogRotation;
import io.holdfast.server.member.config.AuditOptions;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BiFunction;

/** Turns the flags about the log into options. */
final class LoggingOptionsReader {
  private static final String SIZE = "maxsize";
  private static final String AGE = "maxage";
  private static final String BACKUPS = "maxbackups";
  private static final String LOCAL_TIME = "localtime";
  private static final String COMPRESS = "compress";
  private static final List<String> SETTINGS = List.of(SIZE, AGE, BACKUPS, LOCAL_TIME, COMPRESS);
  private static final long BYTES_PER_MEGABYTE = 1 << 20;
  private static final int MEGABYTES_DEFAULT = 100;
  private static final int LARGEST = 1_000_000;

  private final FlagValues values;
  private final BiFunction<Flag, String, Path> paths;
  private final List<String> warnings = new ArrayList<>();

  /**
   * @param paths makes a path of what a flag says
   */
  LoggingOptionsReader(FlagValues values, BiFunction<Flag, String, Path> paths) {
    this.values = values;
    this.paths = paths;
  }

  /** One line for each option that was given and does nothing. */
  List<String> warnings() {
    return warnings;
  }

  /**
   * @throws UsageException when outputs are unusable, or cannot be rotated as is asked for
   */
  ServerOptions.Logging read() {
    List<String> outputs = values.words(Flags.LOG_OUTPUTS);
    if (outputs.isEmpty()) {
      throw values.unusable(
          Flags.LOG_OUTPUTS, "expected a comma-separated list of stderr, stdout or file paths");
    }
    return new ServerOptions.Logging(
        values.text(Flags.LOG_LEVEL),
        values.text(Flags.LOG_FORMAT),
        outputs,
        rotation(outputs),
        values.duration(Flags.WARNING_APPLY_DURATION),
        values.duration(Flags.WARNING_UNARY_REQUEST_DURATION),
        audit());
  }

  private Optional<AuditOptions> audit() {
    String path = values.text(Flags.AUDIT_LOG);
    return path.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new AuditOptions(
                paths.apply(Flags.AUDIT_LOG, path),
                rotation(Flags.AUDIT_LOG_ROTATION_CONFIG_JSON)));
  }

  private Optional<LogRotation> rotation(List<String> outputs) {
    if (!values.bool(Flags.ENABLE_LOG_ROTATION)) {
      return Optional.empty();
    }
    if (outputs.stream().filter(Logs::isFile).count() != 1) {
      throw values.unusable(Flags.LOG_OUTPUTS, "--enable-log-rotation requires exactly one file");
    }
    return Optional.of(rotation(Flags.LOG_ROTATION_CONFIG_JSON));
  }

  private LogRotation rotation(Flag flag) {
    JsonObject settings = new JsonObject();
    // As etcd does, this ignores the case of names and, for the server log, unknown ones.
    settings(flag)
        .forEach(one -> settings.put(one.getKey().toLowerCase(Locale.ROOT), one.getValue()));
    for (String name : settings.fieldNames()) {
      if (!SETTINGS.contains(name)) {
        String problem =
            "unknown setting "
                + name
                + FlagNames.nearest(name, SETTINGS)
                    .map(near -> "; did you mean " + near + "?")
                    .orElse("; valid settings: " + String.join(", ", SETTINGS));
        if (!flag.equals(Flags.LOG_ROTATION_CONFIG_JSON)) {
          throw values.unusable(flag, problem);
        }
        warnings.add(values.written(flag) + ": ignoring the " + problem);
      }
    }
    int megabytes = number(flag, settings, SIZE);
    return new LogRotation(
        (megabytes == 0 ? MEGABYTES_DEFAULT : megabytes) * BYTES_PER_MEGABYTE,
        number(flag, settings, BACKUPS),
        Duration.ofDays(number(flag, settings, AGE)),
        yes(flag, settings, LOCAL_TIME),
        yes(flag, settings, COMPRESS));
  }

  private JsonObject settings(Flag flag) {
    try {
      return new JsonObject(values.text(flag));
    } catch (DecodeException malformed) {
      throw values.unusable(
          flag, "invalid JSON; expected for example {\"maxsize\": 100, \"maxbackups\": 5}");
    }
  }

  private int number(Flag flag, JsonObject settings, String name) {
    Object value = settings.getValue(name, 0);
    if (value instanceof Integer number && number >= 0 && number <= LARGEST) {
      return number;
    }
    throw values.unusable(flag, name + " must be an integer from 0 to " + LARGEST);
  }

  private boolean yes(Flag flag, JsonObject settings, String name) {
    if (settings.getValue(name, false) instanceof Boolean value) {
      return value;
    }
    throw values.unusable(flag, name + " must be true or false");
  }
}
