package io.holdfast.server.member.replica;

import io.holdfast.server.alarm.Alarm;
import io.holdfast.server.alarm.AlarmBook;
import io.holdfast.server.alarm.AlarmType;
import io.holdfast.server.error.EtcdError;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * Damage to this member's own data, found while it runs: by a read, by the scrubber, or by a
 * comparison with the others. From then on it serves no keys.
 *
 * <p>Any thread.
 */
public final class FoundDamage {
  private static final System.Logger LOGGER = System.getLogger(FoundDamage.class.getName());

  private final Alarm alarm;
  private final Supplier<AlarmBook> alarms;
  private final AtomicLong found = new AtomicLong();
  private volatile String first;

  FoundDamage(long memberId, Supplier<AlarmBook> alarms) {
    this.alarm = new Alarm(AlarmType.CORRUPT, memberId);
    this.alarms = alarms;
  }

  /** Something that was read is not what was written. */
  public void found(String what) {
    found.incrementAndGet();
    if (first == null) {
      first = what;
      LOGGER.log(
          System.Logger.Level.ERROR, "this member's data is corrupt and no longer served: " + what);
    }
  }

  /** What was found first. */
  public Optional<String> first() {
    return Optional.ofNullable(first);
  }

  /** How often damage was found since the start. */
  public long foundTotal() {
    return found.get();
  }

  /** The alarm by which the cluster knows of it. */
  public Alarm alarm() {
    return alarm;
  }

  /**
   * @throws io.holdfast.server.error.StoreException when this member must not serve keys
   */
  public void check() {
    AlarmBook book = alarms.get();
    if (first != null || book.isCorrupt() || book.stands(alarm)) {
      throw EtcdError.CORRUPT_CLUSTER.asException();
    }
  }
}
