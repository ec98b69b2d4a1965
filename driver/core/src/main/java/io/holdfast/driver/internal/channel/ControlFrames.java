package io.holdfast.driver.internal.channel;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;

/**
 * Has a connection renewed before the transport cuts it.
 *
 * <p>The OkHttp transport takes more than 10,000 answers to pings and settings, and cancellations,
 * that wait to be sent for an attack, and closes the socket. But it goes on counting most of those
 * that were sent (up to gRPC 1.78 at least). An etcd sends a ping with nearly every request, so
 * that after some 10,000 requests all that were under way were lost. This stream counts the same
 * frames as they pass. At half of them new requests get a connection of their own, and the old one
 * ends with what still runs on it. Not thread-safe, as the transport writes from one thread at a
 * time.
 */
final class ControlFrames extends FilterOutputStream {
  static final int RENEWED_AFTER = 5_000;

  /** What a client says before its first frame. */
  private static final int PREFACE_BYTES = 24;

  private static final int HEADER_BYTES = 9;
  private static final int LENGTH_BYTES = 3;
  private static final int FLAGS_AT = 4;
  private static final int RST_STREAM = 3;
  private static final int SETTINGS = 4;
  private static final int PING = 6;
  private static final int ACKNOWLEDGED = 1;

  private final Runnable renewal;
  private int toSkip = PREFACE_BYTES;
  private int headerSeen;
  private int length;
  private int type;
  private int count;

  /**
   * @param renewal run once, on the writing thread: it must not block
   */
  ControlFrames(OutputStream out, Runnable renewal) {
    super(out);
    this.renewal = renewal;
  }

  @Override
  public void write(int octet) throws IOException {
    write(new byte[] {(byte) octet}, 0, 1);
  }

  @Override
  public void write(byte[] buffer, int offset, int count) throws IOException {
    out.write(buffer, offset, count);
    int at = offset;
    int end = offset + count;
    while (at < end) {
      if (toSkip > 0) {
        int skipped = Math.min(toSkip, end - at);
        toSkip -= skipped;
        at += skipped;
      } else {
        header(buffer[at++] & 0xff);
      }
    }
  }

  private void header(int octet) {
    if (headerSeen < LENGTH_BYTES) {
      length = length << 8 | octet;
    } else if (headerSeen == LENGTH_BYTES) {
      type = octet;
    } else if (headerSeen == FLAGS_AT && counts(octet) && ++count == RENEWED_AFTER) {
      renewal.run();
    }
    if (++headerSeen == HEADER_BYTES) {
      toSkip = length;
      length = 0;
      headerSeen = 0;
    }
  }

  private boolean counts(int flags) {
    return type == RST_STREAM || (type == SETTINGS || type == PING) && (flags & ACKNOWLEDGED) != 0;
  }
}
