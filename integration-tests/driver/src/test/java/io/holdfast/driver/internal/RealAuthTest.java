package io.holdfast.driver.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.holdfast.api.authpb.Permission;
import io.holdfast.api.etcdserverpb.AuthEnableRequest;
import io.holdfast.api.etcdserverpb.AuthGrpc;
import io.holdfast.api.etcdserverpb.AuthRoleAddRequest;
import io.holdfast.api.etcdserverpb.AuthRoleGrantPermissionRequest;
import io.holdfast.api.etcdserverpb.AuthUserAddRequest;
import io.holdfast.api.etcdserverpb.AuthUserGrantRoleRequest;
import io.holdfast.driver.Connection;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.WatchRequest;
import io.holdfast.driver.internal.channel.OkHttpChannels;
import io.holdfast.driver.internal.settings.ConnectionUrl;
import io.holdfast.driver.internal.settings.Settings;
import io.holdfast.driver.internal.thread.DriverThreads;
import io.holdfast.driver.testing.RecordingListener;
import io.holdfast.driver.testing.TestKeys;
import io.holdfast.harness.RealStore;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Users, against a real member with authentication on. */
@Tag("process")
@Tag("etcd")
@Tag("driver-features")
class RealAuthTest {
  @Test
  void authenticatesWithATokenThatIsRenewed() {
    try (RealStore store = RealStore.borrow()) {
      enableAuthentication(store);
      RecordingListener listener = new RecordingListener();
      try (Connection user = connect(store, "me", "s3cret")) {
        user.put("mine/a", "1");
        assertEquals("1", user.get("mine/a").orElseThrow().value().asUtf8());
        user.watch(WatchRequest.of(KeyRange.prefix("mine/")), listener);
        listener.nextConnected();
        HoldfastException forbidden =
            assertThrows(HoldfastException.class, () -> user.put("yours", "1"));
        assertEquals("28001", forbidden.state());
        // Tokens do not survive the member: the next request has to fetch another.
        store.kill();
        store.restart();
        user.put("mine/a", "2");
        assertEquals("mine/a=2", RecordingListener.text(listener.nextEvent()));
      }
      try (Connection wrong = connect(store, "me", "wr0ng")) {
        HoldfastException refused =
            assertThrows(HoldfastException.class, () -> wrong.get("mine/a"));
        assertEquals(ErrorState.INVALID_AUTHORISATION, refused.errorState());
        assertFalse(refused.getMessage().contains("wr0ng"));
      }
    }
  }

  @Test
  void watchesOutliveTheirTokens(@TempDir Path directory) throws Exception {
    RealStore.requireFlag("--auth-token-ttl");
    TestKeys keys = new TestKeys(directory);
    keys.make("member", "-ext san=ip:127.0.0.1");
    String tls = "?requestTimeout=10s&tls=verify-full&rootcert=" + keys.file("member.pem");
    RecordingListener listener = new RecordingListener();
    try (RealStore store =
            RealStore.startTls(
                "--cert-file=" + keys.file("member.pem"),
                "--key-file=" + keys.file("member.key"),
                "--auth-token-ttl=1");
        Connection watching = connect(store, "me", "s3cret", tls);
        Connection writing = connect(store, "me", "s3cret", tls)) {
      enableAuthentication(ConnectionUrl.parse(store.url() + tls, new Properties()));
      watching.watch(WatchRequest.of(KeyRange.prefix("mine/")), listener);
      listener.nextConnected();
      for (int write = 0; write < 3; write++) {
        // Longer than a token lives that nobody uses.
        TimeUnit.MILLISECONDS.sleep(2500);
        writing.put("mine/a", "" + write);
        assertEquals("mine/a=" + write, RecordingListener.text(listener.nextEvent()));
      }
      assertEquals("2", watching.get("mine/a").orElseThrow().value().asUtf8());
    }
  }

  @Test
  void signsInOnlyOnceUsersAreSwitchedOn() {
    Warnings warnings = new Warnings();
    Logger log = Logger.getLogger(Caller.class.getName());
    log.addHandler(warnings);
    RecordingListener before = new RecordingListener();
    RecordingListener after = new RecordingListener();
    try (RealStore store = RealStore.borrow();
        Connection user = connect(store, "me", "s3cret")) {
      for (int request = 0; request < 3; request++) {
        user.put("mine/a", "" + request);
        assertEquals("" + request, user.get("mine/a").orElseThrow().value().asUtf8());
      }
      user.watch(WatchRequest.of(KeyRange.prefix("mine/")), before);
      before.nextConnected();
      enableAuthentication(store);
      user.watch(WatchRequest.of(KeyRange.prefix("mine/")), after);
      after.nextConnected();
      user.put("mine/a", "on");
      assertEquals("mine/a=on", RecordingListener.text(after.nextEvent()));
      assertEquals("mine/a=on", RecordingListener.text(before.nextEvent()));
      HoldfastException forbidden =
          assertThrows(HoldfastException.class, () -> user.put("yours", "1"));
      assertEquals(ErrorState.PERMISSION_DENIED, forbidden.errorState());
    } finally {
      log.removeHandler(warnings);
    }
    assertEquals(1, warnings.texts.size(), () -> "warned: " + warnings.texts);
    assertTrue(
        warnings.texts.get(0).contains("authentication is disabled"), () -> "" + warnings.texts);
  }

  @Test
  void saysWhatIsMissingWithoutAUser() {
    try (RealStore store = RealStore.borrow();
        Connection nobody = Drivers.connect(store.url())) {
      enableAuthentication(store);
      HoldfastException refused =
          assertThrows(HoldfastException.class, () -> nobody.put("mine/a", "1"));
      assertEquals(ErrorState.INVALID_AUTHORISATION, refused.errorState());
      assertTrue(refused.getMessage().contains("user and password"), refused.getMessage());
    }
  }

  private static final class Warnings extends Handler {
    private final List<String> texts = new CopyOnWriteArrayList<>();

    @Override
    public void publish(LogRecord entry) {
      texts.add(entry.getMessage());
    }

    @Override
    public void flush() {
      // Nothing is held back.
    }

    @Override
    public void close() {
      // Nothing to close.
    }
  }

  private static Connection connect(RealStore store, String user, String password) {
    return connect(store, user, password, "");
  }

  private static Connection connect(RealStore store, String user, String password, String options) {
    Properties properties = new Properties();
    properties.setProperty("password", password);
    return Drivers.connect("etcd://" + user + "@" + store.endpoint() + options, properties);
  }

  private static void enableAuthentication(RealStore store) {
    enableAuthentication(ConnectionUrl.parse(store.url(), new Properties()));
  }

  private static void enableAuthentication(Settings settings) {
    try (DriverThreads threads = new DriverThreads(1)) {
      ManagedChannel channel =
          new OkHttpChannels(settings).open(settings.endpoints().get(0), threads);
      AuthGrpc.AuthBlockingStub auth = AuthGrpc.newBlockingStub(channel).withWaitForReady();
      addUser(auth, "root", "r00t");
      addUser(auth, "me", "s3cret");
      auth.roleAdd(AuthRoleAddRequest.newBuilder().setName("root").build());
      auth.roleAdd(AuthRoleAddRequest.newBuilder().setName("mine").build());
      auth.roleGrantPermission(
          AuthRoleGrantPermissionRequest.newBuilder()
              .setName("mine")
              .setPerm(
                  Permission.newBuilder()
                      .setPermType(Permission.Type.READWRITE)
                      .setKey(ByteString.copyFromUtf8("mine/"))
                      .setRangeEnd(ByteString.copyFromUtf8("mine0")))
              .build());
      grant(auth, "root", "root");
      grant(auth, "me", "mine");
      auth.authEnable(AuthEnableRequest.getDefaultInstance());
      channel.shutdownNow();
    }
  }

  private static void addUser(AuthGrpc.AuthBlockingStub auth, String name, String password) {
    try {
      auth.userAdd(AuthUserAddRequest.newBuilder().setName(name).setPassword(password).build());
    } catch (StatusRuntimeException failed) {
      Assumptions.assumeFalse(
          failed.getStatus().getCode() == Status.Code.UNIMPLEMENTED,
          "the server has no authentication");
      throw failed;
    }
  }

  private static void grant(AuthGrpc.AuthBlockingStub auth, String user, String role) {
    auth.userGrantRole(AuthUserGrantRoleRequest.newBuilder().setUser(user).setRole(role).build());
  }
}
