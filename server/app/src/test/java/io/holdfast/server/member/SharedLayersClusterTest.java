package io.holdfast.server.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.holdfast.formats.schema.SchemaKey;
import io.holdfast.server.configuration.check.SchemaStore;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Named shared layers on three members. */
@Tag("unit")
@Tag("slow")
@Timeout(240)
class SharedLayersClusterTest {
  @Test
  void aListHoldsOnEveryMember(@TempDir Path directory) throws Exception {
    try (TestCluster cluster = TestCluster.start(directory, 31_945)) {
      cluster.put(0, "config/kafka/size", "1");
      cluster.put(
          0,
          new SchemaKey("config/shop/", SchemaKey.Kind.APPLICATION, "1").key(),
          SchemaStore.shop("", "'name':'size','type':'int'"));
      try (ApplicationClient client = ApplicationClient.of(cluster.member(0))) {
        client.use("shop", "kafka");
      }
      cluster.stopMember(1);
      cluster.startMember(1);
      cluster.awaitLeader();
      for (int index = 0; index < TestCluster.SIZE; index++) {
        int member = index;
        assertEquals("1", cluster.get(member, "config/kafka/size"));
        assertEquals(
            EtcdError.SCHEMA_VIOLATION,
            assertThrows(
                    StoreException.class, () -> cluster.put(member, "config/kafka/size", "many"))
                .error());
      }
    }
  }
}
