package io.holdfast.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.holdfast.driver.election.Election;
import io.holdfast.driver.election.Term;
import io.holdfast.driver.lock.Hold;
import io.holdfast.driver.lock.Locks;
import io.holdfast.harness.RealStore;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Every stage that the driver gives away fails with what went wrong, and with no wrapping. */
@Tag("process")
@Tag("driver-features")
class RealStagesTest {
  private static final Duration TTL = Duration.ofSeconds(20);

  /** What completes well whatever happens to the store. */
  private static final Set<String> NEVER_FAILS = Set.of("Hold.releaseAsync()", "Term.ended()");

  private final Map<String, Supplier<CompletionStage<?>>> calls = new HashMap<>();

  @Test
  void stagesFailWithTheCauseItself() throws Exception {
    try (RealStore store = RealStore.borrow();
        Connection connection = Drivers.connect(store.url() + "?requestTimeout=30s");
        Locks locks = Locks.of(connection, TTL)) {
      requests(connection.async());
      calls.put("Lease.revoke()", connection.lease(TTL, (reason, deadline) -> {})::revoke);
      calls.put("Acquirable.acquireAsync()", locks.lock("another")::acquireAsync);
      Hold hold = locks.lock("lock").acquire();
      calls.put("Hold.releaseAsync()", hold::releaseAsync);
      Election election = Election.of(connection, "election").withTtl(TTL);
      calls.put("Election.campaignAsync(String)", () -> election.campaignAsync("me"));
      Term term = election.campaign("me");
      calls.put("Term.ended()", term::ended);
      calls.put("Term.resign()", term::resign);
      assertEquals(
          methodsWithStages(), new TreeSet<>(calls.keySet()), "each method needs its call here");

      // A stage that fails later, and stages that have failed when somebody looks.
      CompletionStage<?> waiting = locks.lock("lock").acquireAsync();
      CompletableFuture<Optional<Throwable>> toldLater = failure(waiting);
      connection.close();
      locks.close();
      check("a waiting acquireAsync()", toldLater);
      for (String method : calls.keySet()) {
        CompletionStage<?> stage = calls.get(method).get();
        check(method, failure(stage));
        check(method + ", asked again", failure(stage));
      }
    }
  }

  private void requests(AsyncConnection async) {
    calls.put("AsyncConnection.compact(long)", () -> async.compact(1));
    calls.put(
        "AsyncConnection.delete(DeleteRequest)",
        () -> async.delete(DeleteRequest.of(KeyRange.all())));
    calls.put(
        "AsyncConnection.forEachPage(RangeRequest, Consumer)",
        () -> async.forEachPage(RangeRequest.of(KeyRange.all()), page -> {}));
    calls.put("AsyncConnection.get(Bytes)", () -> async.get(Bytes.utf8("a")));
    calls.put("AsyncConnection.get(String)", () -> async.get("a"));
    calls.put(
        "AsyncConnection.lease(Duration, LeaseListener)",
        () -> async.lease(TTL, (reason, deadline) -> {}));
    calls.put("AsyncConnection.put(PutRequest)", () -> async.put(PutRequest.of("a", "1")));
    calls.put("AsyncConnection.put(String, String)", () -> async.put("a", "1"));
    calls.put(
        "AsyncConnection.range(RangeRequest)", () -> async.range(RangeRequest.of(KeyRange.all())));
    calls.put(
        "AsyncConnection.txn(TxnRequest)",
        () -> async.txn(TxnRequest.of(RangeRequest.of(KeyRange.all()))));
  }

  /** The public methods of the driver that return a stage. */
  private static Set<String> methodsWithStages() {
    return new ClassFileImporter()
            .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
            .importPackagesOf(Connection.class)
            .stream()
            .filter(type -> type.getModifiers().contains(JavaModifier.PUBLIC))
            .filter(type -> !type.getPackageName().contains(".internal"))
            .flatMap(type -> type.getMethods().stream())
            .filter(method -> method.getModifiers().contains(JavaModifier.PUBLIC))
            .filter(method -> method.getRawReturnType().isAssignableTo(CompletionStage.class))
            .map(method -> method.getFullName().replaceAll("\\b[a-z]+\\.", ""))
            .collect(Collectors.toCollection(TreeSet::new));
  }

  private static CompletableFuture<Optional<Throwable>> failure(CompletionStage<?> stage) {
    CompletableFuture<Optional<Throwable>> told = new CompletableFuture<>();
    stage.whenComplete((value, failure) -> told.complete(Optional.ofNullable(failure)));
    return told;
  }

  private static void check(String method, CompletableFuture<Optional<Throwable>> told)
      throws Exception {
    Optional<Throwable> failure = told.get(30, TimeUnit.SECONDS);
    assertEquals(!NEVER_FAILS.contains(method.replace(", asked again", "")), failure.isPresent());
    if (failure.isPresent()) {
      HoldfastException known =
          assertInstanceOf(HoldfastException.class, failure.get(), () -> method + " wraps it");
      assertEquals(ErrorState.CONNECTION_CLOSED, known.errorState(), method);
    }
  }
}
