package io.holdfast.server.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.AclEntry;
import java.nio.file.attribute.AclFileAttributeView;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.condition.OS;

/** Checks permissions in the way of the platform. */
public final class FilePrivacy {
  private FilePrivacy() {}

  /** Fails unless only the owner has access to a file or directory. */
  public static void assertPrivate(Path path) throws IOException {
    if (OS.WINDOWS.isCurrentOs()) {
      AclFileAttributeView view = Files.getFileAttributeView(path, AclFileAttributeView.class);
      // Wine always adds the system account.
      assertEquals(
          List.of(view.getOwner()),
          view.getAcl().stream()
              .map(AclEntry::principal)
              .filter(principal -> !principal.getName().endsWith("\\SYSTEM"))
              .distinct()
              .toList(),
          path.toString());
    } else {
      assertEquals(
          Files.isDirectory(path) ? "rwx------" : "rw-------",
          PosixFilePermissions.toString(Files.getPosixFilePermissions(path)),
          path.toString());
    }
  }
}
