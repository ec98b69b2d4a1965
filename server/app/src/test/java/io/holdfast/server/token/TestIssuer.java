package io.holdfast.server.token;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jose4j.jwk.EcJwkGenerator;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.jwk.PublicJsonWebKey;
import org.jose4j.jws.AlgorithmIdentifiers;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.jwt.NumericDate;
import org.jose4j.keys.EllipticCurves;
import org.jose4j.lang.JoseException;

/** An issuer of OpenID Connect tokens on loopback, whose keys a test changes. */
public final class TestIssuer implements AutoCloseable {
  static final String CLIENT = "holdfast";

  private final HttpServer server;
  private final AtomicInteger keys = new AtomicInteger();
  volatile PublicJsonWebKey key;
  volatile String name;
  public volatile int status = 200;

  /** How many requests have got their status. */
  public final AtomicInteger requests = new AtomicInteger();

  volatile boolean stallsAfterHeaders;

  /** The former key, if it is still published. */
  volatile Optional<PublicJsonWebKey> formerKey = Optional.empty();

  /** The bearer token without which requests get 401, if any. */
  volatile Optional<String> requiredToken = Optional.empty();

  /** Begins with one key. */
  public TestIssuer() throws IOException, JoseException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    name = "http://127.0.0.1:" + server.getAddress().getPort();
    changeKey();
    serve(
        "/.well-known/openid-configuration",
        () -> "{\"issuer\":\"" + name + "\",\"jwks_uri\":\"" + address() + "/keys\"}");
    serve(
        "/keys",
        () ->
            new JsonWebKeySet(Stream.concat(formerKey.stream(), Stream.of(key)).toList()).toJson());
    server.start();
  }

  private interface Page {
    String text();
  }

  private void serve(String path, Page page) {
    server.createContext(
        path,
        exchange -> {
          byte[] text = page.text().getBytes(StandardCharsets.UTF_8);
          String sent = exchange.getRequestHeaders().getFirst("Authorization");
          boolean allowed =
              requiredToken.map(token -> ("Bearer " + token).equals(sent)).orElse(true);
          exchange.sendResponseHeaders(allowed ? status : 401, text.length);
          requests.incrementAndGet();
          if (stallsAfterHeaders) {
            exchange.getResponseBody().flush();
            return;
          }
          try (OutputStream body = exchange.getResponseBody()) {
            body.write(text);
          }
        });
  }

  public URI address() {
    return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
  }

  /** Signs with another key from now on, and offers only that. */
  public void changeKey() throws JoseException {
    key = EcJwkGenerator.generateJwk(EllipticCurves.P256);
    key.setKeyId("key" + keys.incrementAndGet());
  }

  /** For a store that gives members of a group {@code team} a role {@code shop}. */
  public OpenIdOptions options() {
    return options("sub");
  }

  OpenIdOptions options(String userClaim) {
    return options(userClaim, Optional.empty());
  }

  OpenIdOptions options(String userClaim, Optional<Path> tokenFile) {
    return new OpenIdOptions(
        address(),
        CLIENT,
        userClaim,
        "oidc:",
        "realm.groups",
        Map.of(
            "team", List.of("shop"), "admins", List.of("root"), "leads", List.of("shop", "audit")),
        Optional.empty(),
        tokenFile,
        false);
  }

  /** A good token for an hour. */
  public String token(String user, String... groups) throws JoseException {
    return token(user, List.of(groups), claims -> {});
  }

  public String token(String user, List<String> groups, Consumer<JwtClaims> change)
      throws JoseException {
    JwtClaims claims = new JwtClaims();
    claims.setIssuer(address().toString());
    claims.setAudience(CLIENT);
    claims.setSubject(user);
    claims.setClaim("realm", Map.of("groups", groups));
    claims.setExpirationTime(NumericDate.fromSeconds(NumericDate.now().getValue() + 3600));
    change.accept(claims);
    JsonWebSignature token = new JsonWebSignature();
    token.setAlgorithmHeaderValue(AlgorithmIdentifiers.ECDSA_USING_P256_CURVE_AND_SHA256);
    token.setKeyIdHeaderValue(key.getKeyId());
    token.setKey(key.getPrivateKey());
    token.setPayload(claims.toJson());
    return token.getCompactSerialization();
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
