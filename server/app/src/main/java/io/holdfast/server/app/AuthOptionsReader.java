package io.holdfast.server.app;

import io.holdfast.driver.shared.internal.DurationText;
import io.holdfast.server.app.flag.Flag;
import io.holdfast.server.app.flag.FlagNames;
import io.holdfast.server.app.flag.FlagValues;
import io.holdfast.server.app.flag.Flags;
import io.holdfast.server.app.flag.UsageException;
import io.holdfast.server.app.kubernetes.ClusterIssuer;
import io.holdfast.server.console.ConsoleSso;
import io.holdfast.server.member.config.AuthOptions;
import io.holdfast.server.token.JwtOptions;
import io.holdfast.server.token.OpenIdOptions;
import io.holdfast.server.token.SigningMethod;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.Collectors;

/** Turns the flags about signing in into options: {@code jwt,sign-method=RS256,priv-key=...}. */
final class AuthOptionsReader {
  private static final String SIMPLE = "simple";
  private static final String JWT = "jwt";
  private static final String METHOD = "sign-method";
  private static final String PUBLIC_KEY = "pub-key";
  private static final String PRIVATE_KEY = "priv-key";
  private static final String TTL = "ttl";
  private static final String AUDIENCE = "audience";
  private static final List<String> JWT_OPTIONS =
      List.of(METHOD, PUBLIC_KEY, PRIVATE_KEY, TTL, AUDIENCE);
  private static final String TTL_DEFAULT = "5m";
  private static final List<Flag> ISSUER_REQUIRED =
      List.of(Flags.OIDC_ISSUER_URL, Flags.OIDC_CLIENT_ID, Flags.OIDC_USERNAME_PREFIX);
  private static final List<Flag> ISSUER_OPTIONAL =
      List.of(
          Flags.OIDC_USERNAME_CLAIM,
          Flags.OIDC_GROUPS_CLAIM,
          Flags.OIDC_GROUP_ROLES,
          Flags.OIDC_CA_FILE,
          Flags.OIDC_TOKEN_FILE);

  private final FlagValues values;
  private final BiFunction<Flag, String, Path> path;
  private final List<String> warnings = new ArrayList<>();

  /**
   * @param path makes a path of a flag's value, or refuses it
   */
  AuthOptionsReader(FlagValues values, BiFunction<Flag, String, Path> path) {
    this.values = values;
    this.path = path;
  }

  /** One line for each option that was given and does nothing. */
  List<String> warnings() {
    return warnings;
  }

  /**
   * @throws UsageException when the kind of token or an option of it is not known or unusable
   */
  AuthOptions read() {
    return new AuthOptions(
        values.whole(Flags.AUTH_TOKEN_TTL),
        (int) values.whole(Flags.BCRYPT_COST),
        (int) values.whole(Flags.PASSWORD_MIN_LENGTH),
        signedTokens(),
        issuers());
  }

  /** The console's client at the OIDC issuer, if the console offers single sign-on. */
  Optional<ConsoleSso.Client> consoleClient() {
    String id = values.text(Flags.OIDC_CONSOLE_CLIENT_ID);
    if (id.isEmpty()) {
      return Optional.empty();
    }
    if (values.text(Flags.OIDC_ISSUER_URL).isEmpty()) {
      throw values.unusable(
          Flags.OIDC_CONSOLE_CLIENT_ID, "requires --oidc-issuer-url and --oidc-client-id");
    }
    // Providers document scopes with spaces between them.
    String scopes = "openid," + values.text(Flags.OIDC_CONSOLE_SCOPES);
    return Optional.of(
        new ConsoleSso.Client(id, Arrays.stream(scopes.split("[,\\s]+")).distinct().toList()));
  }

  private List<OpenIdOptions> issuers() {
    List<OpenIdOptions> issuers = new ArrayList<>();
    issuer(false).ifPresent(issuers::add);
    for (FlagValues entry :
        values.entries(Flags.OIDC_ISSUERS, "oidc-", ISSUER_REQUIRED, ISSUER_OPTIONAL)) {
      OpenIdOptions next = new AuthOptionsReader(entry, path).issuer(true).orElseThrow();
      for (OpenIdOptions earlier : issuers) {
        if (earlier.issuer().equals(next.issuer())) {
          throw entry.unusable(Flags.OIDC_ISSUER_URL, "this issuer is given twice; remove one");
        }
        if (earlier.userPrefix().startsWith(next.userPrefix())
            || next.userPrefix().startsWith(earlier.userPrefix())) {
          throw entry.unusable(
              Flags.OIDC_USERNAME_PREFIX,
              ("it overlaps the prefix \"%s\" of %s, so one issuer could name the other's users;"
                      + " choose prefixes of which neither starts with the other")
                  .formatted(earlier.userPrefix(), earlier.issuer()));
        }
      }
      issuers.add(next);
    }
    if (values.bool(Flags.KUBERNETES_MEMBERSHIP)) {
      Flag credentials = Flags.KUBERNETES_CREDENTIALS_DIR;
      return new ClusterIssuer(path.apply(credentials, values.text(credentials)), System.getenv())
          .resolve(List.copyOf(issuers));
    }
    return List.copyOf(issuers);
  }

  private Optional<OpenIdOptions> issuer(boolean listed) {
    String issuer = values.text(Flags.OIDC_ISSUER_URL);
    if (issuer.isEmpty()) {
      return Optional.empty();
    }
    String clientId = values.text(Flags.OIDC_CLIENT_ID);
    if (clientId.isEmpty()) {
      throw values.unusable(
          Flags.OIDC_CLIENT_ID,
          "required with --oidc-issuer-url: set it to the audience of the tokens");
    }
    try {
      return Optional.of(
          new OpenIdOptions(
              new URI(issuer),
              clientId,
              values.text(Flags.OIDC_USERNAME_CLAIM),
              values.text(Flags.OIDC_USERNAME_PREFIX),
              values.text(Flags.OIDC_GROUPS_CLAIM),
              GroupRoles.read(values),
              file(Flags.OIDC_CA_FILE),
              file(Flags.OIDC_TOKEN_FILE),
              listed));
    } catch (URISyntaxException malformed) {
      throw values.unusable(
          Flags.OIDC_ISSUER_URL, "expected a URL such as https://issuer.example/path");
    }
  }

  private Optional<JwtOptions> signedTokens() {
    List<String> parts = values.words(Flags.AUTH_TOKEN);
    return switch (parts.isEmpty() ? "" : parts.get(0).toLowerCase(Locale.ROOT)) {
      case JWT -> Optional.of(jwt(options(parts, JWT_OPTIONS)));
      case SIMPLE -> {
        options(parts, List.of());
        yield Optional.empty();
      }
      default ->
          throw unusable(
              "expected simple, or jwt,sign-method=RS256,priv-key=FILE for signed tokens");
    };
  }

  private Map<String, String> options(List<String> parts, List<String> known) {
    Map<String, String> options = new LinkedHashMap<>();
    for (String part : parts.subList(1, parts.size())) {
      int equals = part.indexOf('=');
      String name = (equals < 0 ? part : part.substring(0, equals)).strip();
      if (equals < 0) {
        throw unusable("expected " + name + "=VALUE");
      }
      if (options.put(name, part.substring(equals + 1).strip()) != null) {
        throw unusable(name + " is given twice");
      }
    }
    for (String name : List.copyOf(options.keySet())) {
      if (!known.contains(name) || options.get(name).isEmpty()) {
        String problem =
            known.contains(name)
                ? "expected " + name + "=VALUE"
                : "\"" + name + "\" is not an option of " + parts.get(0) + hint(name, known);
        options.remove(name);
        String meant = known.contains(name) ? name : FlagNames.nearest(name, known).orElse("");
        // etcd ignores such an option. Without an audience, other services' tokens would be valid.
        if (meant.equals(AUDIENCE)
            || (meant.equals(PRIVATE_KEY)
                && options.getOrDefault(PUBLIC_KEY, "").isEmpty()
                && !options.containsKey(PRIVATE_KEY))) {
          throw unusable(problem);
        }
        warnings.add(values.written(Flags.AUTH_TOKEN) + ": an option is ignored: " + problem);
      }
    }
    return options;
  }

  private static String hint(String name, List<String> known) {
    return FlagNames.nearest(name, known)
        .map(near -> "; did you mean " + near + "?")
        .orElse(
            known.isEmpty()
                ? ", which takes no options"
                : "; valid options: " + String.join(", ", known));
  }

  private JwtOptions jwt(Map<String, String> options) {
    SigningMethod method =
        SigningMethod.named(options.getOrDefault(METHOD, ""))
            .orElseThrow(() -> unusable("set sign-method= to one of " + methods()));
    Optional<Path> privateKey = file(options, PRIVATE_KEY);
    Optional<Path> publicKey = file(options, PUBLIC_KEY);
    if (privateKey.isEmpty() && (method.isSecret() || publicKey.isEmpty())) {
      throw unusable(
          method.isSecret()
              ? "set priv-key=FILE to the file with the shared secret"
              : "set priv-key=FILE, or pub-key=FILE for a member that only verifies tokens");
    }
    long ttlMillis =
        DurationText.parse(options.getOrDefault(TTL, TTL_DEFAULT))
            .filter(ttl -> ttl.toSeconds() > 0)
            .orElseThrow(() -> unusable("ttl= must be at least 1s, for example ttl=10m"))
            .toMillis();
    return new JwtOptions(
        method, publicKey, privateKey, ttlMillis, Optional.ofNullable(options.get(AUDIENCE)));
  }

  private Optional<Path> file(Flag flag) {
    String text = values.text(flag);
    return text.isEmpty() ? Optional.empty() : Optional.of(path.apply(flag, text));
  }

  private Optional<Path> file(Map<String, String> options, String name) {
    return Optional.ofNullable(options.get(name)).map(text -> path.apply(Flags.AUTH_TOKEN, text));
  }

  private static String methods() {
    return Arrays.stream(SigningMethod.values())
        .map(SigningMethod::algorithm)
        .collect(Collectors.joining(", "));
  }

  private UsageException unusable(String how) {
    return values.unusable(Flags.AUTH_TOKEN, how + " (see --help)");
  }
}
