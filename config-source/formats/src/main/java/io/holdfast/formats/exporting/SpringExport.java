package io.holdfast.formats.exporting;

import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.keys.Precedence;
import io.holdfast.formats.keys.ProfileNames;
import io.holdfast.formats.keys.SpringNames;
import io.holdfast.formats.keys.SpringSources;
import io.holdfast.formats.keys.StoredClaim;
import io.holdfast.formats.keys.StoredDocument;
import io.holdfast.formats.keys.StoredKey;
import io.holdfast.formats.keys.StoredProperty;
import io.holdfast.formats.layers.Application;
import io.holdfast.formats.layers.Overlaps;
import io.holdfast.formats.parse.ProfileExpression;
import io.holdfast.formats.parse.Section;
import io.holdfast.formats.parse.Syntax;
import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.Warnings;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Exports an application's keys, including those of its profiles, as one multi-document Spring Boot
 * file, lowest priority first. Each document's {@code on-profile} condition combines all profiles
 * that its values depend on. A profile may come from the key prefix, the name of a stored file, a
 * section of that file, or a {@code %profile.} prefix.
 */
final class SpringExport {
  private static final int SECTIONS_MAX = 1000;

  /**
   * One document of the exported file: properties that apply if all the profile conditions hold.
   */
  private record Part(List<String> conditions, Map<String, String> properties) {}

  private final List<Part> parts = new ArrayList<>();
  private int sources;

  SpringExport(Application application) {
    SortedMap<String, List<StoredKey>> layers = new TreeMap<>();
    application.forEach(
        one ->
            layers
                .computeIfAbsent(
                    application.place().profileOf(one.layer()).orElse(""), any -> new ArrayList<>())
                .add(one.key()));
    Comparator<Octets> weakestFirst = Overlaps.strongestFirst(application.values()).reversed();
    layers.values().forEach(keys -> keys.sort(Comparator.comparing(StoredKey::key, weakestFirst)));
    layers.forEach(this::addLayer);
  }

  private void addLayer(String profile, List<StoredKey> keys) {
    List<StoredClaim> plain = new ArrayList<>();
    SortedMap<String, List<StoredKey>> documents = new TreeMap<>();
    for (StoredKey key : keys) {
      Optional<String> own = key.document().flatMap(StoredDocument::profile);
      StoredKey.Reading reading =
          key.read(0, new StoredKey.Profiles(own.stream().toList(), List.of()), List::of);
      if (reading.problem().isPresent()) {
        throw Export.unreadable(key.key(), reading.problem().get());
      }
      if (key.hasSections()) {
        documents.computeIfAbsent(own.orElse(""), any -> new ArrayList<>()).add(key);
      } else if (!reading.claims().isEmpty()) {
        StoredClaim first = reading.claims().get(0);
        plain.add(
            new StoredClaim(
                first.rank(),
                first.name(),
                first.property().with(StoredProperty.Visibility.LISTED)));
      }
    }
    documents.forEach(
        (own, files) -> {
          List<Part> sections = new ArrayList<>();
          files.forEach(
              file ->
                  file.sections()
                      .forEach(section -> sections.add(part(profile, own, file, section))));
          add(sections);
        });
    Map<String, String> values = new HashMap<>();
    Precedence.winners(plain, Dialect.SPRING)
        .forEach((name, claim) -> values.put(name, claim.property().value()));
    add(List.of(new Part(List.of(profile), values)));
  }

  private static Part part(String layer, String fileProfile, StoredKey file, Section section) {
    Map<String, String> values = new HashMap<>();
    section
        .entries()
        .forEach(
            (name, entry) ->
                file.document()
                    .orElseThrow()
                    .name(name)
                    .filter(any -> !Section.isActivation(name))
                    .ifPresent(
                        whole ->
                            values.put(SpringNames.unquoted(whole), entry.value().toString())));
    return new Part(
        List.of(
            layer, fileProfile, section.condition().map(one -> one.value().toString()).orElse("")),
        values);
  }

  /**
   * Adds groups of properties to the exported file, each as one or more YAML documents. Properties
   * with a profile prefix, such as {@code %dev.x}, move to a separate document for that profile.
   * The documents are ordered so that {@code %dev.x} overrides {@code %dev,test.x}, which overrides
   * {@code x}.
   *
   * @param weakestFirst the groups of properties, lowest priority first
   */
  private void add(List<Part> weakestFirst) {
    SortedMap<Integer, List<Part>> byStrength = new TreeMap<>();
    for (Part source : weakestFirst) {
      SortedMap<String, Map<String, String>> byMark = new TreeMap<>();
      source.properties.forEach(
          (name, value) -> {
            int length = ProfileNames.length(name);
            if (!Section.isActivation(name.substring(length))) {
              byMark
                  .computeIfAbsent(name.substring(0, length), any -> new HashMap<>())
                  .put(name.substring(length), value);
            }
          });
      byMark.forEach(
          (mark, values) -> {
            List<String> conditions =
                Stream.concat(
                        source.conditions.stream(),
                        ProfileNames.prefixes(mark).stream()
                            .map(one -> String.join(",", one.profiles())))
                    .filter(one -> !one.isEmpty())
                    .distinct()
                    .toList();
            byStrength
                .computeIfAbsent(
                    mark.isEmpty() ? Integer.MIN_VALUE : -mark.split(",", -1).length,
                    any -> new ArrayList<>())
                .add(new Part(conditions, values));
          });
    }
    byStrength.values().forEach(some -> some.forEach(this::append));
  }

  private void append(Part part) {
    if (++sources > SECTIONS_MAX) {
      throw Export.unfit("there are more than " + SECTIONS_MAX + " profiles and sections");
    }
    if (!parts.isEmpty() && parts.get(parts.size() - 1).conditions.equals(part.conditions)) {
      override(parts.get(parts.size() - 1).properties, part.properties);
    } else {
      parts.add(part);
    }
  }

  private static void override(Map<String, String> weaker, Map<String, String> stronger) {
    SpringSources.giveWay(weaker, stronger, (own, winner) -> winner);
    weaker.putAll(stronger);
  }

  String write(Syntax syntax, Warnings warnings) {
    List<String> texts = new ArrayList<>();
    Map<String, Map.Entry<List<String>, String>> earlier = new HashMap<>();
    for (Part part : parts) {
      String head = "";
      if (!part.conditions.isEmpty()) {
        Map<String, String> condition = Map.of(Section.ON_PROFILE, expression(part.conditions));
        head =
            syntax == Syntax.PROPERTIES
                ? Writers.properties(condition)
                : Writers.tree(condition, syntax);
      }
      if (!head.isEmpty() && !part.conditions.contains(ProfileExpression.DEFAULT)) {
        part.properties.forEach(
            (name, value) -> {
              var other = earlier.put(SpringNames.visible(name), Map.entry(part.conditions, value));
              if (other != null
                  && !other.getKey().equals(part.conditions)
                  && !other.getValue().equals(value)) {
                warnings.add(
                    "if profiles that set one property are active together, the last section of this file wins; holdfast pull writes a file for each profile");
              }
            });
      }
      texts.add(
          head
              + (syntax == Syntax.PROPERTIES
                  ? Writers.properties(part.properties)
                  : SpringYaml.write(part.properties)));
    }
    return String.join(syntax == Syntax.PROPERTIES ? "#---\n" : "---\n", texts);
  }

  /**
   * Combines profile conditions into one Spring profile expression that requires all of them. For
   * example, {@code dev,test} and {@code eu} give {@code (dev | test) & eu}. The comma must be
   * replaced because Spring splits a condition at its commas first, and Spring requires parentheses
   * to mix operators.
   */
  private static String expression(List<String> conditions) {
    return conditions.size() == 1
        ? conditions.get(0)
        : conditions.stream()
            .map(
                one ->
                    one.contains(",")
                        ? Stream.of(one.split(",", -1))
                            .map(SpringExport::operand)
                            .collect(Collectors.joining(" | "))
                        : one)
            .map(SpringExport::operand)
            .collect(Collectors.joining(" & "));
  }

  private static String operand(String expression) {
    return ProfileExpression.isName(expression.strip())
        ? expression.strip()
        : "(" + expression + ")";
  }
}
