package io.holdfast.server.simulation.feature;

import io.holdfast.server.apply.Command;
import io.holdfast.server.auth.AccessKind;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.auth.Permission;
import io.holdfast.server.auth.Tenant;
import io.holdfast.server.auth.TenantQuotas;
import io.holdfast.server.crypto.KeyRing;
import io.holdfast.server.encryption.EncryptionUseCases;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.member.Member;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.service.Response;
import io.holdfast.server.simulation.Cluster;
import io.holdfast.server.simulation.SimulationFailure;
import io.holdfast.server.simulation.Timeline;
import io.holdfast.server.tenant.TenantUseCases;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Sets up users, tenants and encryption, and then keeps rotating the encryption key and encrypting
 * more prefixes.
 */
final class Rules {
  /** May read and write all keys, but only through a role that its own role includes. */
  static final String USER = "app";

  /** Has a role without permissions. */
  static final String OUTSIDER = "outsider";

  /** The prefix of a tenant with a default TTL. */
  static final String EXPIRING = "expiring/";

  /** The prefix of a tenant whose quota is one key, {@link #ONLY_KEY}. */
  static final String FULL = "full/";

  static final String ONLY_KEY = FULL + "key";

  private static final Caller ADMIN = Caller.CLUSTER;
  private static final long TTL_SECONDS = 5;
  private static final int SET_UP_SECONDS_MAX = 300;
  private static final Set<EtcdError> DONE_BEFORE =
      Set.of(EtcdError.USER_NAME_ALREADY_EXISTS, EtcdError.ROLE_NAME_ALREADY_EXISTS);

  private final Cluster cluster;
  private final Timeline timeline;
  private final SplittableRandom random;
  private final Requests requests;
  private final Coverage coverage;
  private final Map<String, Long> encryptedSinceNanos = new HashMap<>();
  private String keyFile = "";
  private long authRevision;
  private boolean stopped;

  Rules(Cluster cluster, Coverage coverage, SplittableRandom random) {
    this.cluster = cluster;
    this.timeline = cluster.timeline();
    this.coverage = coverage;
    this.random = random;
    this.requests = new Requests(cluster, random.split());
    addKey();
  }

  /** The keys for a member that starts. All members see the same key file. */
  KeyRing keys() {
    return KeyRing.open(() -> keyFile.getBytes(StandardCharsets.UTF_8));
  }

  private void addKey() {
    byte[] secret = new byte[32];
    random.nextBytes(secret);
    keyFile = HexFormat.of().formatHex(secret) + "\n" + keyFile;
  }

  /** Runs the timeline until everything is set up. */
  void setUp() {
    for (String user : List.of("root", USER, OUTSIDER)) {
      insist(member -> member.auth().userAdd(ADMIN, user, "", true));
      insist(member -> member.auth().roleAdd(ADMIN, user));
      insist(member -> member.auth().userGrantRole(ADMIN, user, user));
    }
    Permission all = new Permission(KeyRange.all(), AccessKind.READ_WRITE);
    insist(member -> member.auth().roleAdd(ADMIN, "included"));
    insist(member -> member.auth().roleGrantPermission(ADMIN, "included", all));
    insist(member -> member.auth().roleInclude(ADMIN, USER, "included"));
    insist(member -> member.keyValues().put(Command.Put.of(Key.of(ONLY_KEY), new byte[1])));
    Tenant expiring = new Tenant("a", Key.of(EXPIRING), USER, TenantQuotas.NONE, TTL_SECONDS);
    Tenant full = new Tenant("b", Key.of(FULL), USER, new TenantQuotas(1, 0, 0, 0, 0), 0);
    insist(member -> member.extensions().get(TenantUseCases.class).set(ADMIN, expiring));
    insist(member -> member.extensions().get(TenantUseCases.class).set(ADMIN, full));
    insist(member -> member.auth().enable(ADMIN));
    String prefix = nextPrefix();
    insist(
        member ->
            member
                .extensions()
                .get(EncryptionUseCases.class)
                .change(ADMIN, List.of(Key.of(prefix)), List.of()));
    encryptedSinceNanos.put(prefix, timeline.now());
    authRevision = insist(member -> member.auth().status()).body().authRevision();
  }

  /** Repeats a request until it has taken effect; returns null if an earlier attempt had. */
  <T> Response<T> insist(Function<Member, CompletionStage<Response<T>>> request) {
    long deadline = timeline.now() + SET_UP_SECONDS_MAX * Timeline.SECOND;
    while (true) {
      try {
        return requests.await(cluster.anyMachine(random), request);
      } catch (CompletionException e) {
        if (e.getCause() instanceof StoreException known && DONE_BEFORE.contains(known.error())) {
          return null;
        }
        if (timeline.now() > deadline) {
          throw new SimulationFailure("a healthy cluster can be set up", "no progress", e);
        }
      }
    }
  }

  Caller as(String user) {
    return new Caller.SignedIn(user, authRevision);
  }

  /** The prefix that is encrypted next; its number is that of the prefixes before it. */
  String nextPrefix() {
    return "secret" + encryptedSinceNanos.size() + "/";
  }

  String anyEncryptedPrefix(SplittableRandom chooser) {
    return "secret" + chooser.nextInt(encryptedSinceNanos.size()) + "/";
  }

  /** When the command that encrypts a key's prefix returned; the maximum if it has not. */
  long encryptedSinceNanos(String key) {
    return encryptedSinceNanos.getOrDefault(key.substring(0, key.indexOf('/') + 1), Long.MAX_VALUE);
  }

  /**
   * @param encrypting told right before a prefix is encrypted
   */
  void start(Consumer<String> encrypting) {
    timeline.after(random.nextLong(4 * Timeline.SECOND), () -> change(encrypting));
  }

  void stop() {
    stopped = true;
  }

  private void change(Consumer<String> encrypting) {
    if (stopped) {
      return;
    }
    boolean rotates = random.nextInt(3) == 0;
    String prefix = nextPrefix();
    if (rotates) {
      addKey();
    } else {
      encrypting.accept(prefix);
    }
    List<Key> marked = rotates ? List.of() : List.of(Key.of(prefix));
    requests.send(
        member ->
            member.extensions().get(EncryptionUseCases.class).change(ADMIN, marked, List.of()),
        (response, failure) -> {
          if (failure == null) {
            coverage.count(rotates ? Coverage.Event.KEY_ROTATED : Coverage.Event.PREFIX_ENCRYPTED);
            if (!rotates) {
              encryptedSinceNanos.put(prefix, timeline.now());
            }
          }
          start(encrypting);
        });
  }
}
