package io.holdfast.server.app.flag;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.backupfile.archive.ArchivePlace;
import io.holdfast.server.backupfile.archive.S3Login;
import io.holdfast.server.disk.RealDisk;
import io.holdfast.server.member.config.ArchiveOptions;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("unit")
class ArchiveFlagsTest {
  @TempDir Path directory;

  private static ArchiveOptions read(String flags) {
    Map<String, String> given = new HashMap<>();
    for (String flag : flags.split(" ", -1)) {
      String[] parts = flag.split("=", 2);
      given.put("archive" + parts[0], parts[1]);
    }
    return ArchiveFlags.read(FlagValues.of(given, Map.of())).orElseThrow();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "-retention=1h|requires --archive",
        "=a -interval=0s|at least 1s",
        "=a -s3-endpoint=http://127.0.0.1:1|need --archive=s3://",
        "=a -s3-ca-file=f|need --archive=s3://",
        "=gs://bucket|expected a directory, or s3://",
        "=s3:/bucket|expected a directory, or s3://",
        "=s3://user:secret@bucket|expected a directory, or s3://",
        "=s3://bucket|credentials are not read from anywhere else",
        "=a -s3-role-arn=arn:r|need --archive=s3://",
        "=s3://bucket -s3-role-arn=arn:r -s3-credentials-file=f|not both",
        "=s3://bucket -s3-role-arn=arn:r -s3-web-identity-token-file=t|needs all of",
        "=s3://b -s3-role-arn=r -s3-web-identity-token-file=t -s3-sts-endpoint=x|expected an ARN",
        "=s3://b -s3-role-arn=arn:r -s3-web-identity-token-file=t"
            + " -s3-sts-endpoint=http://sts.invalid|use https://",
        "=s3://bucket -s3-credentials-file=f|--archive-s3-endpoint",
        "=s3://bucket -s3-credentials-file=f -s3-endpoint=http://u:secret@127.0.0.1|without bucket"
      })
  void refusesWhatCannotWork(String flags, String reason) {
    String message = assertThrows(UsageException.class, () -> read(flags)).getMessage();
    assertTrue(message.contains(reason), message);
    assertFalse(message.contains("secret"), message);
  }

  @Test
  void takesABucketHoweverItIsWritten() {
    assertEquals(
        new ArchivePlace.Bucket(
            URI.create("https://localhost"),
            "us-east-1",
            "b",
            "x/Y/",
            new S3Login.KeyFile(Path.of("f")),
            Optional.empty()),
        read("=S3://b/x/Y/ -s3-credentials-file=f -s3-endpoint=HTTPS://Localhost:443/").place());
  }

  @ParameterizedTest
  @CsvSource({
    "hidden,needs the lines",
    "aws_access_key_id=hidden;aws_access_key_id=hidden,several profiles"
  })
  void refusesCredentialsWithoutQuotingThem(String lines, String reason) throws IOException {
    Path file = Files.writeString(directory.resolve("f"), lines.replace(';', '\n'));
    ArchivePlace place =
        ArchivePlace.of(
            "s3://b",
            "http://127.0.0.1:1",
            "r",
            "",
            new S3Login.Flags(file.toString(), "", "", ""));
    String message = assertThrows(IOException.class, () -> place.open(new RealDisk())).getMessage();
    assertTrue(message.contains(reason) && !message.contains("hidden"), message);
  }
}
