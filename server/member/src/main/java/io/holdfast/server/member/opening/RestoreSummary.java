package io.holdfast.server.member.opening;

import io.holdfast.server.alarm.Alarm;
import io.holdfast.server.alarm.AlarmBook;
import io.holdfast.server.apply.Applier;
import io.holdfast.server.backend.RevisionMap;
import io.holdfast.server.backend.StoredRecord;
import io.holdfast.server.input.Webhook;
import io.holdfast.server.lease.StoredLease;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.LiveKeySet;
import io.holdfast.server.mvcc.MvccStore;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Collects what a restore must know about a backup, such as its revision, leases and alarms, while
 * its records are copied. Opening the new store to find out would read all data again.
 */
final class RestoreSummary {
  private static final KeyRange WEBHOOKS = KeyRange.prefix(Webhook.DEFINITIONS);

  private static final int REVISION_BYTES = Long.BYTES + Integer.BYTES;
  private static final long OF_AN_EMPTY_STORE = 1;

  private final LiveKeySet keys = new LiveKeySet();
  private final Set<Long> leases = new HashSet<>();
  private final List<Alarm> alarms = new ArrayList<>();
  private boolean hasAssignments;
  private boolean hasWebhooks;
  private long compacted;
  private long newest;

  /**
   * Adds a record to the summary.
   *
   * @throws IllegalArgumentException if the record has an unknown layout
   */
  void learn(StoredRecord record) {
    switch (record.bucket()) {
      case RevisionMap.NAME -> {
        if (record.key().length != REVISION_BYTES) {
          throw new IllegalArgumentException("a revision of " + record.key().length + " bytes");
        }
        ByteBuffer revision = ByteBuffer.wrap(record.key());
        newest = revision.getLong();
        byte[] key = keys.learn(newest, record.value());
        hasAssignments |= StaleAssignments.KEYS.contains(key);
        hasWebhooks |= WEBHOOKS.contains(key);
      }
      case Applier.LEASE_BUCKET -> leases.add(StoredLease.of(record).id());
      case Applier.ALARM_BUCKET -> alarms.add(AlarmBook.read(record));
      case MvccStore.BUCKET ->
          MvccStore.compactRevisionIn(record.key(), record.value())
              .ifPresent(revision -> compacted = revision);
      default -> {
        // The summary needs nothing from the other buckets.
      }
    }
  }

  /** Returns the current revision of a store that has the records added so far. */
  long revision() {
    return Math.max(OF_AN_EMPTY_STORE, Math.max(newest, compacted));
  }

  /** Returns the number of keys that exist at the current revision. */
  long keyCount() {
    return keys.count();
  }

  List<Alarm> alarms() {
    return alarms.stream().sorted().toList();
  }

  /** Whether a webhook has existed at any revision. */
  boolean hasWebhooks() {
    return hasWebhooks;
  }

  /** Whether a rollout has selected an instance at any revision. */
  boolean hasAssignments() {
    return hasAssignments;
  }

  /** Whether an existing key refers to a lease that does not exist. */
  boolean hasLostLeases() {
    return !leases.containsAll(keys.leases());
  }
}
