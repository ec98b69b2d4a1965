package io.holdfast.server.app;

import io.holdfast.server.app.flag.ServerOptions;
import io.holdfast.server.rest.RestApi;
import io.quarkus.vertx.http.HttpServerOptionsCustomizer;
import io.vertx.core.http.HttpServerOptions;
import jakarta.inject.Singleton;

/** Sets up the HTTP server as the JSON gateway and the REST API need it. */
@Singleton
public class HttpOptions implements HttpServerOptionsCustomizer {
  private final ServerOptions server;

  HttpOptions(ServerOptions server) {
    this.server = server;
  }

  @Override
  public void customizeDomainSocketServer(HttpServerOptions options) {
    RestApi.configure(options, server.limits().maxRequestBytes());
  }
}
