package io.holdfast.server.app.cluster;

import io.holdfast.server.cli.admin.EncryptionCommand;
import io.holdfast.server.crypto.KeyRing;
import io.holdfast.server.crypto.KeySource;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The encryption-at-rest keys from all key files in the cluster folder. Commands may add keys, but
 * never remove one.
 */
final class FolderKeys {
  private static final Path ADMIN = Path.of("admin", "encryption-keys");

  private final ClusterFolder folder;
  private final List<Path> files = new ArrayList<>(List.of(ADMIN));
  private final List<String> lines = new ArrayList<>();

  FolderKeys(ClusterFolder folder) throws IOException {
    this.folder = folder;
    folder.members().forEach(member -> member.file("encryption-key-file").ifPresent(files::add));
    for (Path file : files) {
      if (folder.change().exists(file)) {
        // Validates the file: the error names the file and the line of an invalid key.
        KeyRing.open(new KeySource.KeyFile(folder.change().current(file)));
        folder
            .change()
            .read(file)
            .lines()
            .map(String::strip)
            .filter(line -> !line.isEmpty() && !lines.contains(line))
            .forEachOrdered(lines::add);
      }
    }
  }

  /**
   * Returns whether every member reads its encryption keys from a file in its own folder, and not
   * from a key command or another path.
   */
  boolean areManaged() {
    return files.size() > folder.members().size();
  }

  /** Returns the ID of the key on a line, or empty if the line is a comment. */
  private static Optional<String> id(String line) {
    return line.startsWith("#")
        ? Optional.empty()
        : KeyRing.open(() -> line.getBytes(StandardCharsets.UTF_8)).first();
  }

  private List<String> ids() {
    return lines.stream().flatMap(line -> id(line).stream()).toList();
  }

  /**
   * Returns the ID of the first encryption key in the key files if that key is new, as after {@code
   * holdfast cluster rotate-key}; empty otherwise. A key is new if its ID is not in {@code used},
   * the IDs of the keys that the cluster already uses.
   */
  private Optional<String> pending(Set<String> used) {
    return ids().stream().findFirst().filter(first -> !used.contains(first));
  }

  /**
   * Checks that the cluster folder has all the encryption keys that are needed, and writes all its
   * keys to every key file.
   *
   * @param user what needs the keys, such as "the cluster", for the error message
   * @param used the IDs of the keys that are needed
   * @param current the ID of the key to put first in the files. It is not moved if the first key is
   *     a new one that is not in use yet, as after {@code holdfast cluster rotate-key}
   */
  void require(String user, Set<String> used, String current) throws IOException {
    Set<String> missing = new TreeSet<>(used);
    ids().forEach(missing::remove);
    if (!missing.isEmpty()) {
      throw ClusterFolder.failure(
          user + " needs encryption keys that the folder lacks: " + String.join(", ", missing),
          "Use a later copy of the folder. Or append the lines of a host's key file to "
              + folder.root().resolve(ADMIN)
              + ", and run the command again.");
    }
    if (pending(used).isEmpty() && ids().indexOf(current) > 0) {
      lines.sort(Comparator.comparing(line -> !id(line).equals(Optional.of(current))));
    }
    write();
  }

  void rotate(Set<String> used) throws IOException {
    if (!areManaged()) {
      throw ClusterFolder.failure(
          "not all members read their encryption keys from this folder",
          "Add a key where they read them, and run `holdfast encryption change-key`.");
    }
    if (pending(used).isPresent()) {
      folder.plan(
          "Keep the new encryption key " + ids().get(0) + ", which the cluster does not use yet.");
      return;
    }
    lines.add(0, EncryptionCommand.generateKey());
    folder.plan(
        "Add the encryption key " + ids().get(0) + " to all key files, and keep the earlier keys.");
    write();
  }

  private void write() throws IOException {
    if (!lines.isEmpty()) {
      for (Path file : files) {
        folder.change().write(file, String.join("\n", lines) + "\n");
      }
    }
  }
}
