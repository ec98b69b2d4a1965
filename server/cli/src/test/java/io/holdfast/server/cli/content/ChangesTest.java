package io.holdfast.server.cli.content;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Compare;
import io.holdfast.driver.Connection;
import io.holdfast.driver.DeleteRequest;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.TxnResult;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.rpc.KeyContent;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("unit")
class ChangesTest {
  private static KeyContent held(String value, long revision) {
    return new KeyContent(Bytes.utf8(value), Optional.empty(), revision, 0);
  }

  @Test
  void aChangeRequiresTheKeyAsItWasRead() {
    Change changed =
        new Change(Bytes.utf8("shop/b"), Optional.of(held("1", 6)), Optional.of(held("2", 0)));
    Change added = new Change(Bytes.utf8("shop/d"), Optional.empty(), Optional.of(held("3", 0)));
    assertEquals(Compare.unchangedSince(Bytes.utf8("shop/b"), 6), changed.condition());
    assertEquals(Compare.missing(Bytes.utf8("shop/d")), added.condition());
  }

  @Test
  void aValueTakesItsContentTypeAndItsLeaseAlong() {
    Bytes key = Bytes.utf8("shop/a");
    Bytes typeKey = Bytes.utf8("shop/a\0content-type");
    Optional<Bytes> json = Optional.of(Bytes.utf8("application/json"));
    KeyContent before = new KeyContent(Bytes.utf8("{}"), json, 5, 7);
    KeyContent after = new KeyContent(Bytes.utf8("[]"), json, 0, 0);
    assertEquals(
        List.of(
            PutRequest.of(key, Bytes.utf8("[]")).keepingLease(),
            PutRequest.of(typeKey, json.get()).withLease(7)),
        new Change(key, Optional.of(before), Optional.of(after)).operations());
    assertEquals(
        List.of(DeleteRequest.of(KeyRange.single(key)), DeleteRequest.of(KeyRange.single(typeKey))),
        new Change(key, Optional.of(before), Optional.empty()).operations());
  }

  @Test
  void keysWithALeaseAreNeitherMadeNorRemoved() {
    KeyContent leased = new KeyContent(Bytes.utf8("1"), Optional.empty(), 5, 7);
    Changes changes =
        new Changes(
                List.of(
                    new Change(
                        Bytes.utf8("shop/changed"), Optional.of(leased), Optional.of(held("2", 3))),
                    new Change(Bytes.utf8("shop/former"), Optional.empty(), Optional.of(leased)),
                    new Change(Bytes.utf8("shop/holder"), Optional.of(leased), Optional.empty()),
                    new Change(
                        Bytes.utf8("shop/plain"), Optional.of(held("1", 6)), Optional.empty())),
                List.of())
            .sparingLeases();
    assertEquals(List.of("shop/changed", "shop/plain"), keys(changes.all()));
    assertEquals(List.of("shop/former", "shop/holder"), keys(changes.spared()));
  }

  @Test
  void aStepThatFailsReportsHowFarTheOthersHaveCome() {
    Changes changes =
        new Changes(
            IntStream.range(100, 200)
                .mapToObj(
                    one ->
                        new Change(
                            Bytes.utf8("k" + one), Optional.empty(), Optional.of(held("1", 0))))
                .toList(),
            List.of());
    AtomicInteger transactions = new AtomicInteger();
    Connection store =
        (Connection)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Connection.class},
                (proxy, method, arguments) -> {
                  if (transactions.incrementAndGet() > 1) {
                    throw new HoldfastException(ErrorState.PERMISSION_DENIED, "denied");
                  }
                  return new TxnResult(4, true, List.of());
                });
    CommandFailure failure =
        assertThrows(
            CommandFailure.class,
            () ->
                changes.makeInSteps(
                    store, changes.steps(), any -> new CommandFailure(5, "denied", "Ask.")));
    assertEquals(
        "The first 64 of 100 keys were changed, up to k163 at revision 4; the others were not. Ask.",
        failure.remedy());
  }

  private static List<String> keys(List<Change> changes) {
    return changes.stream().map(change -> change.key().asUtf8()).toList();
  }

  @Test
  void differencesShowTheLinesThatDiffer() {
    assertEquals("- 1\n+ 2\n", difference("1", "2"));
    assertEquals("  (line 2)\n- b\n+ x\n+ y\n", difference("a\nb\nc", "a\nx\ny\nc"));
    assertEquals("  (line 3)\n+ a\n", difference("a\na", "a\na\na"));
    assertEquals("+ \\u001b[2J\n", LineDifference.of(Optional.empty(), text("\u001b[2J")));
    assertEquals(
        "- (1 bytes that are no text)\n",
        LineDifference.of(Optional.of(Bytes.of(new byte[] {-1})), Optional.empty()));
  }

  private static String difference(String before, String after) {
    return LineDifference.of(text(before), text(after));
  }

  private static Optional<Bytes> text(String text) {
    return Optional.of(Bytes.utf8(text));
  }
}
