package io.holdfast.server.mvcc;

import io.holdfast.server.backend.RevisionMap;
import io.holdfast.server.mvcc.index.KeyTree;
import io.holdfast.server.mvcc.index.KeyVersion;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.zip.CRC32C;

/** Reads the revision map in its own order: for watchers that are behind, and for the hash. */
final class HistoryReader {
  private static final int RECORDS_PER_BATCH_MAX = 20_000;
  private static final long SCANNED_BYTES_PER_BATCH_MAX = 16 << 20;
  private static final int HASH_FIELDS_BYTES = 4 * Long.BYTES + 3 * Integer.BYTES;

  private final MvccStore store;
  private final KeyTree tree;
  private final RevisionMap revisions;
  private final ValueSeal seal;
  private final long largeRevisionBytes;

  HistoryReader(MvccStore store, KeyTree tree, RevisionMap revisions, MvccOptions options) {
    this.seal = options.seal();
    this.largeRevisionBytes = options.largeRevisionBytes();
    this.store = store;
    this.tree = tree;
    this.revisions = revisions;
  }

  EventBatch read(long fromRevision, long toRevision, KeyRange range, long bytesMax) {
    Batch batch = new Batch(fromRevision, toRevision, range, bytesMax);
    if (fromRevision <= toRevision) {
      revisions.scan(fromRevision, 0, batch);
    }
    return batch.finish();
  }

  void scan(long revision, int firstSub, int lastSub, KeyRange range, EventVisitor visitor) {
    RecordCodec codec = new RecordCodec(seal);
    revisions.scan(
        revision,
        firstSub,
        (main, sub, record) ->
            main == revision
                && sub <= lastSub
                && (!codec.read(main, record).hasKeyIn(range)
                    || visitor.visit(sub, event(codec, main))));
  }

  private Event event(RecordCodec codec, long main) {
    KeyValue keyValue = codec.toKeyValue(main);
    if (codec.isTombstone()) {
      return new Event(EventType.DELETE, keyValue, store);
    }
    return codec.createRevision() == main && codec.version() == 1
        ? new Event(EventType.PUT, keyValue)
        : new Event(EventType.PUT, keyValue, store);
  }

  /** Gathers whole revisions until a bound is passed. */
  private final class Batch implements RevisionMap.RevisionVisitor {
    private final long fromRevision;
    private final long toRevision;
    private final KeyRange range;
    private final long bytesMax;
    private final RecordCodec codec = new RecordCodec(seal);
    private final List<CommittedRevision> found = new ArrayList<>();
    private List<Event> events = new ArrayList<>();
    private long revision;
    private long bytes;
    private long revisionBytes;
    private long scannedBytes;
    private int records;
    private long stoppedBefore;

    Batch(long fromRevision, long toRevision, KeyRange range, long bytesMax) {
      this.fromRevision = fromRevision;
      this.toRevision = toRevision;
      this.range = range;
      this.bytesMax = bytesMax;
    }

    @Override
    public boolean visit(long main, int sub, byte[] record) {
      if (main != revision) {
        closeRevision();
        if (main > toRevision) {
          return false;
        }
        if (bytes > bytesMax
            || records >= RECORDS_PER_BATCH_MAX
            || scannedBytes >= SCANNED_BYTES_PER_BATCH_MAX) {
          stoppedBefore = main;
          return false;
        }
        revision = main;
        revisionBytes = 0;
      }
      records++;
      scannedBytes += record.length;
      if (!codec.read(main, record).hasKeyIn(range)) {
        return true;
      }
      Event event = event(codec, main);
      bytes += record.length;
      revisionBytes += event.sizeBytes();
      if (revisionBytes > largeRevisionBytes) {
        events.clear();
        if (main == fromRevision) {
          found.add(CommittedRevision.large(main));
        }
        stoppedBefore = main == fromRevision ? main + 1 : main;
        return false;
      }
      events.add(event);
      return true;
    }

    private void closeRevision() {
      if (!events.isEmpty()) {
        found.add(new CommittedRevision(revision, events));
        events = new ArrayList<>();
      }
    }

    EventBatch finish() {
      closeRevision();
      long next = stoppedBefore != 0 ? stoppedBefore : Math.max(fromRevision, toRevision + 1);
      return new EventBatch(found, next);
    }
  }

  /**
   * The hash over what a member must have that is compacted to {@code compactRevision}, whether or
   * not it has removed the rest already.
   *
   * @param obsolete ends the work early, with a result that means nothing
   */
  int hash(long compactRevision, long atRevision, BooleanSupplier obsolete) {
    CRC32C crc = new CRC32C();
    ByteBuffer scratch = ByteBuffer.allocate(HASH_FIELDS_BYTES);
    RecordCodec codec = new RecordCodec();
    revisions.scan(
        0,
        0,
        (main, sub, record) -> {
          if (main > atRevision || obsolete.getAsBoolean()) {
            return false;
          }
          codec.read(main, record);
          if (main > compactRevision || isKept(codec, compactRevision, main, sub)) {
            codec.hashInto(crc, scratch, main, sub);
          }
          return true;
        });
    return (int) crc.getValue();
  }

  private boolean isKept(RecordCodec codec, long compactRevision, long main, int sub) {
    if (codec.isTombstone()) {
      return false;
    }
    KeyVersion latest = tree.find(codec.key());
    if (latest == null) {
      return false;
    }
    if (latest.modRevision <= compactRevision) {
      return latest.modRevision == main && latest.sub == sub;
    }
    int position = latest.olderPositionAt(compactRevision);
    return position >= 0 && latest.olderMain(position) == main && latest.olderSub(position) == sub;
  }
}
