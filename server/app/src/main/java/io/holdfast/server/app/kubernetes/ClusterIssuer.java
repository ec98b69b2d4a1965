package io.holdfast.server.app.kubernetes;

import io.holdfast.server.token.OpenIdOptions;
import io.holdfast.server.token.OpenIdTokens;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The issuer of the service account tokens in this pod's cluster. Its name differs between
 * distributions, and often is not an address that a pod can use; see ADR 55.
 */
public final class ClusterIssuer {
  private static final String KEYS = "/openid/v1/jwks";

  private static final Pattern IN_CLUSTER =
      Pattern.compile("https://kubernetes[.]default[.]svc([.][\\w.-]+)?");

  private final ApiServer api;

  /** Takes the same arguments as {@link ScaleReader}. */
  public ClusterIssuer(Path credentials, Map<String, String> environment) {
    api = new ApiServer(credentials, environment);
  }

  /**
   * Finds this cluster among the configured issuers, by the name in the pod's own token or else by
   * the API server's name inside the cluster. That one gets its keys from the API server.
   */
  public List<OpenIdOptions> resolve(List<OpenIdOptions> issuers) {
    Optional<URI> name = issuers.isEmpty() ? Optional.empty() : name();
    if (name.isEmpty()) {
      return issuers;
    }
    Optional<OpenIdOptions> own =
        Stream.concat(
                issuers.stream().filter(one -> one.issuer().equals(name.get())),
                issuers.stream()
                    .filter(one -> IN_CLUSTER.matcher(one.issuer().toString()).matches()))
            .findFirst();
    return issuers.stream()
        .map(one -> own.equals(Optional.of(one)) ? one.servedBy(name.get(), this::keys) : one)
        .toList();
  }

  private Optional<URI> name() {
    try {
      return OpenIdTokens.issuerOf(api.word("token"))
          .filter(name -> name.startsWith("https://"))
          .map(URI::create);
    } catch (IOException | IllegalArgumentException unusable) {
      // A pod needs no token. Its issuers are then used as they are configured.
      return Optional.empty();
    }
  }

  private String keys() throws IOException {
    try {
      return api.get(KEYS).orElseThrow(() -> new IOException("HTTP status 404"));
    } catch (IOException e) {
      throw new IOException(
          "cannot read " + KEYS + " from the Kubernetes API: " + e.getMessage(), e);
    }
  }
}
