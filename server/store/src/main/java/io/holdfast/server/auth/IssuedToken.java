package io.holdfast.server.auth;

import io.holdfast.server.snapshot.Sha256;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/**
 * What the cluster needs to know of a token to revoke it. It contains no secret.
 *
 * @param id the same for every spelling of the token that members accept
 * @param user empty for a simple token that the proposing member does not know
 * @param endMillis since 1970; members reject the token from then on even without a revocation
 */
public record IssuedToken(String id, String user, long endMillis) {
  /** Returns the ID of the simple token with this {@link Token#key}. */
  public static String idOfKey(byte[] key) {
    return Base64.getEncoder().encodeToString(key);
  }

  /**
   * Returns the ID of a verified JWT. It leaves out the signature, because anyone can rewrite a
   * valid one into another.
   */
  public static String idOfJwt(String token) {
    String signed = token.substring(0, token.indexOf('.', token.indexOf('.') + 1));
    return idOfKey(Sha256.newDigest().digest(signed.getBytes(StandardCharsets.UTF_8)));
  }

  /** Returns the key in the {@link TokenBook}, which has no entry for a JWT. */
  public byte[] key() {
    return Base64.getDecoder().decode(id);
  }
}
