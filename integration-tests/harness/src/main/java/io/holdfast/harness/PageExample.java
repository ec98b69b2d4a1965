package io.holdfast.harness;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A command in a {@code console} block of the manual, and the output that the page shows. */
public record PageExample(String command, String output) {
  private static final Pattern FENCE = Pattern.compile("(?s)```console\\n(.*?)```");
  private static final Pattern COMMAND_END = Pattern.compile("(?<!\\\\)\\n");

  /** All examples of a page, in order. Fails if there are none. */
  public static List<PageExample> allOf(String page) {
    Matcher fences = FENCE.matcher(page);
    List<PageExample> examples = new ArrayList<>();
    while (fences.find()) {
      for (String part : fences.group(1).split("(?m)^\\$ ", -1)) {
        Matcher end = COMMAND_END.matcher(part);
        if (end.find()) {
          examples.add(new PageExample(part.substring(0, end.start()), part.substring(end.end())));
        }
      }
    }
    if (examples.isEmpty()) {
      throw new AssertionError("the page has no command in a console block");
    }
    return examples;
  }
}
