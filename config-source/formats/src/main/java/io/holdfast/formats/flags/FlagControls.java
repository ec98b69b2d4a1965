package io.holdfast.formats.flags;

import io.holdfast.formats.text.WorkMeter;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Lists the flags of a JSON document for the console, with the positions of the values that it can
 * edit. An edit replaces single values, so the rest of the text keeps its formatting. Each instance
 * is used for one document.
 */
public final class FlagControls {
  private static final String BETWEEN_VALUES = "{}[],: \t\r\n\ufeff";
  private static final long SPAN_BYTES = 250;

  /** A part of the text, in UTF-16 code units; {@code to} is exclusive. */
  public record Span(int from, int to) {}

  /**
   * An on/off setting of a flag. Replacing the text at {@code span} with {@code opposite} switches
   * it.
   */
  public record Toggle(boolean on, Span span, String opposite) {}

  /**
   * The percentage of users for whom a flag is true, with the positions of the weights for true
   * ({@code on}) and false ({@code off}) in the document's text.
   */
  public record Percentage(BigDecimal value, Span on, Span off) {}

  /**
   * One feature flag as the web console lists it, with the settings that can be edited there. An
   * invalid flag has no editable settings.
   *
   * @param value the switch for the flag's value, true or false; present only for a boolean flag
   *     without a targeting rule
   */
  public record Row(
      String name,
      String summary,
      Optional<String> problem,
      Optional<Toggle> enabled,
      Optional<Toggle> value,
      Optional<Percentage> percentage) {}

  private final String text;
  private final FlagDocument document;

  /**
   * Where the scalar values are in the document's text. Maps each parsed JSON object to the
   * positions of its scalar members, by member name. Also maps each two-element array, such as the
   * variant and weight {@code ["on", 10]}, to the positions of its elements, by index.
   */
  private final IdentityHashMap<Object, Map<Object, Span>> spans = new IdentityHashMap<>();

  private int at;

  private FlagControls(String text, FlagDocument document) {
    this.text = text;
    this.document = document;
    locate(document.json());
  }

  /** Lists the flags of a document that was read from this text. */
  public static List<Row> of(String text, FlagDocument document) {
    FlagControls controls = new FlagControls(text, document);
    List<Row> rows = new ArrayList<>();
    document.written().forEach((name, flag) -> rows.add(controls.row(name.toString(), flag)));
    return rows;
  }

  private Row row(String name, Object written) {
    Optional<FlagDocument.Flag> valid = Optional.ofNullable(document.flags().get(name));
    return new Row(
        name,
        FlagComparison.summary(written),
        Optional.ofNullable(document.invalidFlags().get(name)),
        valid.map(
            flag ->
                toggle(
                    flag.enabled(),
                    spans.get(written).get(FlagDocument.STATE),
                    flag.enabled() ? "DISABLED" : "ENABLED")),
        valid.flatMap(flag -> value(flag, spans.get(written).get(FlagDocument.DEFAULT_VARIANT))),
        valid
            .flatMap(flag -> Share.of((Map<?, ?>) written))
            .map(
                share ->
                    new Percentage(
                        share.percentage(),
                        spans.get(share.on()).get(1),
                        spans.get(share.off()).get(1))));
  }

  private static Optional<Toggle> value(FlagDocument.Flag flag, Span defaultVariant) {
    Object value = flag.defaultVariant().map(flag.variants()::get).orElse(null);
    if (flag.targeting().isPresent() || !(value instanceof Boolean on)) {
      return Optional.empty();
    }
    return flag.variants().entrySet().stream()
        .filter(variant -> !variant.getValue().equals(on))
        .findFirst()
        .map(opposite -> toggle(on, defaultVariant, opposite.getKey()));
  }

  private static Toggle toggle(boolean on, Span span, Object opposite) {
    return new Toggle(on, span, FlagJson.text(opposite));
  }

  /**
   * Finds and records where the scalars of a parsed JSON value are in the document's text. It walks
   * the value and the text together, which relies on the parser keeping members in document order.
   *
   * @return the position of the value itself if it is a scalar; empty for an object or array
   */
  private Optional<Span> locate(Object json) {
    if (json instanceof Map<?, ?> members) {
      members.forEach(
          (name, value) -> {
            nextScalar();
            locate(value).ifPresent(span -> remember(members, name, span));
          });
    } else if (json instanceof List<?> elements) {
      for (int index = 0; index < elements.size(); index++) {
        Optional<Span> span = locate(elements.get(index));
        if (span.isPresent() && elements.size() == 2) {
          remember(elements, index, span.get());
        }
      }
    } else {
      return Optional.of(nextScalar());
    }
    return Optional.empty();
  }

  private void remember(Object parent, Object name, Span span) {
    WorkMeter.hold(SPAN_BYTES);
    spans.computeIfAbsent(parent, first -> new HashMap<>()).put(name, span);
  }

  private Span nextScalar() {
    while (BETWEEN_VALUES.indexOf(text.charAt(at)) >= 0) {
      at++;
    }
    int from = at++;
    if (text.charAt(from) == '"') {
      while (text.charAt(at) != '"') {
        at += text.charAt(at) == '\\' ? 2 : 1;
      }
      at++;
    } else {
      while (BETWEEN_VALUES.indexOf(text.charAt(at)) < 0) {
        at++;
      }
    }
    return new Span(from, at);
  }
}
