package io.holdfast.releases;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Turns a response into what is recorded of it. JSON and tables are taken apart, so that they may
 * gain fields and columns. Of what varies between runs or is prose, only the type is kept.
 */
final class Results {
  /** Fields and columns that hold sizes, hashes, durations and positions in the Raft log. */
  private static final Pattern VARYING =
      Pattern.compile(
          "(?i)raft.?(term|index|applied.?index)|.*(db|total).?size.*|hash|took|blob"
              + "|remaining_bytes|token|index|address|time_millis|key_?ids?");

  /** Fields that hold messages for people. etcd's own are kept, because clients match on them. */
  private static final Set<String> PROSE = Set.of("detail", "title", "message", "error", "ERROR");

  private static final Pattern OF_ETCD = Pattern.compile("(etcdserver|election|mutex|auth): .*");
  private static final Pattern TIME =
      Pattern.compile("\\d{4}-\\d\\d-\\d\\d[T ]\\d\\d:\\d\\d:\\d\\d(\\.\\d+)?");
  private static final String EVENT_DATA = "data: ";

  private final Step step;
  private final Variables variables;

  private Results(Step step, Variables variables) {
    this.step = step;
    this.variables = variables;
  }

  static JsonNode of(Step step, Response response, Variables variables) {
    ObjectNode result = response.outcome().deepCopy();
    if (!step.has("prose")) {
      addContent(step, response.text(), result);
    }
    return new Results(step, variables).mask("", result, false);
  }

  private static void addContent(Step step, String text, ObjectNode result) {
    Optional<JsonNode> document = json(text);
    if (document.isPresent()) {
      result.set("json", document.get());
    } else if (step.has("settings")) {
      result.set("settings", settings(text));
    } else if (text.startsWith("+-")) {
      result.set("table", table(text));
    } else if (text.isEmpty()) {
      if (result.has("exit") || result.has("status")) {
        result.putArray("lines");
      }
    } else {
      ArrayNode lines = result.putArray("lines");
      Pattern wanted = Pattern.compile(step.value("match").orElse(""));
      // The empty string at the end stands for the final line feed.
      for (String line : text.split("\n", -1)) {
        if (wanted.matcher(line).find()) {
          lines.add(line(line));
        }
      }
    }
  }

  /** Lines of the form {@code name=value} or {@code name: value}, without comments. */
  private static ObjectNode settings(String text) {
    ObjectNode settings = Facts.object();
    text.lines()
        .filter(line -> !line.isBlank() && !line.startsWith("#"))
        .map(line -> line.split("=|: ", 2))
        .forEach(parts -> settings.put(parts[0], parts.length == 2 ? parts[1] : ""));
    return settings;
  }

  private static JsonNode line(String line) {
    if (line.startsWith(EVENT_DATA)) {
      return Facts.object().set("data", line(line.substring(EVENT_DATA.length())));
    }
    return json(line).orElse(new TextNode(line));
  }

  private static Optional<JsonNode> json(String text) {
    if (!text.startsWith("{") && !text.startsWith("[")) {
      return Optional.empty();
    }
    try {
      return Optional.of(Facts.JSON.readTree(text));
    } catch (JsonProcessingException otherText) {
      return Optional.empty();
    }
  }

  private static ArrayNode table(String text) {
    List<List<String>> rows =
        text.lines()
            .filter(line -> line.startsWith("|"))
            .map(
                line ->
                    Pattern.compile("\\|").splitAsStream(line).skip(1).map(String::strip).toList())
            .toList();
    ArrayNode table = Facts.JSON.createArrayNode();
    for (List<String> row : rows.subList(1, rows.size())) {
      ObjectNode cells = table.addObject();
      for (int column = 0; column < row.size(); column++) {
        cells.put(rows.get(0).get(column), row.get(column));
      }
    }
    return table;
  }

  private JsonNode mask(String field, JsonNode value, boolean inVarying) {
    boolean varying =
        inVarying
            || VARYING.matcher(field).matches()
            || step.values("vary").stream().anyMatch(field::matches);
    if (value.isObject()) {
      ObjectNode masked = Facts.object();
      value
          .properties()
          .forEach(
              inner -> masked.set(inner.getKey(), mask(inner.getKey(), inner.getValue(), varying)));
      return masked;
    }
    if (value.isArray()) {
      List<JsonNode> masked = new ArrayList<>();
      value.forEach(element -> masked.add(mask(field, element, varying)));
      if (step.values("unordered").contains(field)) {
        masked.sort(Comparator.comparing(Results::sortKey));
      }
      return Facts.JSON.createArrayNode().addAll(masked);
    }
    Optional<String> beginning =
        step.value("begins")
            .map(Pattern::compile)
            .map(pattern -> pattern.matcher(value.asText()))
            .filter(Matcher::lookingAt)
            .map(Matcher::group);
    if (beginning.isPresent()) {
      return new TextNode(beginning.get() + "...");
    }
    if (varying || (PROSE.contains(field) && !OF_ETCD.matcher(value.asText()).matches())) {
      return new TextNode("<" + value.getNodeType().name().toLowerCase(Locale.ROOT) + ">");
    }
    if (value.isTextual()) {
      return new TextNode(maskText(value.asText()));
    }
    String named = variables.abbreviate(value.asText());
    return named.equals(value.asText()) ? value : new TextNode("<number " + named + ">");
  }

  /** Members are listed in the order of their random IDs, of which only the names are left. */
  private static String sortKey(JsonNode element) {
    return element.isObject() ? element.path("ID").asText() : element.asText();
  }

  private String maskText(String text) {
    String masked = TIME.matcher(variables.abbreviate(text)).replaceAll("<time>");
    for (String pattern : step.values("mask")) {
      masked = masked.replaceAll(pattern, "*");
    }
    return masked;
  }
}
