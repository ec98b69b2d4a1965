package io.holdfast.driver.internal.wire;

import static io.holdfast.driver.internal.wire.FieldReader.NUMBER;
import static io.holdfast.driver.internal.wire.FieldReader.WITH_LENGTH;

import io.holdfast.api.mvccpb.Event;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.WatchEvent;
import java.io.IOException;
import java.util.Optional;

/** Decodes watch events directly into the driver's public types. */
final class EventReader {
  private static final int TYPE = Event.TYPE_FIELD_NUMBER << 3 | NUMBER;
  private static final int PRESENT = Event.KV_FIELD_NUMBER << 3 | WITH_LENGTH;
  private static final int PREVIOUS = Event.PREV_KV_FIELD_NUMBER << 3 | WITH_LENGTH;

  private final FieldReader in;
  private final KeyValueReader keys;
  private final long nextRevision;

  /** The {@link Digest} of the key's new version and value in the event that is being decoded. */
  private long digest;

  /**
   * Creates a reader of events.
   *
   * @param namespace the prefix of every key, which is removed
   * @param nextRevision events before this revision are skipped
   */
  EventReader(FieldReader in, byte[] namespace, long nextRevision) {
    this.in = in;
    this.keys = new KeyValueReader(in, namespace);
    this.nextRevision = nextRevision;
  }

  /**
   * Decodes one watch event from the protobuf message that the {@link FieldReader} is positioned
   * in, and adds it to {@code changes}. An event older than the next expected revision is skipped.
   */
  void read(Changes changes) throws IOException {
    WatchEvent.Type type = WatchEvent.Type.PUT;
    KeyValue present = null;
    Optional<KeyValue> previous = Optional.empty();
    for (int field = in.next(); field != 0; field = in.next()) {
      switch (field) {
        case TYPE ->
            type =
                in.number() == Event.EventType.DELETE_VALUE
                    ? WatchEvent.Type.DELETE
                    : WatchEvent.Type.PUT;
        case PRESENT -> present = keyValue(true);
        case PREVIOUS -> previous = Optional.of(keyValue(false));
        default -> in.skip(field);
      }
    }
    if (present != null && present.modRevision() >= nextRevision) {
      changes.add(new WatchEvent(type, present, previous), digest);
    }
  }

  private KeyValue keyValue(boolean isPresent) throws IOException {
    int outer = in.enter();
    KeyValue found = keys.read();
    in.leave(outer);
    if (isPresent) {
      digest = keys.digest(found);
    }
    return found;
  }
}
