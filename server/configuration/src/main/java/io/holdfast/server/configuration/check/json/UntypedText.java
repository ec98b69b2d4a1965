package io.holdfast.server.configuration.check.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.TextNode;

/** A value from a format without types: a string that may also spell another value. */
final class UntypedText extends TextNode {
  private static final long serialVersionUID = 1L;

  private final transient JsonNode spelled;
  private final boolean property;

  /**
   * Creates a value.
   *
   * @param spelled a number, a boolean or null; otherwise the text as an ordinary string
   * @param property whether it is a property's value, which also passes for a list of one
   */
  UntypedText(String text, JsonNode spelled, boolean property) {
    super(text);
    this.spelled = spelled;
    this.property = property;
  }

  JsonNode spelled() {
    return spelled;
  }

  /** A list with this one element, if it passes for that; otherwise this. */
  JsonNode asList() {
    return property
        ? JsonNodeFactory.instance.arrayNode().add(new UntypedText(textValue(), spelled, false))
        : this;
  }
}
