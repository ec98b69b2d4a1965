package io.holdfast.server.cli;

import io.holdfast.driver.Compare;
import io.holdfast.driver.Connection;
import io.holdfast.driver.Operation;
import io.holdfast.driver.TxnRequest;
import io.holdfast.driver.TxnResult;
import io.holdfast.server.cli.access.Access;
import io.holdfast.server.cli.access.Action;
import io.holdfast.server.cli.access.ConnectionOptions;
import io.holdfast.server.cli.access.FormOption;
import io.holdfast.server.cli.access.Output;
import io.holdfast.server.cli.access.OverrideOption;
import io.holdfast.server.cli.access.Terminal;
import io.holdfast.server.cli.content.WriteAdvice;
import io.holdfast.server.cli.text.Notes;
import io.holdfast.server.cli.text.ShellWords;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.function.Supplier;
import org.yaml.snakeyaml.reader.UnicodeReader;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * {@code holdfast txn}: runs a transaction with conditions and a list of requests for each outcome.
 */
@Command(
    name = "txn",
    description = "Run a transaction: compare keys, then apply requests atomically.",
    footer = {
      "",
      "Reads three blocks from standard input, each ended by an empty line: the"
          + " comparisons, the requests to run if all of them are true, and the requests"
          + " to run otherwise.",
      "",
      "Examples:",
      "  holdfast txn <<'END'",
      "  mod(\"config/a\") = \"7\"",
      "",
      "  put config/a new",
      "  del config/b",
      "",
      "  get config/a",
      "  END",
      "",
      "A comparison tests the version, create, mod, value or lease of a key with =,"
          + " !=, < or >. A missing key has version 0. Requests are get, put and del with"
          + " their options."
    })
public final class TxnCommand implements Callable<Integer> {
  private static final Map<String, Supplier<Step>> STEPS =
      Map.of("get", GetCommand::new, "put", PutCommand::new, "del", DelCommand::new);

  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;
  @Mixin private OverrideOption override = new OverrideOption();
  @Mixin private FormOption form;

  @Option(
      names = {"-i", "--interactive"},
      description = "Print prompts even if standard input is not a terminal.")
  private boolean interactive;

  private int lineNumber;

  @Override
  public Integer call() throws IOException {
    // Resolve the credentials first, because standard input may begin with the password.
    Access access = connection.access();
    List<Compare> conditions;
    List<Step> success;
    List<Step> failure;
    try {
      BufferedReader input = new BufferedReader(new UnicodeReader(System.in));
      conditions = group(input, "compares:", Condition::of);
      success = group(input, "success requests (get, put, del):", this::step);
      failure = group(input, "failure requests (get, put, del):", this::step);
    } catch (CharacterCodingException otherEncoding) {
      throw new ParameterException(
          spec.commandLine(), "standard input is not valid UTF-8; save it as UTF-8");
    }
    TxnRequest request = new TxnRequest(conditions, operations(success), operations(failure));
    return access.use(
        new Action("run", "this transaction", "readwrite KEY"),
        override,
        store -> run(store, request, success, failure));
  }

  private static List<Operation> operations(List<Step> steps) {
    return steps.stream().map(Step::operation).toList();
  }

  private <T> List<T> group(BufferedReader input, String title, Function<String, T> reader)
      throws IOException {
    if (interactive || Terminal.isThere()) {
      spec.commandLine().getErr().println(title);
    }
    List<T> group = new ArrayList<>();
    for (String line = input.readLine(); line != null && !line.isBlank(); line = input.readLine()) {
      lineNumber++;
      try {
        group.add(reader.apply(line));
      } catch (IllegalArgumentException wrong) {
        throw wrongLine(line, wrong.getMessage());
      }
    }
    lineNumber++;
    return group;
  }

  private ParameterException wrongLine(String line, String why) {
    return new ParameterException(
        spec.commandLine(), "line " + lineNumber + ", " + line.strip() + ": " + why);
  }

  private Step step(String line) {
    List<String> words = ShellWords.of(line);
    if (!STEPS.containsKey(words.get(0))) {
      throw new IllegalArgumentException("a request must start with get, put or del");
    }
    Step step = STEPS.get(words.get(0)).get();
    try {
      new CommandLine(step)
          .setOverwrittenOptionsAllowed(true)
          .setCaseInsensitiveEnumValuesAllowed(true)
          .setExpandAtFiles(false)
          .parseArgs(words.subList(1, words.size()).toArray(String[]::new));
      // Build the operation now, which validates the combination of options.
      step.operation();
    } catch (ParameterException wrong) {
      throw wrongLine(line, wrong.getMessage());
    }
    return step;
  }

  private int run(Connection store, TxnRequest request, List<Step> success, List<Step> failure) {
    success.forEach(step -> step.check(store));
    failure.forEach(step -> step.check(store));
    WriteAdvice advice = new WriteAdvice(store, note -> Notes.print(spec, note));
    TxnResult result = advice.write(() -> store.txn(request));
    List<Step> steps = result.succeeded() ? success : failure;
    steps.forEach(step -> step.warn(store));
    advice.after(steps.stream().flatMap(one -> one.written().stream()).toList(), result.revision());
    try (Output output = form.output()) {
      if (form.isJson()) {
        output.line(Json.of(result));
        return 0;
      }
      output.line(result.succeeded() ? "SUCCESS" : "FAILURE");
      for (int i = 0; i < steps.size(); i++) {
        output.line("");
        steps.get(i).print(result.results().get(i), output);
      }
      return 0;
    }
  }
}
