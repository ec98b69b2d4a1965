package io.holdfast.server.configuration.api.schema;

import io.holdfast.api.holdfastpb.EffectiveProperty;
import io.holdfast.formats.flags.FlagControls;
import io.holdfast.formats.flags.FlagDocument;
import io.holdfast.formats.flags.FlagProperties;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.eclipse.microprofile.openapi.annotations.media.Schema;

/**
 * A feature flag in a REST response, with the text edits by which a client can switch it. Null
 * fields are left out.
 */
@Schema(description = "A feature flag, with the edits of its property's value that change it.")
public record FeatureFlag(
    String name,
    @Schema(description = "The property that defines it: flagd, or one below features.")
        String property,
    String summary,
    @Schema(description = "Why the definition is invalid.") String problem,
    @Schema(description = "The state of a definition.") Toggle enabled,
    @Schema(description = "For a boolean that is the same for all users.") Toggle value,
    @Schema(description = "For a boolean with one fractional rule.") Percentage percentage) {

  /** A feature flag's on/off setting, and the edit that switches it. */
  @Schema(name = "FlagToggle")
  public record Toggle(
      boolean on,
      @Schema(description = "Where the value has it: [from, to] in UTF-16 code units.")
          List<Integer> span,
      @Schema(description = "The text that selects the other state there.") String opposite) {}

  /** The percentage of users for whom a flag is true. */
  @Schema(name = "FlagPercentage")
  public record Percentage(
      double value,
      @Schema(description = "Where the value has the weight of true.") List<Integer> onSpan,
      @Schema(description = "Where the value has the weight of false.") List<Integer> offSpan) {}

  /** Whether a property defines feature flags, and its value may be shown. */
  static boolean isSource(EffectiveProperty property, boolean reveal) {
    return property.hasSource()
        && (reveal || !property.getSecret())
        && (property.getName().equals(FlagDocument.PROPERTY)
            || property.getName().startsWith(FlagProperties.PREFIX));
  }

  /**
   * Returns the feature flags that an application's properties define, sorted by name. Flags come
   * from the definitions in the property {@code flagd}, and from properties such as {@code
   * features.dark-mode}. If both define the same flag, the one in {@code flagd} is listed.
   */
  static List<FeatureFlag> of(List<EffectiveProperty> sources) {
    List<FeatureFlag> flags = new ArrayList<>();
    sources.stream()
        .filter(one -> one.getName().equals(FlagDocument.PROPERTY))
        .forEach(one -> flags.addAll(definedIn(one.getSource().getValue())));
    Set<String> defined = new HashSet<>(flags.stream().map(FeatureFlag::name).toList());
    sources.stream()
        .filter(one -> one.getName().startsWith(FlagProperties.PREFIX))
        .map(one -> ofProperty(one.getName(), one.getSource().getValue()))
        .filter(one -> !defined.contains(one.name))
        .forEach(flags::add);
    flags.sort(Comparator.comparing(FeatureFlag::name));
    return flags;
  }

  private static List<FeatureFlag> definedIn(String text) {
    String property = FlagDocument.PROPERTY;
    FlagDocument document = FlagDocument.read(text);
    if (!document.isReadable()) {
      return List.of(
          new FeatureFlag("", property, "", document.problems().get(0), null, null, null));
    }
    return FlagControls.of(text, document).stream()
        .map(
            row ->
                new FeatureFlag(
                    row.name(),
                    property,
                    row.summary(),
                    row.problem().orElse(null),
                    toggle(row.enabled()),
                    toggle(row.value()),
                    row.percentage()
                        .map(
                            one ->
                                new Percentage(
                                    one.value().doubleValue(), span(one.on()), span(one.off())))
                        .orElse(null)))
        .toList();
  }

  private static FeatureFlag ofProperty(String property, String text) {
    Toggle value =
        FlagProperties.word(text)
            .map(on -> new Toggle(on, List.of(0, text.length()), String.valueOf(!on)))
            .orElse(null);
    String name = property.substring(FlagProperties.PREFIX.length());
    return new FeatureFlag(name, property, text, null, null, value, null);
  }

  private static Toggle toggle(Optional<FlagControls.Toggle> toggle) {
    return toggle.map(one -> new Toggle(one.on(), span(one.span()), one.opposite())).orElse(null);
  }

  private static List<Integer> span(FlagControls.Span span) {
    return List.of(span.from(), span.to());
  }
}
