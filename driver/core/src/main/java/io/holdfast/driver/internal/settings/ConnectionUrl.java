package io.holdfast.driver.internal.settings;

import io.holdfast.driver.DriverProperty;
import io.holdfast.driver.InvalidUrlException;
import io.holdfast.driver.shared.internal.LiteralSecrets;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;

/**
 * Reads {@code etcd://[user@]host:port[,host:port...][/namespace][?property=value&...]}, and {@code
 * etcd+srv://[user@]domain...} where the name service has the endpoints.
 *
 * <p>No message repeats the URL as a whole: it might hold a password that should not be there.
 */
public final class ConnectionUrl {
  static final String SCHEME = "etcd://";
  static final String SRV_SCHEME = "etcd+srv://";
  private static final int DEFAULT_PORT = 2379;
  private static final int URL_LENGTH_MAX = 8192;
  private static final int ENDPOINTS_MAX = 64;
  private static final int DOMAIN_LENGTH_MAX = 230;

  private ConnectionUrl() {}

  public static boolean isAccepted(String url) {
    return hasScheme(url, SCHEME) || hasScheme(url, SRV_SCHEME);
  }

  /** In upper case or lower case, as in every URL. */
  private static boolean hasScheme(String url, String scheme) {
    return url.regionMatches(true, 0, scheme, 0, scheme.length());
  }

  public static Settings parse(String url, Properties properties) {
    if (!isAccepted(url)) {
      throw new InvalidUrlException("a URL must begin with " + SCHEME + " or " + SRV_SCHEME, null);
    }
    if (url.length() > URL_LENGTH_MAX) {
      throw new InvalidUrlException(
          "the URL must not be longer than "
              + URL_LENGTH_MAX
              + " characters, but has "
              + url.length(),
          null);
    }
    Map<DriverProperty, String> values = new EnumMap<>(DriverProperty.class);
    Map<DriverProperty, String> literals = new EnumMap<>(DriverProperty.class);
    for (String name : properties.stringPropertyNames()) {
      if (name.endsWith(LiteralSecrets.SUFFIX)) {
        String secret = name.substring(0, name.length() - LiteralSecrets.SUFFIX.length());
        literals.put(PropertyValues.named(secret), properties.getProperty(name));
      } else {
        values.put(PropertyValues.named(name), properties.getProperty(name));
      }
    }
    checkText(properties);
    String rest = url.substring(url.indexOf("://") + 3);
    checkForPassword(rest, hasScheme(url, SRV_SCHEME));
    int question = rest.indexOf('?');
    Map<DriverProperty, String> inUrl = new EnumMap<>(DriverProperty.class);
    if (question >= 0) {
      readQuery(rest.substring(question + 1), inUrl);
      rest = rest.substring(0, question);
    }
    int slash = rest.indexOf('/');
    if (slash >= 0) {
      if (slash + 1 < rest.length()) {
        putOnce(inUrl, DriverProperty.NAMESPACE, decode(rest.substring(slash + 1)));
      }
      rest = rest.substring(0, slash);
    }
    int at = rest.lastIndexOf('@');
    if (at >= 0) {
      putOnce(inUrl, DriverProperty.USER, readUser(rest.substring(0, at)));
      rest = rest.substring(at + 1);
    }
    values.putAll(inUrl);
    return hasScheme(url, SRV_SCHEME)
        ? new Settings(List.of(), Optional.of(readDomain(rest)), values, literals)
        : new Settings(readEndpoints(rest), Optional.empty(), values, literals);
  }

  /** {@code Properties} take any object, and then pass over those that are no text. */
  private static void checkText(Properties properties) {
    properties.forEach(
        (name, value) -> {
          if (!(value instanceof String)) {
            throw PropertyValues.unusable(
                PropertyValues.named(String.valueOf(name)), "must be a string; use setProperty");
          }
        });
  }

  /** A password with a slash or question mark would be taken for other parts, and be shown. */
  private static void checkForPassword(String rest, boolean isDomain) {
    String host = rest.split("[/?]", 2)[0];
    if (host.indexOf('@') >= 0 || host.indexOf(':') < 0 || rest.indexOf('@') < 0) {
      return;
    }
    try {
      if (isDomain) {
        readDomain(host);
      } else {
        readEndpoints(host);
      }
    } catch (InvalidUrlException cut) {
      throw secretInUrl(DriverProperty.PASSWORD);
    }
  }

  private static String readDomain(String text) {
    if (text.length() > DOMAIN_LENGTH_MAX
        || !text.matches("[A-Za-z0-9_-]+([.][A-Za-z0-9_-]+)*[.]?")) {
      throw new InvalidUrlException(
          "invalid domain `"
              + text
              + "`: "
              + SRV_SCHEME
              + " takes one domain without a port; the SRV records provide the ports",
          null);
    }
    return text;
  }

  private static void readQuery(String query, Map<DriverProperty, String> values) {
    for (String pair : query.split("&", -1)) {
      if (pair.isEmpty()) {
        continue;
      }
      int equals = pair.indexOf('=');
      DriverProperty property =
          PropertyValues.named(decode(equals < 0 ? pair : pair.substring(0, equals)));
      if (property.kind() == DriverProperty.Kind.SECRET) {
        throw secretInUrl(property);
      }
      if (equals < 0) {
        throw PropertyValues.unusable(
            property, "needs a value: " + property.propertyName() + "=...");
      }
      putOnce(values, property, decode(pair.substring(equals + 1)));
    }
  }

  private static void putOnce(
      Map<DriverProperty, String> values, DriverProperty property, String value) {
    if (values.put(property, value) != null) {
      throw PropertyValues.unusable(property, "is given twice in the URL");
    }
  }

  private static String readUser(String user) {
    if (user.indexOf(':') >= 0) {
      throw secretInUrl(DriverProperty.PASSWORD);
    }
    if (user.isEmpty()) {
      throw PropertyValues.unusable(DriverProperty.USER, "is empty before the @ of the URL");
    }
    return decode(user);
  }

  private static InvalidUrlException secretInUrl(DriverProperty secret) {
    return PropertyValues.unusable(
        secret, "is not allowed in the URL, which may be logged; pass it in the Properties");
  }

  private static List<HostAndPort> readEndpoints(String text) {
    List<HostAndPort> endpoints = new ArrayList<>();
    for (String part : text.split(",", -1)) {
      HostAndPort endpoint = readEndpoint(part.strip());
      if (endpoints.contains(endpoint)) {
        throw new InvalidUrlException("the endpoint " + endpoint + " is given twice", null);
      }
      endpoints.add(endpoint);
    }
    if (endpoints.size() > ENDPOINTS_MAX) {
      throw new InvalidUrlException(
          "the URL must not have more than "
              + ENDPOINTS_MAX
              + " endpoints, but has "
              + endpoints.size(),
          null);
    }
    return endpoints;
  }

  static HostAndPort readEndpoint(String text) {
    String host = text;
    String port = "";
    int bracket = text.indexOf(']');
    int colon = text.lastIndexOf(':');
    if (text.startsWith("[") && bracket > 0) {
      host = text.substring(1, bracket);
      String after = text.substring(bracket + 1);
      if (!after.isEmpty() && !after.startsWith(":")) {
        throw badEndpoint(text);
      }
      port = after.isEmpty() ? "" : after.substring(1);
    } else if (colon >= 0) {
      host = text.substring(0, colon);
      port = text.substring(colon + 1);
    }
    boolean bracketed = text.startsWith("[");
    if (host.isEmpty() || (!bracketed && !host.matches("[A-Za-z0-9._-]+"))) {
      throw badEndpoint(text);
    }
    if (bracketed && !host.matches("[0-9A-Za-z:.%]+")) {
      throw badEndpoint(text);
    }
    return new HostAndPort(host, readPort(text, port));
  }

  private static int readPort(String endpoint, String text) {
    if (text.isEmpty()) {
      if (endpoint.endsWith(":")) {
        throw badEndpoint(endpoint);
      }
      return DEFAULT_PORT;
    }
    if (!text.matches("[0-9]{1,5}")) {
      throw badEndpoint(endpoint);
    }
    int port = Integer.parseInt(text);
    if (port < 1 || port > 65535) {
      throw badEndpoint(endpoint);
    }
    return port;
  }

  private static InvalidUrlException badEndpoint(String endpoint) {
    return new InvalidUrlException(
        "invalid endpoint `"
            + endpoint
            + "`; expected host:port with a port from 1 to 65535, or several separated by commas",
        null);
  }

  /** Undoes percent-encoding, as UTF-8. A plus sign stays a plus sign. */
  private static String decode(String text) {
    try {
      return URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
    } catch (IllegalArgumentException malformed) {
      throw new InvalidUrlException(
          "the URL contains a % that is not followed by two hexadecimal digits; write %25"
              + " for a percent sign",
          null);
    }
  }
}
