package io.holdfast.driver.internal.wire;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.holdfast.api.etcdserverpb.RangeResponse;
import io.holdfast.api.etcdserverpb.ResponseHeader;
import io.holdfast.driver.Bytes;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.RangeResult;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("unit")
class RawRangeResponseTest {
  private static final Bytes NAMESPACE = Bytes.utf8("app/");
  private static final UnknownFieldSet NEWER_FIELDS =
      UnknownFieldSet.newBuilder()
          .addField(900, UnknownFieldSet.Field.newBuilder().addVarint(7).build())
          .addField(901, UnknownFieldSet.Field.newBuilder().addLengthDelimited(utf8("new")).build())
          .build();

  private static ByteString utf8(String text) {
    return ByteString.copyFromUtf8(text);
  }

  private static io.holdfast.api.mvccpb.KeyValue.Builder key(String name) {
    return io.holdfast.api.mvccpb.KeyValue.newBuilder().setKey(utf8(name));
  }

  private static Page page(RangeResponse message, Bytes namespace) {
    return new RawRangeResponse(message.toByteArray()).page(namespace);
  }

  @Test
  void readsWhatTheProtocolWrites() {
    long seed = System.nanoTime();
    Random random = new Random(seed);
    for (int round = 0; round < 200; round++) {
      RangeResponse.Builder message =
          RangeResponse.newBuilder()
              .setHeader(
                  ResponseHeader.newBuilder().setClusterId(random.nextLong()).setRevision(round))
              .setMore(random.nextBoolean())
              .setCount(random.nextLong());
      List<KeyValue> expected = new ArrayList<>();
      for (int key = random.nextInt(5); key > 0; key--) {
        KeyValue wanted = any(random);
        expected.add(wanted);
        message.addKvs(message(wanted));
      }
      Page page = page(message.build(), NAMESPACE);
      RangeResult result = new RangeResult(round, expected, message.getMore(), message.getCount());
      assertEquals(new Page(result, message.getHeader().getClusterId()), page, "seed " + seed);
    }
  }

  private static KeyValue any(Random random) {
    byte[] key = new byte[random.nextInt(200)];
    byte[] value = new byte[random.nextInt(3) * random.nextInt(40_000)];
    random.nextBytes(key);
    random.nextBytes(value);
    return new KeyValue(
        Bytes.of(key),
        Bytes.of(value),
        random.nextLong(),
        random.nextInt(300),
        random.nextInt(2),
        random.nextLong());
  }

  private static io.holdfast.api.mvccpb.KeyValue message(KeyValue wanted) {
    return io.holdfast.api.mvccpb.KeyValue.newBuilder()
        .setKey(Wire.raw(NAMESPACE.concat(wanted.key())))
        .setValue(Wire.raw(wanted.value()))
        .setCreateRevision(wanted.createRevision())
        .setModRevision(wanted.modRevision())
        .setVersion(wanted.version())
        .setLease(wanted.leaseId())
        .build();
  }

  @Test
  void passesOverFieldsOfNewerServers() {
    RangeResponse message =
        RangeResponse.newBuilder()
            .setUnknownFields(NEWER_FIELDS)
            .addKvs(key("a").setVersion(3).setUnknownFields(NEWER_FIELDS))
            .addKvs(key("b"))
            .setCount(2)
            .build();
    KeyValue first = new KeyValue(Bytes.utf8("a"), Bytes.EMPTY, 0, 0, 3, 0);
    KeyValue second = new KeyValue(Bytes.utf8("b"), Bytes.EMPTY, 0, 0, 0, 0);
    assertEquals(
        new RangeResult(0, List.of(first, second), false, 2), page(message, Bytes.EMPTY).result());
    RawRangeResponse answer = new RawRangeResponse(message.toByteArray());
    assertEquals(Optional.of(first), answer.first(Bytes.EMPTY));
    assertEquals(Optional.empty(), new RawRangeResponse(new byte[0]).first(Bytes.EMPTY));
  }

  @Test
  void refusesForeignKeysAndWhatIsNoAnswer() {
    for (String foreign : List.of("", "app", "apq/x", "other")) {
      RangeResponse message = RangeResponse.newBuilder().addKvs(key(foreign)).build();
      assertViolation(message.toByteArray());
    }
    byte[] whole =
        RangeResponse.newBuilder()
            .addKvs(key("app/a").setValue(utf8("value")))
            .build()
            .toByteArray();
    for (int length = 1; length < whole.length; length++) {
      assertViolation(Arrays.copyOf(whole, length));
    }
    assertViolation("<html>".getBytes(java.nio.charset.StandardCharsets.US_ASCII));
  }

  private static void assertViolation(byte[] content) {
    HoldfastException refused =
        assertThrows(HoldfastException.class, () -> new RawRangeResponse(content).page(NAMESPACE));
    assertEquals(ErrorState.PROTOCOL_VIOLATION, refused.errorState());
  }

  @Test
  void takesAllOfAStreamWhateverItSaysOfItsLength() throws Exception {
    byte[] content = new byte[100_000];
    new Random(1).nextBytes(content);
    for (int told : new int[] {0, 1, 99_999, 100_000, 100_001}) {
      InputStream stream =
          new ByteArrayInputStream(content) {
            @Override
            public synchronized int available() {
              return told;
            }
          };
      assertArrayEquals(
          content, RawRangeResponse.METHOD.getResponseMarshaller().parse(stream).content());
    }
  }
}
