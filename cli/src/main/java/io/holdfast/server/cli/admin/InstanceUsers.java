package io.holdfast.server.cli.admin;

import io.holdfast.api.internal.PlatformFiles;
import io.holdfast.driver.Connection;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.Users;
import io.holdfast.server.cli.access.Access;
import io.holdfast.server.cli.access.Action;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.access.ExitCodes;
import io.holdfast.server.cli.access.NewPassword;
import io.holdfast.server.cli.access.Reasons;
import io.holdfast.server.input.ApplicationGrant;
import io.holdfast.server.pem.GitIgnore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.function.Consumer;

/** The users of a new application's instances, with their password files. */
record InstanceUsers(NewApplication application, Users users, Connection store) {
  /** Returns the key that marks a user of a deleted application, whose password must not return. */
  static String deletedKey(String user) {
    return "holdfast/deleted-users/" + user;
  }

  /** Refuses to give access to an existing user, unless the caller has that user's password. */
  void check(Access access) {
    for (String profile : application.profiles()) {
      application
          .passwordFile(profile)
          .ifPresent(file -> check(access, application.user(profile), file));
    }
  }

  private void check(Access access, String user, Path file) {
    Optional<String> password =
        Files.exists(file) ? Optional.of(new String(read(user, file))) : Optional.empty();
    if (password.isPresent()
        && users.get(user).isEmpty()
        && store.get(deletedKey(user)).isPresent()) {
      throw new CommandFailure(
          ExitCodes.FAILED,
          file
              + " may hold the password of a deleted application, whose instances could then read this one",
          "Delete the file, and run this command again.");
    }
    if (users.get(user).isPresent()
        && (password.isEmpty() || !signsIn(access.as(user, password.get()), user))) {
      throw new CommandFailure(
          ExitCodes.FAILED,
          "the user " + user + " already exists, and its password is not in " + file,
          "Put the password there, delete the user, or omit --password-dir.");
    }
  }

  private static boolean signsIn(Access access, String user) {
    try {
      return access.use(
              Action.ofUser("read", "user " + user),
              store -> Administration.of(store).users().get(user).isPresent() ? 0 : 1)
          == 0;
    } catch (CommandFailure failure) {
      if (failure.exitCode() != ExitCodes.REFUSED) {
        throw failure;
      }
      return false;
    }
  }

  /** Precedes {@link #create}, so that an interrupted run leaves no user with a lost password. */
  void writePasswords() {
    application.profiles().stream()
        .flatMap(profile -> application.passwordFile(profile).stream())
        .filter(file -> !Files.exists(file))
        .forEach(InstanceUsers::writePassword);
  }

  private static void writePassword(Path file) {
    try {
      GitIgnore.protect(file.getParent(), "*.password", ".password");
      Path partial = PlatformFiles.createPrivateTempFile(file.getParent(), "password", ".tmp");
      Files.writeString(partial, NewPassword.generate() + "\n", StandardOpenOption.SYNC);
      PlatformFiles.move(partial, file);
      PlatformFiles.syncDirectory(file.getParent());
    } catch (IOException failure) {
      throw CommandFailure.usage(
          "cannot write " + file + ": " + Reasons.of(failure),
          "Set --password-dir to a writable directory.");
    }
  }

  void create(String profile, Consumer<String> notes) {
    String role = application.role(profile, ApplicationGrant.Kind.INSTANCE);
    for (String account : application.serviceAccountUsers(profile)) {
      if (users.get(account).isEmpty()) {
        users.addWithoutPassword(account);
      }
      users.grantRole(account, role);
      notes.accept("The user " + account + " has the role " + role + ".");
    }
    String user = application.user(profile);
    Optional<Path> file = application.passwordFile(profile);
    if (file.isPresent()) {
      if (users.get(user).isEmpty()) {
        users.add(user, read(user, file.get()));
        if (store.get(deletedKey(user)).isPresent()) {
          store.delete(deletedKey(user));
        }
      }
      users.grantRole(user, role);
      notes.accept("The password of the user " + user + " is in " + file.get() + ".");
    } else if (application.serviceAccountUsers(profile).isEmpty()) {
      notes.accept(
          users.get(user).isEmpty()
              ? "The user " + user + " does not exist. To create it, add --password-dir."
              : "The user "
                  + user
                  + " needs the role "
                  + role
                  + ". Pass its password in HOLDFAST_CONFIG_DRIVER_PASSWORD.");
    }
  }

  private static char[] read(String user, Path file) {
    return NewPassword.of(user, Optional.of(file.toString()));
  }
}
