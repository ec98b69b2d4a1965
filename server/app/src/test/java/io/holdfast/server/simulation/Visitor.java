package io.holdfast.server.simulation;

import io.holdfast.server.apply.Command;
import io.holdfast.server.auth.AccessKind;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.member.Member;
import io.holdfast.server.mvcc.Event;
import io.holdfast.server.mvcc.EventType;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.RangeQuery;
import io.holdfast.server.service.KeyValueService;
import io.holdfast.server.watch.WatchMessage;
import io.holdfast.server.watch.WatchRequest;
import io.holdfast.server.watch.WatchSink;
import io.holdfast.server.watch.WatchStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/**
 * Reads, writes and watches keys as whoever it happens to be, and says when it was allowed what
 * nobody had allowed, or refused what was allowed all the time.
 */
final class Visitor {
  private static final long WATCH_NANOS = 10 * Timeline.SECOND;

  /** Who may write everything, so that watchers have something to see. */
  private static final String SOMEBODY = "the cluster itself";

  private final Cluster cluster;
  private final Administrator administrator;
  private final SplittableRandom random;
  private final Caller caller;
  private final Map<String, Long> writes;
  private final List<Sight> sights = new ArrayList<>();
  private boolean stopped;
  private int judged;

  /** A value that a watcher was told, and when. */
  private record Sight(String user, String key, String value, long toldNanos) {}

  /**
   * @param writes when each value was written, by all visitors
   */
  Visitor(
      Cluster cluster,
      Administrator administrator,
      Map<String, Long> writes,
      SplittableRandom random) {
    this.cluster = cluster;
    this.administrator = administrator;
    this.writes = writes;
    this.random = random;
    this.caller = new Caller(cluster, random);
  }

  static Map<String, Long> noWrites() {
    return new HashMap<>();
  }

  void start() {
    cluster
        .timeline()
        .after(
            random.nextLong(Timeline.SECOND / 2),
            () -> {
              if (!stopped) {
                act();
                start();
              }
            });
  }

  void stop() {
    stopped = true;
  }

  /** How many answers were looked at. */
  int judged() {
    return judged;
  }

  private void act() {
    int who = random.nextInt(Administrator.USERS.size() + 1);
    String user = who == 0 ? AccessModel.NOBODY : Administrator.USERS.get(who - 1);
    String key = Administrator.KEYS.get(random.nextInt(Administrator.KEYS.size()));
    switch (random.nextInt(6)) {
      case 0 -> write(user, key);
      case 1, 2 -> write(SOMEBODY, key);
      case 3 -> watch(user, key);
      default -> read(user, key);
    }
  }

  private static io.holdfast.server.auth.Caller as(Member member, String user) {
    if (user.equals(SOMEBODY)) {
      return io.holdfast.server.auth.Caller.CLUSTER;
    }
    return user.equals(AccessModel.NOBODY) || !member.auth().isEnabled()
        ? io.holdfast.server.auth.Caller.ANONYMOUS
        : member.auth().certified(user);
  }

  private static KeyValueService keyValues(Member member, String user) {
    return member.keyValues().as(as(member, user));
  }

  private void read(String user, String key) {
    long called = cluster.timeline().now();
    RangeQuery query = RangeQuery.of(KeyRange.single(Translation.bytes(key)));
    caller.call(
        member -> keyValues(member, user).range(query, false),
        (response, failure) -> judge(user, key, AccessKind.READ, called, failure));
  }

  private void write(String user, String key) {
    String value = "v" + cluster.record().nextId();
    long called = cluster.timeline().now();
    writes.put(value, called);
    Command.Put put = Command.Put.of(Key.of(Translation.bytes(key)), Translation.bytes(value));
    caller.call(
        member -> keyValues(member, user).put(put),
        (response, failure) -> judge(user, key, AccessKind.WRITE, called, failure));
  }

  private void judge(String user, String key, AccessKind kind, long called, Throwable failure) {
    // A member that does not know yet that users are on takes a user for nobody.
    EtcdError denial =
        user.equals(AccessModel.NOBODY)
            ? EtcdError.USER_NAME_IS_EMPTY
            : EtcdError.PERMISSION_DENIED;
    boolean refused = failure instanceof StoreException refusal && refusal.error() == denial;
    if (failure != null && !refused || user.equals(SOMEBODY)) {
      return;
    }
    judged++;
    long now = cluster.timeline().now();
    if (!administrator.mayHaveBeen(
        called, now, model -> model.allows(user, key, kind) != refused)) {
      cluster
          .timeline()
          .fail(
              new SimulationFailure(
                  refused ? "what is allowed is not refused" : "nobody does what is not allowed",
                  "'" + user + "' " + kind + " " + key + " between " + called + " and " + now));
    }
  }

  private void watch(String user, String key) {
    cluster
        .anyMachine(random)
        .process()
        .ifPresent(
            process ->
                process.run(
                    () ->
                        process
                            .member()
                            .ifPresent(member -> new Look(user, key).open(process, member))));
  }

  /** One watcher, for a while. */
  private final class Look implements WatchSink {
    private final String user;
    private final String key;

    Look(String user, String key) {
      this.user = user;
      this.key = key;
    }

    void open(Process process, Member member) {
      WatchStream stream = member.watches().open(() -> as(member, user), this);
      stream.create(WatchRequest.of(KeyRange.single(Translation.bytes(key)), 0));
      cluster.timeline().after(WATCH_NANOS, () -> process.run(stream::close));
    }

    @Override
    public boolean isReady() {
      return true;
    }

    @Override
    public void deliver(WatchMessage message) {
      if (message instanceof WatchMessage.Events events) {
        for (Event event : events.batch().events()) {
          // A key whose time was over.
          if (event.type() == EventType.DELETE) {
            continue;
          }
          String value = Translation.text(event.keyValue().value());
          sights.add(new Sight(user, key, value, cluster.timeline().now()));
        }
      }
    }
  }

  /**
   * Whoever was told of a value could read its key at some time since it was written: a right
   * covers what there was before it, too.
   */
  void judgeSights() {
    for (Sight sight : sights) {
      long writtenNanos = writes.get(sight.value());
      judged++;
      if (!administrator.mayHaveBeen(
          writtenNanos,
          sight.toldNanos(),
          model -> model.allows(sight.user(), sight.key(), AccessKind.READ))) {
        throw new SimulationFailure(
            "nobody is told of what they may not read", sight + " written at " + writtenNanos);
      }
    }
  }
}
