package io.holdfast.server.cli.access;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Option;

/** How the client commands reach a store; the same for all of them. */
public final class ConnectionOptions {
  /** All that have a value. */
  public static final Set<String> NAMES =
      Set.of(
          "--endpoints",
          "--discovery-srv",
          "--discovery-srv-name",
          "--user",
          "--password",
          "--password-file",
          "--cacert",
          "--cert",
          "--key",
          "--dial-timeout",
          "--command-timeout");

  @Option(
      names = "--endpoints",
      paramLabel = "host:port,...",
      description = {
        "Client endpoints of the members (default: localhost:2379).",
        "Use https://host:port for TLS."
      })
  private String endpoints;

  @Option(
      names = {"-d", "--discovery-srv"},
      paramLabel = "domain",
      description = "Look the endpoints up in the DNS SRV records of this domain.")
  private String discoveryDomain;

  @Option(
      names = "--discovery-srv-name",
      paramLabel = "suffix",
      description = "Suffix of the SRV service names.")
  private String discoverySuffix;

  @Option(
      names = "--insecure-discovery",
      description = "If =false, accept only TLS endpoints inside the domain (default: true).")
  private Boolean insecureDiscovery;

  @Option(
      names = "--user",
      paramLabel = "name[:password]",
      description = "User to authenticate as. Prompts for the password if none is given.")
  private String user;

  @Option(
      names = "--password",
      paramLabel = "text",
      description =
          "Password of the user. It is visible in the process list; prefer the prompt"
              + " or --password-file.")
  private String password;

  @Option(
      names = "--password-file",
      paramLabel = "file",
      description = "Read the password from the first line of this file; - for standard input.")
  private String passwordFile;

  @Option(
      names = "--cacert",
      paramLabel = "file",
      description = "CA certificate that verifies the members' certificates (PEM).")
  private String authority;

  @Option(
      names = "--cert",
      paramLabel = "file",
      description = "Client certificate for mutual TLS (PEM).")
  private String certificate;

  @Option(names = "--key", paramLabel = "file", description = "Private key for --cert (PEM).")
  private String key;

  @Option(
      names = "--dial-timeout",
      paramLabel = "duration",
      description = "Timeout for connecting to one member (default: 2s).")
  private String dialTimeout;

  @Option(
      names = {"--command-timeout", "--timeout"},
      paramLabel = "duration",
      description = "Timeout for a request including retries, such as 500ms or 1m (default: 5s).")
  private String commandTimeout;

  // The library reads these two.

  @SuppressWarnings("UnusedVariable")
  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      description = "Show this help.")
  private boolean help;

  @SuppressWarnings("UnusedVariable")
  @Option(
      names = {"-V", "--version"},
      versionHelp = true,
      hidden = true,
      description = "Show version information.")
  private boolean version;

  /** Whether an option says how to reach the store, with a value or as a switch. */
  public static boolean isOne(String option) {
    return NAMES.contains(option) || option.equals("--insecure-discovery");
  }

  /**
   * As if the command line had given these.
   *
   * @param given values by names out of {@link #NAMES}
   */
  public static ConnectionOptions of(Map<String, String> given) {
    ConnectionOptions options = new ConnectionOptions();
    options.endpoints = given.get("--endpoints");
    options.discoveryDomain = given.get("--discovery-srv");
    options.discoverySuffix = given.get("--discovery-srv-name");
    options.user = given.get("--user");
    options.password = given.get("--password");
    options.passwordFile = given.get("--password-file");
    options.authority = given.get("--cacert");
    options.certificate = given.get("--cert");
    options.key = given.get("--key");
    options.dialTimeout = given.get("--dial-timeout");
    options.commandTimeout = given.get("--command-timeout");
    return options;
  }

  /**
   * What {@code --key} says where the command line names no certificate that it could belong to:
   * for a command that is asked about keys of the store. It is forgotten here.
   */
  public Optional<String> takeKeyOfStore() {
    if (certificate != null) {
      return Optional.empty();
    }
    Optional<String> taken = Optional.ofNullable(key);
    key = null;
    return taken;
  }

  /** Uses these values where the command line gave none, instead of environment variables. */
  public void preferToVariables(String members, Path caFile, Optional<Path> rootPassword) {
    if (endpoints == null && discoveryDomain == null) {
      endpoints = members;
    }
    authority = Objects.requireNonNullElse(authority, caFile.toString());
    if (user == null) {
      user = "root";
      if (password == null && passwordFile == null) {
        passwordFile = rootPassword.map(Path::toString).orElse(null);
      }
    }
  }

  /**
   * What flags and variables say together.
   *
   * @throws CommandFailure when they cannot be used
   */
  public Access access() {
    Map<String, String> flags = new HashMap<>();
    flags.put("endpoints", endpoints);
    flags.put("discovery-srv", discoveryDomain);
    flags.put("discovery-srv-name", discoverySuffix);
    flags.put("insecure-discovery", Objects.toString(insecureDiscovery, null));
    flags.put("user", user);
    flags.put("password", password);
    flags.put("password-file", passwordFile);
    flags.put("cacert", authority);
    flags.put("cert", certificate);
    flags.put("key", key);
    flags.put("dial-timeout", dialTimeout);
    flags.put("command-timeout", commandTimeout);
    return Access.from(new OptionValues(flags, System.getenv()), System.in, Terminal::askSecret);
  }
}
