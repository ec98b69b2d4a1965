package io.holdfast.formats.parse;

import io.holdfast.formats.text.InvalidFileException;
import io.holdfast.formats.text.Position;
import io.holdfast.formats.text.WorkMeter;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.reader.StreamReader;
import org.yaml.snakeyaml.scanner.Constant;

/**
 * Feeds SnakeYAML from text in memory. Its own reader copies the current token once for every 1,024
 * characters, so a long value takes quadratic time.
 */
final class YamlInput extends StreamReader {
  /** SnakeYAML takes several marks for each node; together they account for it. */
  private static final int MARK_BYTES = 64;

  private final int[] text;
  private int index;
  private int documentStart;
  private int line;
  private int column;

  YamlInput(String source) {
    super("");
    WorkMeter.hold(2L * Integer.BYTES * source.length());
    text = codePoints(source);
    for (int at = 0; at < text.length; at++) {
      if (!isPrintable(text[at])) {
        throw new InvalidFileException(
            Position.after(new String(text, 0, at)),
            String.format("control character U+%04X; remove or escape it", text[at]));
      }
    }
  }

  private static int[] codePoints(String source) {
    int[] all = new int[source.codePointCount(0, source.length())];
    for (int at = 0, next = 0; at < all.length; at++) {
      all[at] = source.codePointAt(next);
      next += Character.charCount(all[at]);
    }
    return all;
  }

  @Override
  public Mark getMark() {
    WorkMeter.hold(MARK_BYTES);
    return new Mark("", index, line, column, text, index);
  }

  @Override
  public void forward(int length) {
    for (int step = 0; step < length && index < text.length; step++) {
      int passed = text[index++];
      if (Constant.LINEBR.has(passed) || (passed == '\r' && peek() != '\n')) {
        line++;
        column = 0;
      } else if (passed != 0xFEFF) {
        column++;
      }
    }
  }

  @Override
  public int peek() {
    return peek(0);
  }

  @Override
  public int peek(int offset) {
    return index + offset < text.length ? text[index + offset] : 0;
  }

  @Override
  public String prefix(int length) {
    return new String(text, index, Math.min(length, text.length - index));
  }

  @Override
  public String prefixForward(int length) {
    String prefix = prefix(length);
    index += length;
    column += length;
    return prefix;
  }

  @Override
  public int getColumn() {
    return column;
  }

  @Override
  public int getDocumentIndex() {
    return index - documentStart;
  }

  @Override
  public void resetDocumentIndex() {
    documentStart = index;
  }

  @Override
  public int getIndex() {
    return index;
  }

  @Override
  public int getLine() {
    return line;
  }
}
