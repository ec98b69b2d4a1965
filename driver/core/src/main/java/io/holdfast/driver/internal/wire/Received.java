package io.holdfast.driver.internal.wire;

import com.google.protobuf.ByteOutput;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.holdfast.driver.Bytes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;

/**
 * Converts a {@code ByteString} to {@code Bytes} with one copy, where an intermediate array would
 * need two.
 */
final class Received extends ByteOutput {
  private Bytes whole;
  private int pieces;

  private Received() {}

  static Bytes bytes(ByteString content) {
    Received received = new Received();
    try {
      UnsafeByteOperations.unsafeWriteTo(content, received);
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
    return received.pieces == 1 && received.whole != null
        ? received.whole
        : Bytes.of(content.toByteArray());
  }

  @Override
  public void writeLazy(byte[] value, int offset, int length) {
    pieces++;
    if (pieces == 1 && length == value.length) {
      whole = Bytes.of(value);
    }
  }

  @Override
  public void write(byte[] value, int offset, int length) {
    writeLazy(value, offset, length);
  }

  @Override
  public void write(byte value) {
    pieces++;
  }

  @Override
  public void writeLazy(ByteBuffer value) {
    pieces++;
  }

  @Override
  public void write(ByteBuffer value) {
    pieces++;
  }
}
