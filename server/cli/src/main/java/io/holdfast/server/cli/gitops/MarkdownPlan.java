package io.holdfast.server.cli.gitops;

import io.holdfast.server.cli.text.TerminalText;
import java.nio.charset.StandardCharsets;

/**
 * Formats a plan as a comment on a pull request. All user-supplied text is in code blocks, where it
 * is neither markup nor a mention.
 */
final class MarkdownPlan {
  private static final int LINE_CHARS_MAX = 500;

  /** The lines of one code block, as many as fit. */
  private static final class Block {
    private final StringBuilder lines = new StringBuilder();
    private int bytesLeft;
    private int omitted;
    private int fenceLength = 3;

    Block(int bytesMax) {
      bytesLeft = bytesMax;
    }

    void add(String text) {
      if (omitted > 0) {
        omitted++;
        return;
      }
      String line = TerminalText.line(text);
      if (line.codePointCount(0, line.length()) > LINE_CHARS_MAX) {
        line = line.substring(0, line.offsetByCodePoints(0, LINE_CHARS_MAX)) + " [cut]";
      }
      bytesLeft -= line.getBytes(StandardCharsets.UTF_8).length + 1;
      if (bytesLeft < 0) {
        omitted++;
        return;
      }
      while (line.contains("`".repeat(fenceLength))) {
        fenceLength++;
      }
      lines.append(line).append('\n');
    }

    String text(String title, String language) {
      if (lines.isEmpty()) {
        return "";
      }
      String fence = "`".repeat(fenceLength);
      return "\n#### "
          + title
          + "\n\n"
          + fence
          + language
          + "\n"
          + lines
          + fence
          + "\n"
          + (omitted == 0
              ? ""
              : "\n**"
                  + omitted
                  + " more lines are left out** to fit a comment. Run `holdfast plan` to see all.\n");
    }
  }

  // The maximum length of each code block. Together with the headings and code fences, the blocks
  // stay below GitHub's limit of 65,536 characters for a comment.
  private final Block errors = new Block(5_000);
  private final Block notes = new Block(5_000);
  private final Block changes = new Block(46_000);
  private final Block files = new Block(4_000);

  void addChange(String line) {
    // Strip the indentation, so that the leading sign gives the line its diff color.
    changes.add(line.stripLeading());
  }

  void addError(String line) {
    errors.add(line);
  }

  void addNote(String note) {
    notes.add(note);
  }

  void addFiles(String line) {
    files.add(line);
  }

  String text(String summary) {
    return "### Holdfast plan\n\n"
        + summary
        + "\n"
        + errors.text("Errors", "text")
        + changes.text("Changes", "diff")
        + notes.text("Notes", "text")
        + files.text("Files of the applications that change", "text");
  }
}
