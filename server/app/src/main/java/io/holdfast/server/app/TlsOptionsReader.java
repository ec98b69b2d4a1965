package io.holdfast.server.app;

import io.holdfast.server.app.flag.Flag;
import io.holdfast.server.app.flag.FlagNames;
import io.holdfast.server.app.flag.FlagValues;
import io.holdfast.server.app.flag.TlsFlags;
import io.holdfast.server.app.flag.UsageException;
import io.holdfast.server.input.MemberUrl;
import io.holdfast.server.pem.KeyFiles;
import io.holdfast.server.tls.CallerCertificates;
import io.holdfast.server.tls.CipherSuites;
import io.holdfast.server.tls.TlsOptions;
import io.holdfast.server.tls.TlsVersion;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;

/** Turns the flags about TLS into options, one side at a time, and refuses what cannot be meant. */
final class TlsOptionsReader {
  /** etcd accepts these, and JDKs disable them one after the other. */
  private static final String WEAK_SUITES =
      "TLS_(RSA|ECDHE_RSA|ECDHE_ECDSA)_WITH_(RC4_128|3DES_EDE_CBC)_SHA"
          + "|TLS_RSA_WITH_AES_(128|256)_(CBC|GCM)_SHA(256|384)?";

  private final FlagValues values;
  private final BiFunction<Flag, String, Path> path;
  private final List<String> warnings = new ArrayList<>();

  /**
   * @param path makes a path of a flag's value, or refuses it
   */
  TlsOptionsReader(FlagValues values, BiFunction<Flag, String, Path> path) {
    this.values = values;
    this.path = path;
  }

  /** One line for each flag that was given and does nothing. */
  List<String> warnings() {
    return warnings;
  }

  /**
   * @param listen the flag of the URLs of this side, and what it says
   * @return empty when no URL asks for TLS
   */
  Optional<TlsOptions> read(TlsFlags.Side side, Flag listen, List<MemberUrl> urls) {
    Optional<MemberUrl> secure = urls.stream().filter(MemberUrl::isSecure).findFirst();
    boolean isPeers = side == TlsFlags.PEERS;
    Optional<KeyFiles> own = pair(side.certFile(), side.keyFile());
    Optional<KeyFiles> asClient = pair(side.clientCertFile(), side.clientKeyFile());
    // A member without TLS of its own may call others that have it already.
    if (secure.isEmpty() && !(isPeers && own.isPresent())) {
      side.all().stream().filter(this::says).forEach(flag -> warnings.add(idle(flag, listen)));
      return Optional.empty();
    }
    if (own.isEmpty() && !values.bool(side.autoTls())) {
      throw values.unusable(
          listen,
          "TLS requires a certificate; set --"
              + side.certFile().name()
              + " and --"
              + side.keyFile().name()
              + ", or --"
              + side.autoTls().name());
    }
    Optional<Path> authority = file(side.trustedCaFile());
    boolean demands = values.bool(side.clientCertAuth());
    if (demands && authority.isEmpty()) {
      throw new UsageException(
          values.written(side.clientCertAuth())
              + ": set --"
              + side.trustedCaFile().name()
              + " to the CA certificates to trust");
    }
    TlsVersion min = TlsVersion.named(values.text(TlsFlags.TLS_MIN_VERSION)).orElseThrow();
    TlsVersion max =
        TlsVersion.named(values.text(TlsFlags.TLS_MAX_VERSION)).orElse(TlsVersion.TLS_1_3);
    if (max.compareTo(min) < 0) {
      throw values.unusable(
          TlsFlags.TLS_MAX_VERSION, "this is older than --tls-min-version=" + min.flagValue());
    }
    return Optional.of(
        new TlsOptions(
            own,
            asClient,
            authority,
            callerCertificates(demands, isPeers, own.isPresent() && authority.isPresent()),
            file(side.crlFile()),
            isPeers ? values.words(TlsFlags.PEER_CERT_ALLOWED_CN) : List.of(),
            values.words(side.allowedHostname()),
            isPeers && !values.bool(TlsFlags.PEER_SKIP_CLIENT_SAN_VERIFICATION),
            own.isPresent(),
            cipherSuites(min),
            min,
            max,
            (int) values.whole(TlsFlags.SELF_SIGNED_CERT_VALIDITY)));
  }

  /**
   * A list of authorities alone asks for certificates too, as etcd does. But only who demands them
   * expressly, of clients, has said that they tell who calls.
   */
  private static CallerCertificates callerCertificates(
      boolean demanded, boolean isPeers, boolean hasAuthority) {
    if (demanded && !isPeers) {
      return CallerCertificates.IDENTIFYING;
    }
    return demanded || hasAuthority ? CallerCertificates.DEMANDED : CallerCertificates.IGNORED;
  }

  private Optional<KeyFiles> pair(Flag certificate, Flag key) {
    Optional<Path> certificateFile = file(certificate);
    Optional<Path> keyFile = file(key);
    if (certificateFile.isPresent() != keyFile.isPresent()) {
      throw new UsageException(
          values.written(certificate) + " and " + values.written(key) + ": set both or neither");
    }
    return certificateFile.map(file -> new KeyFiles(file, keyFile.orElseThrow()));
  }

  private boolean says(Flag flag) {
    return !values.text(flag).equals(flag.defaultValue());
  }

  private String idle(Flag flag, Flag listen) {
    return values.written(flag)
        + " has no effect: no URL of --"
        + listen.name()
        + " begins with https";
  }

  private List<String> cipherSuites(TlsVersion min) {
    List<String> names = values.words(TlsFlags.CIPHER_SUITES);
    if (!names.isEmpty() && min == TlsVersion.TLS_1_3) {
      throw values.unusable(
          TlsFlags.CIPHER_SUITES,
          "cipher suites can be configured for TLS 1.2 only; remove the flag");
    }
    List<String> disabled =
        names.stream()
            .filter(name -> name.matches(WEAK_SUITES) && CipherSuites.named(name).isEmpty())
            .toList();
    if (!disabled.isEmpty()) {
      String problem = "the JDK has disabled " + String.join(", ", disabled);
      if (disabled.size() == names.size()) {
        throw values.unusable(TlsFlags.CIPHER_SUITES, problem + "; add another cipher suite");
      }
      warnings.add(values.written(TlsFlags.CIPHER_SUITES) + ": " + problem + "; using the others");
    }
    return names.stream().filter(name -> !disabled.contains(name)).map(this::cipherSuite).toList();
  }

  private String cipherSuite(String name) {
    return CipherSuites.named(name)
        .orElseThrow(
            () ->
                values.unusable(
                    TlsFlags.CIPHER_SUITES,
                    FlagNames.nearest(name, CipherSuites.known())
                        .map(
                            near -> "unknown cipher suite " + name + "; did you mean " + near + "?")
                        .orElse("unknown cipher suite " + name)));
  }

  private Optional<Path> file(Flag flag) {
    String given = values.text(flag);
    return given.isEmpty() ? Optional.empty() : Optional.of(path.apply(flag, given));
  }
}
