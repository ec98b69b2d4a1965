package io.holdfast.driver.internal.wire;

import static io.holdfast.driver.internal.wire.FieldReader.NUMBER;
import static io.holdfast.driver.internal.wire.FieldReader.WITH_LENGTH;

import io.holdfast.api.etcdserverpb.ResponseHeader;
import io.holdfast.api.etcdserverpb.WatchResponse;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;

/**
 * A {@link WatchResponse} whose events are decoded directly into the driver's types. The generated
 * classes would copy each key and value once more, and create five objects for each event.
 */
public final class WatchMessage {
  private static final int HEADER = WatchResponse.HEADER_FIELD_NUMBER << 3 | WITH_LENGTH;
  private static final int WATCH_ID = WatchResponse.WATCH_ID_FIELD_NUMBER << 3 | NUMBER;
  private static final int CREATED = WatchResponse.CREATED_FIELD_NUMBER << 3 | NUMBER;
  private static final int CANCELLED = WatchResponse.CANCELED_FIELD_NUMBER << 3 | NUMBER;
  private static final int COMPACT_REVISION =
      WatchResponse.COMPACT_REVISION_FIELD_NUMBER << 3 | NUMBER;
  private static final int CANCEL_REASON =
      WatchResponse.CANCEL_REASON_FIELD_NUMBER << 3 | WITH_LENGTH;
  private static final int FRAGMENT = WatchResponse.FRAGMENT_FIELD_NUMBER << 3 | NUMBER;
  private static final int EVENTS = WatchResponse.EVENTS_FIELD_NUMBER << 3 | WITH_LENGTH;

  /**
   * The protobuf tag of a field that Holdfast adds to etcd's watch response. The field says over
   * how many milliseconds application instances should spread their status reports. It is sent only
   * on streams that ask for a progress notification after events.
   */
  private static final int SPREAD = 1000 << 3 | NUMBER;

  private ResponseHeader header = ResponseHeader.getDefaultInstance();
  private long watchId;
  private boolean created;
  private boolean cancelled;
  private boolean fragment;
  private boolean eventful;
  private long compactRevision;
  private long spreadMillis;
  private String cancelReason = "";
  private final Changes changes = new Changes();

  private WatchMessage() {}

  /**
   * Decodes a watch response.
   *
   * @param namespace the prefix of every key, which is removed
   * @param nextRevision events before this revision were already delivered, and are skipped
   */
  static WatchMessage read(InputStream stream, byte[] namespace, long nextRevision)
      throws IOException {
    WatchMessage message = new WatchMessage();
    FieldReader in = new FieldReader(stream);
    EventReader events = new EventReader(in, namespace, nextRevision);
    for (int field = in.nextField(); field != 0; field = in.nextField()) {
      if (field == EVENTS) {
        in.open();
        events.read(message.changes);
        message.eventful = true;
      } else if (FieldReader.hasLength(field)) {
        in.open();
        int length = in.rest();
        message.take(field, in.window(), in.position() - length, length);
      } else {
        message.take(field, in);
      }
    }
    return message;
  }

  private void take(int field, FieldReader in) throws IOException {
    switch (field) {
      case WATCH_ID -> watchId = in.number();
      case CREATED -> created = in.number() != 0;
      case CANCELLED -> cancelled = in.number() != 0;
      case COMPACT_REVISION -> compactRevision = in.number();
      case FRAGMENT -> fragment = in.number() != 0;
      case SPREAD -> spreadMillis = in.number();
      default -> in.skip(field);
    }
  }

  private void take(int field, byte[] content, int offset, int length) throws IOException {
    if (field == HEADER) {
      header = ResponseHeader.parser().parseFrom(content, offset, length);
    } else if (field == CANCEL_REASON) {
      cancelReason = new String(content, offset, length, StandardCharsets.UTF_8);
    }
  }

  public ResponseHeader header() {
    return header;
  }

  /** Returns the ID of the watcher that the message is for, or -1 for the whole stream. */
  public long watchId() {
    return watchId;
  }

  public boolean isCreated() {
    return created;
  }

  public boolean isCancelled() {
    return cancelled;
  }

  /**
   * Returns whether this message is a fragment of a large watch response, whose events continue in
   * the next message.
   */
  public boolean isFragment() {
    return fragment;
  }

  /**
   * Returns the compacted revision if the watch was cancelled because of compaction; otherwise 0.
   */
  public long compactRevision() {
    return compactRevision;
  }

  public String cancelReason() {
    return cancelReason;
  }

  /**
   * Returns whether the server's message contained events, even if decoding dropped all of them as
   * already delivered.
   */
  public boolean hasEvents() {
    return eventful;
  }

  /**
   * Returns the period over which the application instances that receive these events should spread
   * their status reports, so that they do not all write at once; usually 0.
   */
  public long spreadMillis() {
    return spreadMillis;
  }

  public Changes changes() {
    return changes;
  }
}
