package io.holdfast.server.backupfile.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.api.etcdserverpb.RequestOp;
import io.holdfast.api.etcdserverpb.TxnRequest;
import io.holdfast.api.mvccpb.KeyValue;
import io.holdfast.server.apply.Command;
import io.holdfast.server.backupfile.etcd.wire.WalRequest;
import io.holdfast.server.snapshot.SnapshotDamagedException;
import java.io.IOException;
import java.util.HexFormat;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Where protobuf's defaults would lose data from etcd's files, or refuse valid ones. */
@Tag("unit")
class EtcdMessagesTest {
  @Test
  void aKnownFieldOfTheWrongTypeIsCorruptionAndAnUnknownOneIsNot() throws IOException {
    // The key "k", then the number 1 as field 15 and as field 5, which is the value.
    assertEquals("k", keyValue("0a016b7801").getKey().toStringUtf8());
    String message =
        assertThrows(SnapshotDamagedException.class, () -> keyValue("0a016b2801")).getMessage();
    assertTrue(message.endsWith("field 5 has the wrong type"), message);
  }

  @Test
  void transactionsNestAsDeeplyAsInEtcd() throws IOException {
    TxnRequest txn = TxnRequest.getDefaultInstance();
    for (int depth = 0; depth < 128; depth++) {
      txn = TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestTxn(txn)).build();
    }
    byte[] request = WalRequest.newBuilder().setTxn(txn).build().toByteArray();
    assertInstanceOf(Command.Txn.class, command(request));
  }

  @Test
  void aRequestOfALaterEtcdIsRefused() {
    // An empty message as field 12.
    byte[] request = HexFormat.of().parseHex("6200");
    String message = assertThrows(IOException.class, () -> command(request)).getMessage();
    assertTrue(message.endsWith("unsupported type [12]"), message);
  }

  private static KeyValue keyValue(String hex) throws IOException {
    return EtcdMessages.parse(KeyValue.parser(), HexFormat.of().parseHex(hex), "revision 2");
  }

  private static Command command(byte[] request) throws IOException {
    return EtcdRequests.command(EtcdMessages.parse(WalRequest.parser(), request, "a request"));
  }
}
