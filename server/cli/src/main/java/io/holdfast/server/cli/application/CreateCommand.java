package io.holdfast.server.cli.application;

import io.holdfast.api.holdfastpb.ApplicationCreateRequest;
import io.holdfast.api.holdfastpb.ApplicationCreateResponse;
import io.holdfast.api.holdfastpb.ApplicationsGrpc;
import io.holdfast.api.holdfastpb.InstanceCredentials;
import io.holdfast.api.holdfastpb.InstanceUser;
import io.holdfast.api.internal.PlatformFiles;
import io.holdfast.driver.Connection;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.server.cli.TerminalText;
import io.holdfast.server.cli.access.Access;
import io.holdfast.server.cli.access.Action;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.access.ExitCodes;
import io.holdfast.server.cli.access.NewPassword;
import io.holdfast.server.cli.access.Reasons;
import io.holdfast.server.cli.admin.CommandOutput;
import io.holdfast.server.cli.admin.StoreOptions;
import io.holdfast.server.cli.application.ApplicationCommand.Framework;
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
 * the local password files.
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
  @Mixin private ApplicationCommand.Root root;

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
      description = "Create the users NAME-PROFILE, with generated passwords in this directory.")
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
    Action action = Action.ofRoot("create", TerminalText.line("application " + name));
    access.use(
        action,
        connection -> {
          ApplicationCreateResponse preview = preview(connection, access, credentials);
          if (passwordDirectory != null) {
            addPasswords(preview.getUsersList(), credentials);
            preview = preview(connection, access, credentials);
          }
          if (dryRun) {
            showPreview(preview);
          }
          return 0;
        });
    if (dryRun) {
      return 0;
    }
    // Write the password files first, so that an interrupted run leaves no user whose password is
    // lost.
    credentials.values().stream()
        .filter(InstanceCredentials.Builder::getNewPassword)
        .forEach(one -> one.setPassword(writePassword(Path.of(one.getPasswordFile()))));
    ApplicationCreateRequest request = request(access, credentials).build();
    return ApplicationCalls.patient(access)
        .use(
            action,
            connection -> {
              show(
                  ApplicationCalls.change(connection, ApplicationsGrpc.getCreateMethod(), request),
                  access);
              return 0;
            });
  }

  private Map<String, InstanceCredentials.Builder> serviceAccounts() {
    Map<String, InstanceCredentials.Builder> byProfile = new LinkedHashMap<>();
    for (String account : serviceAccounts) {
      String[] parts = account.split("=", 2);
      if (parts.length < 2) {
        throw CommandFailure.usage(
            TerminalText.line("invalid --service-account: \"" + account + "\""),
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
      Access access, Map<String, InstanceCredentials.Builder> credentials) {
    ApplicationCreateRequest.Builder request =
        ApplicationCreateRequest.newBuilder()
            .setPrefix(root.prefix)
            .setName(name)
            .addAllProfiles(
                Stream.of(profileList.split("[\\s,]+")).filter(one -> !one.isEmpty()).toList())
            .addAllApprovalProfiles(protectedProfiles)
            .addAllSharedLayers(CommaList.of(sharedLayers))
            .setAdopt(adopt)
            .setSkipEncryption(unencrypted)
            .setFramework(framework.name())
            .setCaFile(ApplicationCommand.caFile(access));
    credentials.values().forEach(request::addCredentials);
    return request;
  }

  private ApplicationCreateResponse preview(
      Connection connection, Access access, Map<String, InstanceCredentials.Builder> credentials) {
    ApplicationCreateResponse preview =
        ApplicationCalls.read(
            connection,
            ApplicationsGrpc.getCreateMethod(),
            request(access, credentials).setPreview(true).build());
    ApplicationCalls.requireNone(preview.getFindingsList());
    // Fail if shared layers were requested but the previewed settings do not mention them. That
    // means that the member runs an earlier release, which ignores them.
    if (!CommaList.of(sharedLayers).isEmpty()
        && preview.getSettings().getLinesList().stream()
            .noneMatch(line -> line.startsWith(ApplicationKeys.USES_SETTING))) {
      throw new CommandFailure(
              ExitCodes.FAILED,
              "a member runs an earlier release, which has no named shared layers",
              "Upgrade all members.")
          .unchanged();
    }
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
      return Files.readString(file).strip();
    } catch (IOException failure) {
      throw CommandFailure.usage(
          "cannot write " + file + ": " + Reasons.of(failure),
          "Set --password-dir to a writable directory.");
    }
  }

  private void showPreview(ApplicationCreateResponse preview) {
    ApplicationCalls.warn(preview.getFindingsList(), store);
    List<String> parts = preview.getPartsList();
    store.print(
        new CommandOutput(ApplicationCalls.lines(parts), Map.of("parts", parts), Optional.empty()));
    store.explain(parts.isEmpty() ? "Nothing is missing.\n" : "Nothing was created.\n");
  }

  private void show(ApplicationCreateResponse created, Access access) {
    ApplicationCalls.warn(created.getFindingsList(), store);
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
    if (access.certificate().isPresent()) {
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
    store.explain(ApplicationCalls.lines(notes));
    List<String> lines = created.getSettings().getLinesList();
    // Start with blank lines: the file that this is appended to may lack its last line break, and
    // Spring ignores a #--- right after a comment.
    store.print(CommandOutput.line("\n\n" + String.join("\n", lines), Map.of("settings", lines)));
  }
}
