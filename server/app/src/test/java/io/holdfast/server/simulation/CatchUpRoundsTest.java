package io.holdfast.server.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.apply.Command;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.raft.message.Message;
import io.holdfast.server.raft.message.ReadIndex;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** How often a follower asks the leader for a read index before it checks a write. */
@Tag("unit")
class CatchUpRoundsTest implements Cluster.Extension {
  private static final Settings THREE_HEALTHY_MEMBERS =
      new Settings(
          3,
          0,
          Weather.storm(0),
          0,
          0,
          0,
          0,
          100,
          0,
          100,
          1_000,
          500,
          2_000,
          100,
          1_000,
          1 << 20,
          Integer.MAX_VALUE,
          100,
          false);

  private final Timeline timeline = new Timeline();
  private final SplittableRandom random = new SplittableRandom(1);
  private final Cluster cluster = new Cluster(timeline, THREE_HEALTHY_MEMBERS, random);
  private Machine follower;
  private int readIndexes;

  @Override
  public Message delivered(Machine to, Message message) {
    if (message instanceof ReadIndex) {
      readIndexes++;
    }
    return message;
  }

  @BeforeEach
  void startAndWriteOnce() {
    cluster.extend(this);
    cluster.machines().forEach(cluster::start);
    timeline.runUntil(10 * Timeline.SECOND);
    follower = cluster.machines().get((cluster.leader().orElseThrow().number() + 1) % 3);
    putAndWait(150);
    assertTrue(readIndexes > 0);
    readIndexes = 0;
  }

  @Test
  void frequentWritesNeedNoReadIndex() {
    for (int i = 0; i < 40; i++) {
      putAndWait(150);
    }
    assertEquals(0, readIndexes);
  }

  @Test
  void aWriteAfterTwoSecondsNeedsOne() {
    putAndWait(150);
    putAndWait(2_010);
    putAndWait(150);
    assertEquals(1, readIndexes);
  }

  private void putAndWait(long millis) {
    List<Optional<Throwable>> failures = new ArrayList<>();
    new Caller(cluster, random)
        .call(
            follower,
            member -> member.keyValues().put(Command.Put.of(Key.of("key"), new byte[1])),
            (response, failure) -> failures.add(Optional.ofNullable(failure)));
    timeline.runUntil(timeline.now() + millis * Timeline.MILLI);
    assertEquals(List.of(Optional.empty()), failures);
  }
}
