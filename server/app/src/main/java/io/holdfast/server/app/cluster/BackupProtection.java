package io.holdfast.server.app.cluster;

import io.holdfast.api.internal.SecretFile;
import io.holdfast.server.auth.User;
import io.holdfast.server.backupfile.BackupStatus;
import io.holdfast.server.cli.text.TerminalText;
import io.holdfast.server.member.duty.Protection;
import io.holdfast.server.member.usecase.PasswordHasher;
import io.holdfast.server.mvcc.Key;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Warns if a backup to restore lacks the root password or the encryption that the members'
 * bootstrap settings specify.
 */
record BackupProtection(ClusterFolder folder, BackupStatus backup) {
  private static final String PASSWORD_FILE = "initial-root-password-file";

  void plan() throws IOException {
    if (folder.members().stream().anyMatch(one -> !one.setting(PASSWORD_FILE).isEmpty())) {
      planRoot();
    }
    if (folder.members().stream().anyMatch(one -> one.isEnabled("initial-encryption"))) {
      planEncryption();
    }
  }

  private void planRoot() throws IOException {
    if (!backup.auth().isEnabled()) {
      folder.plan("Enable authentication before the first client connects.");
    }
    User root = backup.auth().users().get(User.ROOT);
    Optional<String> password = password(ClusterFolder.PASSWORD);
    if (root == null) {
      if (password.isPresent()) {
        giveToMembers(password.get());
      }
    } else if (root.noPassword()) {
      folder.warn(
          "root has no password in the backup, so it can sign in only with a client certificate."
              + " Set client-cert-auth and trusted-ca-file in the members' folders, or restore a"
              + " backup in which root has a password");
    } else if (password
        .filter(one -> PasswordHasher.isHashOf(one, root.passwordHash()))
        .isEmpty()) {
      folder.warn(
          "root keeps the password that it has in the backup. Write that into "
              + folder.root().resolve(ClusterFolder.PASSWORD)
              + ", or reset it: see \"Lost root password\" in docs/operate/access.md");
    }
  }

  /**
   * Writes root's current password to the members' {@code initial-root-password-file}. If the
   * backup has no root user, the restored cluster takes root's password from that file. It would
   * otherwise still have the initial password, which may have been deliberately replaced.
   */
  private void giveToMembers(String password) throws IOException {
    for (MemberFolder member : folder.members()) {
      Optional<Path> file = member.file(PASSWORD_FILE);
      if (file.isPresent() && !password(file.get()).equals(Optional.of(password))) {
        folder.change().write(file.get(), password + "\n");
      }
    }
  }

  private Optional<String> password(Path file) throws IOException {
    return folder.change().exists(file)
        ? Optional.of(SecretFile.firstLine(folder.change().current(file)))
            .filter(line -> !line.isEmpty())
        : Optional.empty();
  }

  private void planEncryption() {
    if (!backup.encryptionKeys().coverAllKeys()) {
      if (!backup.encryptionKeys().ids().isEmpty() && backup.auth().isEnabled()) {
        folder.warn(
            "the backup's encryption settings stay in effect, although initial-encryption is set,"
                + " and they do not cover all keys. To change that after the restore, run `holdfast"
                + " encryption add \"\"`, "
                + Protection.REWRITE);
        return;
      }
      folder.plan("Encrypt all new values, from before the first client connects.");
    }
    long count = backup.plaintext().count();
    if (count > 0) {
      folder.warn(
          TerminalText.line(
              count
                  + (count == 1 ? " value stays" : " values stay")
                  + " unencrypted, as in the backup ("
                  + backup.plaintext().examples().stream()
                      .map(Key::toString)
                      .collect(Collectors.joining(", "))
                  + (count > backup.plaintext().examples().size() ? ", ..." : "")
                  + "). After the restore, "
                  + Protection.REWRITE
                  + ". The backup file and its copies keep the plaintext"));
    }
  }
}
