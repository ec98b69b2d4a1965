package io.holdfast.server.app.flag;

import io.holdfast.driver.shared.internal.DurationText;
import io.holdfast.server.app.flag.Flag.Support;
import io.holdfast.server.input.CommaList;
import io.holdfast.server.input.MemberUrl;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The values of all flags for one start, checked one by one: those given, and the defaults of the
 * rest. Immutable.
 */
public final class FlagValues {
  private final Map<String, Setting> given;
  private final List<String> warnings;

  private FlagValues(Map<String, Setting> given, List<String> warnings) {
    this.given = Map.copyOf(given);
    this.warnings = List.copyOf(warnings);
  }

  /**
   * Takes what the command line gave, then for the rest the {@code ETCD_} variables. Variables that
   * name no flag, and empty ones, are ignored, as etcd does.
   *
   * @throws UsageException when a value is unusable or a refused flag is set
   */
  public static FlagValues of(Map<String, String> commandLine, Map<String, String> environment) {
    List<String> warnings = new ArrayList<>();
    Map<String, Setting> values = Variables.read(environment, commandLine.keySet(), warnings);
    commandLine.forEach((name, value) -> values.put(name, Setting.unquoted("--" + name, value)));
    Setting file = values.get(Flags.CONFIG_FILE.name());
    if (file == null || file.value().isEmpty()) {
      return checked(values, warnings);
    }
    warnings.clear();
    for (String name : commandLine.keySet()) {
      if (!name.equals(Flags.CONFIG_FILE.name())) {
        warnings.add("flag --" + name + " is ignored because a configuration file is given");
      }
    }
    Map<String, Setting> written = ConfigFile.read(file);
    if (written.isEmpty()) {
      warnings.add(file.value() + " contains no settings; every flag has its default");
    }
    return checked(written, warnings);
  }

  /**
   * What was given, usable or not, for a report on it: only {@link #isGiven} and {@link #text} may
   * be asked. Why a configuration file could not be read is its one warning.
   */
  public static FlagValues unchecked(
      Map<String, String> commandLine, Map<String, String> environment) {
    Map<String, Setting> values =
        Variables.read(environment, commandLine.keySet(), new ArrayList<>());
    commandLine.forEach((name, value) -> values.put(name, Setting.unquoted("--" + name, value)));
    Setting file = values.get(Flags.CONFIG_FILE.name());
    try {
      if (file != null && !file.value().isEmpty()) {
        values.putAll(ConfigFile.read(file));
      }
      return new FlagValues(values, List.of());
    } catch (UsageException unreadable) {
      return new FlagValues(values, List.of(unreadable.getMessage()));
    }
  }

  private static FlagValues checked(Map<String, Setting> given, List<String> warnings) {
    Map<String, Setting> values = new LinkedHashMap<>();
    given.forEach(
        (name, setting) -> {
          Flag flag = Flags.find(name).orElseThrow(() -> FlagNames.unknown("--" + name));
          Setting normal = normal(flag, setting, warnings);
          String value = normal.value();
          values.put(name, normal);
          boolean changed = !value.isEmpty() && !value.equals(flag.defaultValue());
          if (flag.support() == Support.REFUSED && changed) {
            throw new UsageException(
                setting.written()
                    + "="
                    + value
                    + " is not supported: "
                    + flag.text()
                    + "; remove it");
          }
          if (flag.support() == Support.OLD_NAME) {
            String now = name.substring(Flag.EXPERIMENTAL.length());
            warnings.add("flag --" + name + " is deprecated; use --" + now);
            if (!given.containsKey(now)) {
              values.put(now, normal);
            }
          }
          if (flag.support() == Support.INERT) {
            warnings.add("flag --" + name + " has no effect: " + flag.text());
          }
        });
    return new FlagValues(values, warnings);
  }

  private static Setting normal(Flag flag, Setting setting, List<String> warnings) {
    String written = flag.type().normal(setting.value());
    Flag current =
        flag.support() == Support.OLD_NAME
            ? Flags.find(flag.name().substring(Flag.EXPERIMENTAL.length())).orElseThrow()
            : flag;
    String value = EtcdValues.meaning(current, written);
    flag.type()
        .problemWith(value)
        .ifPresent(
            problem -> {
              throw setting.unusable(problem);
            });
    if (!value.equals(written) && flag.support() != Support.INERT) {
      warnings.add(setting.written() + "=" + setting.value() + " is treated as " + value);
    }
    return new Setting(setting.written(), value);
  }

  /** One line for each flag that was given and does nothing, or whose value was adjusted. */
  public List<String> warnings() {
    return warnings;
  }

  /** Whether the operator gave the flag, by whatever way. */
  public boolean isGiven(Flag flag) {
    return given.containsKey(flag.name());
  }

  /** Where the operator wrote the flag: on the command line, in a variable or in a file. */
  public String written(Flag flag) {
    return setting(flag).written();
  }

  /** The refusal of a flag's value, which names it as the operator wrote it. */
  public UsageException unusable(Flag flag, String how) {
    return setting(flag).unusable(how);
  }

  private Setting setting(Flag flag) {
    return given.getOrDefault(flag.name(), new Setting("--" + flag.name(), flag.defaultValue()));
  }

  public String text(Flag flag) {
    return setting(flag).value();
  }

  public boolean bool(Flag flag) {
    return text(flag).equals("true");
  }

  public long whole(Flag flag) {
    return Long.parseLong(text(flag));
  }

  public Duration duration(Flag flag) {
    return DurationText.parse(text(flag))
        .orElseThrow(() -> new IllegalStateException("unchecked duration of --" + flag.name()));
  }

  /** The words of a list, without a comma too many. */
  public List<String> words(Flag flag) {
    return CommaList.of(text(flag));
  }

  /**
   * The entries of a list of mappings, each as if its keys were given as flags.
   *
   * @param prefix what the keys leave out of the flags' names
   */
  public List<FlagValues> entries(
      Flag flag, String prefix, List<Flag> required, List<Flag> optional) {
    List<FlagValues> entries = new ArrayList<>();
    for (Map<String, Setting> entry : ConfigFile.entries(setting(flag), prefix)) {
      Map<String, Setting> rest = new LinkedHashMap<>(entry);
      optional.forEach(one -> rest.remove(one.name()));
      for (Flag one : required) {
        Setting found = rest.remove(one.name());
        if (found == null || found.value().isBlank()) {
          throw new UsageException(
              ConfigFile.entryName(setting(flag), entries.size())
                  + ": "
                  + one.name().substring(prefix.length())
                  + " is missing; add it");
        }
      }
      if (!rest.isEmpty()) {
        throw rest.values().iterator().next().unusable("an entry cannot have this key; remove it");
      }
      entries.add(checked(entry, new ArrayList<>()));
    }
    return entries;
  }

  public List<MemberUrl> urls(Flag flag) {
    return MemberUrl.list(text(flag));
  }
}
