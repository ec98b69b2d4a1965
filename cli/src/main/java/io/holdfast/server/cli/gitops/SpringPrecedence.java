package io.holdfast.server.cli.gitops;

import io.holdfast.formats.importing.ApplicationFile;
import io.holdfast.formats.importing.ApplicationFiles;
import io.holdfast.formats.importing.ApplicationFiles.Setting;
import io.holdfast.formats.keys.ListNames;
import io.holdfast.formats.parse.ProfileExpression;
import io.holdfast.formats.parse.Section;
import io.holdfast.formats.text.Octets;
import io.holdfast.server.cli.TerminalText;
import io.holdfast.server.cli.access.CommandFailure;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * In Spring Cloud Config, {@code application-prod.yml} wins over {@code orders.yml}. Here all of an
 * application's layers win over the shared ones, so a folder that depends on that is refused.
 */
final class SpringPrecedence {
  private static final int NAMED_MAX = 5;

  /** What the shared files of each profile set, by property or list. */
  private final Map<String, Map<String, Value>> shared = new TreeMap<>();

  /** A property's value, or all elements of a list. */
  private record Value(ApplicationFile.Source file, Map<String, Octets> byName) {}

  SpringPrecedence(List<ApplicationFile> sharedFiles) {
    ApplicationFiles merged = ConfigurationFolder.merge(sharedFiles);
    for (String profile : merged.layers().keySet()) {
      shared.put(profile, values(merged, profile, profile));
    }
  }

  /**
   * Throws a {@link CommandFailure} if the application would get another value than from Spring.
   */
  void check(String application, ApplicationFiles own) {
    shared.forEach(
        (profile, ofProfile) -> {
          NavigableMap<String, Value> lost = values(own, "", profile);
          lost.keySet().removeAll(values(own, profile, profile).keySet());
          lost.entrySet().removeIf(one -> !hides(one.getValue(), ofProfile.get(one.getKey())));
          if (!lost.isEmpty()) {
            throw CommandFailure.usage(
                TerminalText.line(
                    "%s would win over %s, unlike in Spring Cloud Config, for %s%s"
                        .formatted(
                            lost.firstEntry().getValue().file.path(),
                            ofProfile.get(lost.firstKey()).file.path(),
                            String.join(", ", lost.keySet().stream().limit(NAMED_MAX).toList()),
                            lost.size() > NAMED_MAX ? " and others" : "")),
                TerminalText.line(
                    "Set the value for this profile in %s-%s.yml, or remove it from one of the files."
                        .formatted(application, profile)));
          }
        });
  }

  private static boolean hides(Value own, Value ofShared) {
    return ofShared != null && own.file.spring() && !own.byName.equals(ofShared.byName);
  }

  /** What a layer sets under a profile. Its keys win over its document. */
  private static NavigableMap<String, Value> values(
      ApplicationFiles files, String layer, String profile) {
    NavigableMap<String, Value> values = new TreeMap<>();
    ApplicationFile document = files.documents().get(layer);
    for (Section section : document == null ? List.<Section>of() : document.sections()) {
      if (section.condition().stream()
          .allMatch(one -> ProfileExpression.matches(one, List.of(profile)))) {
        Map<String, Setting> settings = new HashMap<>();
        section
            .entries()
            .forEach(
                (name, entry) -> {
                  if (!Section.isCondition(name)) {
                    settings.put(name, new Setting(name, entry.value(), document.source()));
                  }
                });
        values.putAll(byRoot(settings));
      }
    }
    values.putAll(byRoot(files.layers().getOrDefault(layer, new TreeMap<>())));
    return values;
  }

  private static Map<String, Value> byRoot(Map<String, Setting> settings) {
    Map<String, Value> values = new HashMap<>();
    settings.forEach(
        (name, setting) ->
            values
                .computeIfAbsent(
                    ListNames.root(name), root -> new Value(setting.file(), new HashMap<>()))
                .byName
                .put(name, setting.value()));
    return values;
  }
}
