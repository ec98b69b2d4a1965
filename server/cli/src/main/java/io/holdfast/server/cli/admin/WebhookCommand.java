package io.holdfast.server.cli.admin;

import io.holdfast.api.internal.TextFile;
import io.holdfast.driver.Connection;
import io.holdfast.driver.DeleteRequest;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.TxnRequest;
import io.holdfast.driver.shared.internal.JsonText;
import io.holdfast.formats.layers.ProfileLayers;
import io.holdfast.server.cli.access.Access;
import io.holdfast.server.cli.access.Action;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.access.ExitCodes;
import io.holdfast.server.input.SecureUrl;
import io.holdfast.server.input.Webhook;
import io.holdfast.server.input.WebhookProgress;
import java.io.CharConversionException;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code holdfast webhook}: manages the keys that define webhooks, which the leader delivers. */
@Command(
    name = "webhook",
    description = "Send changes, approval requests and rollout results to a URL.",
    footer = {
      "",
      "Examples:",
      "  holdfast webhook set chat --url-file slack-url --application shop"
    })
public final class WebhookCommand extends Group {
  private static final String NAME = "The webhook's name.";
  private static final Duration START_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  @Command(
      name = "set",
      description = "Create or replace a webhook, and print its signing secret.",
      footer = {
        "",
        "Examples:",
        "  holdfast webhook set chat --url-file slack-url --profile prod --events approval,approved,rolled-back",
        "",
        "Requires root. A replaced webhook keeps its secret, is enabled again, and retries its"
            + " undelivered messages at once."
      })
  int set(
      @Mixin StoreOptions store,
      @Mixin ApplicationOptions application,
      @Mixin WebhookFilter filter,
      @Parameters(paramLabel = "NAME", description = NAME) String name,
      @Option(
              names = "--url-file",
              paramLabel = "file",
              required = true,
              description =
                  "File with the receiver's URL, which is a secret; - for standard input.")
          String file,
      @Option(
              names = "--console-url",
              paramLabel = "url",
              description = "The console's address in links (default: that of the first endpoint).")
          String console) {
    if (!name.matches("\\w[\\w.-]{0,99}")) {
      throw CommandFailure.usage(
          "invalid webhook name", "Use up to 100 letters, digits, dots, hyphens and underscores.");
    }
    Access access = store.access();
    URI url = url("--url-file", read(file));
    URI links =
        url(
            "--console-url",
            console == null
                ? (access.secure() ? "https://" : "http://")
                    + access.endpoints().get(0)
                    + "/console/"
                : ProfileLayers.asFolder(console));
    List<String> events = filter.events();
    List<String> profiles = filter.profiles();
    Optional<Webhook.TextFormat> format = filter.textFormat();
    return access.use(
        Action.ofRoot("set", "the webhook " + name),
        connection -> {
          String secret =
              all(connection)
                  .getOrDefault(name, Optional.empty())
                  .map(Webhook::secret)
                  .orElseGet(Webhook::newSecret);
          Webhook hook =
              new Webhook(url, secret, application.target(), events, links, profiles, format);
          String key = Webhook.DEFINITIONS + name;
          connection.put(key, hook.encode(connection.range(KeyRange.single(key)).revision()));
          application.misspelling(connection).ifPresent(store::complain);
          if (!SecureUrl.isSecure(url)) {
            store.complain("warning: without https, the URL and the messages are sent unencrypted");
          }
          store.explain(
              "Webhook " + name + " set, with links to " + links + ". Its signing secret is:\n");
          store.print(CommandOutput.line(secret, JsonText.object("name", name, "secret", secret)));
          Optional<String> problem = whyNotStarted(connection, name);
          problem.ifPresent(text -> store.complain("the webhook is stored, but " + text));
          return problem.isEmpty() ? 0 : ExitCodes.FAILED;
        });
  }

  /**
   * Waits until the leader has stored the webhook's progress, and returns the reason if it does
   * not. etcd accepts the definition as an ordinary key, and never sends a message.
   */
  private static Optional<String> whyNotStarted(Connection store, String name) {
    long startNanos = System.nanoTime();
    try {
      while (store.get(Webhook.PROGRESS + name).isEmpty()) {
        if (System.nanoTime() - startNanos > START_TIMEOUT.toNanos()) {
          return Optional.of(
              "the leader has not started it. It sends nothing if the store is etcd;"
                  + " see holdfast webhook list");
        }
        LockSupport.parkNanos(POLL_INTERVAL.toNanos());
      }
      return Optional.empty();
    } catch (HoldfastException failed) {
      return Optional.of("it is not known whether it has started: " + failed.summary());
    }
  }

  private static String read(String file) {
    try {
      return TextFile.decode(
              file.equals("-") ? System.in.readAllBytes() : Files.readAllBytes(Path.of(file)))
          .strip();
    } catch (CharConversionException notText) {
      throw CommandFailure.usage("--url-file: " + notText.getMessage(), "");
    } catch (IOException | IllegalArgumentException unreadable) {
      // Omit the file name, because the user may have passed the secret URL itself.
      throw CommandFailure.usage(
          "--url-file cannot be read",
          "Specify a file that contains the URL, or - for standard input.");
    }
  }

  private static URI url(String option, String text) {
    try {
      return Webhook.parseUrl(text);
    } catch (IllegalArgumentException invalid) {
      throw CommandFailure.usage(option + ": " + invalid.getMessage(), "");
    }
  }

  /** Returns the webhooks by name; the value is empty for one in an unknown format. */
  static Map<String, Optional<Webhook>> all(Connection store) {
    Map<String, Optional<Webhook>> all = new TreeMap<>();
    for (KeyValue pair : store.range(KeyRange.prefix(Webhook.DEFINITIONS)).keyValues()) {
      all.put(
          pair.key().asUtf8().substring(Webhook.DEFINITIONS.length()),
          Webhook.decode(pair.value().asUtf8()));
    }
    return all;
  }

  @Command(
      name = "list",
      description = "List the webhooks, and whether their receivers accept messages.",
      footer = {"", "Examples:", "  holdfast webhook list -w table"})
  int list(@Mixin StoreOptions store) {
    return store.use(
        Action.ofRoot("list", "the webhooks"),
        connection -> {
          List<WebhookStatus> all =
              all(connection).entrySet().stream()
                  .map(
                      one ->
                          new WebhookStatus(
                              one.getKey(),
                              one.getValue(),
                              connection
                                  .get(Webhook.PROGRESS + one.getKey())
                                  .flatMap(pair -> WebhookProgress.decode(pair.value().asUtf8()))))
                  .toList();
          return CommandOutput.rows(
              List.of("NAME", "APPLICATION", "EVENTS", "SENT UP TO REVISION", "STATUS"),
              all.stream().map(WebhookStatus::row).toList(),
              Map.of("webhooks", all.stream().map(WebhookStatus::json).toList()));
        });
  }

  @Command(
      name = "delete",
      description = "Delete a webhook, and drop its undelivered messages.",
      footer = {"", "Examples:", "  holdfast webhook delete chat"})
  int delete(
      @Mixin StoreOptions store, @Parameters(paramLabel = "NAME", description = NAME) String name) {
    return store.use(
        Action.ofRoot("delete", "the webhook " + name),
        connection -> {
          if (!all(connection).containsKey(name)) {
            throw CommandFailure.failed(
                "there is no webhook " + name, "See holdfast webhook list.");
          }
          connection.txn(
              TxnRequest.of(
                  DeleteRequest.of(KeyRange.single(Webhook.DEFINITIONS + name)),
                  DeleteRequest.of(KeyRange.single(Webhook.PROGRESS + name))));
          return CommandOutput.line("Webhook " + name + " deleted", Map.of("name", name));
        });
  }
}
