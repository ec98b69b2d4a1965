package io.holdfast.server.cli.admin;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.Encryption;
import io.holdfast.driver.admin.EncryptionStatus;
import io.holdfast.formats.layers.Layers;
import io.holdfast.server.cli.access.Action;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.access.ExitCodes;
import io.holdfast.server.cli.access.Output;
import io.holdfast.server.cli.plan.Plans;
import io.holdfast.server.cli.text.TerminalText;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code holdfast encryption}: manages encryption at rest. */
@Command(
    name = "encryption",
    description = "Manage encryption at rest.",
    subcommands = UnmaskCommand.class,
    footer = {
      "",
      "Examples:",
      "  holdfast encryption new-key > key             # for --encryption-key-file"
          + " on every member",
      "  holdfast encryption add --application shop    # every profile, with existing values",
      "  holdfast encryption add secrets/",
      "  holdfast encryption rewrite secrets/          # also encrypt the existing values",
      "  holdfast encryption status"
    })
public final class EncryptionCommand extends Group {
  private static final int KEY_BYTES = 32;

  @Command(
      name = "new-key",
      mixinStandardHelpOptions = true,
      description = "Generate and print an encryption key. Works offline.",
      footer = {
        "",
        "Examples:",
        "  holdfast encryption new-key > key",
        "",
        "For a cluster from `holdfast init`, use `holdfast cluster rotate-key`. Otherwise, add"
            + " the new key as the first line of the key file on"
            + " every member, then run:",
        "  holdfast encryption change-key"
      })
  int newKey() {
    Output.print(generateKey() + "\n");
    return 0;
  }

  /** Returns a new key, as a line of the key file. */
  public static String generateKey() {
    byte[] secret = new byte[KEY_BYTES];
    new SecureRandom().nextBytes(secret);
    return Base64.getEncoder().encodeToString(secret);
  }

  @Command(
      name = "add",
      description = "Encrypt an application, or new values under a prefix.",
      footer = {
        "",
        "Examples:",
        "  holdfast encryption add --application shop",
        "  holdfast encryption add secrets/",
        "",
        "Every member must have the key first (--encryption-key-file). --application covers"
            + " every profile, present and future, and rewrites the existing values and records;"
            + " it is safe to run again. Under a prefix, existing"
            + " values stay unencrypted until they are rewritten; see `encryption rewrite`."
      })
  int add(@Mixin StoreOptions store, @Mixin EncryptionScope scope) {
    Optional<EncryptedApplication> application = scope.application();
    return store
        .access()
        .use(
            Action.ofRoot("encrypt", "values of " + named(scope)),
            connection ->
                application.isPresent()
                    ? addApplication(store, connection, application.get())
                    : addPrefix(store, connection, scope));
  }

  private static int addPrefix(StoreOptions store, Connection connection, EncryptionScope scope) {
    String prefix = scope.prefix();
    Encryption encryption = Administration.of(connection).encryption();
    Optional<EncryptedApplication> around =
        EncryptedApplication.around(prefix, scope.layers(), connection);
    encryption.encrypt(Bytes.utf8(prefix));
    store.print(
        CommandOutput.line(
            "New values of " + named(prefix) + " are encrypted", Map.of("prefix", prefix)));
    around
        .flatMap(application -> application.warning(prefixes(encryption.status())))
        .ifPresent(store::complain);
    return 0;
  }

  private static int addApplication(
      StoreOptions store, Connection connection, EncryptedApplication application) {
    Encryption encryption = Administration.of(connection).encryption();
    application.keys().ownPrefixes().forEach(prefix -> encryption.encrypt(Bytes.utf8(prefix)));
    String root = application.keys().root();
    String name = application.keys().application();
    Plans.misspelling(connection, root, name)
        .or(
            () ->
                ApplicationOptions.absence(connection, root, name).map(text -> "warning: " + text))
        .ifPresent(store::complain);
    ValueRewrite.Result done = rewrite(connection, application);
    int exit =
        report(
            store,
            done,
            "New values of application " + name + " are encrypted; ",
            Map.of("application", application.keys().target()));
    store.explain(
        "Earlier unencrypted copies stay in the members' files until you run: holdfast defrag --erase\n");
    return exit;
  }

  @Command(
      name = "remove",
      description = "Stop encrypting new values of an application or under a prefix.",
      footer = {
        "",
        "Examples:",
        "  holdfast encryption remove --application shop",
        "  holdfast encryption remove secrets/"
      })
  int remove(@Mixin StoreOptions store, @Mixin EncryptionScope scope) {
    Optional<EncryptedApplication> application = scope.application();
    return store.ask(
        Action.ofRoot("stop encrypting", "values of " + named(scope)),
        administration -> {
          if (application.isPresent()) {
            return removeApplication(administration.encryption(), application.get());
          }
          administration.encryption().stop(Bytes.utf8(scope.prefix()));
          return CommandOutput.line(
              "New values of " + named(scope) + " are not encrypted",
              Map.of("prefix", scope.prefix()));
        });
  }

  private static CommandOutput removeApplication(
      Encryption encryption, EncryptedApplication application) {
    List<String> others = new ArrayList<>(application.overlapping(prefixes(encryption.status())));
    List<String> own = application.keys().ownPrefixes().stream().filter(others::contains).toList();
    others.removeAll(own);
    String rest = String.join(", ", others.stream().map(EncryptionCommand::named).toList());
    if (own.isEmpty()) {
      throw CommandFailure.failed(
          "application "
              + application.keys().application()
              + (others.isEmpty() ? " is not encrypted" : " is encrypted only through " + rest),
          "`holdfast encryption status` lists the prefixes that you can remove.");
    }
    own.forEach(prefix -> encryption.stop(Bytes.utf8(prefix)));
    if (!others.isEmpty()) {
      throw CommandFailure.failed(
          "the application's own prefixes are removed, but these stay encrypted: " + rest,
          "Remove each with holdfast encryption remove PREFIX.");
    }
    return CommandOutput.line(
        "Application " + application.keys().application() + " is no longer selected for encryption",
        Map.of("application", application.keys().target()));
  }

  @Command(
      name = "change-key",
      description = "Rotate to the first key in the members' key files.",
      footer = {
        "",
        "Examples:",
        "  holdfast encryption change-key",
        "",
        "The members reload their key files and encrypt new values with the first"
            + " key. Keep the old keys in the files: older values and backups need them."
      })
  int changeKey(@Mixin StoreOptions store) {
    return store.ask(
        Action.ofRoot("change", "the encryption key"),
        administration -> {
          String before = administration.encryption().status().keyId();
          administration.encryption().changeKey();
          String id = administration.encryption().status().keyId();
          if (id.equals(before)) {
            throw CommandFailure.failed(
                "the key was not rotated, because the first key in the key file, "
                    + id
                    + ", is already in use",
                "After `holdfast cluster rotate-key`, copy the folders to all hosts. Without that"
                    + " folder, add the new key as the first line on every member.");
          }
          return CommandOutput.line(
              "New values are encrypted with key " + id, Map.of("key_id", id));
        });
  }

  @Command(
      name = "status",
      description = "Show the encrypted prefixes and applications, and the current key ID.",
      footer = {"", "Examples:", "  holdfast encryption status"})
  int status(@Mixin StoreOptions store) {
    return store.use(
        Action.ofRoot("read", "the encryption status"),
        connection -> {
          EncryptionStatus status = Administration.of(connection).encryption().status();
          List<String> prefixes = prefixes(status);
          List<String> whole = new ArrayList<>();
          for (EncryptedApplication one : applications(prefixes, connection)) {
            Optional<String> warning = one.warning(prefixes);
            if (warning.isEmpty()) {
              whole.add(one.keys().target());
            }
            String line =
                warning.orElse(
                    "Application " + one.keys().target() + " is encrypted with all its profiles.");
            store.explain(TerminalText.line(line) + "\n");
          }
          return answer(status, whole);
        });
  }

  /** Returns the applications that have an encrypted prefix of their own. */
  private static List<EncryptedApplication> applications(List<String> prefixes, Connection store) {
    return prefixes.stream()
        .flatMap(prefix -> EncryptedApplication.around(prefix, Layers.DEFAULT, store).stream())
        .distinct()
        .toList();
  }

  static List<String> prefixes(EncryptionStatus status) {
    // The store represents "all keys" as the range from a zero byte. Show it as the empty prefix.
    return status.keys().stream()
        .map(range -> range.equals(KeyRange.from("\0")) ? "" : range.key().asUtf8())
        .toList();
  }

  private static CommandOutput answer(EncryptionStatus status, List<String> applications) {
    List<String> prefixes = prefixes(status);
    return CommandOutput.rows(
        List.of("ENCRYPTED", "KEY"),
        prefixes.stream().map(prefix -> List.of(named(prefix), status.keyId())).toList(),
        Map.of(
            "prefixes",
            prefixes,
            "applications",
            applications,
            "key_id",
            status.keyId(),
            "key_ids",
            status.keyIds().stream().sorted().toList()));
  }

  @Command(
      name = "rewrite",
      description = "Rewrite an application or a prefix with the current encryption settings.",
      footer = {
        "",
        "Examples:",
        "  holdfast encryption rewrite --application shop",
        "  holdfast encryption rewrite secrets/",
        "",
        "Each key gets a new revision, which watchers see, and keeps its lease. The"
            + " previous values remain on disk until you run `holdfast defrag --erase`."
            + " No property of an application changes: a key whose rewrite would change one is skipped and named, and the exit code is 1."
      })
  int rewrite(@Mixin StoreOptions store, @Mixin EncryptionScope scope) {
    Optional<EncryptedApplication> application = scope.application();
    return store
        .access()
        .use(
            Action.ofRoot("write", "the values of " + named(scope)),
            connection -> {
              ValueRewrite.Result done =
                  application.isPresent()
                      ? rewrite(connection, application.get())
                      : ValueRewrite.all(
                          connection, KeyRange.prefix(scope.prefix()), scope.layers());
              return report(store, done, "", Map.of());
            });
  }

  private static ValueRewrite.Result rewrite(Connection store, EncryptedApplication application) {
    Layers layers = Layers.of(Optional.of(application.keys().root()));
    return application.prefixesWithRecords().stream()
        .map(prefix -> ValueRewrite.all(store, KeyRange.prefix(prefix), layers))
        .reduce(ValueRewrite.Result::and)
        .orElseThrow();
  }

  /**
   * Prints how many values were rewritten, after {@code text} or the JSON {@code fields}, and warns
   * of skipped keys. Returns the exit code.
   */
  private static int report(
      StoreOptions store, ValueRewrite.Result done, String text, Map<String, String> fields) {
    Map<String, Object> json = new LinkedHashMap<>(fields);
    json.put("written", done.written());
    json.put("skipped", List.copyOf(done.left().keySet()));
    store.print(CommandOutput.line(text + done.written() + " values written again", json));
    done.left().forEach((key, reason) -> store.complain(key + " was not rewritten: " + reason));
    return done.left().isEmpty() ? 0 : ExitCodes.FAILED;
  }

  private static String named(EncryptionScope scope) {
    return scope
        .application()
        .map(application -> "application " + application.keys().application())
        .orElseGet(() -> named(scope.prefix()));
  }

  private static String named(String prefix) {
    return prefix.isEmpty() ? "every key" : prefix;
  }
}
