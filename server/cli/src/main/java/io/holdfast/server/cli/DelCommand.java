package io.holdfast.server.cli;

import io.holdfast.driver.Connection;
import io.holdfast.driver.DeleteRequest;
import io.holdfast.driver.DeleteResult;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.OperationResult;
import io.holdfast.server.cli.access.ConnectionOptions;
import io.holdfast.server.cli.access.FormOption;
import io.holdfast.server.cli.access.Output;
import io.holdfast.server.cli.access.OverrideOption;
import io.holdfast.server.cli.content.WriteAdvice;
import io.holdfast.server.cli.text.Notes;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code holdfast del}: deletes one key, a range or a prefix. */
@Command(
    name = "del",
    description = "Delete keys and print the number deleted.",
    footer = {"", "Examples:", "  holdfast del greeting", "  holdfast del --prefix config/old/"})
public final class DelCommand implements Callable<Integer>, Step {
  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;
  @Mixin private OverrideOption override = new OverrideOption();
  @Mixin private RangeOptions keys;
  @Mixin private FormOption form;

  @Option(names = "--prev-kv", description = "Also print the deleted keys and values.")
  private boolean previous;

  // Accepted for scripts: without it etcdctl pauses before it deletes a range.
  @SuppressWarnings("UnusedVariable")
  @Option(names = "--range", hidden = true)
  private boolean confirmed;

  /** To be filled by the library that reads command lines. */
  public DelCommand() {}

  DelCommand(ConnectionOptions connection, FormOption form, RangeOptions keys) {
    this.connection = connection;
    this.keys = keys;
    this.form = form;
  }

  @Override
  public Integer call() {
    DeleteRequest request = operation();
    return connection
        .access()
        .use(keys.action("delete", "write"), override, store -> delete(store, request));
  }

  @Override
  public DeleteRequest operation() {
    DeleteRequest request = DeleteRequest.of(keys.range());
    return previous ? request.withPrevious() : request;
  }

  @Override
  public Optional<KeyRange> written() {
    return Optional.of(keys.range());
  }

  private int delete(Connection store, DeleteRequest request) {
    WriteAdvice advice = new WriteAdvice(store, note -> Notes.print(spec, note));
    DeleteResult result = advice.write(() -> store.delete(request));
    if (result.deleted() > 0) {
      advice.after(written().stream().toList(), result.revision());
    }
    try (Output output = form.output()) {
      if (form.isJson()) {
        output.line(Json.of(result));
        return 0;
      }
      print(result, output);
      return 0;
    }
  }

  @Override
  public void print(OperationResult result, Output output) {
    DeleteResult deletion = (DeleteResult) result;
    output.line(Long.toString(deletion.deleted()));
    deletion.previous().forEach(output::lines);
  }
}
