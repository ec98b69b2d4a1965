package io.holdfast.server.apply.codec;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.MessageLite;
import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.CommandFormat;
import io.holdfast.server.apply.FeatureLevel;
import io.holdfast.server.apply.Precondition;
import io.holdfast.server.apply.codec.log.LogAnnotation;
import io.holdfast.server.apply.codec.log.LogEntry;
import io.holdfast.server.apply.codec.log.LogHeader;
import io.holdfast.server.apply.codec.log.LogMemberAttributes;
import io.holdfast.server.apply.codec.log.LogPrecondition;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.auth.Origin;
import io.holdfast.server.error.InvariantViolation;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.ValueSeal;
import io.holdfast.server.undo.Annotation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * Commands as protobuf messages, see {@code command.proto}.
 *
 * <p>The header stands first in an entry, which protobuf readers do not mind and which lets {@link
 * #requestId} find the id within a few bytes.
 */
public final class CommandCodec implements CommandFormat {
  private static final String READABLE = "log entries are readable";

  /** More than a request can have: an entry adds a level to what the wire has let in. */
  private static final int NESTING_MAX = 1000;

  private static final int LENGTH_DELIMITED = 2;
  private static final int HEADER_TAG = LogEntry.HEADER_FIELD_NUMBER << 3 | LENGTH_DELIMITED;
  private static final int ATTRIBUTES_TAG =
      LogEntry.MEMBER_ATTRIBUTES_FIELD_NUMBER << 3 | LENGTH_DELIMITED;
  private static final int PRECONDITION_TAG =
      LogEntry.PRECONDITION_FIELD_NUMBER << 3 | LENGTH_DELIMITED;
  private static final byte[] NO_BYTES = {};
  private static final int ID_TAG = LogHeader.ID_FIELD_NUMBER << 3;

  /** Stands for the key when a message is encrypted. */
  private static final byte[] NO_KEY = {};

  private final ValueSeal seal;

  /** For commands without encrypted values. */
  public CommandCodec() {
    this(ValueSeal.NONE);
  }

  /**
   * @param seal encrypts values in entries
   */
  public CommandCodec(ValueSeal seal) {
    this.seal = seal;
  }

  @Override
  public byte[] encode(
      long requestId,
      Caller caller,
      Annotation annotation,
      Precondition precondition,
      Command command) {
    LogHeader header = header(requestId, caller, annotation);
    MessageLite body = new CommandWriter(seal, requestId).message(command);
    int number = CommandWriter.fieldNumber(command);
    byte[] reads = precondition.isEmpty() ? NO_BYTES : field(precondition);
    byte[] entry =
        new byte
            [CodedOutputStream.computeMessageSize(LogEntry.HEADER_FIELD_NUMBER, header)
                + reads.length
                + CodedOutputStream.computeMessageSize(number, body)];
    try {
      CodedOutputStream out = CodedOutputStream.newInstance(entry);
      out.writeMessage(LogEntry.HEADER_FIELD_NUMBER, header);
      out.writeRawBytes(reads);
      out.writeMessage(number, body);
      out.checkNoSpaceLeft();
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
    return entry;
  }

  /** With its tag. */
  private static byte[] field(Precondition precondition) {
    LogPrecondition.Builder logged = LogPrecondition.newBuilder();
    for (Precondition.Read read : precondition.reads()) {
      logged
          .addReadsBuilder()
          .setKey(CommandWriter.bytes(read.range().start()))
          .setRangeEnd(CommandWriter.rangeEnd(read.range()))
          .setRevision(read.revision());
    }
    return LogEntry.newBuilder().setPrecondition(logged).build().toByteArray();
  }

  @Override
  public Precondition precondition(byte[] entry) {
    Cursor cursor = new Cursor(entry);
    InvariantViolation.check(
        cursor.varint() == HEADER_TAG, READABLE, "an entry does not begin with its header");
    cursor.skipMessage();
    if (cursor.varint() != PRECONDITION_TAG) {
      return Precondition.NONE;
    }
    try {
      int length = (int) cursor.varint();
      return new Precondition(
          LogPrecondition.parser().parseFrom(entry, cursor.position, length).getReadsList().stream()
              .map(
                  read ->
                      new Precondition.Read(
                          CommandReader.range(read.getKey(), read.getRangeEnd()),
                          read.getRevision()))
              .toList());
    } catch (IOException | IllegalArgumentException e) {
      throw new InvariantViolation(
          READABLE, "an entry's precondition is malformed: " + e.getMessage());
    }
  }

  private LogHeader header(long requestId, Caller caller, Annotation annotation) {
    LogHeader.Builder header = LogHeader.newBuilder().setId(requestId);
    if (caller instanceof Caller.SignedIn known) {
      header
          .setUsername(known.user())
          .setAuthRevision(known.authRevision())
          .addAllRoles(known.roles());
    } else if (caller instanceof Caller.Cluster) {
      header.setByCluster(true);
    }
    Origin origin = caller.origin();
    if (origin.isKnown()) {
      header.setAddress(origin.address()).setCall(origin.call()).setTimeMillis(origin.timeMillis());
    }
    if (!annotation.isEmpty()) {
      header.setAnnotation(annotation(requestId, annotation));
    }
    return header.build();
  }

  private LogAnnotation.Builder annotation(long requestId, Annotation annotation) {
    LogAnnotation.Builder logged =
        LogAnnotation.newBuilder()
            .setTimeMillis(annotation.timeMillis())
            .setOrigin(annotation.origin())
            .setReserve(annotation.reserve());
    if (annotation.message().isEmpty() || !seal.covers(KeyRange.all())) {
      return logged.setMessage(annotation.message());
    }
    byte[] message = annotation.message().getBytes(StandardCharsets.UTF_8);
    return logged.setSealedMessage(CommandWriter.bytes(seal.seal(NO_KEY, requestId, message)));
  }

  @Override
  public Annotation annotation(byte[] entry) {
    LogAnnotation logged = headerOf(entry).getAnnotation();
    byte[] sealed = logged.getSealedMessage().toByteArray();
    String message =
        sealed.length == 0
            ? logged.getMessage()
            : new String(seal.open(NO_KEY, sealed), StandardCharsets.UTF_8);
    return new Annotation(logged.getTimeMillis(), message, logged.getOrigin(), logged.getReserve());
  }

  @Override
  public Caller caller(byte[] entry) {
    LogHeader header = headerOf(entry);
    if (header.getByCluster()) {
      return Caller.CLUSTER;
    }
    Caller caller =
        header.getUsername().isEmpty()
            ? Caller.ANONYMOUS
            : new Caller.SignedIn(
                header.getUsername(),
                header.getAuthRevision(),
                Origin.UNKNOWN,
                header.getRolesList());
    return header.getTimeMillis() == 0
        ? caller
        : caller.from(new Origin(header.getAddress(), header.getCall(), header.getTimeMillis()));
  }

  private static LogHeader headerOf(byte[] entry) {
    try {
      CodedInputStream in = CodedInputStream.newInstance(entry);
      InvariantViolation.check(
          in.readTag() == HEADER_TAG, READABLE, "an entry does not begin with its header");
      return LogHeader.parseFrom(in.readByteArray());
    } catch (IOException e) {
      throw new InvariantViolation(READABLE, "an entry's header is malformed: " + e.getMessage());
    }
  }

  @Override
  public long requestId(byte[] entry) {
    Cursor cursor = new Cursor(entry);
    boolean found =
        cursor.varint() == HEADER_TAG && cursor.varint() > 0 && cursor.varint() == ID_TAG;
    InvariantViolation.check(found, READABLE, "an entry does not begin with a request id");
    return cursor.varint();
  }

  @Override
  public Command decode(byte[] entry) {
    try {
      CodedInputStream in = CodedInputStream.newInstance(entry);
      in.setRecursionLimit(NESTING_MAX);
      LogEntry message = LogEntry.parseFrom(in);
      in.checkLastTagWas(0);
      return new CommandReader(seal).command(message);
    } catch (IOException | IllegalArgumentException e) {
      throw new InvariantViolation(
          READABLE, "an entry of " + entry.length + " bytes is malformed: " + e.getMessage());
    }
  }

  /** Throws IllegalArgumentException if the entry records the feature level of a later release. */
  public static void checkLevel(byte[] entry) {
    attributesOf(entry).ifPresent(found -> FeatureLevel.of(found.getClusterLevel().getFeatures()));
  }

  /** Empty for another command, and for a malformed entry, which is reported when it is applied. */
  private static Optional<LogMemberAttributes> attributesOf(byte[] entry) {
    try {
      CodedInputStream in = CodedInputStream.newInstance(entry);
      for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
        if (tag == ATTRIBUTES_TAG) {
          return Optional.of(LogMemberAttributes.parseFrom(in.readByteArray()));
        }
        in.skipField(tag);
      }
      return Optional.empty();
    } catch (IOException malformed) {
      return Optional.empty();
    }
  }

  /** Reads variable-length integers from the beginning of an entry. */
  private static final class Cursor {
    private final byte[] bytes;
    private int position;

    Cursor(byte[] bytes) {
      this.bytes = bytes;
    }

    void skipMessage() {
      long length = varint();
      position = (int) Math.min(bytes.length, position + Math.max(0, length));
    }

    long varint() {
      long value = 0;
      for (int shift = 0; shift < Long.SIZE && position < bytes.length; shift += 7) {
        byte next = bytes[position++];
        value |= (long) (next & 0x7F) << shift;
        if (next >= 0) {
          return value;
        }
      }
      throw new InvariantViolation(READABLE, "an entry's header is truncated");
    }
  }
}
