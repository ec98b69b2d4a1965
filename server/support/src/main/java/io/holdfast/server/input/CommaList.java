package io.holdfast.server.input;

import java.util.Arrays;
import java.util.List;

/** Lists as flags and requests write them: words with commas between. */
public final class CommaList {
  private CommaList() {}

  /**
   * The words in their order, without blanks around them. A comma too many, as templates leave it
   * behind the last word, adds none.
   */
  public static List<String> of(String text) {
    return Arrays.stream(text.split(",")).map(String::strip).filter(w -> !w.isEmpty()).toList();
  }
}
