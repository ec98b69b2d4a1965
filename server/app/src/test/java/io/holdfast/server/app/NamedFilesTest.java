package io.holdfast.server.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.holdfast.server.app.flag.FlagValues;
import io.holdfast.server.app.flag.ServerOptions;
import io.holdfast.server.app.flag.UsageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("unit")
class NamedFilesTest {
  @TempDir private Path folder;

  @Test
  void theSettingOfAFileThatCannotBeReadIsNamed() throws IOException {
    Path certificate = folder.resolve("m1.pem");
    assertRefused(certificate, ": file " + certificate + " does not exist; correct the path");
    Files.createDirectory(certificate);
    assertRefused(certificate, ": this is a directory; specify a file");
  }

  /** A member that does not speak TLS to anybody only warns of them. */
  @Test
  void filesThatNobodyUsesAreNotLookedAt() {
    FlagValues values = FlagValues.of(Map.of("cert-file", "/no", "key-file", "/no"), Map.of());
    ServerOptions options = ServerOptionsReader.read(values);
    NamedFiles.check(values, options);
    assertEquals(2, options.warnings().size());
  }

  private static void assertRefused(Path certificate, String why) {
    FlagValues values =
        FlagValues.of(
            Map.of(),
            Map.of("ETCD_PEER_CERT_FILE", certificate.toString(), "ETCD_PEER_KEY_FILE", "k.pem"));
    ServerOptions options = ServerOptionsReader.read(values);
    UsageException refused =
        assertThrows(UsageException.class, () -> NamedFiles.check(values, options));
    assertEquals("ETCD_PEER_CERT_FILE=" + certificate + why, refused.getMessage());
  }
}
