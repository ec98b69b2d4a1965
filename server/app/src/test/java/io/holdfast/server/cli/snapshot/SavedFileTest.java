package io.holdfast.server.cli.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.backupfile.etcd.EtcdFixture;
import io.holdfast.server.disk.Disk;
import io.holdfast.server.disk.RealDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What somebody gets who names a directory in the place of a file. */
@Tag("unit")
class SavedFileTest {
  @TempDir Path directory;

  private final Disk disk = new RealDisk();

  @Test
  void theStoreIsMeantInADirectoryOfEtcd() throws Exception {
    Path store = directory.resolve("member/snap/db");
    Files.createDirectories(store.getParent());
    IOException refused = assertThrows(IOException.class, () -> SavedFile.meantBy(disk, directory));
    assertTrue(refused.getMessage().contains("specify a file"), refused.getMessage());
    Files.write(store, new EtcdFixture(4_096).file().file());
    assertEquals(store, SavedFile.meantBy(disk, directory));
    assertEquals(store, SavedFile.meantBy(disk, store));
    Path missing = directory.resolve("missing");
    assertEquals(missing, SavedFile.meantBy(disk, missing));
  }
}
