package io.holdfast.server.cli.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.DeleteRequest;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.RangeRequest;
import io.holdfast.driver.TxnRequest;
import io.holdfast.formats.layers.Layers;
import io.holdfast.server.grpc.LiveMember;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Rewriting values changes nobody's content type. */
@Tag("unit")
@Timeout(120)
class EncryptionRewriteTest {
  private static final String TYPE = "\0content-type";

  private static final String PATIENT = "?connectTimeout=60s&requestTimeout=60s";

  @TempDir Path directory;

  @Test
  void currentTypesStayAndOutdatedOnesDoNotReturn() throws Exception {
    try (LiveMember member = LiveMember.start(directory);
        Connection store = Drivers.connect("etcd://" + endpoint(member) + PATIENT)) {
      List<String> keys = IntStream.range(10, 40).mapToObj(number -> "s/" + number).toList();
      keys.forEach(key -> putWithType(store, key));
      // These sort between a key and its content type.
      keys.forEach(key -> store.put(key + "\0a", "1"));
      keys.subList(20, 30).forEach(key -> store.put(key, "plain"));
      long before = all(store).stream().mapToLong(KeyValue::modRevision).max().orElseThrow();

      assertEquals(
          0,
          new CommandLine(new EncryptionCommand())
              .execute(
                  "rewrite",
                  "s/",
                  "--endpoints=" + endpoint(member),
                  "--dial-timeout=60s",
                  "--command-timeout=60s"));

      assertEquals(keys.subList(0, 20), keys.stream().filter(key -> hasType(store, key)).toList());
      assertTrue(all(store).stream().allMatch(pair -> pair.modRevision() > before));
    }
  }

  @Test
  void writesAfterTheListingKeepTheirTypes() throws Exception {
    try (LiveMember member = LiveMember.start(directory);
        Connection store = Drivers.connect("etcd://" + endpoint(member) + PATIENT)) {
      putWithType(store, "s/losing");
      store.put("s/gaining", "1");
      store.put("s/deleted", "1");
      AtomicBoolean changed = new AtomicBoolean();
      InvocationHandler rival =
          (proxy, method, arguments) -> {
            if (method.getName().equals("txn") && !changed.getAndSet(true)) {
              store.put("s/losing", "plain");
              putWithType(store, "s/gaining");
              store.delete(DeleteRequest.of(KeyRange.single("s/deleted")));
            }
            return method.invoke(store, arguments);
          };
      Object contested =
          Proxy.newProxyInstance(
              Connection.class.getClassLoader(), new Class<?>[] {Connection.class}, rival);

      long written =
          ValueRewrite.all((Connection) contested, KeyRange.prefix("s/"), Layers.DEFAULT).written();

      assertFalse(hasType(store, "s/losing"));
      assertTrue(hasType(store, "s/gaining"));
      assertEquals(1, written, "only the outdated type was left to rewrite");
    }
  }

  private static void putWithType(Connection store, String key) {
    store.txn(
        TxnRequest.of(
            PutRequest.of(Bytes.utf8(key), Bytes.utf8("{}")),
            PutRequest.of(Bytes.utf8(key + TYPE), Bytes.utf8("application/json"))));
  }

  private static boolean hasType(Connection store, String key) {
    return store.get(key).orElseThrow().modRevision()
        == store.get(key + TYPE).orElseThrow().modRevision();
  }

  private static List<KeyValue> all(Connection store) {
    return store.range(RangeRequest.of(KeyRange.prefix("s/"))).keyValues();
  }

  private static String endpoint(LiveMember member) {
    return "127.0.0.1:" + member.address().getPort();
  }
}
