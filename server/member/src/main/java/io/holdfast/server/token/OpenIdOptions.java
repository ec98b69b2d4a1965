package io.holdfast.server.token;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * An issuer of tokens (OpenID Connect) whose users this store lets in.
 *
 * @param issuer as its tokens name it
 * @param clientId what tokens have to be meant for
 * @param userClaim says who it is; dots lead into nested claims
 * @param userPrefix stands before that name here, so that nobody outside is taken for a user of the
 *     store
 * @param groupsClaim says which groups the user belongs to
 * @param rolesByGroup what a group may do; others give nothing
 * @param authority whose certificate the issuer shows; empty for those that the JVM trusts
 * @param tokenFile holds the bearer token for requests to the issuer; empty for anonymous requests
 * @param listed whether it is an entry of {@code --oidc-issuers}
 * @param keySource where to get the keys without discovery
 */
public record OpenIdOptions(
    URI issuer,
    String clientId,
    String userClaim,
    String userPrefix,
    String groupsClaim,
    Map<String, List<String>> rolesByGroup,
    Optional<Path> authority,
    Optional<Path> tokenFile,
    boolean listed,
    Optional<DirectKeys> keySource) {

  /** Fetches a key set (JWKS); blocks. */
  @FunctionalInterface
  public interface KeySet {
    String fetch() throws IOException;
  }

  /**
   * A source of the issuer's keys.
   *
   * @param discoveryAllowed whether the issuer's URL may be asked if it fails. Only a URL that the
   *     operator has configured may receive the bearer token
   */
  public record DirectKeys(KeySet keys, boolean discoveryAllowed) {}

  /** An issuer whose keys are found by discovery. */
  public OpenIdOptions(
      URI issuer,
      String clientId,
      String userClaim,
      String userPrefix,
      String groupsClaim,
      Map<String, List<String>> rolesByGroup,
      Optional<Path> authority,
      Optional<Path> tokenFile,
      boolean listed) {
    this(
        issuer,
        clientId,
        userClaim,
        userPrefix,
        groupsClaim,
        rolesByGroup,
        authority,
        tokenFile,
        listed,
        Optional.empty());
  }

  /** The same settings for the issuer of that name, with the keys from that source. */
  public OpenIdOptions servedBy(URI name, KeySet keys) {
    return new OpenIdOptions(
        name,
        clientId,
        userClaim,
        userPrefix,
        groupsClaim,
        rolesByGroup,
        authority,
        tokenFile,
        listed,
        Optional.of(new DirectKeys(keys, name.equals(issuer))));
  }

  /** Names a setting, such as {@code client-id}, where the operator would look for it. */
  String setting(String name) {
    return listed ? "--oidc-issuers[" + issuer + "]." + name : "--oidc-" + name;
  }
}
