package io.holdfast.server.app;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.server.grpc.LiveMember;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** A command that fails ends the training run, and the class cache then lacks the later ones. */
@Tag("unit")
@Tag("slow")
@Isolated("the commands set the levels of loggers")
class CommonCommandsTest {
  @Test
  void everyCommandOfTheTrainingRunSucceeds(@TempDir Path directory) throws Exception {
    try (LiveMember member = LiveMember.start(directory)) {
      String endpoint = "127.0.0.1:" + member.address().getPort();
      assertEquals(0, CommonCommands.runAll(endpoint + " --command-timeout 60s"));
    }
  }
}
