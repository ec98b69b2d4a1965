package io.holdfast.server.transport.message;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import io.holdfast.server.raft.message.Message;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Frames of Raft messages as protobuf, see {@code peer.proto}, written and read directly from and
 * into the core's records: entries make up nearly all of a cluster's traffic, and a generated
 * object for each would be garbage at once.
 */
public final class MessageCodec {
  private static final int FRAME_MESSAGES = 1;
  private static final int FROM = 1;
  private static final int TO = 2;
  private static final int TERM = 3;

  private MessageCodec() {}

  public static byte[] encode(List<Message> messages) {
    Measured[] measured = new Measured[messages.size()];
    int total = 0;
    for (int i = 0; i < measured.length; i++) {
      measured[i] = Measured.of(messages.get(i));
      total += FieldSizes.nested(FRAME_MESSAGES, measured[i].bytes);
    }
    byte[] frame = new byte[total];
    FieldWriter out = new FieldWriter(frame);
    MessageBody body = new MessageBody(out);
    for (int i = 0; i < measured.length; i++) {
      out.begin(FRAME_MESSAGES, measured[i].bytes);
      putHeader(out, messages.get(i));
      out.begin(measured[i].number.field, measured[i].bodyBytes);
      messages.get(i).accept(body);
    }
    out.end();
    return frame;
  }

  /** How large a message will be on the wire, in bytes. */
  public static int sizeOf(Message message) {
    return Measured.of(message).bytes;
  }

  private static void putHeader(MessageFields fields, Message message) {
    fields.fixed(FROM, message.from());
    fields.fixed(TO, message.to());
    fields.number(TERM, message.term());
  }

  /** What is known of a message before it is written. */
  private record Measured(MessageNumber number, int bodyBytes, int bytes) {
    static Measured of(Message message) {
      FieldSizes body = new FieldSizes();
      MessageNumber number = message.accept(new MessageBody(body));
      FieldSizes header = new FieldSizes();
      putHeader(header, message);
      int nested = FieldSizes.nested(number.field, body.bytes());
      return new Measured(number, body.bytes(), header.bytes() + nested);
    }
  }

  /**
   * @throws InvalidProtocolBufferException when the bytes are no frame
   */
  public static List<Message> decode(byte[] frame) throws IOException {
    CodedInputStream in = CodedInputStream.newInstance(frame);
    List<Message> messages = new ArrayList<>();
    int tag;
    while ((tag = in.readTag()) != 0) {
      if (WireFormat.getTagFieldNumber(tag) == FRAME_MESSAGES) {
        int limit = in.pushLimit(in.readRawVarint32());
        readMessage(in, messages);
        in.popLimit(limit);
      } else {
        in.skipField(tag);
      }
    }
    return messages;
  }

  private static void readMessage(CodedInputStream in, List<Message> messages) throws IOException {
    long from = 0;
    long to = 0;
    long term = 0;
    int tag;
    while ((tag = in.readTag()) != 0) {
      int field = WireFormat.getTagFieldNumber(tag);
      if (field == FROM) {
        from = in.readFixed64();
      } else if (field == TO) {
        to = in.readFixed64();
      } else if (field == TERM) {
        term = in.readUInt64();
      } else if (MessageNumber.isKnown(field)) {
        int limit = in.pushLimit(in.readRawVarint32());
        messages.add(MessageReader.read(in, MessageNumber.of(field), from, to, term));
        in.popLimit(limit);
      } else {
        in.skipField(tag);
      }
    }
  }
}
