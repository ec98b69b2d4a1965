package io.holdfast.server.app.diagnosis;

import static org.junit.jupiter.api.Assertions.assertLinesMatch;

import io.holdfast.server.app.ServerOptionsReader;
import io.holdfast.server.app.flag.FlagValues;
import io.holdfast.server.backupfile.archive.ChainName;
import io.holdfast.server.backupfile.archive.Piece;
import io.holdfast.server.backupfile.archive.Position;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("unit")
class BackupChecksTest {
  private static final Instant SAVED = Instant.parse("2026-03-01T12:00:00Z");

  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource({
    "59,100,ok .* is 59 min old",
    "180,100,'WRONG .* is 3 h old, so one is overdue.*'",
    "4320,1,ok .* is 3 days old",
    "4320,,ok .* is 3 days old"
  })
  void aScheduledBackupIsOverdueOnlyIfTheMemberHasHadTime(int age, Integer uptime, String expected)
      throws IOException {
    for (String name :
        List.of(
            "m-ff-20260201T120000.000Z-r1.db",
            "m-c1-20260301T120000.000Z-r2.db",
            "m-c1-20260301T123000.000Z-r3.db.part",
            "m-2-c1-20260301T123000.000Z-r3.db")) {
      Files.createFile(directory.resolve("holdfast-" + name));
    }
    expect(
        expected,
        Map.of("name", "m", "backup-dir", directory.toString(), "backup-interval", "1h"),
        age,
        uptime);
  }

  @Test
  void onlyTheMembersOwnCompleteChainsCount() throws IOException {
    Map<String, String> flags = Map.of("name", "m", "archive", directory.toString());
    chain("m-2", SAVED.plusSeconds(30), 0);
    chain("m", SAVED.plusSeconds(30), 1);
    expect("ok .* has none in .* yet", flags, 1, 1);
    expect("WRONG .* has none in .* overdue.*", flags, 1, 10);
    chain("m", SAVED, 0);
    expect("ok .* is 60 s old", flags, 1, 10);
    expect("WRONG .* is 4 min old.*", flags, 4, 10);
  }

  private void chain(String member, Instant time, int piece) throws IOException {
    Path folder = Files.createDirectory(directory.resolve(ChainName.of(1, member, time, 1).text()));
    Files.createFile(
        folder.resolve(new Piece(piece, new Position(1, 1, time.toEpochMilli())).name()));
  }

  /** Takes minutes, and no uptime for a stopped member. */
  private static void expect(String pattern, Map<String, String> flags, int age, Integer uptime) {
    Instant now = SAVED.plus(Duration.ofMinutes(age));
    List<Finding> findings =
        new BackupChecks(
                ServerOptionsReader.read(FlagValues.of(flags, Map.of())),
                Optional.ofNullable(uptime).map(minutes -> now.minus(Duration.ofMinutes(minutes))),
                now)
            .findings();
    assertLinesMatch(List.of(pattern), findings.stream().map(Finding::toString).toList());
  }
}
