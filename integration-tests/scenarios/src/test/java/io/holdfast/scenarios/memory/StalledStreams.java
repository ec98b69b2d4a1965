package io.holdfast.scenarios.memory;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.harness.MemberProcess;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.util.HashSet;
import java.util.Set;

/** GET requests on one HTTP/2 connection whose flow-control window never grows. */
final class StalledStreams implements AutoCloseable {
  private static final int HEADERS = 1;
  private static final int SETTINGS = 4;
  private static final int GOAWAY = 7;
  private static final int END_STREAM_AND_HEADERS = 5;

  /** The setting that makes the member's header blocks independent of each other. */
  private static final String NO_HEADER_TABLE = "\0\1\0\0\0\0";

  /** The status 200 in HPACK's static table. */
  private static final char OK = 0x88;

  private final Socket socket;

  /** Returns when each stream has the headers of a response or of a refusal. */
  StalledStreams(MemberProcess member, int count, String path) throws IOException {
    URI address = URI.create("http://" + member.endpoint());
    socket = new Socket(address.getHost(), address.getPort());
    socket.setSoTimeout((int) Waiting.TIMEOUT.toMillis());
    socket.getOutputStream().write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(ISO_8859_1));
    send(SETTINGS, 0, 0, NO_HEADER_TABLE);
    String request =
        field(":method", "GET")
            + field(":scheme", "http")
            + field(":authority", member.endpoint())
            + field(":path", path);
    for (int i = 0; i < count; i++) {
      send(HEADERS, END_STREAM_AND_HEADERS, 2 * i + 1, request);
    }
    awaitHeaders(count);
  }

  private static String field(String name, String value) {
    return "\0" + (char) name.length() + name + (char) value.length() + value;
  }

  private void send(int type, int flags, int stream, String payload) throws IOException {
    DataOutputStream out = new DataOutputStream(socket.getOutputStream());
    out.writeInt(payload.length() << 8 | type);
    out.writeByte(flags);
    out.writeInt(stream);
    out.write(payload.getBytes(ISO_8859_1));
  }

  private void awaitHeaders(int count) throws IOException {
    DataInputStream in = new DataInputStream(socket.getInputStream());
    Set<Integer> answered = new HashSet<>();
    while (answered.size() < count) {
      int lengthAndType = in.readInt();
      int type = lengthAndType & 0xff;
      int flags = in.readByte();
      int stream = in.readInt();
      String payload = new String(in.readNBytes(lengthAndType >>> 8), ISO_8859_1);
      assertNotEquals(GOAWAY, type, payload);
      if (type == SETTINGS && flags == 0) {
        send(SETTINGS, 1, 0, "");
      } else if (type == HEADERS && answered.add(stream)) {
        // The first block begins with the new size of the header table.
        String block = payload.stripLeading();
        assertTrue(block.charAt(0) == OK || block.startsWith("429", 2), block);
      }
    }
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
