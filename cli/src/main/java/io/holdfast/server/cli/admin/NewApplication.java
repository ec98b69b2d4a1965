package io.holdfast.server.cli.admin;

import io.holdfast.driver.rollout.ApprovalRule;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.server.cli.TerminalText;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.input.ApplicationGrant;
import io.holdfast.server.input.ApplicationGrant.Kind;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The application to create, and the names of its layers, roles and users. */
final class NewApplication {
  static final String SERVICE_ACCOUNT = "k8s:system:serviceaccount:";

  @Parameters(paramLabel = "NAME", description = "The application's name.")
  private String name;

  @Option(
      names = "--profiles",
      paramLabel = "profiles",
      defaultValue = "dev,prod",
      description =
          "Comma-separated profiles, or \"\" for none (default: ${DEFAULT-VALUE})."
              + " Write prod+mysql if mysql is active together with prod.")
  private String profileList;

  @Option(
      names = "--prefix",
      paramLabel = "prefix",
      defaultValue = "config/",
      description = "What the layers start with (default: ${DEFAULT-VALUE}).")
  private String prefix;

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

  /** Refuses invalid arguments. The other methods rely on this. */
  void check() {
    checkName(name);
    groups().forEach(group -> group.forEach(NewApplication::checkName));
    for (List<String> group : groups()) {
      // The first profile selects the credentials, so it must not be active in another group.
      if (groups().stream().filter(other -> other.contains(group.get(0))).count() > 1) {
        throw invalid(
            "--profiles",
            profileList,
            "Begin each group with a profile that no other group has, as in dev+mysql,prod+mysql.");
      }
    }
    if (!prefix.matches("[!-~&&[^\\\\$]]*")) {
      throw invalid("--prefix", prefix, "Use ASCII without spaces, backslashes and dollar signs.");
    }
    if (keys().isShared()) {
      throw invalid("name", name, "It stands for the layers that all applications share.");
    }
    protectedProfiles.forEach(this::checkListed);
    for (String account : serviceAccounts) {
      if (!account.matches("[^=]*=[a-z0-9-]+/[a-z0-9.-]+")) {
        throw invalid("--service-account", account, "Use the form PROFILE=NAMESPACE/NAME.");
      }
      checkListed(account.substring(0, account.indexOf('=')));
    }
    try {
      roles();
    } catch (IllegalArgumentException reserved) {
      throw CommandFailure.usage(reserved.getMessage(), "");
    }
  }

  private static void checkName(String name) {
    if (!name.matches("\\w[\\w.-]{0,99}")) {
      throw invalid("name", name, "Use up to 100 letters, digits, dots, hyphens and underscores.");
    }
  }

  private void checkListed(String profile) {
    if (!profiles().contains(profile)) {
      throw invalid("profile", profile, "Name one of the profiles in --profiles.");
    }
  }

  private static CommandFailure invalid(String what, String value, String remedy) {
    return CommandFailure.usage(
        TerminalText.line("invalid " + what + ": \"" + value + "\""), remedy);
  }

  ApplicationKeys keys() {
    return new ApplicationKeys(prefix, name);
  }

  /** An application without profiles has the single profile "", whose instances read all layers. */
  List<String> profiles() {
    return groups().isEmpty() ? List.of("") : groups().stream().map(group -> group.get(0)).toList();
  }

  private List<List<String>> groups() {
    return Stream.of(profileList.split("[\\s,]+"))
        .filter(one -> !one.isEmpty())
        .distinct()
        .map(one -> List.of(one.split("\\+", -1)))
        .toList();
  }

  /** Returns a profile and those that are active with it. */
  List<String> group(String profile) {
    return groups().stream()
        .filter(group -> group.get(0).equals(profile))
        .findFirst()
        .orElse(List.of(profile));
  }

  List<String> layers() {
    return Stream.concat(Stream.of(""), groups().stream().flatMap(List::stream))
        .distinct()
        .map(this::layer)
        .toList();
  }

  private String layer(String profile) {
    return profile.isEmpty() ? keys().target() : keys().layer(profile);
  }

  Map<String, ApplicationGrant> roles() {
    Map<String, ApplicationGrant> roles = new LinkedHashMap<>();
    for (Kind kind : List.of(Kind.EDITOR, Kind.APPROVER, Kind.VIEWER)) {
      roles.put(role("", kind), grant("", kind));
    }
    profiles().forEach(one -> roles.put(role(one, Kind.INSTANCE), grant(one, Kind.INSTANCE)));
    return roles;
  }

  private ApplicationGrant grant(String profile, Kind kind) {
    return new ApplicationGrant(
        kind, prefix, name, profile.isEmpty() ? List.of("*") : group(profile));
  }

  /** Only the first profile of a group, because other groups may share the rest. */
  ApplicationGrant coordination(String profile) {
    return new ApplicationGrant(
        Kind.COORDINATOR, prefix, name, profile.isEmpty() ? List.of() : List.of(profile));
  }

  String role(String profile, Kind kind) {
    return user(profile) + "-" + kind.name().toLowerCase(Locale.ROOT) + "s";
  }

  String user(String profile) {
    return profile.isEmpty() ? name : name + "-" + profile;
  }

  List<ApprovalRule> rules() {
    return protectedProfiles.stream()
        .flatMap(profile -> group(profile).stream())
        .distinct()
        .map(profile -> new ApprovalRule(layer(profile), Optional.of(role("", Kind.APPROVER))))
        .toList();
  }

  /** The names have the user name prefix that the chart gives the cluster's issuer. */
  List<String> serviceAccountUsers(String profile) {
    return serviceAccounts.stream()
        .filter(account -> account.startsWith(profile + "="))
        .map(account -> account.substring(profile.length() + 1).replace('/', ':'))
        .map(account -> SERVICE_ACCOUNT + account)
        .toList();
  }

  /** A profile with a service account needs no password. */
  Optional<Path> passwordFile(String profile) {
    return Optional.ofNullable(passwordDirectory)
        .filter(directory -> serviceAccountUsers(profile).isEmpty())
        .map(directory -> directory.toAbsolutePath().resolve(user(profile) + ".password"));
  }

  boolean needsAuthentication() {
    return passwordDirectory != null || !serviceAccounts.isEmpty() || !protectedProfiles.isEmpty();
  }
}
