package io.holdfast.server.cli.access;

import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** In which form a command answers. */
public final class FormOption {
  /** The forms by the name they have on the command line. */
  public enum Form {
    simple,
    json,
    table
  }

  @Option(
      names = {"-w", "--write-out"},
      paramLabel = "format",
      defaultValue = "simple",
      description =
          "Output format: ${COMPLETION-CANDIDATES}. simple prints raw bytes; json is"
              + " etcdctl's JSON, with keys and values in base64; table applies to get only.")
  private Form form;

  @Option(names = "--hex", description = "Print each byte of keys and values as \\xNN.")
  private boolean hex;

  /** As if the command line had named this format. */
  public static FormOption of(String name) {
    FormOption option = new FormOption();
    option.form = Form.valueOf(name);
    return option;
  }

  /** The default format that an environment variable names, valid or not. */
  public static Optional<String> fromEnvironment() {
    return Stream.of("HOLDFAST_WRITE_OUT", "ETCDCTL_WRITE_OUT")
        .map(System::getenv)
        .filter(name -> name != null && !name.isEmpty())
        .findFirst();
  }

  public Output output() {
    return new Output(hex);
  }

  public boolean isTable() {
    return form == Form.table;
  }

  public boolean isJson() {
    return form == Form.json;
  }
}
