package io.holdfast.server.input;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.charset.Charset;
import java.util.function.UnaryOperator;

/** The ways in which editors, shells and other systems save one and the same text file. */
public enum SavedForm {
  AS_IT_IS(UTF_8, text -> text),
  WITH_A_MARK(UTF_8, text -> "\uFEFF" + text),
  UTF_16_OF_WINDOWS(UTF_16LE, text -> "\uFEFF" + text.replace("\n", "\r\n")),
  UTF_16_BIG_ENDIAN(UTF_16BE, text -> "\uFEFF" + text),
  LINE_ENDS_OF_WINDOWS(UTF_8, text -> text.replace("\n", "\r\n")),
  LINE_ENDS_OF_OLD_MACS(UTF_8, text -> text.replace('\n', '\r')),
  WITH_BLANKS_BEHIND_LINES(UTF_8, text -> text.replace("\n", " \t\n")),
  WITH_EMPTY_LINES_AT_THE_END(UTF_8, text -> text + "\n  \n\n"),
  WITHOUT_THE_LAST_LINE_END(UTF_8, text -> text.replaceAll("\n$", ""));

  private final Charset encoding;
  private final UnaryOperator<String> change;

  SavedForm(Charset encoding, UnaryOperator<String> change) {
    this.encoding = encoding;
    this.change = change;
  }

  /**
   * @param text with plain line ends, one behind the last line too
   */
  public byte[] save(String text) {
    return change.apply(text).getBytes(encoding);
  }
}
