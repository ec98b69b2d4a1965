package io.holdfast.driver.testing;

import io.holdfast.driver.internal.settings.SrvLookup;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/** A name service on this machine that knows SRV records and nothing else. */
public final class FakeNames implements AutoCloseable {
  private static final int HEADER_BYTES = 12;
  private static final int NO_SUCH_NAME = 3;
  private static final int SRV = 33;

  /** Records as text: priority, weight, port, host. */
  public final Map<String, List<String>> records = new ConcurrentHashMap<>();

  public final AtomicInteger questions = new AtomicInteger();
  private final DatagramSocket socket;

  public FakeNames() throws IOException {
    socket = new DatagramSocket(0, InetAddress.getLoopbackAddress());
    Thread thread = new Thread(this::serve, "fake-names");
    thread.setDaemon(true);
    thread.start();
  }

  public SrvLookup lookup() {
    return new SrvLookup("dns://" + address());
  }

  /** As {@code host:port}. */
  public String address() {
    return "127.0.0.1:" + socket.getLocalPort();
  }

  private void serve() {
    byte[] buffer = new byte[1500];
    try {
      while (true) {
        DatagramPacket question = new DatagramPacket(buffer, buffer.length);
        socket.receive(question);
        questions.incrementAndGet();
        byte[] answer = answer(buffer);
        socket.send(new DatagramPacket(answer, answer.length, question.getSocketAddress()));
      }
    } catch (IOException closed) {
      // The test is over.
    }
  }

  private byte[] answer(byte[] question) throws IOException {
    StringBuilder name = new StringBuilder();
    int at = HEADER_BYTES;
    while (question[at] != 0) {
      name.append(name.length() == 0 ? "" : ".")
          .append(new String(question, at + 1, question[at], StandardCharsets.US_ASCII));
      at += question[at] + 1;
    }
    int questionEnd = at + 5;
    List<String> found = records.get(name.toString());
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    DataOutputStream out = new DataOutputStream(bytes);
    out.write(question, 0, 2);
    // An answer with authority, wanted and given recursively.
    out.writeShort(0x8580 | (found == null ? NO_SUCH_NAME : 0));
    out.writeShort(1);
    out.writeShort(found == null ? 0 : found.size());
    out.writeInt(0);
    out.write(question, HEADER_BYTES, questionEnd - HEADER_BYTES);
    for (String text : found == null ? List.<String>of() : found) {
      record(text, out);
    }
    return bytes.toByteArray();
  }

  private static void record(String text, DataOutputStream out) throws IOException {
    String[] fields = text.split(" ", -1);
    ByteArrayOutputStream host = new ByteArrayOutputStream();
    for (String label : fields[3].split("[.]", -1)) {
      host.write(label.length());
      host.writeBytes(label.getBytes(StandardCharsets.US_ASCII));
    }
    host.write(0);
    // The name is that of the question.
    out.writeShort(0xc000 | HEADER_BYTES);
    out.writeShort(SRV);
    out.writeShort(1);
    out.writeInt(1);
    out.writeShort(6 + host.size());
    for (int field = 0; field < 3; field++) {
      out.writeShort(Integer.parseInt(fields[field]));
    }
    host.writeTo(out);
  }

  @Override
  public void close() {
    socket.close();
  }
}
