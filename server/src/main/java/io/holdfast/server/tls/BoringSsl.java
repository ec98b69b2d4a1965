package io.holdfast.server.tls;

import io.netty.handler.ssl.OpenSsl;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPublicKey;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Loads the native TLS library, and knows what it does not support (ADR 74). */
public final class BoringSsl {
  private static final String DIRECTORY_PROPERTY = "io.netty.native.workdir";
  private static final int CURVE_BITS_MAX = 384;

  private BoringSsl() {}

  /**
   * Netty copies the library into the temporary directory, loads it and deletes the copy. If that
   * directory is read-only or mounted noexec, this makes it use the data directory or its nearest
   * existing parent. Has no effect once the library is loaded.
   */
  public static void chooseDirectory(Path dataDirectory) {
    if (System.getProperty(DIRECTORY_PROPERTY) != null
        || !System.getProperty("os.name").equals("Linux")
        || allowsLibraries(Path.of(System.getProperty("java.io.tmpdir")))) {
      return;
    }
    Path directory = dataDirectory.toAbsolutePath();
    while (!Files.isDirectory(directory)) {
      directory = directory.getParent();
    }
    System.setProperty(DIRECTORY_PROPERTY, directory.toString());
  }

  private static boolean allowsLibraries(Path directory) {
    try {
      Path probe = Files.createTempFile(directory, "holdfast", null);
      try {
        return probe.toFile().setExecutable(true) && Files.isExecutable(probe);
      } finally {
        Files.delete(probe);
      }
    } catch (IOException notWritable) {
      return false;
    }
  }

  /**
   * Why BoringSSL cannot be used with these certificates and cipher suites; empty if it can. Loads
   * the library, unless a certificate rules it out.
   */
  static Optional<String> obstacle(List<X509Certificate> certificates, List<String> suites) {
    return unsupportedKey(certificates)
        .or(() -> Library.FAILURE)
        .or(
            () ->
                suites.stream()
                    .filter(suite -> !OpenSsl.availableJavaCipherSuites().contains(suite))
                    .findFirst()
                    .map(suite -> "BoringSSL does not support the cipher suite " + suite));
  }

  /** Names the first certificate whose key BoringSSL does not accept signatures of. */
  static Optional<String> unsupportedKey(List<X509Certificate> certificates) {
    return certificates.stream()
        .filter(certificate -> !isSupported(certificate.getPublicKey()))
        .findFirst()
        .map(
            certificate ->
                "the key of the certificate with the serial number "
                    + certificate.getSerialNumber().toString(16)
                    + " is not RSA, P-256 or P-384, which BoringSSL requires");
  }

  private static boolean isSupported(PublicKey key) {
    return key instanceof ECPublicKey curve
        ? curve.getParams().getOrder().bitLength() <= CURVE_BITS_MAX
        : key.getAlgorithm().equals("RSA");
  }

  /** Initialized on first use. */
  private static final class Library {
    static final Optional<String> FAILURE = load();

    private static Optional<String> load() {
      // The library is linked against glibc. Under musl it may load, and crash later.
      if (usesMusl()) {
        return Optional.of("there is no BoringSSL library for Linux with musl");
      }
      return Optional.ofNullable(OpenSsl.unavailabilityCause()).map(Library::describe);
    }

    private static boolean usesMusl() {
      try (Stream<String> mappings =
          Files.lines(Path.of("/proc/self/maps"), StandardCharsets.ISO_8859_1)) {
        return mappings.anyMatch(mapping -> mapping.contains("/ld-musl-"));
      } catch (IOException notLinux) {
        return false;
      }
    }

    /** Netty tries several file names, and reports each attempt as a suppressed exception. */
    private static String describe(Throwable failure) {
      Throwable[] attempts = failure.getSuppressed();
      return Stream.of(attempts.length == 0 ? new Throwable[] {failure} : attempts)
          .map(attempt -> attempt.getCause() == null ? attempt : attempt.getCause())
          .filter(cause -> !(cause instanceof FileNotFoundException))
          .findFirst()
          .map(
              cause ->
                  "the BoringSSL library cannot be loaded ("
                      + cause
                      + "); it needs a writable directory without noexec, which -D"
                      + DIRECTORY_PROPERTY
                      + " can name")
          .orElse(
              "this installation has no BoringSSL library for "
                  + System.getProperty("os.name")
                  + " on "
                  + System.getProperty("os.arch"));
    }
  }
}
