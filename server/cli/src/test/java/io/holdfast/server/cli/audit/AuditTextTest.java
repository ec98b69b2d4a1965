package io.holdfast.server.cli.audit;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.holdfast.api.holdfastpb.AuditRecord;
import io.holdfast.api.holdfastpb.AuditedKeys;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("unit")
class AuditTextTest {
  @Test
  void tellsWhatWasDone() {
    AuditRecord record =
        AuditRecord.newBuilder()
            .setTimeMillis(1_700_000_000_123L)
            .setUser("ann")
            .setAddress("10.0.0.5:51234")
            .setCall("KV/Txn")
            .addKeys(keys(AuditedKeys.Deed.PUT, "config/a\u001b[2J\n", ""))
            .addKeys(keys(AuditedKeys.Deed.DELETE, "old/", "old0").toBuilder().setCount(3))
            .setRevision(42)
            .build();
    assertEquals(
        "2023-11-14T22:13:20.123Z  ann  from 10.0.0.5:51234  KV/Txn"
            + "  put config/a\\u001b[2J\\u000a  deleted [old/, old0) (3 keys)  at revision 42",
        AuditText.of(record));
  }

  @Test
  void tellsWhatWasRefused() {
    AuditRecord record =
        AuditRecord.newBuilder()
            .setCall("KV/Range")
            .addKeys(keys(AuditedKeys.Deed.NOTHING, "a", "\0"))
            .setRefusal("etcdserver: user name is empty")
            .build();
    assertEquals(
        "1970-01-01T00:00:00Z  (nobody in particular)  KV/Range  [a, ...)"
            + "  refused: etcdserver: user name is empty",
        AuditText.of(record));
  }

  private static AuditedKeys keys(AuditedKeys.Deed deed, String key, String rangeEnd) {
    return AuditedKeys.newBuilder()
        .setDeed(deed)
        .setKey(ByteString.copyFromUtf8(key))
        .setRangeEnd(ByteString.copyFromUtf8(rangeEnd))
        .build();
  }
}
