package io.holdfast.server.cli;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.Operation;
import io.holdfast.driver.OperationResult;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.PutResult;
import io.holdfast.driver.TxnRequest;
import io.holdfast.driver.TxnResult;
import io.holdfast.formats.flags.FlagDocument;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.text.Octets;
import io.holdfast.server.cli.access.Access;
import io.holdfast.server.cli.access.Action;
import io.holdfast.server.cli.access.ConnectionOptions;
import io.holdfast.server.cli.access.FormOption;
import io.holdfast.server.cli.access.Output;
import io.holdfast.server.cli.access.OverrideOption;
import io.holdfast.server.cli.content.ExpandedSecrets;
import io.holdfast.server.cli.content.Folder;
import io.holdfast.server.cli.content.StoredExpressions;
import io.holdfast.server.cli.content.ValueInput;
import io.holdfast.server.cli.content.WriteAdvice;
import io.holdfast.server.cli.text.Notes;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code holdfast put}: writes one key. */
@Command(
    name = "put",
    description = "Set the value of a key.",
    footer = {
      "",
      "Examples:",
      "  holdfast put greeting hello",
      "  holdfast put -- temperature -3         # a value that starts with a dash",
      "  holdfast put motd < motd.txt           # read the value from standard input",
      "  holdfast put --literal config/shop/db/password 'pa$$$$word'"
    })
public final class PutCommand implements Callable<Integer>, Step {
  private static final int HEXADECIMAL = 16;

  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;
  @Mixin private OverrideOption override = new OverrideOption();
  @Mixin private FormOption form;

  @Parameters(index = "0", paramLabel = "KEY", description = "The key.")
  private String key;

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "VALUE",
      description =
          "The value. If omitted, it is read from standard input, which must not be empty.")
  private String value;

  @Option(
      names = "--lease",
      paramLabel = "hex",
      description = "Attach the key to this lease. The key is deleted when the lease expires.")
  private String lease;

  @Option(names = "--prev-kv", description = "Also print the previous key and value.")
  private boolean previous;

  @Option(names = "--ignore-value", description = "Keep the current value. The key must exist.")
  private boolean keepValue;

  @Option(names = "--ignore-lease", description = "Keep the current lease. The key must exist.")
  private boolean keepLease;

  @Option(
      names = "--literal",
      description =
          "Give applications exactly this text, without expanding references or escapes. Use it"
              + " for passwords.")
  private boolean literal;

  /** To be filled by the library that reads command lines. */
  public PutCommand() {}

  PutCommand(ConnectionOptions connection, FormOption form, String key, String value) {
    this.connection = connection;
    this.key = key;
    this.value = value;
    this.form = form;
  }

  @Override
  public Integer call() throws IOException {
    if (key.isEmpty()) {
      throw new ParameterException(spec.commandLine(), "KEY cannot be empty");
    }
    long leaseId = lease == null ? 0 : leaseId();
    // First, since standard input may begin with the password.
    Access access = connection.access();
    PutRequest request = request(keepValue ? Bytes.EMPTY : valueToWrite(), leaseId);
    return access.use(
        new Action("write", key, "write " + key), override, store -> put(store, request));
  }

  @Override
  public void check(Connection store) {
    if (value != null) {
      check(store, Bytes.utf8(value));
    }
  }

  private void check(Connection store, Bytes content) {
    if (!literal) {
      ExpandedSecrets.refuseEscapes(store, key, content, "put --literal", this::note);
    }
  }

  @Override
  public void warn(Connection store) {
    if (value != null) {
      warn(store, Bytes.utf8(value));
    }
  }

  private void warn(Connection store, Bytes content) {
    StoredExpressions.check(key, content.asUtf8(), literal, this::note);
    if (!literal) {
      ExpandedSecrets.check(store, key, content, "put --literal", this::note);
    } else if (value == null
        && content.asUtf8().endsWith("\n")
        && !FlagDocument.mayBeIn(content.asUtf8())) {
      note(
          "warning: the line break at the end of the input is part of the literal value; to leave"
              + " it out, use printf instead of echo");
    }
  }

  private void note(String text) {
    Notes.print(spec, text);
  }

  @Override
  public Optional<KeyRange> written() {
    return Optional.of(KeyRange.single(key));
  }

  private PutRequest request(Bytes content, long leaseId) {
    if (keepValue && value != null) {
      throw new ParameterException(
          spec.commandLine(), "specify only one of VALUE and --ignore-value");
    }
    if (keepLease && leaseId != 0) {
      throw new ParameterException(
          spec.commandLine(), "specify only one of --lease and --ignore-lease");
    }
    if (literal && Octets.of(content.toByteArray()).text().isEmpty()) {
      throw new ParameterException(
          spec.commandLine(),
          "--literal needs text in UTF-8; convert the value, or omit the option");
    }
    if (literal && keepLease) {
      throw new ParameterException(
          spec.commandLine(),
          "--literal needs the ID of the lease; use --lease instead of --ignore-lease");
    }
    return new PutRequest(Bytes.utf8(key), content, leaseId, previous, keepValue, keepLease);
  }

  @Override
  public Operation operation() {
    if (key.isEmpty() || (value == null && !keepValue)) {
      throw new ParameterException(spec.commandLine(), "specify a KEY and a VALUE");
    }
    PutRequest request =
        request(keepValue ? Bytes.EMPTY : Bytes.utf8(value), lease == null ? 0 : leaseId());
    return literal ? withLiteralType(request) : request;
  }

  /** A content type applies to the value that is written in the same revision. */
  private static TxnRequest withLiteralType(PutRequest request) {
    return TxnRequest.of(
        request,
        PutRequest.of(Folder.typeKey(request.key()), Bytes.utf8(StoredValue.LITERAL))
            .withLease(request.leaseId()));
  }

  private static PutResult putIn(OperationResult result) {
    return (PutResult) (result instanceof TxnResult typed ? typed.results().get(0) : result);
  }

  private int put(Connection store, PutRequest request) {
    check(store, request.value());
    WriteAdvice advice = new WriteAdvice(store, this::note);
    PutResult result =
        advice.write(
            () -> literal ? putIn(store.txn(withLiteralType(request))) : store.put(request));
    warn(store, request.value());
    advice.after(written().stream().toList(), result.revision());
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
    output.line("OK");
    putIn(result).previous().ifPresent(output::lines);
  }

  private Bytes valueToWrite() throws IOException {
    return value == null ? ValueInput.read(spec) : Bytes.utf8(value);
  }

  private long leaseId() {
    try {
      return Long.parseLong(lease, HEXADECIMAL);
    } catch (NumberFormatException notHex) {
      throw new ParameterException(
          spec.commandLine(), "--lease=" + lease + ": expected a lease ID in hexadecimal");
    }
  }
}
