package io.holdfast.server.rest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.api.etcdserverpb.WatchGrpc;
import io.holdfast.server.grpc.LiveMember;
import io.quarkus.test.junit.QuarkusTest;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Watches that are opened and left, more of each kind than may be open at once. */
@QuarkusTest
@Tag("unit")
@Tag("quarkus")
@Timeout(300)
class WatchLeaksTest {
  private static final int ROUNDS = Integer.getInteger("holdfast.watch.rounds", 1_200);
  private static final String WATCH = "{\"create_request\":{\"key\":\"aw==\"}}";

  @TempDir Path directory;

  @Test
  void noWatcherStreamOrThreadStays() throws Exception {
    // Tests beside this one have threads too; those of this member are of its group.
    ThreadGroup group = new ThreadGroup("watch-leaks");
    FutureTask<Void> test =
        new FutureTask<>(
            () -> {
              openAndLeave(group);
              return null;
            });
    new Thread(group, test).start();
    test.get();
  }

  private void openAndLeave(ThreadGroup threads) throws Exception {
    try (LiveMember member = LiveMember.start(directory)) {
      Doors doors = new Doors(member);
      int before = threads.activeCount();
      for (int round = 0; round < ROUNDS; round++) {
        assertEquals("yes", doors.byGrpc(WatchGrpc.getWatchMethod(), WATCH, ""));
        assertEquals("HTTP/1.1 200 OK", events(member), "round " + round);
      }
      for (int look = 0; look < 1_000 && member.watchers() + member.watchStreams() > 0; look++) {
        Thread.sleep(10);
      }
      assertEquals(0, member.watchers());
      assertEquals(0, member.watchStreams());
      // Pools start their threads when they are first needed.
      int pools = 20 + 4 * Runtime.getRuntime().availableProcessors();
      int after = threads.activeCount();
      assertTrue(after <= before + pools, before + " threads have become " + after);
    }
  }

  /** Reads the first line of an event stream, and hangs up. */
  private static String events(LiveMember member) throws IOException {
    try (Socket socket = new Socket(member.address().getAddress(), member.address().getPort())) {
      socket.setSoTimeout(30_000);
      socket
          .getOutputStream()
          .write(
              "GET /api/v1/watch?key=k HTTP/1.1\r\nHost: localhost\r\n\r\n"
                  .getBytes(StandardCharsets.US_ASCII));
      return new BufferedReader(
              new InputStreamReader(socket.getInputStream(), StandardCharsets.US_ASCII))
          .readLine();
    }
  }
}
