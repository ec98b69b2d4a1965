package io.holdfast.server.cli.audit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.holdfast.api.holdfastpb.AuditGrpc;
import io.holdfast.api.holdfastpb.AuditReadRequest;
import io.holdfast.api.holdfastpb.AuditReadResponse;
import io.holdfast.api.holdfastpb.AuditRecord;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** What members are asked for, and how their answers are put together. */
@Tag("unit")
@Tag("slow")
class AuditCommandTest {
  private final PrintStream originalOut = System.out;
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final List<AuditReadRequest> asked = new CopyOnWriteArrayList<>();
  private final List<AuditRecord> further = new CopyOnWriteArrayList<>();
  private final List<Server> members = new ArrayList<>();

  @BeforeEach
  void start() throws Exception {
    System.setOut(new PrintStream(out, true, StandardCharsets.UTF_8));
    // The same write, and a refusal of its own, on each.
    for (int member = 1; member <= 2; member++) {
      AuditRecord write = record(10, 7);
      AuditRecord refusal = record(20 - 15 * member, 0);
      members.add(
          NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
              .addService(
                  new AuditGrpc.AuditImplBase() {
                    @Override
                    public void read(
                        AuditReadRequest request, StreamObserver<AuditReadResponse> observer) {
                      asked.add(request);
                      // A page each.
                      observer.onNext(
                          AuditReadResponse.newBuilder()
                              .addRecords(request.getSkip() == 0 ? write : refusal)
                              .addAllRecords(request.getSkip() == 0 ? List.of() : further)
                              .setMore(request.getSkip() == 0)
                              .build());
                      observer.onCompleted();
                    }
                  })
              .build()
              .start());
    }
  }

  private static AuditRecord record(long timeMillis, long index) {
    return AuditRecord.newBuilder()
        .setTimeMillis(1_000 + timeMillis)
        .setUser("ann")
        .setCall("KV/Put")
        .setIndex(index)
        .build();
  }

  @AfterEach
  void stop() {
    System.setOut(originalOut);
    members.forEach(Server::shutdownNow);
  }

  @Test
  void aWriteIsToldOnceAndRefusalsOfAllMembersInOrder() {
    assertEquals(0, run("--by", "ann"));
    assertEquals(
        List.of("1970-01-01T00:00:00.990Z", "1970-01-01T00:00:01.005Z", "1970-01-01T00:00:01.010Z"),
        out.toString(StandardCharsets.UTF_8)
            .lines()
            .map(line -> line.substring(0, line.indexOf(' ')))
            .toList());
    assertEquals(4, asked.size());
    assertEquals("ann", asked.get(0).getUser());
  }

  @Test
  void writesBeforeAndAfterARestoreMayShareAnIndex() {
    further.add(record(10, 7).toBuilder().setRevision(2).build());
    further.add(record(30, 8).toBuilder().setAddress("10.0.0.5:1").build());
    further.add(record(40, 8).toBuilder().setAddress("10.0.0.5:1").build());
    assertEquals(0, run());
    assertEquals(6, out.toString(StandardCharsets.UTF_8).lines().count());
  }

  @Test
  void aSlashAtTheEndMeansAllBelow() {
    for (String[] arguments :
        List.of(new String[] {"config/shop/"}, new String[] {"--key", "config/shop/"})) {
      asked.clear();
      assertEquals(0, run(arguments));
      assertEquals("config/shop/", asked.get(0).getKey().toStringUtf8());
      assertEquals("config/shop0", asked.get(0).getRangeEnd().toStringUtf8());
    }
    assertEquals(0, run("one"));
    assertTrue(asked.get(asked.size() - 1).getRangeEnd().isEmpty());
  }

  @Test
  void aTimeThatIsNoneIsRefused() {
    assertEquals(2, run("--since", "yesterday"));
    assertEquals(0, run("--since", "7d"));
  }

  private int run(String... arguments) {
    List<String> all = new ArrayList<>(List.of(arguments));
    all.add(
        "--endpoints="
            + members.stream()
                .map(member -> "127.0.0.1:" + member.getPort())
                .collect(Collectors.joining(",")));
    return new CommandLine(new AuditCommand()).execute(all.toArray(String[]::new));
  }
}
