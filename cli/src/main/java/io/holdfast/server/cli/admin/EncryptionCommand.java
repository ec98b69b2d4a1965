package io.holdfast.server.cli.admin;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.Encryption;
import io.holdfast.driver.admin.EncryptionStatus;
import io.holdfast.driver.shared.internal.JsonText;
import io.holdfast.formats.layers.Layers;
import io.holdfast.server.cli.Output;
import io.holdfast.server.cli.TerminalText;
import io.holdfast.server.cli.access.Action;
import io.holdfast.server.cli.access.ExitCodes;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code holdfast encryption}: which values lie encrypted on disks. */
@Command(
    name = "encryption",
    mixinStandardHelpOptions = true,
    description = "Manage encryption at rest.",
    footer = {
      "",
      "Examples:",
      "  holdfast encryption new-key > key             # for --encryption-key-file"
          + " on every member",
      "  holdfast encryption add secrets/",
      "  holdfast encryption rewrite secrets/          # also encrypt the existing values",
      "  holdfast encryption status"
    })
public final class EncryptionCommand extends Group {
  private static final int KEY_BYTES = 32;
  private static final String PREFIX = "PREFIX";
  private static final String PREFIX_HELP = "The key prefix; \"\" selects every key.";

  @Command(
      name = "new-key",
      mixinStandardHelpOptions = true,
      description = "Generate and print an encryption key. Works offline.",
      footer = {
        "",
        "Examples:",
        "  holdfast encryption new-key > key",
        "",
        "To rotate the key, add the new one as the first line of the key file on"
            + " every member, then run:",
        "  holdfast encryption change-key"
      })
  int newKey() {
    byte[] secret = new byte[KEY_BYTES];
    new SecureRandom().nextBytes(secret);
    Output.print(Base64.getEncoder().encodeToString(secret) + "\n");
    return 0;
  }

  @Command(
      name = "add",
      description = "Encrypt new values under a prefix.",
      footer = {
        "",
        "Examples:",
        "  holdfast encryption add secrets/",
        "",
        "Every member must have the key first (--encryption-key-file). Existing"
            + " values stay unencrypted until they are rewritten; see `encryption rewrite`."
      })
  int add(
      @Mixin StoreOptions store,
      @Parameters(paramLabel = PREFIX, description = PREFIX_HELP) String prefix) {
    return part(store, prefix)
        .change(
            "encrypt", Encryption::encrypt, "New values of " + named(prefix) + " are encrypted");
  }

  @Command(
      name = "remove",
      description = "Stop encrypting new values under a prefix.",
      footer = {"", "Examples:", "  holdfast encryption remove secrets/"})
  int remove(
      @Mixin StoreOptions store,
      @Parameters(paramLabel = PREFIX, description = PREFIX_HELP) String prefix) {
    return part(store, prefix)
        .change(
            "stop encrypting",
            Encryption::stop,
            "New values of " + named(prefix) + " are not encrypted");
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
        "change",
        "the encryption key",
        administration -> {
          String before = administration.encryption().status().keyId();
          administration.encryption().changeKey();
          String id = administration.encryption().status().keyId();
          if (id.equals(before)) {
            store.complain(
                "warning: the key was not rotated, because the first key in the key file is"
                    + " already in use. Add the new key as the first line on every member.");
          }
          return CommandOutput.line(
              "New values are encrypted with key " + id, Map.of("key_id", id));
        });
  }

  @Command(
      name = "status",
      description = "Show the encrypted prefixes and the current key ID.",
      footer = {"", "Examples:", "  holdfast encryption status"})
  int status(@Mixin StoreOptions store) {
    return store.ask("read", "the encryption status", all -> answer(all.encryption().status()));
  }

  private static CommandOutput answer(EncryptionStatus status) {
    List<String> prefixes = status.keys().stream().map(range -> range.key().asUtf8()).toList();
    return CommandOutput.rows(
        List.of("ENCRYPTED", "KEY"),
        prefixes.stream().map(prefix -> List.of(named(prefix), status.keyId())).toList(),
        Map.of(
            "prefixes",
            prefixes,
            "key_id",
            status.keyId(),
            "key_ids",
            status.keyIds().stream().sorted().toList()));
  }

  @Command(
      name = "rewrite",
      description = "Rewrite the values under a prefix with the current encryption settings.",
      footer = {
        "",
        "Examples:",
        "  holdfast encryption rewrite secrets/",
        "",
        "Each key gets a new revision, which watchers see, and keeps its lease. The"
            + " previous values remain on disk until the history is compacted and their WAL"
            + " segments are recycled. No property of an application changes: a key whose rewrite would change one is skipped and named, and the exit code is 1."
      })
  int rewrite(
      @Mixin StoreOptions store,
      @Parameters(paramLabel = PREFIX, description = PREFIX_HELP) String prefix,
      @Option(
              names = "--prefix",
              paramLabel = "prefix",
              description = "What the layers of applications start with, if not with config/.")
          String root) {
    return store
        .access()
        .use(
            Action.ofRoot("write", "the values of " + named(prefix)),
            connection -> {
              ValueRewrite.Result done =
                  ValueRewrite.all(
                      connection, KeyRange.prefix(prefix), Layers.of(Optional.ofNullable(root)));
              store.print(
                  CommandOutput.line(
                      done.written() + " values written again",
                      JsonText.object(
                          "written",
                          done.written(),
                          "skipped",
                          List.copyOf(done.left().keySet()))));
              done.left()
                  .forEach(
                      (key, reason) ->
                          store.complain(TerminalText.line(key + " was not rewritten: " + reason)));
              return done.left().isEmpty() ? 0 : ExitCodes.FAILED;
            });
  }

  private static String named(String prefix) {
    return prefix.isEmpty() ? "every key" : prefix;
  }

  private static Subject<Encryption, Bytes> part(StoreOptions store, String prefix) {
    return new Subject<>(
        store,
        "values of " + named(prefix),
        Administration::encryption,
        Bytes.utf8(prefix),
        Map.of("prefix", prefix));
  }
}
