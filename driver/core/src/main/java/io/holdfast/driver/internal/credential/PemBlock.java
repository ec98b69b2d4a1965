package io.holdfast.driver.internal.credential;

import java.io.IOException;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;

/**
 * One block of a PEM file, for the driver and the server.
 *
 * @param kind the label after {@code BEGIN}
 * @param offset where the block starts in the text
 * @param complete whether the matching {@code END} line follows the body
 */
public record PemBlock(String kind, String body, int offset, boolean complete) {
  private static final Pattern BLOCK =
      Pattern.compile(
          "(?s)-----BEGIN ([^-\\r\\n]{1,64})-----(.*?)(?:(-----END \\1-----)|(?=-----|\\z))");
  private static final Pattern HEADER_OR_SPACE = Pattern.compile("(?m)^[^:\\r\\n]*+:.*|\\s");

  /** Finds all blocks, whatever surrounds them and however their lines end. */
  public static List<PemBlock> findAll(String text) {
    return BLOCK
        .matcher(text)
        .results()
        .map(one -> new PemBlock(one.group(1), one.group(2), one.start(), one.group(3) != null))
        .toList();
  }

  public boolean isCertificate() {
    return List.of("CERTIFICATE", "X509 CERTIFICATE", "TRUSTED CERTIFICATE").contains(kind);
  }

  public boolean isPrivateKey() {
    return kind.matches("(RSA |EC |ENCRYPTED )?PRIVATE KEY");
  }

  public boolean hasLegacyEncryption() {
    return body.contains("Proc-Type: 4,ENCRYPTED");
  }

  /** The body without headers and whitespace. */
  public String base64() {
    return HEADER_OR_SPACE.matcher(body).replaceAll("");
  }

  /** Decodes the body; throws {@link IllegalArgumentException} if it is truncated. */
  public byte[] content() {
    return Base64.getMimeDecoder().decode(base64());
  }

  /** The content of a private key, converted from PKCS #1 or SEC 1 if necessary. */
  public byte[] pkcs8() throws IOException {
    return switch (kind) {
      case "RSA PRIVATE KEY" -> Pkcs8.ofRsa(content());
      case "EC PRIVATE KEY" -> Pkcs8.ofEc(content());
      default -> content();
    };
  }

  /** Omits the body, which may be a private key. */
  @Override
  public String toString() {
    return kind;
  }
}
