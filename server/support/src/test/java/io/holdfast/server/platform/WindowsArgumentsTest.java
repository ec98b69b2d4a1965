package io.holdfast.server.platform;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("unit")
class WindowsArgumentsTest {
  @Test
  void blanksSeparateArgumentsOutsideQuotes() {
    assertEquals(List.of(), WindowsArguments.split(" "));
    assertEquals(
        List.of("put", "", "--a=b c", "*", "open "),
        WindowsArguments.split(" put \"\"\t--a=\"b c\"  * \"open "));
  }

  @Test
  void backslashesEscapeOnlyBeforeAQuote() {
    assertEquals(List.of("\\\\host\\share\\"), WindowsArguments.split("\\\\host\\share\\"));
    assertEquals(List.of("C:\\my data\\", "x"), WindowsArguments.split("\"C:\\my data\\\\\" x"));
    assertEquals(List.of("{\"a\":1}", "\\\""), WindowsArguments.split("{\\\"a\\\":1} \\\\\\\""));
  }

  @Test
  void aDoubledQuoteInsideQuotesIsLiteral() {
    assertEquals(List.of("{\"a b\": 1}"), WindowsArguments.split("\"{\"\"a b\"\": 1}\""));
  }
}
