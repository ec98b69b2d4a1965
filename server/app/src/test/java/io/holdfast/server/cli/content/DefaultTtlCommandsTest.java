package io.holdfast.server.cli.content;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.DeleteRequest;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.Lease;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.RangeRequest;
import io.holdfast.server.cli.admin.TenantCommand;
import io.holdfast.server.grpc.LiveMember;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Keys under a default TTL are data, although they have leases. */
@Tag("unit")
@Timeout(120)
class DefaultTtlCommandsTest {
  private static final String PATIENT = "?connectTimeout=60s&requestTimeout=60s";

  @TempDir Path directory;

  @Test
  void rollbackAndImportCreateAndDeleteThemButSpareLocks() throws Exception {
    try (LiveMember member = LiveMember.start(directory.resolve("data"));
        Connection store = Drivers.connect("etcd://" + endpoint(member) + PATIENT);
        Lease lease = store.lease(Duration.ofMinutes(10), (reason, deadline) -> {})) {
      run(member, new TenantCommand(), "set shop --prefix shop/ --owner shop --default-ttl 1h");
      store.put("shop/a", "1");
      long revision = store.get("shop/a").orElseThrow().modRevision();
      store.delete(DeleteRequest.of(KeyRange.single("shop/a")));
      store.put("shop/b", "2");
      store.put(PutRequest.of(Bytes.utf8("shop/lock"), Bytes.EMPTY).withLease(lease.id()));

      run(member, new RollbackCommand(), "shop/ " + revision);
      assertEquals(List.of("shop/a", "shop/lock"), keys(store));
      assertNotEquals(0, store.get("shop/a").orElseThrow().leaseId());

      Path file = Files.writeString(directory.resolve("shop.properties"), "c=3\n");
      run(member, new ImportCommand(), "shop --replace", file.toString());
      assertEquals(List.of("shop/c", "shop/lock"), keys(store));
    }
  }

  private static List<String> keys(Connection store) {
    return store.range(RangeRequest.of(KeyRange.prefix("shop/"))).keyValues().stream()
        .map(pair -> pair.key().asUtf8())
        .toList();
  }

  private static String endpoint(LiveMember member) {
    return "127.0.0.1:" + member.address().getPort();
  }

  private static void run(LiveMember member, Object command, String words, String... more) {
    List<String> arguments = new ArrayList<>(List.of(words.split(" ", -1)));
    arguments.addAll(List.of(more));
    arguments.addAll(
        List.of("--endpoints=" + endpoint(member), "--dial-timeout=60s", "--command-timeout=60s"));
    assertEquals(0, new CommandLine(command).execute(arguments.toArray(String[]::new)));
  }
}
