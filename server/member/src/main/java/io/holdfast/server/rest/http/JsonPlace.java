package io.holdfast.server.rest.http;

import com.fasterxml.jackson.core.JsonParser;

/** Where in a JSON text a parser is, as a person finds it. */
public final class JsonPlace {
  private JsonPlace() {}

  /** What to say of a text that the parser cannot read any further. */
  public static String malformed(JsonParser tokens) {
    return "the request is not valid JSON"
        + of(tokens)
        + ": check for a missing or extra quote, comma or bracket, or a duplicate field name";
  }

  /** The field under way with its line and column, to be put behind a word. */
  public static String of(JsonParser tokens) {
    String field = field(tokens);
    return (field.isEmpty() ? "" : " at the field " + field)
        + ", line "
        + tokens.currentLocation().getLineNr()
        + ", column "
        + tokens.currentLocation().getColumnNr();
  }

  /** The field under way, for example {@code success[0].request_put.key}. */
  public static String field(JsonParser tokens) {
    String pointer = tokens.getParsingContext().pathAsPointer().toString();
    return pointer.replaceAll("/(\\d+)", "[$1]").replace('/', '.').replaceFirst("^\\.", "");
  }
}
