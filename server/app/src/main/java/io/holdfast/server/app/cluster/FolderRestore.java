package io.holdfast.server.app.cluster;

import io.holdfast.server.backupfile.BackupStatus;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.certificate.PlannedMember;
import io.holdfast.server.disk.RealDisk;
import io.holdfast.server.input.NamedUrls;
import io.holdfast.server.member.opening.PreparedRestore;
import io.holdfast.server.member.opening.RestoredRevision;
import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.stream.Collectors;

/** Prepares the members' folders so that each member restores the same backup at its next start. */
final class FolderRestore {
  /**
   * The file with the revision at which the last restored cluster started. A second restore must
   * start at a revision higher than any that clients have seen since the first.
   */
  private static final Path LAST_REVISION = Path.of("admin", "restored-revision");

  /** The time of the last restore, and the settings that it replaced. */
  private static final Path LAST_RESTORE = Path.of("admin", "last-restore.properties");

  private static final String TOKEN = "initial-cluster-token";
  private static final String STATE = "initial-cluster-state";

  private final ClusterFolder folder;
  private final FolderChange change;

  FolderRestore(ClusterFolder folder) {
    this.folder = folder;
    this.change = folder.change();
  }

  /**
   * Verifies a backup and its encryption keys, and then stages it in each member's folder to be
   * restored at the next start.
   *
   * @param wanted the members of the new cluster; empty for the current ones
   */
  void prepare(Path backup, List<PlannedMember> wanted, boolean dryRun) throws IOException {
    for (PlannedMember member : wanted) {
      if (Files.isRegularFile(Path.of(member.name()))) {
        throw CommandFailure.usage(
            member.name() + " is a file, not a host", "Name only one backup.");
      }
    }
    BackupStatus status = verify(backup);
    FolderCertificates certificates = new FolderCertificates(folder);
    for (MemberFolder member : folder.members()) {
      if (!dryRun && certificates.isRunning(member)) {
        throw ClusterFolder.failure(
            "the backup is usable, but " + member.name() + " is still running",
            "Stop all members, or applications would see two clusters.");
      }
    }
    long revision = status.hashKv().hashRevision();
    Instant now = Instant.now();
    Instant created = RestoredRevision.timeOf(status.contents().about(), backup);
    long known =
        Math.max(
            RestoredRevision.aged(revision, created, now),
            RestoredRevision.aged(lastRevision(), lastTime().orElse(now), now));
    record(now);
    if (wanted.isEmpty()) {
      requireAllFolders();
    } else {
      moveTo(wanted);
    }
    folder.listMembers("new", Set.of());
    certificates.renewExpiring();
    long restored = RestoredRevision.prepared(known, now);
    String token = PreparedRestore.newToken(now);
    String file = PreparedRestore.fileName(token);
    for (MemberFolder member : folder.members()) {
      folder.plan(
          "Let "
              + member.name()
              + " at "
              + member.clientUrl()
              + " restore it at its next start, as revision "
              + restored
              + " or higher.");
      if (!dryRun) {
        change.copy(backup, Path.of(member.name(), file));
      }
      member.set("force-new-cluster", "");
      member.set(TOKEN, token);
      member.set("initial-restore-file", "${config-dir}/" + file);
      member.set("initial-restore-bump-revision", Long.toString(restored - revision));
    }
    change.write(LAST_REVISION, restored + "\n");
    new BackupProtection(folder, status).plan();
    folder.plan("Let the restore expire in one hour, unless all members have started by then.");
  }

  /**
   * Removes a prepared restore from the members' folders, so that they start with their existing
   * data.
   */
  void cancel() throws IOException {
    if (!isPrepared()) {
      throw ClusterFolder.failure(
          "the folder has no prepared restore", "If a host still has one, copy its folder again.");
    }
    Properties last = lastRestore();
    String before = last.getProperty("members", addresses());
    if (!before.equals(addresses())) {
      throw ClusterFolder.failure(
          "the restore has replaced the members " + before,
          "Delete the folders that it wrote, move the earlier ones back from "
              + folder.root().resolve(".removed")
              + ", and run the command again.");
    }
    folder.plan("Cancel the restore, and delete the backup from the members' folders.");
    boolean running = folder.members().stream().anyMatch(new FolderCertificates(folder)::isRunning);
    folder.listMembers(running ? "existing" : last.getProperty(STATE, "existing"), Set.of());
    for (MemberFolder member : folder.members()) {
      member.set(TOKEN, last.getProperty(TOKEN, member.setting(TOKEN)));
    }
    if (last.remove("members") != null) {
      save(last);
    }
  }

  /**
   * Returns whether a restore from a backup has been prepared, so that there is one to cancel.
   * Usually a member's configuration then names the backup file. That is not so when a restore to
   * new hosts is cancelled, because the operator first moves the old members' folders back. The
   * file {@link #LAST_RESTORE} identifies that case.
   */
  private boolean isPrepared() throws IOException {
    return hasRestoreFile() || (lastRestore().containsKey("members") && hasEarlierToken());
  }

  private boolean hasEarlierToken() throws IOException {
    return folder.members().get(0).setting(TOKEN).equals(lastRestore().getProperty(TOKEN));
  }

  private boolean hasRestoreFile() {
    return folder.members().stream()
        .anyMatch(one -> !one.setting("initial-restore-file").isEmpty());
  }

  private String addresses() {
    return folder.members().stream()
        .map(one -> one.name() + "=" + one.clientUrl().hostAndPort())
        .collect(Collectors.joining(" "));
  }

  private void record(Instant now) throws IOException {
    MemberFolder first = folder.members().get(0);
    Properties last = new Properties();
    last.setProperty("time", now.toString());
    last.setProperty("members", addresses());
    last.setProperty(TOKEN, first.setting(TOKEN));
    // Save initial-cluster-state, to put it back if the restore is cancelled. If an earlier restore
    // has set it to "new", save "existing" instead: with "new" and no backup, a host without data
    // would bootstrap an empty cluster.
    last.setProperty(STATE, hasRestoreFile() ? "existing" : first.setting(STATE));
    save(last);
  }

  private void save(Properties last) throws IOException {
    StringWriter text = new StringWriter();
    last.store(text, null);
    change.write(LAST_RESTORE, text.toString());
  }

  private Properties lastRestore() throws IOException {
    Properties last = new Properties();
    if (change.exists(LAST_RESTORE)) {
      last.load(new StringReader(change.read(LAST_RESTORE)));
    }
    return last;
  }

  private Optional<Instant> lastTime() throws IOException {
    try {
      return Optional.ofNullable(lastRestore().getProperty("time")).map(Instant::parse);
    } catch (DateTimeParseException e) {
      throw ClusterFolder.failure(LAST_RESTORE + " has an invalid time", "Delete that file.");
    }
  }

  private BackupStatus verify(Path backup) throws IOException {
    if (!Files.isRegularFile(backup)) {
      throw CommandFailure.usage(
          backup + " is not a file",
          "Name a backup, such as the newest one from a member's backups folder.");
    }
    BackupStatus status;
    try {
      status = BackupStatus.of(new RealDisk(), backup, bytes -> {});
    } catch (IOException e) {
      throw ClusterFolder.failure(
          "cannot use " + backup + ": " + e.getMessage(), "Choose another backup.");
    }
    new FolderKeys(folder)
        .require(
            backup.toString(), status.encryptionKeys().ids(), status.encryptionKeys().current());
    long created = status.contents().about().createdAtMillis();
    folder.plan(
        "Use "
            + backup
            + (created == 0 ? "" : " of " + Instant.ofEpochMilli(created))
            + ", with "
            + status.keyCount()
            + " keys at revision "
            + status.hashKv().hashRevision()
            + (status.encryptionKeys().ids().isEmpty()
                ? ". It is intact, and not encrypted."
                : ". It is intact, and the folder has its encryption keys."));
    return status;
  }

  private void requireAllFolders() {
    for (MemberFolder member : folder.members()) {
      String listed = member.setting("initial-cluster");
      for (String name : listed.isEmpty() ? Set.<String>of() : NamedUrls.parse(listed).keySet()) {
        if (folder.member(name).isEmpty()) {
          throw ClusterFolder.failure(
              "the member " + name + " has no folder",
              "Name all members of the restored cluster after the backup.");
        }
      }
    }
  }

  private void moveTo(List<PlannedMember> wanted) throws IOException {
    ClusterFolder.requireDistinct(wanted);
    for (PlannedMember planned : wanted) {
      Optional<MemberFolder> old = folder.member(planned.name());
      if (old.filter(files -> files.isAt(planned)).isEmpty()) {
        folder.create(
            planned, List.of(planned.peerUrl().toString()), old.orElse(folder.members().get(0)));
      }
    }
    for (MemberFolder member : folder.members()) {
      if (wanted.stream().noneMatch(member::isAt)) {
        folder.retire(member.name());
      }
    }
  }

  private long lastRevision() throws IOException {
    try {
      return change.exists(LAST_REVISION) ? Long.parseLong(change.read(LAST_REVISION).strip()) : 0;
    } catch (NumberFormatException e) {
      throw ClusterFolder.failure(
          LAST_REVISION + " does not contain a number",
          "Write the highest revision that clients have seen into it.");
    }
  }
}
