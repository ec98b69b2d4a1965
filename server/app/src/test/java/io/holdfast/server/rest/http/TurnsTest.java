package io.holdfast.server.rest.http;

import static io.holdfast.server.member.TestCluster.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.reflect.Reflection;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.grpc.ClientApi;
import io.holdfast.server.memory.MemoryBudget;
import io.holdfast.server.service.KeyValueService;
import io.vertx.core.Vertx;
import io.vertx.ext.web.Router;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("unit")
@Timeout(120)
class TurnsTest {
  private final Vertx vertx = Vertx.vertx();

  @AfterEach
  void close() throws Exception {
    await(vertx.close().toCompletionStage());
  }

  @Test
  void withoutALeaderARequestFailsInsteadOfQueuing() throws Exception {
    Router router = Router.router(vertx);
    new ApiGate(() -> Optional.of(memberWithoutLeader()), 1_000).addTo(router);
    // A request that gets its turn never ends, so the last one has to queue.
    router
        .route()
        .handler(
            routing ->
                Exchange.of(routing)
                    .takeTurn()
                    .exceptionally(
                        failure -> {
                          int status = Exchange.of(routing).problem(failure).status();
                          routing.response().setStatusCode(status).end();
                          return null;
                        }));
    int port =
        await(
                vertx
                    .createHttpServer()
                    .requestHandler(router)
                    .listen(0, "127.0.0.1")
                    .toCompletionStage())
            .actualPort();

    HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/api/v1/export")).build();
    CompletableFuture<Integer> first = new CompletableFuture<>();
    Stream.generate(() -> client.sendAsync(request, HttpResponse.BodyHandlers.discarding()))
        .limit(TurnQueue.USER_RUNNING_MAX + 1)
        .forEach(sent -> sent.thenAccept(response -> first.complete(response.statusCode())));
    assertEquals(503, await(first));
  }

  private static ServedMember memberWithoutLeader() {
    KeyValueService store =
        Reflection.newProxy(
            KeyValueService.class,
            (self, method, arguments) -> {
              if (!method.getName().equals("range")) {
                return self;
              }
              boolean serializable = (Boolean) arguments[1];
              return serializable
                  ? CompletableFuture.completedStage(null)
                  : CompletableFuture.failedStage(EtcdError.NO_LEADER.asException());
            });
    return new ServedMember(
        null,
        new ClientApi.UseCases(store, null, null, null, null, null, null, null, null, null),
        MemoryBudget.unlimited(),
        false);
  }
}
