package io.holdfast.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.CredentialsProvider;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.logging.Level;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A start with a local cache and a slow sign-in. */
@Tag("process")
@Tag("library-features")
class SlowSignInTest extends ApplicationWithStore {
  @TempDir Path directory;

  @Test
  void aSlowSignInIsAwaited() throws Exception {
    prepareSlowSignIn();
    connection.put("config/demo/greeting", "current");
    try (ServerSocket frozen = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      String members = "127.0.0.1:" + frozen.getLocalPort() + "," + store.endpoint();
      set("holdfast.config.url", "etcd://" + members + "?loadBalanceHosts=false");
      assertEquals("current", config().getValue("greeting", String.class));
    }
  }

  @Test
  @Timeout(120)
  void aRefusedConnectionEndsTheWaitForASlowSignIn() throws Exception {
    prepareSlowSignIn();
    store.kill();
    assertEquals("saved", config().getValue("greeting", String.class));
  }

  @Test
  void aStartThatTimesOutNamesTheStartupTimeout() throws Exception {
    prepareSlowSignIn();
    try (ServerSocket frozen = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      set("holdfast.config.url", "etcd://127.0.0.1:" + frozen.getLocalPort());
      set("holdfast.config.startup-timeout", "3s");
      assertEquals("saved", config().getValue("greeting", String.class));
      String warnings = logged(Level.WARNING).toString();
      assertTrue(warnings.contains("Raise holdfast.config.startup-timeout"), warnings);
    }
  }

  private void prepareSlowSignIn() {
    set("holdfast.config.saved-values", directory.resolve("config.saved").toString());
    connection.put("config/demo/greeting", "saved");
    source(config()).orElseThrow().close();
    set("holdfast.config.startup-timeout", "300s");
    set("holdfast.config.driver.user", "demo");
    set("holdfast.config.driver.credentialsProvider", SlowPassword.class.getName());
  }

  /** Delays the sign-in, so that it can outlast the request that waits for it. */
  public static final class SlowPassword implements CredentialsProvider {
    @Override
    public String password(String user) throws InterruptedException {
      TimeUnit.SECONDS.sleep(1);
      return "a password";
    }
  }
}
