package io.holdfast.server.rest.v1;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.grpc.LiveMember;
import io.holdfast.server.member.config.AuthOptions;
import io.quarkus.test.junit.QuarkusTest;
import io.vertx.core.json.JsonObject;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Requests during which a token expires or the roles change. */
@QuarkusTest
@Tag("unit")
@Tag("quarkus")
@Timeout(120)
class ChangingCredentialsTest {
  private static final String AUTHORIZATION = "Authorization";
  private static final long TOKEN_SECONDS = 5;

  @TempDir static Path directory;
  private static LiveMember member;
  private static Probe http;

  @BeforeAll
  static void start() throws Exception {
    member = LiveMember.start(directory, new AuthOptions(TOKEN_SECONDS, 4, Optional.empty()));
    http = new Probe(member);
    post("/v3/auth/user/add", "{\"name\":\"root\",\"password\":\"secret\"}");
    post("/v3/auth/user/grant", "{\"user\":\"root\",\"role\":\"root\"}");
    post("/v3/auth/enable", "{}");
  }

  @AfterAll
  static void stop() throws Exception {
    member.close();
  }

  @Test
  void aWatchOfOneKeyOutlivesItsToken() throws Exception {
    String token = token();
    HttpURLConnection watch =
        (HttpURLConnection)
            URI.create(http.base() + "/api/v1/watch?key=quiet").toURL().openConnection();
    watch.setRequestProperty(AUTHORIZATION, token);
    watch.setRequestProperty("Accept", "text/event-stream");
    try (BufferedReader events =
        new BufferedReader(new InputStreamReader(watch.getInputStream(), StandardCharsets.UTF_8))) {
      // Each use of the token extends its life.
      do {
        Thread.sleep(1000 * (TOKEN_SECONDS + 1));
      } while (http.get("/api/v1/rights", AUTHORIZATION, token).statusCode() == 200);
      http.put(
          "/api/v1/keys/quiet", "{}", AUTHORIZATION, token(), "Content-Type", "application/json");
      String event =
          events
              .lines()
              .filter(line -> line.matches("data: .*\"(key|type)\".*"))
              .findFirst()
              .orElseThrow();
      assertTrue(event.contains("\"value\":\"{}\",\"contentType\":\"application/json\""), event);
    } finally {
      watch.disconnect();
    }
  }

  /** A round has fewer changes than a call has attempts, so none runs out of them. */
  @Test
  void writesSucceedOnceEachWhileOtherRolesAreAdded() throws Exception {
    String root = token();
    post("/v3/auth/user/add", "{\"name\":\"ann\",\"password\":\"secret\"}", AUTHORIZATION, root);
    post("/v3/auth/role/add", "{\"name\":\"writer\"}", AUTHORIZATION, root);
    post(
        "/v3/auth/role/grant",
        "{\"name\":\"writer\",\"perm\":{\"permType\":2,\"key\":\"YnVzeQ==\"}}",
        AUTHORIZATION,
        root);
    post("/v3/auth/user/grant", "{\"user\":\"ann\",\"role\":\"writer\"}", AUTHORIZATION, root);
    ExecutorService threads = Executors.newFixedThreadPool(16);
    try {
      for (int round = 0; round < 20; round++) {
        String admin = token();
        String ann = token("ann");
        List<Future<String>> failures = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
          String role = "{\"name\":\"role" + round + "-" + i + "\"}";
          failures.add(
              threads.submit(
                  () ->
                      post("/v3/auth/role/add", role, AUTHORIZATION, admin)
                          .getString("error", "")));
          failures.add(
              threads.submit(
                  () -> Probe.text(http.put("/api/v1/keys/busy", "v", AUTHORIZATION, ann))));
        }
        for (Future<String> failure : failures) {
          assertEquals("", failure.get());
        }
      }
    } finally {
      threads.shutdownNow();
    }
    assertEquals(
        "160",
        Probe.header(http.get("/api/v1/keys/busy", AUTHORIZATION, token()), "Holdfast-Version"));
  }

  @Test
  void theSchemeOfATokenIgnoresCaseAndSpaces() throws Exception {
    assertEquals(200, http.get("/api/v1/rights", AUTHORIZATION, "bearer  " + token()).statusCode());
  }

  private static String token() throws Exception {
    return token("root");
  }

  private static String token(String user) throws Exception {
    return post("/v3/auth/authenticate", "{\"name\":\"" + user + "\",\"password\":\"secret\"}")
        .getString("token");
  }

  private static JsonObject post(String path, String body, String... headers) throws Exception {
    HttpResponse<byte[]> response = http.send("POST", path, body, headers);
    assertEquals(200, response.statusCode(), Probe.text(response));
    return new JsonObject(Probe.text(response));
  }
}
