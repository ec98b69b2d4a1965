package io.holdfast.server.cli.content;

import io.holdfast.driver.Bytes;
import io.holdfast.server.cli.access.Access;
import io.holdfast.server.cli.access.Action;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.access.ConnectionOptions;
import io.holdfast.server.cli.access.MemberHttpClient;
import io.holdfast.server.cli.access.Output;
import io.holdfast.server.cli.plan.RevealHint;
import io.holdfast.server.cli.text.Notes;
import io.holdfast.server.cli.text.TerminalText;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code holdfast history}: what a key held, and who changed it. */
@Command(
    name = "history",
    description = "Show the versions of a key and who changed it, newest first.",
    footer = {
      "",
      "Examples:",
      "  holdfast history config/shop/greeting",
      "",
      "The history goes back to the last compaction. The user and the time are"
          + " shown if the members run with --audit-log. Use `rollback` to restore a"
          + " version."
    })
public final class HistoryCommand implements Callable<Integer> {
  /** The output formats, with their names on the command line. */
  enum Form {
    simple,
    json
  }

  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;

  @Option(
      names = {"-w", "--write-out"},
      paramLabel = "format",
      defaultValue = "simple",
      description =
          "Output format: ${COMPLETION-CANDIDATES}. simple shows the changed lines;"
              + " json shows each version in full.")
  private Form form;

  @Option(names = "--reveal", description = "Print the values of secrets.")
  private boolean reveal;

  @Parameters(paramLabel = "KEY", description = "The key, which may have been deleted.")
  private String key;

  @Override
  public Integer call() {
    Access access = connection.access();
    Action action = new Action("read", "the history of " + key, "read " + key);
    MemberHttpClient pages = new MemberHttpClient(access, action);
    List<JsonObject> versions = new ArrayList<>();
    String next =
        "/api/v1/history/" + URLEncoder.encode(key, StandardCharsets.UTF_8).replace("+", "%20");
    while (next != null) {
      JsonObject page = pages.get(next);
      page.getJsonArray("versions").forEach(version -> versions.add((JsonObject) version));
      next = page.getString("next");
    }
    if (versions.isEmpty()) {
      throw CommandFailure.failed("no such key in the retained history: " + key, "");
    }
    Collections.reverse(versions);
    return form == Form.json ? printJson(versions) : print(versions);
  }

  /** A value that the member has not classified counts as a secret. */
  private static boolean isSecret(JsonObject version) {
    return version.getBoolean("secret", value(version).isPresent());
  }

  private int printJson(List<JsonObject> versions) {
    for (JsonObject version : versions) {
      if (!reveal && isSecret(version)) {
        List.of("value", "valueBase64", "masks").forEach(version::remove);
        version.put("secret", true);
      }
    }
    JsonObject answer = new JsonObject().put("key", key).put("versions", new JsonArray(versions));
    Output.print(answer.encode() + "\n");
    return 0;
  }

  private int print(List<JsonObject> versions) {
    boolean anyMasked = false;
    for (int i = 0; i < versions.size(); i++) {
      JsonObject version = versions.get(i);
      JsonObject previous = i + 1 < versions.size() ? versions.get(i + 1) : new JsonObject();
      Optional<Bytes> before = value(previous);
      Optional<Bytes> after = value(version);
      boolean masked = !reveal && (isSecret(version) || isSecret(previous));
      anyMasked |= masked;
      Output.print(
          title(version) + LineDifference.of(before, after, masked && !before.equals(after)));
    }
    if (anyMasked) {
      Notes.print(spec, RevealHint.TEXT);
    }
    return 0;
  }

  private static String title(JsonObject version) {
    String by = version.getString("by", "");
    return "revision "
        + version.getLong("modRevision")
        + (version.containsKey("at") ? ", " + TerminalText.line(version.getString("at")) : "")
        + (by.isEmpty() ? "" : ", by " + TerminalText.line(by))
        + (version.getBoolean("deleted", false) ? ", deleted" : "")
        + "\n";
  }

  private static Optional<Bytes> value(JsonObject version) {
    return Optional.ofNullable(version.getString("value"))
        .map(Bytes::utf8)
        .or(
            () ->
                Optional.ofNullable(version.getString("valueBase64"))
                    .map(text -> Bytes.of(Base64.getDecoder().decode(text))));
  }
}
