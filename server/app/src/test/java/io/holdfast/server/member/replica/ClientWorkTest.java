package io.holdfast.server.member.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.parse.Syntax;
import io.holdfast.formats.text.Warnings;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.apply.Command;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.configuration.change.usecase.RolloutUseCases;
import io.holdfast.server.configuration.check.SchemaStore;
import io.holdfast.server.configuration.check.usecase.SchemaUseCases;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.member.Member;
import io.holdfast.server.member.config.MachineEnvironment;
import io.holdfast.server.member.config.MemberConfig;
import io.holdfast.server.memory.MemoryPlan;
import io.holdfast.server.memory.Reservation;
import io.holdfast.server.memory.ResponseMemory;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.transport.PeerSecurity;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Parsing and checking stay within the memory budget, end with their caller, and take turns. */
@Tag("unit")
@Timeout(120)
class ClientWorkTest {
  private static final long LONG_STEPS = 100_000_000;

  @TempDir static Path directory;
  private static Member member;

  @BeforeAll
  static void start() throws Exception {
    member =
        Member.start(
            MemberConfig.builder("default", directory).build(),
            new MachineEnvironment(PeerSecurity.plaintext()) {
              @Override
              public MemoryPlan memoryPlan() {
                return new MemoryPlan(256 << 20);
              }
            });
    member.joined().toCompletableFuture().get();
  }

  @AfterAll
  static void stop() throws Exception {
    member.close();
  }

  private static <T> CompletableFuture<T> run(String user, long steps, Supplier<T> work) {
    return member
        .extensions()
        .get(ClientWork.class)
        .compute(
            new Caller.SignedIn(user, 0),
            Optional.empty(),
            0,
            () -> {
              WorkMeter.spend(steps);
              return work.get();
            })
        .toCompletableFuture();
  }

  private static EtcdError errorOf(CompletionStage<?> stage) {
    return ((StoreException)
            assertThrows(CompletionException.class, stage.toCompletableFuture()::join).getCause())
        .error();
  }

  @Test
  void shortWorkPassesLongWorkAndUsersTakeTurns() {
    CompletableFuture<Boolean> release = new CompletableFuture<>();
    List<String> order = new CopyOnWriteArrayList<>();
    run("ann", LONG_STEPS, release::join);
    CompletableFuture<Boolean> last = run("ann", LONG_STEPS, () -> order.add("ann"));
    run("ann", 0, () -> order.add("short")).join();
    run("bob", LONG_STEPS, () -> order.add("bob"));
    run("bob", 0, () -> order.add("short")).join();

    release.complete(true);
    last.join();

    assertEquals(List.of("short", "short", "bob", "ann"), order);
  }

  @Test
  void theWaitingRequestsOfOneUserAreLimited() {
    CompletableFuture<Boolean> release = new CompletableFuture<>();
    Function<String, CompletableFuture<Boolean>> send =
        user ->
            member
                .extensions()
                .get(ClientWork.class)
                .compute(new Caller.SignedIn(user, 0), Optional.empty(), 4 << 20, release::join)
                .toCompletableFuture();
    List<CompletableFuture<Boolean>> sent =
        Stream.of("ann", "ann", "ann", "bob").map(send).toList();
    release.complete(true);

    assertEquals(EtcdError.TOO_MANY_REQUESTS, errorOf(sent.get(2)));
    assertTrue(sent.get(1).join() && sent.get(3).join() && send.apply("ann").join());
  }

  @Test
  void parsingEndsWhenItsCallerLeaves() {
    Reservation call = member.memory().open();

    CompletionStage<?> parsed =
        member
            .extensions()
            .get(ClientWork.class)
            .compute(
                Caller.ANONYMOUS,
                Optional.of(new ResponseMemory(call, ResponseMemory.WHOLE)),
                0,
                () -> {
                  call.close();
                  return Syntax.PROPERTIES.sections("a=1\n".repeat(1_000), new Warnings());
                });

    assertEquals(EtcdError.REQUEST_CANCELED, errorOf(parsed));
  }

  @Test
  void parsingReservesItsMemory() {
    long reserved =
        run(
                "ann",
                0,
                () -> {
                  Syntax.YAML.sections("- 1\n".repeat(20_000), new Warnings());
                  return member.memory().reservedBytes();
                })
            .join();

    assertTrue(reserved > 20_000 * 200, "reserved: " + reserved);
  }

  @Test
  void propertiesThatDoNotFitAreRefused() {
    String document =
        IntStream.range(0, 90_000).mapToObj(i -> "p" + i + "=1\n").collect(Collectors.joining());
    for (int i = 0; i < 3; i++) {
      member
          .keyValues()
          .put(
              Command.Put.of(
                  Key.of("config/shop/" + i + "/a.properties"), Key.of(document).bytes()))
          .toCompletableFuture()
          .join();
    }

    assertEquals(
        EtcdError.TOO_LARGE_TO_PROCESS,
        errorOf(
            member
                .extensions()
                .get(SchemaUseCases.class)
                .properties(
                    Caller.ANONYMOUS,
                    new ApplicationKeys("config/", "shop"),
                    List.of(),
                    Optional.empty(),
                    false,
                    false,
                    false,
                    member.extensions().get(RolloutUseCases.class).pendingRestores())));
  }

  @Test
  void aSchemaWhosePatternsDoNotFitIsRefused() {
    String property =
        "'name':'a','type':'string','constraints':[{'rule':'pattern','limit':'"
            + "a{1000}".repeat(19)
            + "'}]";
    String schema = SchemaStore.shop("", Collections.nCopies(100, property).toArray(String[]::new));

    assertEquals(
        EtcdError.TOO_LARGE_TO_PROCESS,
        errorOf(
            member
                .extensions()
                .get(SchemaUseCases.class)
                .set(
                    Caller.ANONYMOUS,
                    "config/shop/",
                    Optional.of(Key.of(schema).bytes()),
                    Optional.empty())));
  }
}
