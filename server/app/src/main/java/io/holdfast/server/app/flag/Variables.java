package io.holdfast.server.app.flag;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** The {@code ETCD_} variables, as env files and templates leave them. */
final class Variables {
  private static final String PREFIX = "ETCD_";

  /** Some that read env files leave it before the first name. */
  private static final String BYTE_ORDER_MARK = "\uFEFF";

  private static final Pattern COMMENT = Pattern.compile("\\s#");

  /**
   * Kubernetes and images have variables of their own with this prefix; a name counts as a flag's
   * with a slip when it is long and nearly the same.
   */
  private static final int SLIP_LETTERS_MAX = 2;

  private static final int SLIP_LENGTH_MIN = 8;

  private Variables() {}

  /**
   * What they say, by flag's name; empty ones say nothing, as with etcd.
   *
   * @param overruled flags that were given otherwise
   * @param warnings takes a line for each that probably says something else than was meant
   */
  static Map<String, Setting> read(
      Map<String, String> environment, Set<String> overruled, List<String> warnings) {
    Map<String, Setting> values = new LinkedHashMap<>();
    for (Flag flag : Flags.all()) {
      String variable = flag.environmentName();
      String marked = environment.getOrDefault(BYTE_ORDER_MARK + variable, "");
      Setting setting = Setting.unquoted(variable, environment.getOrDefault(variable, marked));
      if (setting.value().isEmpty() || overruled.contains(flag.name())) {
        continue;
      }
      values.put(flag.name(), setting);
      if (COMMENT.matcher(setting.value()).find()) {
        warnings.add(
            variable
                + "="
                + setting.value()
                + ": the text after # is part of the value; put comments on their own lines");
      }
    }
    for (String variable : new TreeSet<>(environment.keySet())) {
      if (variable.startsWith(PREFIX)) {
        warnOfSlip(variable, warnings);
      }
    }
    return values;
  }

  private static void warnOfSlip(String variable, List<String> warnings) {
    String name = variable.substring(PREFIX.length()).toLowerCase(Locale.ROOT).replace('_', '-');
    if (name.length() < SLIP_LENGTH_MIN || Flags.find(name).isPresent()) {
      return;
    }
    FlagNames.nearest(name, SLIP_LETTERS_MAX)
        .flatMap(Flags::find)
        .ifPresent(
            flag ->
                warnings.add(
                    variable + " is ignored; did you mean " + flag.environmentName() + "?"));
  }
}
