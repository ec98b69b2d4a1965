package io.holdfast.server.cli.access;

import io.holdfast.server.cli.access.OptionValues.Value;
import io.holdfast.server.input.MemberUrl;
import io.holdfast.server.input.SrvService;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** The endpoints that {@code --discovery-srv} finds in DNS. */
final class DiscoveredEndpoints {
  private DiscoveredEndpoints() {}

  /**
   * Looks up the endpoints in DNS. Returns empty if {@code --discovery-srv} is not set, or if
   * {@code --endpoints} is set in a source of higher precedence.
   *
   * @param tlsOnly whether to accept only TLS endpoints. It is set if a CA or certificate was
   *     given, so that a DNS response cannot switch the connection to plain text.
   * @throws CommandFailure when the options are invalid or nothing is found
   */
  static Optional<Value> find(OptionValues options, boolean tlsOnly) {
    Optional<Value> domain = options.find("discovery-srv").filter(one -> !one.text().isEmpty());
    Optional<Value> listed = options.find("endpoints");
    if (domain.isEmpty()
        || (listed.isPresent() && listed.get().source().compareTo(domain.get().source()) < 0)) {
      return Optional.empty();
    }
    String suffix = options.find("discovery-srv-name").map(Value::text).orElse("");
    try {
      SrvService service = new SrvService("client", domain.get().text(), suffix);
      boolean verified = !isInsecure(options);
      List<MemberUrl> urls = tlsOnly || verified ? service.find(true, verified) : any(service);
      String list = urls.stream().map(MemberUrl::toString).collect(Collectors.joining(","));
      return Optional.of(new Value(domain.get().source(), domain.get().option(), list));
    } catch (IllegalArgumentException invalid) {
      throw CommandFailure.usage(invalid.getMessage(), "");
    } catch (IOException failed) {
      throw new CommandFailure(
          ExitCodes.UNREACHED,
          domain.get().name() + ": " + failed.getMessage(),
          "Check the domain and its SRV records, or use --endpoints.");
    }
  }

  /** Finds the TLS endpoints, or else the plain ones, because a connection uses only one scheme. */
  private static List<MemberUrl> any(SrvService service) throws IOException {
    try {
      return service.find(true, false);
    } catch (IOException withTls) {
      try {
        return service.find(false, false);
      } catch (IOException plain) {
        throw new IOException(withTls.getMessage() + "; " + plain.getMessage(), plain);
      }
    }
  }

  private static boolean isInsecure(OptionValues options) {
    Optional<Value> given = options.find("insecure-discovery");
    if (given.isPresent() && !given.get().text().matches("(?i)true|false|[tf01]")) {
      throw CommandFailure.usage(given.get().name() + ": expected true or false", "");
    }
    return given.isEmpty() || given.get().text().matches("(?i)true|[t1]");
  }
}
