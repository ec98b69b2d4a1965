package io.holdfast.server.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;

/** The help of every command has an example, and every example parses. None is executed. */
@Tag("unit")
@Tag("slow")
@Tag("command-features")
class HelpExamplesTest {
  /** A call of the program on an indented line, up to a comment or a shell operator. */
  private static final Pattern EXAMPLE =
      Pattern.compile("(?m)^  (?:\\S.*?(?:; |\\(|' ))??holdfast ([^#<>|;)\\n]*)");

  private static final Pattern WORD = Pattern.compile("\"[^\"]*\"|'[^']*'|\\S+");
  private static final CommandLine ROOT = CommandLineRunner.commandLine();

  static Stream<String> commands() {
    return withDescendants(ROOT)
        .map(command -> command.getCommandSpec().qualifiedName())
        .distinct();
  }

  private static Stream<CommandLine> withDescendants(CommandLine command) {
    return Stream.concat(
        Stream.of(command),
        command.getSubcommands().values().stream().flatMap(HelpExamplesTest::withDescendants));
  }

  @ParameterizedTest
  @MethodSource("commands")
  void helpHasAnExampleThatParses(String command) {
    String help = help(command);
    List<String> called =
        EXAMPLE
            .matcher(help.substring(help.indexOf("\nExamples:\n") + 1).replace("\\\n", ""))
            .results()
            .map(example -> parse(example.group(1)))
            .toList();
    assertTrue(called.stream().anyMatch(name -> (name + " ").startsWith(command + " ")), help);
  }

  private static String help(String command) {
    List<String> words = new ArrayList<>(List.of(words(command)));
    words.remove(0);
    words.add("--help");
    String[] arguments = words.toArray(String[]::new);
    StringWriter out = new StringWriter();
    CommandLine line = CommandLineRunner.commandLine(arguments).setOut(new PrintWriter(out, true));
    assertEquals(0, line.execute(arguments));
    return out.toString().replace("\r\n", "\n");
  }

  /** Returns the full name of the command that the example calls. */
  private static String parse(String example) {
    String[] arguments = words(example);
    List<CommandLine> path =
        CommandLineRunner.commandLine(arguments).parseArgs(arguments).asCommandLineList();
    CommandLine called = path.get(path.size() - 1);
    assertTrue(called.getSubcommands().isEmpty(), example);
    return called.getCommandSpec().qualifiedName();
  }

  private static String[] words(String line) {
    return WORD.matcher(line)
        .results()
        .map(MatchResult::group)
        .map(word -> word.replaceAll("^[\"']|[\"']$", ""))
        .toArray(String[]::new);
  }
}
