package io.holdfast.server.configuration.api.configserver;

import io.holdfast.formats.keys.SpelText;
import io.holdfast.formats.keys.SpringNames;
import io.holdfast.formats.keys.StoredProperty;
import io.holdfast.formats.layers.EffectiveConfig;
import io.holdfast.formats.schema.Placeholder;
import io.holdfast.formats.text.ShortList;
import io.holdfast.server.configuration.api.configserver.ResolvedLayers.Property;
import io.holdfast.server.rest.http.Problem;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Keeps stored values that Spring would run as SpEL from its Config Server client, unless the
 * client allows them. The client expands references first, so values that only together open an
 * expression or a further reference count too. Not thread-safe.
 */
final class ExpressionGuard {
  static final String HEADER = "Holdfast-Allow-Expressions";

  /** The client binds these from the first response too, so a writer could turn the guard off. */
  private static final Set<String> CLIENT_SETTINGS =
      Set.of(
          SpringNames.letters(SpelText.CLIENT_SETTING),
          SpringNames.letters("spring.cloud.config.media-type"));

  private static final int DEPTH_MAX = 64;
  private static final int NAMES_MAX = 20;

  /**
   * What a text may be after its references are expanded.
   *
   * @param opens whether it may start with an opening brace
   * @param prefixes whether it may end with {@code #} or {@code $}
   * @param joins whether two of its parts may meet with those characters
   */
  private record Shape(boolean empty, boolean opens, boolean prefixes, boolean joins) {
    static final Shape EMPTY = new Shape(true, false, false, false);
    static final Shape ANY = new Shape(true, true, true, false);

    static Shape of(String plain) {
      return new Shape(
          plain.isEmpty(),
          plain.startsWith("{"),
          plain.endsWith("#") || plain.endsWith("$"),
          false);
    }

    Shape or(Shape other) {
      return new Shape(
          empty || other.empty,
          opens || other.opens,
          prefixes || other.prefixes,
          joins || other.joins);
    }

    Shape then(Shape next) {
      return new Shape(
          empty && next.empty,
          opens || (empty && next.opens),
          next.prefixes || (next.empty && prefixes),
          joins || next.joins || (prefixes && next.opens));
    }
  }

  private final EffectiveConfig config;
  private final Map<String, Shape> referenced = new HashMap<>();

  ExpressionGuard(EffectiveConfig config) {
    this.config = config;
  }

  /**
   * Throws a {@link Problem} if a property may be run as an expression, and is not allowed.
   *
   * @param header the client's comma-separated names, or {@code true} for all
   */
  void check(List<Property> properties, String header) {
    Set<String> allowed =
        Stream.of(header.split(","))
            .map(name -> SpringNames.uniform(name.strip()))
            .collect(Collectors.toSet());
    for (Property property : properties) {
      if (CLIENT_SETTINGS.contains(SpringNames.letters(property.name()))) {
        throw refusal(
            "%s decides whether stored values are run. Set it in the application, and delete it from %s."
                .formatted(property.name(), property.key()));
      }
    }
    List<Property> refused =
        properties.stream()
            .filter(one -> !allowed.contains("true") && mayRun(one.stored()))
            .filter(one -> !allowed.contains(SpringNames.uniform(one.name())))
            .toList();
    if (!refused.isEmpty()) {
      throw refusal(
          "Spring would run the stored value of %s as SpEL. Change the value, or allow it in the application with %s=%s"
              .formatted(
                  ShortList.of(
                      refused.stream().map(one -> one.name() + " in " + one.layer()).toList(),
                      NAMES_MAX),
                  SpelText.CLIENT_SETTING,
                  refused.stream()
                      .limit(NAMES_MAX)
                      .map(Property::name)
                      .collect(Collectors.joining(","))));
    }
  }

  private boolean mayRun(StoredProperty stored) {
    String value = stored.value();
    return (stored.isLiteral() ? value.contains("#{") : SpelText.hasExpression(value))
        || (value.contains("${") && shapeOfValue(value, 0).joins());
  }

  /** Ignores escapes, because Spring expands the value of a reference a second time. */
  private Shape shapeOfValue(String value, int depth) {
    return shapeOf(value.replace("\\", ""), depth);
  }

  private Shape shapeOf(String text, int depth) {
    if (depth > DEPTH_MAX) {
      return Shape.ANY.then(Shape.ANY);
    }
    Shape shape = Shape.EMPTY;
    int copied = 0;
    for (Placeholder placeholder : Placeholder.in(text)) {
      Shape fallback = shapeOf(placeholder.fallback().orElse(""), depth + 1);
      shape =
          shape
              .then(Shape.of(text.substring(copied, placeholder.start())))
              .then(fallback.or(shapeOfReference(placeholder.name(), depth + 1)));
      copied = placeholder.end();
    }
    return shape.then(Shape.of(text.substring(copied)));
  }

  /** The application can override any property with an empty value. */
  private Shape shapeOfReference(String name, int depth) {
    if (name.contains("${")) {
      return Shape.ANY;
    }
    if (referenced.putIfAbsent(name, Shape.ANY) == null) {
      Shape found =
          config.candidatesFor(name).stream()
              .map(claim -> shapeOfValue(claim.property().value(), depth))
              .reduce(Shape.EMPTY, Shape::or);
      // The referenced property is checked under its own name.
      referenced.put(name, new Shape(true, found.opens(), found.prefixes(), false));
    }
    return referenced.get(name);
  }

  private static Problem refusal(String detail) {
    return new Problem(422, "stored-expression", "A stored value would be run as code", detail);
  }
}
