package io.holdfast.server.cli.demo;

import static org.junit.jupiter.api.Assertions.assertFalse;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("unit")
class DemoFolderTest {
  private static final int ROUNDS = 20;
  private static final int FILES = 200;

  @TempDir Path directory;

  /** On Ctrl-C the demonstration's two threads both clear it away. */
  @Test
  void twoMayRemoveItAtOnce() throws Exception {
    ExecutorService threads = Executors.newFixedThreadPool(2);
    try {
      for (int round = 0; round < ROUNDS; round++) {
        DemoFolder folder = new DemoFolder(Files.createDirectory(directory.resolve("demo")));
        for (int i = 0; i < FILES; i++) {
          Files.createFile(Files.createDirectories(folder.path().resolve("" + i)).resolve("file"));
        }
        CyclicBarrier both = new CyclicBarrier(2);
        Callable<Void> removal =
            () -> {
              both.await();
              folder.close();
              return null;
            };
        Future<Void> one = threads.submit(removal);
        Future<Void> other = threads.submit(removal);
        one.get();
        other.get();
        assertFalse(Files.exists(folder.path()));
      }
    } finally {
      threads.shutdownNow();
    }
  }
}
