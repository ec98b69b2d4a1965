package io.holdfast.adapters;

import io.holdfast.driver.Connection;
import io.holdfast.driver.DeleteRequest;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.Operation;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.TxnRequest;
import io.holdfast.harness.Await;
import io.holdfast.harness.Cluster;
import io.holdfast.harness.Flavor;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** A real store, in which each test finds the same values of the application {@code shop}. */
abstract class WithStore {
  @TempDir static Path folder;
  private static Cluster cluster;
  private static Connection store;

  @BeforeAll
  static void startStore() throws IOException {
    cluster = Cluster.start(Flavor.HOLDFAST, 1, folder);
    store = Drivers.connect(url() + "?requestTimeout=1m");
  }

  @AfterAll
  static void stopStore() {
    store.close();
    cluster.close();
  }

  static String url() {
    return "etcd://" + cluster.endpoints();
  }

  @BeforeEach
  void fill() {
    store.delete(DeleteRequest.of(KeyRange.prefix("holdfast/schemas/")));
    store.delete(DeleteRequest.of(KeyRange.prefix("config/")));
    write("size=1", "limit=1", "mode=calm", "workers=1", "net.ports[0]=2", "net.ports[1]=2");
  }

  /**
   * Writes {@code name=value} and deletes {@code name} in one transaction, and returns its
   * revision.
   */
  static long write(String... properties) {
    Operation[] writes =
        Stream.of(properties)
            .map(one -> ("config/shop/" + one).split("=", 2))
            .map(
                one ->
                    one.length == 2
                        ? PutRequest.of(one[0], one[1])
                        : DeleteRequest.of(KeyRange.single(one[0])))
            .toArray(Operation[]::new);
    return store.txn(TxnRequest.of(writes)).revision();
  }

  static void await(BooleanSupplier condition) {
    Await.until(
        condition, Duration.ofSeconds(60), () -> "the application has not reached the state");
  }
}
