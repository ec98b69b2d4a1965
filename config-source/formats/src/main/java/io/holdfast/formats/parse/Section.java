package io.holdfast.formats.parse;

import io.holdfast.formats.text.InvalidFileException;
import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.Position;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * A YAML document, or the part of a properties file between two {@code #---} lines.
 *
 * @param entries its properties by name
 */
public record Section(Map<String, Entry> entries) {
  public static final String ON_PROFILE = "spring.config.activate.on-profile";

  /** The second is the name that Spring Boot used before 2.4. */
  private static final List<String> CONDITIONS = List.of(ON_PROFILE, "spring.profiles");

  public static final String PLATFORM = "spring.config.activate.on-cloud-platform";

  /** The Spring profile expression that the section applies under. */
  public Optional<Entry> condition() {
    List<Entry> parts = new ArrayList<>(0);
    entries.forEach(
        (name, entry) -> {
          if (isCondition(name) && !entry.value().toString().isBlank()) {
            parts.add(entry);
          }
        });
    Optional<Entry> whole = parts.stream().filter(part -> !part.name().endsWith("]")).findFirst();
    if (whole.isPresent() || parts.isEmpty()) {
      return whole;
    }
    String joined =
        parts.stream().map(part -> part.value().toString()).collect(Collectors.joining(","));
    return Optional.of(
        new Entry(parts.get(0).name(), Octets.utf8(joined), parts.get(0).position()));
  }

  /** Whether any of them applies only under a Spring profile expression. */
  public static boolean hasConditions(List<Section> sections) {
    return sections.stream().anyMatch(section -> section.condition().isPresent());
  }

  /** Whether the name is that of a section's condition, or of one of its elements. */
  public static boolean isCondition(String name) {
    // YAML names with dots are quoted.
    return isOfSpring(name)
        && name.contains("profile")
        && CONDITIONS.contains(name.replace("\"", "").replaceFirst("\\[\\d+]$", ""));
  }

  /** Whether the name says when its section applies: under a profile, or on a platform. */
  public static boolean isActivation(String name) {
    return isCondition(name) || name.equals(PLATFORM);
  }

  /** A quick test that most other names fail. */
  private static boolean isOfSpring(String name) {
    return name.startsWith("spring") || name.startsWith("\"");
  }

  /** Returns where this section has a Spring condition that only the application can evaluate. */
  public Optional<Position> platformCondition() {
    return entries.entrySet().stream()
        .filter(one -> isOfSpring(one.getKey()) && one.getKey().replace("\"", "").equals(PLATFORM))
        .map(one -> one.getValue().position())
        .findFirst();
  }

  /** Refuses to import a section that the store would apply on every platform. */
  public void requireNoPlatform() {
    platformCondition()
        .ifPresent(
            position -> {
              throw new InvalidFileException(
                  position,
                  "the store cannot evaluate on-cloud-platform; use on-profile, or keep this section in the application's own file");
            });
  }
}
