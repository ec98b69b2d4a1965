package io.holdfast.server.cli.application;

import io.holdfast.api.holdfastpb.ApplicationCreateRequest;
import io.holdfast.api.holdfastpb.ApplicationCreateResponse;
import io.holdfast.api.holdfastpb.ApplicationsGrpc;
import io.holdfast.api.holdfastpb.InstanceCredentials;
import io.holdfast.api.holdfastpb.InstanceUser;
import io.holdfast.api.internal.PlatformFiles;
import io.holdfast.api.internal.SecretFile;
import io.holdfast.driver.Connection;
import io.holdfast.server.cli.access.Access;
import io.holdfast.server.cli.access.Action;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.access.NewPassword;
import io.holdfast.server.cli.access.Reasons;
import io.holdfast.server.cli.admin.CommandOutput;
import io.holdfast.server.cli.admin.StoreOptions;
import io.holdfast.server.cli.application.ApplicationCommand.Framework;
import io.holdfast.server.cli.plan.LayerPrefix;
import io.holdfast.server.cli.rpc.ApplicationCalls;
import io.holdfast.server.cli.text.TerminalText;
import io.holdfast.server.input.CommaList;
import io.holdfast.server.pem.GitIgnore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code holdfast application create}. The server creates the application; this command only adds
 * the local password files and a copy of the CA.
 */
@Command(
    name = "create",
    description = "Create an application, and print the lines for its application.properties.",
    footer = {
      "",
      "Examples:",
      "  holdfast application create shop --require-approval prod --password-dir secrets",
      "  holdfast application create shop --framework spring --profiles dev,prod+mysql",
      "  holdfast application create shop --profiles prod --service-account prod=shop/web",
      "",
      "Run it again to complete an interrupted run, to add a profile, or to print the lines."
    })
final class CreateCommand implements Callable<Integer> {
  private static final String DEFAULT_PROFILES = "dev,prod";

  @Mixin private StoreOptions store;
  @Mixin private LayerPrefix root;

  @Parameters(paramLabel = "NAME", description = "The application's name.")
  private String name;

  @Option(
      names = "--profiles",
      paramLabel = "profiles",
      defaultValue = DEFAULT_PROFILES,
      description =
          "Comma-separated profiles, or \"\" for none (default: ${DEFAULT-VALUE})."
              + " Write prod+mysql if mysql is active together with prod.")
  private String profileList;

  @Option(
      names = "--require-approval",
      paramLabel = "profile",
      description = "Require approval for changes to this profile. Can be repeated.")
  private List<String> protectedProfiles = new ArrayList<>();

  @Option(
      names = "--password-dir",
      paramLabel = "directory",
      description =
          "Create the users NAME-PROFILE, with generated passwords and a copy of the CA in this directory.")
  private Path passwordDirectory;

  @Option(
      names = "--service-account",
      paramLabel = "profile=namespace/name",
      description =
          "Give a Kubernetes service account the instance role of a profile. Can be repeated.")
  private List<String> serviceAccounts = new ArrayList<>();

  @Option(
      names = "--framework",
      paramLabel = "name",
      defaultValue = "microprofile",
      description = "microprofile (the default, also for Quarkus) or spring.")
  private Framework framework;

  @Option(
      names = "--use",
      paramLabel = "layers",
      defaultValue = "",
      description =
          "Comma-separated shared layers of a new application; later ones take precedence.")
  private String sharedLayers;

  @Option(
      names = "--adopt",
      description = "Accept an application that has values and no roles, such as one from apply.")
  private boolean adopt;

  @Option(names = "--no-encryption", description = "Do not enable encryption at rest.")
  private boolean unencrypted;

  @Option(names = "--dry-run", description = "List what is missing, without creating it.")
  private boolean dryRun;

  @Override
  public Integer call() {
    Map<String, InstanceCredentials.Builder> credentials = serviceAccounts();
    Access access = store.access();
    Action action = Action.ofRoot("create", "application " + name);
    ApplicationCreateResponse preview =
        access.use(action, connection -> previewWithPasswords(connection, credentials));
    if (dryRun) {
      showPreview(preview);
      return 0;
    }
    // Write the password files first, so that an interrupted run leaves no user whose password is
    // lost.
    credentials.values().stream()
        .filter(InstanceCredentials.Builder::getNewPassword)
        .forEach(one -> one.setPassword(writePassword(Path.of(one.getPasswordFile()))));
    ApplicationCreateRequest request = request(credentials).build();
    if (passwordDirectory != null) {
      access.authority().ifPresent(file -> copyCa(file, request.getCaFile()));
    }
    show(
        ApplicationCalls.patient(access)
            .use(
                action,
                connection ->
                    ApplicationCalls.change(
                        connection, ApplicationsGrpc.getCreateMethod(), request)));
    return 0;
  }

  private Map<String, InstanceCredentials.Builder> serviceAccounts() {
    Map<String, InstanceCredentials.Builder> byProfile = new LinkedHashMap<>();
    for (String account : serviceAccounts) {
      String[] parts = account.split("=", 2);
      if (parts.length < 2) {
        throw CommandFailure.usage(
            "invalid --service-account: \"" + account + "\"",
            "Use the form PROFILE=NAMESPACE/NAME.");
      }
      byProfile
          .computeIfAbsent(
              parts[0], profile -> InstanceCredentials.newBuilder().setProfile(profile))
          .addServiceAccounts(parts[1]);
    }
    return byProfile;
  }

  private ApplicationCreateRequest.Builder request(
      Map<String, InstanceCredentials.Builder> credentials) {
    ApplicationCreateRequest.Builder request =
        ApplicationCreateRequest.newBuilder()
            .setPrefix(root.text())
            .setName(name)
            .addAllProfiles(
                Stream.of(profileList.split("[\\s,]+")).filter(one -> !one.isEmpty()).toList())
            .addAllApprovalProfiles(protectedProfiles)
            .addAllSharedLayers(CommaList.of(sharedLayers))
            .setAdopt(adopt)
            .setSkipEncryption(unencrypted)
            .setFramework(framework.name())
            .setCaFile(ApplicationCommand.caFile(store.access(), name));
    credentials.values().forEach(request::addCredentials);
    return request;
  }

  private ApplicationCreateResponse previewWithPasswords(
      Connection connection, Map<String, InstanceCredentials.Builder> credentials) {
    if (passwordDirectory != null) {
      addPasswords(preview(connection, credentials).getUsersList(), credentials);
    }
    return preview(connection, credentials);
  }

  private ApplicationCreateResponse preview(
      Connection connection, Map<String, InstanceCredentials.Builder> credentials) {
    ApplicationCreateResponse preview =
        ApplicationCalls.read(
            connection,
            ApplicationsGrpc.getCreateMethod(),
            request(credentials).setPreview(true).build());
    ApplicationCalls.requireNone(preview.getFindingsList());
    return preview;
  }

  /** Assigns a password file to each instance user. A profile with a service account needs none. */
  private void addPasswords(
      List<InstanceUser> users, Map<String, InstanceCredentials.Builder> credentials) {
    for (InstanceUser user : users) {
      Path file = passwordDirectory.toAbsolutePath().resolve(user.getName() + ".password");
      credentials.computeIfAbsent(
          user.getProfile(),
          profile ->
              InstanceCredentials.newBuilder()
                  .setProfile(profile)
                  .setPasswordFile(file.toString())
                  .setNewPassword(!Files.exists(file))
                  .setPassword(Files.exists(file) ? readPassword(user.getName(), file) : ""));
    }
  }

  private static String readPassword(String user, Path file) {
    return new String(NewPassword.of(user, Optional.of(file.toString())));
  }

  private static String writePassword(Path file) {
    try {
      GitIgnore.protect(file.getParent(), "*.password", ".password");
      Path partial = PlatformFiles.createPrivateTempFile(file.getParent(), "password", ".tmp");
      Files.writeString(partial, NewPassword.generate() + "\n", StandardOpenOption.SYNC);
      // A concurrent run of this command may have written the file and created the user with that
      // password, so keep an existing file.
      if (Files.exists(file)) {
        Files.delete(partial);
      } else {
        PlatformFiles.move(partial, file);
      }
      PlatformFiles.syncDirectory(file.getParent());
      return SecretFile.password(file);
    } catch (IOException failure) {
      throw unwritable(file, failure);
    }
  }

  /** Replaces an earlier copy, so that a repeated run brings a rotated CA. */
  private void copyCa(Path original, String fileName) {
    Path copy = passwordDirectory.resolve(fileName);
    try {
      Files.createDirectories(passwordDirectory);
      Files.write(copy, Files.readAllBytes(original));
    } catch (IOException failure) {
      throw unwritable(copy, failure);
    }
  }

  private static CommandFailure unwritable(Path file, IOException failure) {
    return CommandFailure.usage(
        "cannot write " + file + ": " + Reasons.of(failure),
        "Set --password-dir to a writable directory.");
  }

  private void showPreview(ApplicationCreateResponse preview) {
    ApplicationCalls.warn(preview.getFindingsList(), store::complain);
    List<String> parts = preview.getPartsList();
    store.print(CommandOutput.lines(parts, Map.of("parts", parts)));
    store.explain(parts.isEmpty() ? "Nothing is missing.\n" : "Nothing was created.\n");
  }

  private void show(ApplicationCreateResponse created) {
    ApplicationCalls.warn(created.getFindingsList(), store::complain);
    List<String> notes = new ArrayList<>(created.getNotesList());
    for (InstanceUser user : created.getUsersList()) {
      if (created.getAuthenticated()
          && passwordDirectory == null
          && !serviceAccounts().containsKey(user.getProfile())) {
        notes.add(
            user.getExists()
                ? "The user %s %s the role %s. Pass its password in HOLDFAST_CONFIG_DRIVER_PASSWORD."
                    .formatted(
                        user.getName(),
                        user.getRolesList().contains(user.getRole()) ? "has" : "needs",
                        user.getRole())
                : "The user "
                    + user.getName()
                    + " does not exist. To create it, add --password-dir.");
      }
    }
    ApplicationCommand.filesNote(created.getSettings()).ifPresent(notes::add);
    if (store.access().certificate().isPresent()) {
      notes.add(
          "If the members require a client certificate, add &cert=FILE&key=FILE to each URL.");
    }
    notes.add(
        created.getExisted() && !adopt && !profileList.equals(DEFAULT_PROFILES)
            ? "The output has the settings of %s only. For all profiles, run holdfast application describe %s --framework microprofile, or spring."
                .formatted(profileList, name)
            : "Add the dependency "
                + created.getSettings().getDependency()
                + ", and append the output to application.properties, in place of any earlier lines.");
    store.explain(TerminalText.lines(notes));
    List<String> lines = created.getSettings().getLinesList();
    // Start with blank lines: the file that this is appended to may lack its last line break, and
    // Spring ignores a #--- right after a comment.
    store.print(
        new CommandOutput("\n\n" + String.join("\n", lines) + "\n", Map.of("settings", lines)));
  }
}
