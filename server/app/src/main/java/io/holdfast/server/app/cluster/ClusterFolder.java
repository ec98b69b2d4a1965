package io.holdfast.server.app.cluster;

import io.holdfast.api.internal.PlatformFiles;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.access.ExitCodes;
import io.holdfast.server.cli.certificate.PlannedMember;
import io.holdfast.server.input.MemberUrl;
import io.holdfast.server.pem.GitIgnore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;

/**
 * The directory that {@code holdfast init} created, with each member's configuration and
 * certificates, while a {@code holdfast cluster} command edits it. The commands keep no state
 * outside its files.
 */
final class ClusterFolder {
  static final Path CLIENT_TRUST = Path.of("admin", "ca.pem");
  static final Path PASSWORD = Path.of("admin", "root-password");

  private final Path root;
  private final FolderChange change;
  private final CommandLine command;
  private final SortedMap<String, MemberFolder> members = new TreeMap<>();
  private final FolderHistory history;
  private String beforeCopy = "";

  ClusterFolder(Path root, FolderChange change, CommandLine command) throws IOException {
    this.root = root;
    this.change = change;
    this.command = command;
    this.history = new FolderHistory(change);
    try (Stream<Path> entries = Files.list(root)) {
      for (Path entry :
          entries.filter(one -> Files.exists(one.resolve(MemberFolder.CONFIGURATION))).toList()) {
        MemberFolder member = new MemberFolder(change, entry.getFileName().toString());
        if (member.setting("name").equals(member.name())) {
          members.put(member.name(), member);
        } else {
          warn(
              entry
                  + " is ignored, because it is not named after its member, "
                  + member.setting("name"));
        }
      }
    }
    if (members.isEmpty()) {
      throw failure(
          root + " has no member's folder",
          "Export the members' files from their hosts: see `holdfast cluster rebuild --help`.");
    }
  }

  static CommandFailure failure(String cause, String remedy) {
    return new CommandFailure(ExitCodes.FAILED, cause, remedy);
  }

  Path root() {
    return root;
  }

  FolderChange change() {
    return change;
  }

  FolderHistory history() {
    return history;
  }

  /** Sets what the operator must do before copying the members' folders to their hosts. */
  void beforeCopy(String sentence) {
    beforeCopy = sentence + "\n";
  }

  String beforeCopy() {
    return beforeCopy;
  }

  /**
   * Stages the files that every {@code holdfast cluster} command keeps up to date: each member's
   * copy of the CAs that clients trust, the list of this directory's versions (one is added if the
   * command changes any file), and {@code .gitignore}. A directory that an earlier release created
   * may lack these files.
   */
  void seal() throws IOException {
    new FolderCertificates(this).shareClientTrust();
    if (!change.isEmpty()) {
      history.raise(members());
    }
    if (GitIgnore.isMissing(root)) {
      plan("Make Git ignore the folder.");
      change.write(Path.of(GitIgnore.FILE), GitIgnore.text("*"));
    }
  }

  /** Prints one line that tells the operator what the command is about to do. */
  void plan(String step) {
    command.getOut().println("- " + step);
    command.getOut().flush();
  }

  void warn(String text) {
    command.getErr().println("holdfast: warning: " + text);
    command.getErr().flush();
  }

  List<MemberFolder> members() {
    return List.copyOf(members.values());
  }

  Optional<MemberFolder> member(String name) {
    return Optional.ofNullable(members.get(name));
  }

  /**
   * Creates a member's folder with the settings of the member {@code model}. An existing folder of
   * a member with the same name is moved away.
   */
  MemberFolder create(PlannedMember planned, List<String> peerUrls, MemberFolder model)
      throws IOException {
    String name = planned.name();
    Map<Path, byte[]> template = model.template();
    FolderCertificates certificates = new FolderCertificates(this);
    List<FolderCertificates.Side> issued = certificates.managedSides(model);
    if (members.containsKey(name)) {
      retire(name);
    } else if (change.exists(Path.of(name))) {
      throw failure(
          root.resolve(name) + " already exists", "Move it away, or choose another name.");
    }
    plan("Write the folder " + name + ", with the settings of " + model.name() + ".");
    for (Map.Entry<Path, byte[]> file : template.entrySet()) {
      Path staged = change.stage(Path.of(name).resolve(file.getKey()));
      PlatformFiles.createPrivateFile(staged);
      Files.write(staged, file.getValue());
    }
    MemberFolder member = new MemberFolder(change, name);
    member.set("force-new-cluster", "");
    if (!member.setting("name").equals(name) || !member.isAt(planned)) {
      relocate(member, planned, peerUrls);
    }
    certificates.issueFirst(member, issued);
    members.put(name, member);
    return member;
  }

  private static void relocate(MemberFolder member, PlannedMember planned, List<String> peerUrls)
      throws IOException {
    member.set("name", planned.name());
    member.set("listen-client-urls", planned.listening(planned.clientUrl()).toString());
    member.set("advertise-client-urls", planned.clientUrl().toString());
    member.set("listen-peer-urls", planned.listening(MemberUrl.parse(peerUrls.get(0))).toString());
    member.set("initial-advertise-peer-urls", String.join(",", peerUrls));
    List<MemberUrl> metrics = member.urls("listen-metrics-urls");
    if (!metrics.isEmpty()) {
      MemberUrl old = metrics.get(0);
      MemberUrl usual = planned.metricsUrl();
      member.set(
          "listen-metrics-urls",
          (old.isWildcard() ? new MemberUrl(old.scheme(), old.host(), usual.port()) : usual)
              .toString());
    }
  }

  void retire(String name) throws IOException {
    members.remove(name);
    plan("Move the folder " + name + " to " + change.retire(Path.of(name)) + ".");
  }

  /** Fails if two of the members have the same name, or would use the same port on one host. */
  static void requireDistinct(List<PlannedMember> all) {
    for (int i = 0; i < all.size(); i++) {
      requireDistinct(all.get(i), all.subList(0, i));
    }
  }

  static void requireDistinct(PlannedMember member, List<PlannedMember> others) {
    for (PlannedMember other : others) {
      if (member.collidesWith(other)) {
        throw CommandFailure.usage(
            member.name() + " collides with " + other.name() + " at " + other.clientUrl(),
            "Each member needs its own name, and three ports of its own on its host.");
      }
    }
  }

  /**
   * Writes the current member list into each member's configuration and the admin scripts, and
   * removes the settings of an earlier restore.
   *
   * @param state the value of {@code initial-cluster-state}
   * @param learners the members that are not used as endpoints for administration
   */
  void listMembers(String state, Set<String> learners) throws IOException {
    String list =
        members().stream()
            .flatMap(one -> one.peerUrls().stream().map(url -> one.name() + "=" + url))
            .collect(Collectors.joining(","));
    for (MemberFolder member : members()) {
      if (member.setting("discovery-srv").isEmpty()) {
        member.set("initial-cluster", list);
      }
      member.set("initial-cluster-state", state);
      member.file("initial-restore-file").ifPresent(change::delete);
      member.set("initial-restore-file", "");
      member.set("initial-restore-bump-revision", "");
    }
    updateScript("env.sh", endpoints(learners), "'\\''", "");
    updateScript("env.ps1", endpoints(learners), "''", "\uFEFF");
  }

  String endpoints(Set<String> without) {
    return members().stream()
        .filter(one -> !without.contains(one.name()))
        .map(one -> one.clientUrl().toString())
        .collect(Collectors.joining(","));
  }

  /**
   * Updates a script in {@code admin/} that sets the command line's environment variables, if it
   * exists. It rewrites the endpoints, and the paths of the CA and password files in case the
   * cluster folder has moved.
   *
   * @param name {@code env.sh} or {@code env.ps1}
   * @param escapedQuote how the script's shell writes a single quote inside single quotes
   * @param byteOrderMark the text to put at the start of the file; may be empty
   */
  private void updateScript(
      String name, String endpoints, String escapedQuote, String byteOrderMark) throws IOException {
    Path script = Path.of("admin", name);
    if (!change.exists(script)) {
      return;
    }
    String before = change.read(script);
    String text =
        before.replaceAll(
            "(?m)^((?:export |\\$env:)HOLDFAST_ENDPOINTS\\h*=).*",
            "$1" + Matcher.quoteReplacement("'" + endpoints + "'"));
    for (Path file : List.of(CLIENT_TRUST, PASSWORD)) {
      text =
          text.replaceAll(
              "(?m)='.*admin[/\\\\]" + Pattern.quote(file.getFileName().toString()) + "'$",
              Matcher.quoteReplacement(
                  "='" + root.resolve(file).toString().replace("'", escapedQuote) + "'"));
    }
    if (!text.equals(before)) {
      change.write(script, byteOrderMark + text);
    }
  }
}
