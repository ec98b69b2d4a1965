package io.holdfast.server.cli.admin;

import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.Users;
import io.holdfast.server.cli.access.Access;
import io.holdfast.server.cli.access.Action;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.access.ExitCodes;
import io.holdfast.server.cli.access.NewPassword;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code holdfast auth}: enables and disables authentication. */
@Command(
    name = "auth",
    description = "Enable or disable authentication.",
    footer = {
      "",
      "Examples:",
      "  holdfast auth init                      # create the root user and enable"
          + " authentication",
      "  holdfast auth status"
    })
public final class AuthCommand extends Group {
  private static final String ROOT = "root";

  @Command(
      name = "init",
      description = "Create the root user and enable authentication.",
      footer = {
        "",
        "Examples:",
        "  holdfast auth init                      # prompts for the root password",
        "  holdfast auth init --new-password-file /run/secrets/root",
        "",
        "The command is idempotent: it changes nothing if authentication is already"
            + " enabled and root has this password."
      })
  int init(
      @Mixin StoreOptions store,
      @Option(names = UserCommand.FILE, paramLabel = "file", description = UserCommand.FILE_HELP)
          String file) {
    // Resolve the credentials first, because standard input may begin with the caller's password.
    Access access = store.access();
    char[] password = NewPassword.of(ROOT, Optional.ofNullable(file));
    return store.ask(
        Action.ofRoot("enable", "authentication"),
        administration -> {
          Users users = administration.users();
          if (users.isAuthenticationOn()) {
            confirm(access.as(ROOT, new String(password)));
            return CommandOutput.line(
                "Authentication was enabled already", Map.of("enabled", true));
          }
          makeRoot(users, password);
          users.enableAuthentication();
          return CommandOutput.line(
              "Authentication Enabled; add more users as root: holdfast user add NAME"
                  + " --user root",
              Map.of("enabled", true));
        });
  }

  private static void makeRoot(Users users, char[] password) {
    if (users.get(ROOT).isPresent()) {
      users.changePassword(ROOT, password);
    } else {
      users.add(ROOT, password);
    }
    users.grantRole(ROOT, ROOT);
  }

  private static void confirm(Access root) {
    try {
      root.use(
          Action.ofRoot("list", "the users"), store -> Administration.of(store).users().list());
    } catch (CommandFailure refused) {
      throw refused.exitCode() == ExitCodes.REFUSED
          ? new CommandFailure(
              ExitCodes.REFUSED,
              "authentication is already enabled, and root has a different password",
              "Nothing was changed. To change the password, run: holdfast user passwd root"
                  + " --user root")
          : refused;
    }
  }

  @Command(
      name = "enable",
      description = "Enable authentication.",
      footer = {
        "",
        "Examples:",
        "  holdfast auth enable",
        "",
        "Requires a user root with the root role. `auth init` creates it."
      })
  int enable(@Mixin StoreOptions store) {
    return change(store, "enable", "Enabled", Users::enableAuthentication);
  }

  @Command(
      name = "disable",
      description = "Disable authentication, giving every client full access.",
      footer = {
        "",
        "Examples:",
        "  holdfast auth disable --user root",
        "",
        "Users and roles are kept for the next `auth enable`."
      })
  int disable(@Mixin StoreOptions store) {
    return change(store, "disable", "Disabled", Users::disableAuthentication);
  }

  private static int change(StoreOptions store, String verb, String done, Consumer<Users> change) {
    return store.ask(
        Action.ofRoot(verb, "authentication"),
        administration -> {
          change.accept(administration.users());
          return CommandOutput.line(
              "Authentication " + done, Map.of("enabled", done.equals("Enabled")));
        });
  }

  @Command(
      name = "status",
      description = "Show whether authentication is enabled. Requires no credentials.",
      footer = {"", "Examples:", "  holdfast auth status"})
  int status(@Mixin StoreOptions store) {
    return store.ask(
        Action.ofRoot("read", "the authentication status"),
        administration -> {
          boolean enabled = administration.users().isAuthenticationOn();
          return CommandOutput.line(
              "Authentication Status: " + enabled, Map.of("enabled", enabled));
        });
  }
}
