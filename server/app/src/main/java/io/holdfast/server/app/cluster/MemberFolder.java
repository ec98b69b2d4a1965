package io.holdfast.server.app.cluster;

import io.holdfast.server.app.flag.FlagValues;
import io.holdfast.server.app.flag.Flags;
import io.holdfast.server.app.flag.UsageException;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.certificate.PlannedMember;
import io.holdfast.server.input.MemberUrl;
import io.holdfast.server.tls.TlsMaterial;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** One member's folder. Edits of its configuration keep all other lines and comments. */
final class MemberFolder {
  static final String CONFIGURATION = "holdfast.yaml";

  /**
   * The directory on a member's host into which the {@code install-member} script copies the
   * member's folder.
   */
  private static final Path INSTALLED = Path.of("/var/lib/holdfast");

  private static final Pattern OWN_FILE =
      Pattern.compile("(?:\\$\\{config-dir}|/var/lib/holdfast)/([^\\s\"',\\]}]+)");

  /**
   * The settings that name files of one member alone, which are not copied to a new member's
   * folder.
   */
  private static final List<String> UNSHARED =
      List.of(
          "cert-file",
          "key-file",
          "peer-cert-file",
          "peer-key-file",
          "peer-client-cert-file",
          "peer-client-key-file",
          "bootstrap-marker-file",
          "audit-log",
          "log-outputs",
          "initial-restore-file");

  private final FolderChange change;
  private final String name;
  private final Path file;
  private Path directory;
  private FlagValues values;

  MemberFolder(FolderChange change, String name) {
    this.change = change;
    this.name = name;
    this.file = Path.of(name, CONFIGURATION);
    load();
  }

  private void load() {
    directory = change.current(file).getParent();
    values = FlagValues.of(Map.of("config-file", change.current(file).toString()), Map.of());
  }

  String name() {
    return name;
  }

  String setting(String flag) {
    return values.text(Flags.find(flag).orElseThrow());
  }

  boolean isEnabled(String flag) {
    return values.bool(Flags.find(flag).orElseThrow());
  }

  List<MemberUrl> urls(String flag) {
    return values.urls(Flags.find(flag).orElseThrow());
  }

  MemberUrl clientUrl() {
    List<MemberUrl> urls = urls("advertise-client-urls");
    return urls.stream()
        .filter(MemberUrl::isSecure)
        .findFirst()
        .or(() -> urls.stream().findFirst())
        .orElseThrow(
            () ->
                ClusterFolder.failure(file + " has no advertise-client-urls", "Add that setting."));
  }

  List<String> peerUrls() {
    return urls("initial-advertise-peer-urls").stream().map(MemberUrl::toString).toList();
  }

  PlannedMember address() {
    return new PlannedMember(name, clientUrl().host(), clientUrl().port());
  }

  boolean isAt(PlannedMember planned) {
    return name.equals(planned.name()) && clientUrl().equals(planned.clientUrl());
  }

  /**
   * Returns where the file that a setting such as {@code cert-file} names is kept in the cluster
   * folder, as a relative path that starts with this member's name. The result is empty if the
   * setting is missing, or points outside the member's own directory.
   */
  Optional<Path> file(String flag) {
    Path path = Path.of(setting(flag)).normalize();
    return Stream.of(directory, INSTALLED)
        .filter(path::startsWith)
        .findFirst()
        .map(base -> Path.of(name).resolve(base.relativize(path)));
  }

  /**
   * Returns the path of the member's copy of the CA certificates that clients trust, which is next
   * to its {@code cert-file}.
   */
  Optional<Path> clientPortCa() {
    return file("cert-file").map(one -> one.resolveSibling(TlsMaterial.CLIENT_PORT_CA));
  }

  /**
   * Returns the files to copy to a new member's folder, by relative path: the configuration file
   * and the files that it refers to, except member-specific ones such as certificates.
   */
  Map<Path, byte[]> template() throws IOException {
    List<Path> unshared = UNSHARED.stream().flatMap(flag -> file(flag).stream()).toList();
    List<Path> files = new ArrayList<>(List.of(file));
    OWN_FILE
        .matcher(change.read(file))
        .results()
        .forEach(found -> files.add(Path.of(name, found.group(1)).normalize()));
    Map<Path, byte[]> contents = new HashMap<>();
    for (Path one : files) {
      if (one.startsWith(name)
          && !unshared.contains(one)
          && Files.isRegularFile(change.current(one))) {
        contents.put(Path.of(name).relativize(one), Files.readAllBytes(change.current(one)));
      }
    }
    return contents;
  }

  /** Sets a top-level setting, or removes it if the value is empty. */
  void set(String flag, String value) throws IOException {
    if (has(flag, value)) {
      return;
    }
    String text = change.read(file);
    String end = text.contains("\r\n") ? "\r\n" : "\n";
    // Quote the member's name, because YAML would read an unquoted "null" as no value.
    String line =
        value.isEmpty()
            ? ""
            : flag + ": " + (flag.equals("name") ? '"' + value + '"' : value) + end;
    String whole = text.endsWith("\n") ? text : text + end;
    // The value may continue on indented lines, or be a list.
    Matcher old =
        Pattern.compile(
                "(?im)^[\"']?"
                    + flag
                    + "[\"']?\\h*:.*\\R(?:(?:\\h*(?:#.*)?\\R)*(?:\\h+[^\\s#]|-\\h|]).*\\R)*")
            .matcher(whole);
    change.write(
        file, old.find() ? old.replaceFirst(Matcher.quoteReplacement(line)) : whole + line);
    try {
      load();
    } catch (UsageException broken) {
      throw uneditable(flag);
    }
    if (!has(flag, value)) {
      throw uneditable(flag);
    }
  }

  private boolean has(String flag, String value) {
    return value.isEmpty()
        ? !values.isGiven(Flags.find(flag).orElseThrow())
        : setting(flag).equals(value.replace("${config-dir}", directory.toString()));
  }

  private CommandFailure uneditable(String flag) {
    return ClusterFolder.failure(
        "cannot edit " + flag + " in " + file,
        "Write that setting on one unindented line, as \"name: value\".");
  }
}
