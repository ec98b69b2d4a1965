package io.holdfast.driver.internal.settings;

import io.holdfast.driver.InvalidUrlException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Properties;
import java.util.ServiceLoader;
import javax.naming.Context;
import javax.naming.NameNotFoundException;
import javax.naming.NamingEnumeration;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.directory.DirContext;
import javax.naming.spi.InitialContextFactory;

/** Asks the name service where a store is, with what the Java runtime has for it. */
public final class SrvLookup {
  /** The system property with a DNS server to ask in place of the system's: {@code host:port}. */
  public static final String SERVER_PROPERTY = "holdfast.dns.server";

  private static final String PROVIDER = "com.sun.jndi.dns.DnsContextFactory";
  private static final String TYPE = "SRV";
  private static final int FIELDS = 4;

  private final String server;
  private final Optional<Path> resolvConf;

  /** DNS responded that there are no records. */
  public static final class NotFound extends IOException {
    private static final long serialVersionUID = 1L;

    NotFound(String message, Throwable cause) {
      super(message, cause);
    }
  }

  /** Asks the server of {@link #SERVER_PROPERTY}, or else those of the system. */
  public static SrvLookup configured() {
    String server = System.getProperty(SERVER_PROPERTY, "");
    return server.isEmpty()
        ? new SrvLookup("dns:", Optional.of(Path.of("/etc/resolv.conf")))
        : new SrvLookup("dns://" + server);
  }

  /**
   * @param server as {@code dns://host:port}
   */
  public SrvLookup(String server) {
    this(server, Optional.empty());
  }

  SrvLookup(String server, Optional<Path> resolvConf) {
    this.server = server;
    this.resolvConf = resolvConf;
  }

  /**
   * The records of a name; at least one. Blocks for some seconds if nobody answers.
   *
   * @param service tried as it is, then in each search domain unless it ends with a dot
   * @param domain where their hosts have to be, if their certificates are to prove who they are:
   *     answers can be forged, and who forges them may well have a certificate for a name of his
   *     own
   * @throws IOException if there are none that can be used, with the reason
   */
  public List<SrvRecord> find(String service, Optional<String> domain) throws IOException {
    List<SrvRecord> found = new ArrayList<>();
    for (String text : search(service)) {
      String[] fields = text.split(" ", -1);
      if (fields.length != FIELDS) {
        throw new IOException(service + ": invalid SRV record `" + text + "`");
      }
      String host = withoutRoot(fields[3]);
      // Search domains may come from DHCP, so they never extend the trusted domain.
      if (domain.isPresent() && !isWithin(host, withoutRoot(domain.get()))) {
        throw new IOException(
            service
                + ": the SRV target "
                + host
                + " is outside the domain "
                + domain.get()
                + ", so its certificate cannot be trusted; use the fully qualified domain,"
                + " or list the members explicitly instead");
      }
      // A dot alone says that there is no such service.
      if (!host.isEmpty()) {
        found.add(record(service, host, fields));
      }
    }
    if (found.isEmpty()) {
      throw unavailable(service);
    }
    return found;
  }

  private static NotFound unavailable(String service) {
    return new NotFound(service + ": DNS reports that the service is not available", null);
  }

  static String withoutRoot(String name) {
    return name.replaceFirst("[.]$", "");
  }

  /** JNDI ignores the search domains. If they yield nothing, the name's own failure is reported. */
  private List<String> search(String service) throws IOException {
    try {
      return ask(withoutRoot(service));
    } catch (IOException asWritten) {
      for (String suffix : service.endsWith(".") ? List.<String>of() : searchDomains()) {
        try {
          return ask(service + "." + suffix);
        } catch (IOException failed) {
          asWritten.addSuppressed(failed);
          // After an error, a later domain could yield another cluster of the same name.
          if (!(failed instanceof NotFound)) {
            break;
          }
        }
      }
      throw asWritten;
    }
  }

  /** The last {@code search} or {@code domain} line counts. */
  private List<String> searchDomains() throws IOException {
    List<String> domains = List.of();
    if (resolvConf.filter(Files::isReadable).isPresent()) {
      for (String line : Files.readAllLines(resolvConf.get(), StandardCharsets.ISO_8859_1)) {
        List<String> words = List.of(line.replaceFirst("[#;].*", "").split("\\s+", -1));
        if (words.get(0).equals("search") || words.get(0).equals("domain")) {
          domains = words.subList(1, words.size());
        }
      }
    }
    return domains.stream()
        .map(SrvLookup::withoutRoot)
        .filter(name -> name.matches("[\\w.-]+"))
        .toList();
  }

  private static SrvRecord record(String service, String host, String[] fields) throws IOException {
    try {
      return new SrvRecord(
          ConnectionUrl.readEndpoint(host + ":" + fields[2]),
          Integer.parseInt(fields[0]),
          Integer.parseInt(fields[1]));
    } catch (InvalidUrlException | NumberFormatException unusable) {
      throw new IOException(service + ": invalid SRV record: " + unusable.getMessage(), unusable);
    }
  }

  private static boolean isWithin(String host, String domain) {
    return ("." + host.toLowerCase(Locale.ROOT)).endsWith("." + domain.toLowerCase(Locale.ROOT));
  }

  /** The JDK's DNS client. An InitialContext would not reach it: Quarkus disables those. */
  private static InitialContextFactory provider() throws IOException {
    return ServiceLoader.load(InitialContextFactory.class, ClassLoader.getPlatformClassLoader())
        .stream()
        .filter(provider -> provider.type().getName().equals(PROVIDER))
        .findFirst()
        .orElseThrow(
            () -> new IOException("SRV lookups need the module jdk.naming.dns in the Java runtime"))
        .get();
  }

  // Of names that can hold no URL the name service's own provider is asked, which makes text only.
  @SuppressWarnings("BanJNDI")
  private List<String> ask(String service) throws IOException {
    Properties environment = new Properties();
    environment.setProperty(Context.PROVIDER_URL, server);
    environment.setProperty("com.sun.jndi.dns.timeout.initial", "1000");
    environment.setProperty("com.sun.jndi.dns.timeout.retries", "2");
    List<String> found = new ArrayList<>();
    try {
      DirContext names = (DirContext) provider().getInitialContext(environment);
      try {
        Attribute records = names.getAttributes(service, new String[] {TYPE}).get(TYPE);
        if (records != null) {
          NamingEnumeration<?> all = records.getAll();
          while (all.hasMore()) {
            found.add(all.next().toString());
          }
        }
      } finally {
        names.close();
      }
    } catch (NameNotFoundException unknown) {
      throw new NotFound(service + ": name not found in DNS", unknown);
    } catch (NamingException failed) {
      throw new IOException(service + ": DNS lookup failed: " + failed.getMessage(), failed);
    }
    if (found.isEmpty()) {
      throw unavailable(service);
    }
    return found;
  }
}
