package io.holdfast.server.cli.admin;

import io.holdfast.driver.Connection;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.Maintenance;
import io.holdfast.driver.admin.Member;
import io.holdfast.driver.admin.MemberStatus;
import io.holdfast.server.cli.access.Access;
import io.holdfast.server.cli.access.Action;
import io.holdfast.server.cli.access.ConnectionOptions;
import io.holdfast.server.cli.access.ExitCodes;
import io.holdfast.server.cli.access.FormOption.Form;
import io.holdfast.server.cli.access.Output;
import io.holdfast.server.cli.plan.RevealHint;
import io.holdfast.server.cli.text.Notes;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options that all commands of this package share: the connection and the output format. */
public final class StoreOptions {

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  @Mixin private ConnectionOptions connection;

  @Option(
      names = {"-w", "--write-out"},
      paramLabel = "format",
      defaultValue = "simple",
      description = "Output format: ${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE}).")
  private Form form;

  private Access access;

  /**
   * Creates the options for a command line that was parsed without picocli. They have no {@code
   * CommandSpec}.
   */
  public static StoreOptions plain(ConnectionOptions connection, String form) {
    StoreOptions options = new StoreOptions();
    options.connection = connection;
    options.form = Form.valueOf(form);
    return options;
  }

  /**
   * Resolves the connection settings once. That may read standard input or prompt for a password,
   * so validate the arguments before the first call, and read any other input after it.
   */
  public Access access() {
    if (access == null) {
      access = connection.access();
    }
    return access;
  }

  /** Runs a call of the admin API, prints its output, and returns the exit code. */
  int ask(Action action, Function<Administration, CommandOutput> question) {
    return use(action, store -> question.apply(Administration.of(store)));
  }

  /** Does some work on a connection to the store, prints its output, and returns the exit code. */
  public int use(Action action, Function<Connection, CommandOutput> work) {
    print(access().use(action, work));
    return 0;
  }

  /**
   * Queries each member in turn, continuing after a failure. The output covers those that
   * responded.
   *
   * @param cluster whether to query every member of the cluster, instead of those of {@code
   *     --endpoints}
   */
  <T> int askEach(
      Action action,
      boolean cluster,
      BiFunction<Maintenance, String, T> question,
      Function<Map<String, T>, CommandOutput> answer) {
    return access()
        .use(
            action,
            store -> {
              Map<String, T> found = new LinkedHashMap<>();
              Map<String, HoldfastException> failures = new LinkedHashMap<>();
              Maintenance maintenance = Administration.of(store).maintenance();
              for (String endpoint : endpoints(store, cluster)) {
                try {
                  found.put(endpoint, question.apply(maintenance, endpoint));
                } catch (HoldfastException failed) {
                  failures.put(endpoint, failed);
                }
              }
              if (found.isEmpty() && !failures.isEmpty()) {
                throw failures.values().iterator().next();
              }
              print(answer.apply(found));
              failures.forEach((endpoint, failure) -> complain(failure.getMessage()));
              return failures.isEmpty() ? 0 : ExitCodes.FAILED;
            });
  }

  /**
   * Returns the given endpoints or, with {@code cluster}, one for every member that has started.
   */
  static List<String> endpoints(Connection store, boolean cluster) {
    return cluster
        ? Administration.of(store).members().list().stream()
            .map(Member::clientUrls)
            .filter(urls -> !urls.isEmpty())
            .map(urls -> urls.get(0))
            .toList()
        : store.endpoints();
  }

  /** Returns the status of the first endpoint that responds. */
  public static MemberStatus anyStatus(Connection store) {
    HoldfastException failure = null;
    for (String endpoint : store.endpoints()) {
      try {
        return Administration.of(store).maintenance().status(endpoint);
      } catch (HoldfastException failed) {
        failure = failed;
      }
    }
    throw failure;
  }

  boolean isJson() {
    return form == Form.json;
  }

  public void print(CommandOutput answer) {
    Output.print(answer.in(form));
  }

  /**
   * Prints explanatory lines on standard error. Prints nothing with JSON output, which already
   * contains that information.
   */
  public void explain(String lines) {
    if (form != Form.json) {
      Notes.printLines(spec, lines);
    }
  }

  /** Prints a hint about {@code --reveal} if the human-readable output has a masked value. */
  public void explainMasks(boolean any) {
    if (any && !isJson()) {
      complain(RevealHint.TEXT);
    }
  }

  public void complain(String text) {
    Notes.print(spec, text);
  }
}
