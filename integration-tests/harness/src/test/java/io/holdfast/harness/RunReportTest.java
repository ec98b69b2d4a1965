package io.holdfast.harness;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.harness.RunReport.Kind;
import io.holdfast.harness.RunReport.TestClass;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("unit")
class RunReportTest {
  private static final Instant BEGIN = Instant.parse("2030-01-01T00:00:00Z");

  @TempDir Path folder;

  @ParameterizedTest
  @CsvSource({
    "MEMBER, /jdk/bin/java -cp a.jar io.holdfast.server.app.Main server --name=m0",
    "COMMAND, /jdk/bin/java -cp a.jar io.holdfast.server.app.Main get server",
    "ETCD, /usr/bin/etcd --name=m0",
    "APPLICATION, java -jar quarkus-run.jar server",
    "TEST_JVM, /jdk/bin/java -jar surefirebooter.jar 2030-01-01T00-00-00_000-jvmRun1",
    "MAVEN, java org.codehaus.plexus.classworlds.launcher.Launcher verify",
    "OTHER, /bin/sh ./holdfast server"
  })
  void classifiesAProcessByItsCommand(Kind kind, String command) {
    assertEquals(kind, RunReport.kind(List.of(command.split(" ", -1))));
  }

  @Test
  void readsOnlyTheReportsOfThisRun() throws IOException {
    write(
        "server/store/target/failsafe-reports",
        "a.b.SlowIT(etcd)",
        "1,234.5",
        BEGIN.plusSeconds(1));
    write("server/raft/target/surefire-reports", "a.b.OldTest", "9", BEGIN.minusSeconds(1));
    assertEquals(
        List.of(new TestClass("server/store", "SlowIT(etcd)", 1234.5)),
        RunReport.testClasses(folder, BEGIN));
  }

  private void write(String reports, String name, String seconds, Instant time) throws IOException {
    Path file = Files.createDirectories(folder.resolve(reports)).resolve("TEST-one.xml");
    Files.writeString(
        file, "<testsuite version=\"3\" name=\"" + name + "\" time=\"" + seconds + "\">");
    Files.setLastModifiedTime(file, FileTime.from(time));
  }
}
