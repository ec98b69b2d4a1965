package io.holdfast.server.backupfile;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.holdfast.api.authpb.Permission;
import io.holdfast.api.authpb.UserAddOptions;
import io.holdfast.api.etcdserverpb.AuthEnableRequest;
import io.holdfast.api.etcdserverpb.AuthGrpc;
import io.holdfast.api.etcdserverpb.AuthRoleAddRequest;
import io.holdfast.api.etcdserverpb.AuthRoleGetRequest;
import io.holdfast.api.etcdserverpb.AuthRoleGrantPermissionRequest;
import io.holdfast.api.etcdserverpb.AuthUserAddRequest;
import io.holdfast.api.etcdserverpb.AuthUserGetRequest;
import io.holdfast.api.etcdserverpb.AuthUserGrantRoleRequest;
import io.holdfast.api.etcdserverpb.AuthenticateRequest;
import io.holdfast.api.etcdserverpb.CompactionRequest;
import io.holdfast.api.etcdserverpb.Compare;
import io.holdfast.api.etcdserverpb.DeleteRangeRequest;
import io.holdfast.api.etcdserverpb.KVGrpc;
import io.holdfast.api.etcdserverpb.LeaseGrantRequest;
import io.holdfast.api.etcdserverpb.LeaseGrpc;
import io.holdfast.api.etcdserverpb.LeaseLeasesRequest;
import io.holdfast.api.etcdserverpb.LeaseRevokeRequest;
import io.holdfast.api.etcdserverpb.LeaseTimeToLiveRequest;
import io.holdfast.api.etcdserverpb.MaintenanceGrpc;
import io.holdfast.api.etcdserverpb.PutRequest;
import io.holdfast.api.etcdserverpb.RangeRequest;
import io.holdfast.api.etcdserverpb.RequestOp;
import io.holdfast.api.etcdserverpb.SnapshotRequest;
import io.holdfast.api.etcdserverpb.SnapshotResponse;
import io.holdfast.api.etcdserverpb.TxnRequest;
import io.holdfast.api.etcdserverpb.WatchCreateRequest;
import io.holdfast.api.etcdserverpb.WatchGrpc;
import io.holdfast.api.etcdserverpb.WatchRequest;
import io.holdfast.api.etcdserverpb.WatchResponse;
import io.holdfast.api.mvccpb.Event;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * A history and questions about it, the same for the same seed: whoever serves the same state gives
 * the same answers. What each store has of its own (members, terms, times that pass) is left out.
 *
 * <p>{@code -Dholdfast.keys=} and {@code -Dholdfast.leases=} make it larger.
 */
final class SeededStore {
  static final String ROOT = "root";
  static final ByteString NEW_KEY = ByteString.copyFromUtf8("new");

  private static final List<String> USERS = List.of(ROOT, "reader", "writer");
  private static final int KEYS = Integer.getInteger("holdfast.keys", 40);
  private static final int KEYS_AT_ONCE = 100;
  private static final int KEYS_IN_RANGE = Math.min(KEYS, 1_000);
  private static final int WRITES = Math.max(400, KEYS / 10);
  private static final int CHANGES = 300;
  private static final int LEASES = Integer.getInteger("holdfast.leases", 8);
  private static final long FIRST_LEASE = 1_000;
  private static final long TTL_SECONDS = 100_000;
  private static final int SECONDS_MAX = 30;

  private final long seed;
  private final Channel etcd;
  private long revision;
  private long compacted;

  SeededStore(long seed, Channel etcd) {
    this.seed = seed;
    this.etcd = etcd;
  }

  /** The revision after everything was written. */
  long revision() {
    return revision;
  }

  /** Writes the history, and then has everybody sign in. */
  void fill() {
    Random random = new Random(seed);
    LeaseGrpc.LeaseBlockingStub leases = LeaseGrpc.newBlockingStub(etcd).withWaitForReady();
    for (int i = 0; i < LEASES; i++) {
      leases.leaseGrant(
          LeaseGrantRequest.newBuilder().setID(FIRST_LEASE + i).setTTL(TTL_SECONDS + i).build());
    }
    KVGrpc.KVBlockingStub keys = KVGrpc.newBlockingStub(etcd);
    for (int from = 0; from < KEYS; from += KEYS_AT_ONCE) {
      TxnRequest.Builder several = TxnRequest.newBuilder();
      for (int i = from; i < Math.min(KEYS, from + KEYS_AT_ONCE); i++) {
        several.addSuccess(RequestOp.newBuilder().setRequestPut(put(i, random)));
      }
      revision = keys.txn(several.build()).getHeader().getRevision();
    }
    for (int i = 0; i < WRITES; i++) {
      write(keys, keys, random);
      if (i == WRITES / 3) {
        compacted = revision - 20;
        keys.compact(
            CompactionRequest.newBuilder().setRevision(compacted).setPhysical(true).build());
      }
    }
    leases.leaseRevoke(LeaseRevokeRequest.newBuilder().setID(FIRST_LEASE).build());
    addUsers();
    // The last to change is a key: etcd 3.4 notes only then how far its store has come.
    PutRequest last = PutRequest.newBuilder().setKey(key(0)).build();
    revision = KVGrpc.newBlockingStub(signedIn(ROOT, etcd)).put(last).getHeader().getRevision();
  }

  /**
   * Writes some more, on behalf of everybody: some of it is refused.
   *
   * @return how much was
   */
  int change() {
    Random random = new Random(seed + 2);
    List<Channel> users = new ArrayList<>();
    USERS.forEach(name -> users.add(signedIn(name, etcd)));
    int refused = 0;
    for (int i = 0; i < CHANGES; i++) {
      try {
        change(random, users.get(Math.max(0, random.nextInt(6) - 3)), users.get(0), i);
      } catch (StatusRuntimeException e) {
        refused++;
      }
    }
    AuthGrpc.AuthBlockingStub auth = AuthGrpc.newBlockingStub(users.get(0));
    grant(auth, "writer", Permission.Type.READ, key(1), key(9));
    auth.userGrantRole(
        AuthUserGrantRoleRequest.newBuilder().setUser("writer").setRole("reader").build());
    auth.userAdd(
        AuthUserAddRequest.newBuilder()
            .setName("certified")
            .setOptions(UserAddOptions.newBuilder().setNoPassword(true))
            .build());
    PutRequest last = PutRequest.newBuilder().setKey(key(0)).build();
    revision = KVGrpc.newBlockingStub(signedIn(ROOT, etcd)).put(last).getHeader().getRevision();
    return refused;
  }

  private void change(Random random, Channel user, Channel root, int number) {
    KVGrpc.KVBlockingStub keys = KVGrpc.newBlockingStub(user);
    LeaseGrpc.LeaseBlockingStub leases = LeaseGrpc.newBlockingStub(user);
    switch (random.nextInt(12)) {
      case 0 -> keys.txn(conditional(random).build());
      // Whether others may do what is nested is not the same in all etcds.
      case 1 ->
          KVGrpc.newBlockingStub(root)
              .txn(
                  TxnRequest.newBuilder()
                      .addSuccess(RequestOp.newBuilder().setRequestTxn(conditional(random)))
                      .build());
      case 2 ->
          leases.leaseGrant(
              LeaseGrantRequest.newBuilder()
                  .setID(FIRST_LEASE + random.nextInt(12))
                  .setTTL(TTL_SECONDS)
                  .build());
      case 3 ->
          leases.leaseRevoke(
              LeaseRevokeRequest.newBuilder().setID(FIRST_LEASE + random.nextInt(12)).build());
      case 4 -> keys.put(put(random.nextInt(KEYS), random).toBuilder().setPrevKv(true).build());
      case 5 ->
          keys.put(
              PutRequest.newBuilder()
                  .setKey(key(random.nextInt(KEYS)))
                  .setIgnoreValue(true)
                  .build());
      case 6 -> {
        if (number % 5 == 0) {
          compacted += 10;
          keys.compact(CompactionRequest.newBuilder().setRevision(compacted).build());
        }
      }
      // Nor whether somebody may attach keys to others' leases in a transaction.
      default -> write(keys, KVGrpc.newBlockingStub(root), random);
    }
  }

  private TxnRequest.Builder conditional(Random random) {
    Compare.Builder compare = Compare.newBuilder().setKey(key(random.nextInt(KEYS)));
    compare.setResultValue(random.nextInt(4));
    switch (random.nextInt(5)) {
      case 0 -> compare.setTarget(Compare.CompareTarget.VERSION).setVersion(random.nextInt(9));
      case 1 -> compare.setTarget(Compare.CompareTarget.CREATE).setCreateRevision(revision - 99);
      case 2 -> compare.setTarget(Compare.CompareTarget.MOD).setModRevision(revision - 20);
      case 3 -> compare.setTarget(Compare.CompareTarget.VALUE).setValue(key(1));
      default -> compare.setTarget(Compare.CompareTarget.LEASE).setLease(FIRST_LEASE + 3);
    }
    DeleteRangeRequest deletion =
        DeleteRangeRequest.newBuilder().setKey(key(random.nextInt(KEYS))).build();
    RangeRequest range =
        RangeRequest.newBuilder()
            .setKey(key(random.nextInt(KEYS)))
            .setRevision(random.nextBoolean() ? 0 : compacted - 2 + random.nextInt(9))
            .build();
    PutRequest put = put(random.nextInt(KEYS), random).toBuilder().clearLease().build();
    return TxnRequest.newBuilder()
        .addCompare(compare)
        .addSuccess(RequestOp.newBuilder().setRequestPut(put))
        .addSuccess(RequestOp.newBuilder().setRequestRange(range))
        .addFailure(RequestOp.newBuilder().setRequestDeleteRange(deletion));
  }

  private void write(
      KVGrpc.KVBlockingStub keys, KVGrpc.KVBlockingStub transactions, Random random) {
    int kind = random.nextInt(10);
    if (kind == 0) {
      ByteString first = key(random.nextInt(KEYS));
      DeleteRangeRequest deletion = DeleteRangeRequest.newBuilder().setKey(first).build();
      revision = keys.deleteRange(deletion).getHeader().getRevision();
    } else if (kind == 1) {
      TxnRequest.Builder several = TxnRequest.newBuilder();
      for (int i = random.nextInt(KEYS - 5), end = i + 5; i < end; i++) {
        several.addSuccess(RequestOp.newBuilder().setRequestPut(put(i, random)));
      }
      revision = transactions.txn(several.build()).getHeader().getRevision();
    } else {
      revision = keys.put(put(random.nextInt(KEYS), random)).getHeader().getRevision();
    }
  }

  private static PutRequest put(int key, Random random) {
    byte[] value = new byte[random.nextInt(50) == 0 ? 20_000 : random.nextInt(40)];
    random.nextBytes(value);
    return PutRequest.newBuilder()
        .setKey(key(key))
        .setValue(ByteString.copyFrom(value))
        .setLease(random.nextInt(3) == 0 ? FIRST_LEASE + random.nextInt(LEASES) : 0)
        .build();
  }

  private void addUsers() {
    AuthGrpc.AuthBlockingStub auth = AuthGrpc.newBlockingStub(etcd);
    for (String name : USERS) {
      auth.userAdd(AuthUserAddRequest.newBuilder().setName(name).setPassword(name + "!").build());
      auth.roleAdd(AuthRoleAddRequest.newBuilder().setName(name).build());
      auth.userGrantRole(AuthUserGrantRoleRequest.newBuilder().setUser(name).setRole(name).build());
    }
    grant(auth, "reader", Permission.Type.READ, key(0), key(KEYS / 2));
    grant(auth, "reader", Permission.Type.READWRITE, key(KEYS - 1), ByteString.EMPTY);
    grant(auth, "writer", Permission.Type.WRITE, key(5), ByteString.copyFrom(new byte[1]));
    auth.authEnable(AuthEnableRequest.getDefaultInstance());
  }

  private static void grant(
      AuthGrpc.AuthBlockingStub auth,
      String role,
      Permission.Type type,
      ByteString key,
      ByteString end) {
    Permission permission =
        Permission.newBuilder().setPermType(type).setKey(key).setRangeEnd(end).build();
    auth.roleGrantPermission(
        AuthRoleGrantPermissionRequest.newBuilder().setName(role).setPerm(permission).build());
  }

  /** What {@code etcdctl snapshot save} does. */
  void save(Channel store, Path file) throws IOException {
    Metadata likeEtcdctl = new Metadata();
    likeEtcdctl.put(
        Metadata.Key.of("holdfast-snapshot-form", Metadata.ASCII_STRING_MARSHALLER), "etcd");
    Iterator<SnapshotResponse> parts =
        MaintenanceGrpc.newBlockingStub(signedIn(ROOT, store))
            .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(likeEtcdctl))
            .snapshot(SnapshotRequest.getDefaultInstance());
    try (OutputStream out = Files.newOutputStream(file)) {
      while (parts.hasNext()) {
        parts.next().getBlob().writeTo(out);
      }
    }
  }

  /** The revision of one more write. */
  long putOneMore(Channel store) {
    return KVGrpc.newBlockingStub(signedIn(ROOT, store))
        .put(PutRequest.newBuilder().setKey(NEW_KEY).build())
        .getHeader()
        .getRevision();
  }

  static void assertSame(List<String> before, List<String> after) {
    for (int i = 0; i < after.size(); i++) {
      assertEquals(before.get(i), after.get(i), "question " + i);
    }
  }

  /** Asks whoever is at the other end. */
  List<String> ask(int questions, Channel channel) throws InterruptedException {
    Random random = new Random(seed + 1);
    List<Channel> users = new ArrayList<>();
    for (String name : USERS) {
      users.add(signedIn(name, channel));
    }
    List<String> answers = new ArrayList<>();
    for (int i = 0; i < questions; i++) {
      int who = Math.max(0, random.nextInt(6) - 3);
      // Who may see leases and their keys is not the same in all etcds: root asks for them.
      answers.add(USERS.get(who) + " " + ask(random, users.get(who), users.get(0), channel));
    }
    return answers;
  }

  private String ask(Random random, Channel user, Channel root, Channel channel)
      throws InterruptedException {
    int kind = random.nextInt(20);
    try {
      return switch (kind) {
        case 0, 1 -> lease(random, root);
        case 2 -> leases(root);
        case 3 -> user(random, user);
        case 4 -> role(random, user);
        case 5 -> "signs in: " + signedIn(USERS.get(random.nextInt(USERS.size())), channel, random);
        case 6 -> events(random, user);
        default -> range(random, user);
      };
    } catch (StatusRuntimeException e) {
      return kind + " " + e.getStatus().getCode() + " " + e.getStatus().getDescription();
    }
  }

  private String range(Random random, Channel user) {
    int first = random.nextInt(KEYS);
    RangeRequest.Builder asked =
        RangeRequest.newBuilder()
            .setKey(key(first))
            .setLimit(random.nextInt(3) == 0 ? random.nextInt(5) : 0)
            .setSerializable(random.nextBoolean());
    if (random.nextInt(3) > 0) {
      asked.setRangeEnd(key(first + random.nextInt(KEYS_IN_RANGE)));
    }
    if (random.nextInt(3) > 0) {
      // Also what is compacted, and what is yet to come.
      asked.setRevision(compacted - 10 + random.nextLong(revision - compacted + 15));
    }
    var answer = KVGrpc.newBlockingStub(user).range(asked.build());
    return answer.getHeader().getRevision() + " " + answer.toBuilder().clearHeader().build();
  }

  private static String lease(Random random, Channel user) {
    long id = FIRST_LEASE + random.nextInt(LEASES);
    var answer =
        LeaseGrpc.newBlockingStub(user)
            .leaseTimeToLive(LeaseTimeToLiveRequest.newBuilder().setID(id).setKeys(true).build());
    return "lease "
        + id
        + " "
        + answer.getGrantedTTL()
        + " "
        + answer.getKeysList().stream().map(ByteString::toStringUtf8).sorted().toList();
  }

  private static String leases(Channel root) {
    List<Long> ids = new ArrayList<>();
    LeaseGrpc.newBlockingStub(root)
        .leaseLeases(LeaseLeasesRequest.getDefaultInstance())
        .getLeasesList()
        .forEach(lease -> ids.add(lease.getID()));
    Collections.sort(ids);
    return "leases " + ids;
  }

  private static String user(Random random, Channel user) {
    String name = USERS.get(random.nextInt(USERS.size()));
    return "user "
        + name
        + AuthGrpc.newBlockingStub(user)
            .userGet(AuthUserGetRequest.newBuilder().setName(name).build())
            .getRolesList();
  }

  private static String role(Random random, Channel user) {
    String name = USERS.get(1 + random.nextInt(USERS.size() - 1));
    return "role "
        + name
        + AuthGrpc.newBlockingStub(user)
            .roleGet(AuthRoleGetRequest.newBuilder().setRole(name).build())
            .getPermList();
  }

  private static boolean signedIn(String name, Channel channel, Random random) {
    String password = name + (random.nextBoolean() ? "!" : "?");
    return !AuthGrpc.newBlockingStub(channel)
        .authenticate(AuthenticateRequest.newBuilder().setName(name).setPassword(password).build())
        .getToken()
        .isEmpty();
  }

  /** What a watcher is told who was away since some revision. */
  private String events(Random random, Channel user) throws InterruptedException {
    long from = compacted + 1 + random.nextLong(revision - compacted);
    BlockingQueue<Object> told = new LinkedBlockingQueue<>();
    StreamObserver<WatchRequest> watch =
        WatchGrpc.newStub(user)
            .watch(
                new StreamObserver<WatchResponse>() {
                  @Override
                  public void onNext(WatchResponse response) {
                    told.add(response);
                  }

                  @Override
                  public void onError(Throwable failure) {
                    told.add(failure);
                  }

                  @Override
                  public void onCompleted() {}
                });
    watch.onNext(
        WatchRequest.newBuilder()
            .setCreateRequest(
                WatchCreateRequest.newBuilder()
                    .setKey(key(0))
                    .setRangeEnd(key(KEYS))
                    .setPrevKv(true)
                    .setStartRevision(from))
            .build());
    StringBuilder events = new StringBuilder("events from " + from);
    for (long last = 0; last < revision; ) {
      Object next = told.poll(SECONDS_MAX, TimeUnit.SECONDS);
      if (!(next instanceof WatchResponse response) || response.getCanceled()) {
        events.append(next instanceof WatchResponse ? " canceled" : " " + next);
        break;
      }
      for (Event event : response.getEventsList()) {
        events.append('\n').append(event);
        last = event.getKv().getModRevision();
      }
    }
    watch.onCompleted();
    return events.toString();
  }

  Channel signedIn(String name, Channel channel) {
    String token =
        AuthGrpc.newBlockingStub(channel)
            .authenticate(
                AuthenticateRequest.newBuilder().setName(name).setPassword(name + "!").build())
            .getToken();
    Metadata metadata = new Metadata();
    metadata.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
    return ClientInterceptors.intercept(
        channel, MetadataUtils.newAttachHeadersInterceptor(metadata));
  }

  private static ByteString key(int number) {
    return ByteString.copyFromUtf8(String.format("key%06d", number));
  }
}
