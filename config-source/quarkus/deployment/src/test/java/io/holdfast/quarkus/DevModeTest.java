package io.holdfast.quarkus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.testing.TestStore;
import io.quarkus.test.QuarkusDevModeTest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jboss.shrinkwrap.api.asset.StringAsset;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Development: the application follows its store, and a restart for new code leaves nothing. */
@Tag("process")
@Tag("application-guides")
class DevModeTest {
  private static final int PORT = freePort();

  @RegisterExtension
  static final QuarkusDevModeTest APPLICATION =
      new QuarkusDevModeTest()
          .withApplicationRoot(
              jar ->
                  jar.addClasses(Greeter.class, GreetingResource.class, WaysResource.class)
                      .addAsResource(
                          new StringAsset("quarkus.http.port=" + PORT + "\n"),
                          "application.properties"));

  private final HttpClient http = HttpClient.newHttpClient();

  @Test
  void followsAndRestartsWithoutATrace() throws Exception {
    assertEquals("It says: nobody has greeted yet", get("/greeting"));
    TestStore store = TestStore.running().orElseThrow();
    store.put("config/application/greeting", "ahoy");
    await("/greeting", "It says: ahoy");
    assertEquals("none none none none", get("/ways"));
    everyWayFollows(store, "north");
    assertEquals("1", get("/greeting/threads"));
    APPLICATION.modifySourceFile(GreetingResource.class, text -> text.replace("It says", "Now"));
    await("/greeting", "Now: ahoy");
    assertEquals("1", get("/greeting/threads"));
    store.put("config/application/greeting", "welcome");
    await("/greeting", "Now: welcome");
    everyWayFollows(store, "south");
    store.put("config/application,prod/greeting", "for production");
    store.put("config/application,dev/greeting", "for developers");
    await("/greeting", "Now: for developers");
  }

  private void everyWayFollows(TestStore store, String value) throws Exception {
    for (String key : List.of("harbour/name", "light/colour", "berth/place")) {
      store.put("config/application/" + key, value);
    }
    await("/ways", String.join(" ", value, value, value, value));
  }

  private void await(String path, String expected) throws Exception {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
    for (String seen = get(path); !seen.equals(expected); seen = get(path)) {
      assertTrue(System.nanoTime() < deadline, seen);
      TimeUnit.MILLISECONDS.sleep(20);
    }
  }

  private String get(String path) throws IOException, InterruptedException {
    URI uri = URI.create("http://127.0.0.1:" + PORT + path);
    return http.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString())
        .body();
  }

  private static int freePort() {
    try (ServerSocket probe = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return probe.getLocalPort();
    } catch (IOException none) {
      throw new IllegalStateException(none);
    }
  }
}
