package io.holdfast.adapters.internal;

import io.holdfast.driver.discovery.ServiceInstance;
import io.holdfast.driver.shared.internal.DurationText;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** The settings below {@code holdfast.discovery}. */
public record RegistrationSettings(
    Optional<String> address, Optional<Integer> port, Duration shutdownDelay) {
  private static final String PREFIX = "holdfast.discovery.";

  /** The prefix, without the final dot, of the properties that hold an instance's metadata. */
  public static final String METADATA = PREFIX + "metadata";

  private static final Duration DEFAULT_DELAY = Duration.ofSeconds(5);
  private static final int PORT_MAX = 65535;

  /**
   * Returns the settings, or empty if the instance does not register.
   *
   * @throws IllegalArgumentException if a value is invalid
   */
  public static Optional<RegistrationSettings> read(Function<String, Optional<String>> properties) {
    Function<String, Optional<String>> settings =
        name -> properties.apply(PREFIX + name).map(String::strip).filter(text -> !text.isEmpty());
    String register = settings.apply("register").orElse("false");
    if (register.equalsIgnoreCase("false")) {
      return Optional.empty();
    }
    if (!register.equalsIgnoreCase("true")) {
      throw invalid("register", "true or false");
    }
    return Optional.of(
        new RegistrationSettings(
            settings.apply("address").map(RegistrationSettings::parseAddress),
            settings.apply("port").map(RegistrationSettings::parsePort),
            settings
                .apply("shutdown-delay")
                .map(RegistrationSettings::parseDelay)
                .orElse(DEFAULT_DELAY)));
  }

  private static String parseAddress(String text) {
    if (!text.matches("[\\w.-]+|(\\p{XDigit}*:){2,}[\\p{XDigit}.]*")) {
      throw invalid("address", "a host name or IP address, without a scheme, port or brackets");
    }
    return text;
  }

  private static int parsePort(String text) {
    if (!text.matches("[1-9]\\d{0,4}") || Integer.parseInt(text) > PORT_MAX) {
      throw invalid("port", "a number from 1 to " + PORT_MAX);
    }
    return Integer.parseInt(text);
  }

  private static Duration parseDelay(String text) {
    return DurationText.parse(text)
        .orElseThrow(() -> invalid("shutdown-delay", "a duration with a unit, such as 5s"));
  }

  private static IllegalArgumentException invalid(String name, String expected) {
    return new IllegalArgumentException("invalid " + PREFIX + name + ": expected " + expected);
  }

  /**
   * Returns the entry that this application registers for service discovery. It has the host and
   * port of the HTTP server, unless the settings give another address or port.
   */
  public ServiceInstance instance(
      String boundHost, int boundPort, boolean secure, Map<String, String> metadata) {
    String host = address.orElseGet(() -> reachableAddress(boundHost));
    int advertised = port.orElse(boundPort);
    Map<String, String> all = new HashMap<>(metadata);
    if (secure) {
      all.putIfAbsent(ServiceLists.SECURE, "true");
    }
    return new ServiceInstance(host + "-" + advertised, host, advertised, all);
  }

  private static String reachableAddress(String boundHost) {
    boolean wildcard = boundHost.matches("[\\[\\]0.:]*");
    if (!wildcard) {
      return boundHost;
    }
    try {
      List<InetAddress> candidates = new ArrayList<>();
      for (NetworkInterface one :
          NetworkInterface.networkInterfaces()
              .sorted(Comparator.comparingInt(NetworkInterface::getIndex))
              .toList()) {
        if (one.isUp() && !one.isLoopback()) {
          one.inetAddresses().filter(own -> !own.isLinkLocalAddress()).forEach(candidates::add);
        }
      }
      return candidates.stream()
          .filter(Inet4Address.class::isInstance)
          .findFirst()
          .or(() -> candidates.stream().findFirst())
          .orElse(InetAddress.getLoopbackAddress())
          .getHostAddress()
          // Remove an IPv6 scope, which has no meaning on other hosts.
          .replaceFirst("%.*", "");
    } catch (IOException failure) {
      throw new UncheckedIOException(
          "cannot find the address of this instance; set " + PREFIX + "address", failure);
    }
  }
}
