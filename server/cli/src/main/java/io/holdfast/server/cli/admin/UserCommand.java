package io.holdfast.server.cli.admin;

import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.User;
import io.holdfast.driver.admin.Users;
import io.holdfast.server.cli.access.Action;
import io.holdfast.server.cli.access.CommandFailure;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code holdfast user}: manages users and their roles. */
@Command(
    name = "user",
    description = "Manage users and their roles.",
    footer = {
      "",
      "Examples:",
      "  holdfast user add ann                   # prompts for the password",
      "  holdfast user grant-role ann reader",
      "  holdfast user get ann --detail          # include the permissions of each role"
    })
public final class UserCommand extends Group {
  private static final String USER = "USER";
  private static final String USER_HELP = "The user name.";
  private static final String ROLE = "ROLE";
  private static final String ROLE_HELP = "The role name.";
  static final String FILE = "--new-password-file";
  static final String FILE_HELP =
      "Read the new password from the first line of this file; - for standard"
          + " input. By default the command prompts for it.";

  @Command(
      name = "add",
      description = "Create a user without roles.",
      footer = {
        "",
        "Examples:",
        "  holdfast user add ann",
        "  holdfast user add app --new-password-file /run/secrets/app",
        "  holdfast user add machine --no-password     # authenticates with a client"
            + " certificate"
      })
  int add(
      @Mixin StoreOptions store,
      @Parameters(
              paramLabel = "USER[:PASSWORD]",
              description = "The user name. A password given here is visible in the process list.")
          String given,
      @Mixin NewPasswordOptions newPassword,
      @Option(
              names = "--no-password",
              description = "Create a user that authenticates only with a client certificate.")
          boolean withoutPassword) {
    int colon = given.indexOf(':');
    String name = colon < 0 ? given : given.substring(0, colon);
    // Resolve the credentials first, because standard input may begin with the caller's password.
    store.access();
    Optional<char[]> password =
        withoutPassword
            ? Optional.empty()
            : Optional.of(
                colon < 0 ? newPassword.read(name) : given.substring(colon + 1).toCharArray());
    return change(
        store,
        Action.ofRoot("add", "user " + name),
        name,
        "User " + name + " created",
        users ->
            password.ifPresentOrElse(
                text -> users.add(name, text), () -> users.addWithoutPassword(name)));
  }

  @Command(
      name = "passwd",
      description = "Change the password of a user.",
      footer = {"", "Examples:", "  holdfast user passwd ann"})
  int changePassword(
      @Mixin StoreOptions store,
      @Parameters(paramLabel = USER, description = USER_HELP) String name,
      @Mixin NewPasswordOptions newPassword) {
    store.access();
    char[] password = newPassword.read(name);
    return change(
        store,
        Action.ofRoot("change", "the password of " + name),
        name,
        "Password updated",
        users -> users.changePassword(name, password));
  }

  @Command(
      name = "delete",
      description = "Delete a user.",
      footer = {"", "Examples:", "  holdfast user delete ann"})
  int delete(
      @Mixin StoreOptions store,
      @Parameters(paramLabel = USER, description = USER_HELP) String name) {
    return change(
        store,
        Action.ofRoot("delete", "user " + name),
        name,
        "User " + name + " deleted",
        users -> users.delete(name));
  }

  @Command(
      name = "list",
      description = "List all users.",
      footer = {"", "Examples:", "  holdfast user list"})
  int list(@Mixin StoreOptions store) {
    return store.ask(
        Action.ofRoot("list", "the users"),
        administration -> CommandOutput.names("users", administration.users().list()));
  }

  @Command(
      name = "get",
      description = "Show the roles of a user.",
      footer = {
        "",
        "Examples:",
        "  holdfast user get ann --detail          # include the permissions of each role",
        "",
        "Exits with code 1 if the user does not exist."
      })
  int get(
      @Mixin StoreOptions store,
      @Parameters(paramLabel = USER, description = USER_HELP) String name,
      @Option(names = "--detail", description = "Also show the permissions of each role.")
          boolean detail) {
    return store.ask(
        Action.ofRoot("read", "user " + name),
        all -> {
          User user =
              all.users()
                  .get(name)
                  .orElseThrow(() -> CommandFailure.failed("no such user: " + name, ""));
          String roles =
              detail
                  ? details(all, user)
                  : ("Roles: " + String.join(" ", user.roles())).strip() + "\n";
          return new CommandOutput("User: " + name + "\n" + roles, Map.of("roles", user.roles()));
        });
  }

  private static String details(Administration administration, User user) {
    return ExtendedRole.withIncluded(administration, user.roles()).stream()
        .map(role -> "\n" + role.text())
        .collect(Collectors.joining());
  }

  @Command(
      name = "grant-role",
      description = "Grant a role to a user.",
      footer = {"", "Examples:", "  holdfast user grant-role ann reader"})
  int grantRole(
      @Mixin StoreOptions store,
      @Parameters(index = "0", paramLabel = USER, description = USER_HELP) String name,
      @Parameters(index = "1", paramLabel = ROLE, description = ROLE_HELP) String role) {
    return change(
        store,
        Action.ofRoot("grant", "user " + name + " the role " + role),
        name,
        "Role " + role + " is granted to user " + name,
        users -> users.grantRole(name, role));
  }

  @Command(
      name = "revoke-role",
      description = "Revoke a role from a user.",
      footer = {"", "Examples:", "  holdfast user revoke-role ann reader"})
  int revokeRole(
      @Mixin StoreOptions store,
      @Parameters(index = "0", paramLabel = USER, description = USER_HELP) String name,
      @Parameters(index = "1", paramLabel = ROLE, description = ROLE_HELP) String role) {
    return change(
        store,
        Action.ofRoot("revoke", "the role " + role + " from user " + name),
        name,
        "Role " + role + " is revoked from user " + name,
        users -> users.revokeRole(name, role));
  }

  private static int change(
      StoreOptions store, Action action, String name, String done, Consumer<Users> change) {
    return store.ask(
        action,
        all -> {
          change.accept(all.users());
          return CommandOutput.line(done, Map.of("user", name));
        });
  }
}
