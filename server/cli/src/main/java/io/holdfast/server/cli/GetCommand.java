package io.holdfast.server.cli;

import io.holdfast.driver.Connection;
import io.holdfast.driver.Consistency;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.OperationResult;
import io.holdfast.driver.RangeRequest;
import io.holdfast.driver.RangeResult;
import io.holdfast.driver.shared.internal.JsonText;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.access.ConnectionOptions;
import io.holdfast.server.cli.access.ExitCodes;
import io.holdfast.server.cli.access.FormOption;
import io.holdfast.server.cli.access.Output;
import io.holdfast.server.cli.text.Table;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code holdfast get}: reads one key, a range or a prefix. */
@Command(
    name = "get",
    description = "Read a key or a range of keys.",
    footer = {
      "",
      "Examples:",
      "  holdfast get greeting",
      "  holdfast get --prefix config/ --keys-only",
      "  holdfast get --prefix \"\" --count-only     # count all keys",
      "",
      "Prints each key on one line and its value on the next. Exits with code 1 if"
          + " a single KEY does not exist."
    })
public final class GetCommand implements Callable<Integer>, Step {
  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;
  @Mixin private RangeOptions keys;
  @Mixin private FormOption form;
  @Mixin private SelectionOptions selection;

  @Option(
      names = "--limit",
      paramLabel = "number",
      defaultValue = "0",
      description = "Maximum number of keys; 0 for no limit.")
  private long limit;

  @Option(
      names = "--rev",
      paramLabel = "revision",
      defaultValue = "0",
      description = "Read at this revision; 0 for the current one.")
  private long revision;

  @Option(names = "--keys-only", description = "Print only the keys.")
  private boolean keysOnly;

  @Option(names = "--print-value-only", description = "Print only the values.")
  private boolean valuesOnly;

  @Option(names = "--count-only", description = "Print only the number of keys.")
  private boolean countOnly;

  @Option(
      names = "--serializable",
      description =
          "Read from the member's local state. Works without a quorum, but may return"
              + " stale data.")
  private boolean serializable;

  /** By etcdctl's names: linearizable, serializable. */
  enum Level {
    l,
    s
  }

  @Option(
      names = "--consistency",
      paramLabel = "l|s",
      description = "Read consistency: l for linearizable (default), s for serializable.")
  void consistency(Level level) {
    serializable = level == Level.s;
  }

  // Accepted for scripts: ranges are read bit by bit anyway.
  @SuppressWarnings("UnusedVariable")
  @Option(names = "--stream", hidden = true)
  private boolean streamed;

  /** To be filled by the library that reads command lines. */
  public GetCommand() {}

  GetCommand(ConnectionOptions connection, FormOption form, RangeOptions keys, boolean valuesOnly) {
    this.connection = connection;
    this.keys = keys;
    this.valuesOnly = valuesOnly;
    this.form = form;
    this.selection = new SelectionOptions();
  }

  @Override
  public Integer call() {
    checkNumbers();
    return connection.access().use(keys.action("read", "read"), this::read);
  }

  private void checkNumbers() {
    if (selection.hasNegativeBound()) {
      throw new ParameterException(spec.commandLine(), "a revision cannot be negative");
    }
    if (limit < 0 || revision < 0) {
      throw new ParameterException(spec.commandLine(), "--limit and --rev cannot be negative");
    }
  }

  @Override
  public RangeRequest operation() {
    checkNumbers();
    return countOnly ? request().countOnly() : request();
  }

  @Override
  public void print(OperationResult result, Output output) {
    RangeResult found = (RangeResult) result;
    if (countOnly) {
      output.line(Long.toString(found.count()));
    } else {
      found.keyValues().forEach(keyValue -> print(keyValue, output));
    }
  }

  private int read(Connection store) {
    RangeRequest request = request();
    try (Output output = form.output()) {
      if (form.isJson()) {
        return json(store, request, output);
      }
      if (countOnly) {
        output.line(Long.toString(store.range(request.countOnly()).count()));
        return 0;
      }
      if (keys.isSingle()) {
        return single(store.range(request), output);
      }
      try (Stream<KeyValue> found =
          selection.isPlain() ? store.stream(request) : store.range(request).keyValues().stream()) {
        show(found, output);
      }
      return 0;
    }
  }

  /** The number first: an answer of any size is then read and written bit by bit. */
  private int json(Connection store, RangeRequest request, Output output) {
    if (!selection.isPlain()) {
      RangeResult selected = store.range(operation());
      output.line(Json.of(selected));
      return keys.isSingle() && selected.count() == 0 ? ExitCodes.FAILED : 0;
    }
    RangeResult all = store.range(request.countOnly());
    output.text("{\"header\":" + JsonText.of(Json.header(all.revision())));
    if (!countOnly && all.count() > 0) {
      // A serializable read may go to a member that has not come to that revision yet.
      boolean isPinned = revision > 0 || serializable;
      output.text(",\"kvs\":[");
      try (Stream<KeyValue> found =
          store.stream(isPinned ? request : request.atRevision(all.revision()))) {
        String[] separator = {""};
        found.forEach(
            keyValue -> {
              output.text(separator[0] + JsonText.of(Json.keyValue(keyValue)));
              separator[0] = ",";
            });
      }
      output.text("]" + (limit > 0 && limit < all.count() ? ",\"more\":true" : ""));
    }
    output.line(all.count() == 0 ? "}" : ",\"count\":" + all.count() + "}");
    return keys.isSingle() && all.count() == 0 ? ExitCodes.FAILED : 0;
  }

  private RangeRequest request() {
    RangeRequest request = selection.applyTo(RangeRequest.of(keys.range()));
    if (limit > 0) {
      request = request.limit(limit);
    }
    if (revision > 0) {
      request = request.atRevision(revision);
    }
    if (keysOnly) {
      request = request.keysOnly();
    }
    return serializable ? request.consistency(Consistency.SERIALIZABLE) : request;
  }

  private int single(RangeResult result, Output output) {
    if (result.keyValues().isEmpty()) {
      throw CommandFailure.failed("no such key: " + keys.key(), "");
    }
    show(result.keyValues().stream(), output);
    return 0;
  }

  private void show(Stream<KeyValue> found, Output output) {
    if (form.isTable()) {
      output.text(
          new Table(
                  List.of("KEY", "VALUE", "VERSION", "MOD REVISION"),
                  found.map(keyValue -> row(keyValue, output)).toList())
              .draw());
    } else {
      found.forEach(keyValue -> print(keyValue, output));
    }
  }

  private static List<String> row(KeyValue found, Output output) {
    return List.of(
        output.cell(found.key()),
        output.cell(found.value()),
        Long.toString(found.version()),
        Long.toString(found.modRevision()));
  }

  private void print(KeyValue keyValue, Output output) {
    if (!valuesOnly) {
      output.line(keyValue.key());
    }
    if (!keysOnly) {
      output.line(keyValue.value());
    }
  }
}
