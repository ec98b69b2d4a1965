package io.holdfast.driver.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.KeyRange;
import io.holdfast.harness.RealStore;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The examples of the manual, on a real member. */
@Tag("process")
@Tag("driver-features")
class RealAdministrationExamplesTest {
  /** A busy machine is no reason to fail. */
  private static final String PATIENTLY = "?requestTimeout=60s&connectTimeout=30s";

  private static RealStore store;
  @TempDir private Path folder;

  @BeforeAll
  static void startStore() {
    store = RealStore.borrow();
  }

  @AfterAll
  static void stopStore() {
    if (store != null) {
      store.close();
    }
  }

  @Test
  void letsAnApplicationRead() {
    char[] password = "pa55".toCharArray();
    try (Connection connection = Drivers.connect(store.url() + PATIENTLY)) {
      // example
      Administration administration = Administration.of(connection);
      administration.roles().add("reader");
      administration.roles().grantPermission("reader", Permission.read(KeyRange.prefix("config/")));
      administration.users().add("app", password);
      administration.users().grantRole("app", "reader");
      // end
      assertEquals(List.of("reader"), administration.users().get("app").orElseThrow().roles());
    }
  }

  @Test
  void savesWhatEveryMemberHas() throws IOException {
    ByteArrayOutputStream shown = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(shown, true, StandardCharsets.UTF_8);
    try (Connection connection = Drivers.connect(store.url() + PATIENTLY)) {
      Administration administration = Administration.of(connection);
      for (Member member : administration.members().list()) {
        String endpoint = member.clientUrls().get(0);
        MemberStatus status = administration.maintenance().status(endpoint);
        out.println(member.name() + (status.isLeader() ? " leads" : " follows"));
        administration.maintenance().snapshot(endpoint, folder.resolve(member.name() + ".db"));
      }
    }
    assertEquals("m0 leads", shown.toString(StandardCharsets.UTF_8).strip());
    assertTrue(Files.size(folder.resolve("m0.db")) > 0);
  }
}
