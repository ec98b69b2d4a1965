package io.holdfast.server.configuration.manage;

import io.holdfast.api.holdfastpb.ApplicationSettings;
import io.holdfast.api.holdfastpb.InstanceCredentials;
import io.holdfast.driver.shared.internal.CoordinationKeys;
import io.holdfast.formats.keys.ProfileNames;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.Layer;
import io.holdfast.server.service.ClusterMember;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * Generates the lines that an application adds to its {@code application.properties} to connect to
 * the store. The command line and the web console both show them.
 *
 * @param credentials the instances' credentials by profile; a profile may be missing
 * @param caFile empty if the Java runtime trusts the members' CA
 */
public record Settings(
    Layout layout,
    boolean spring,
    boolean authenticated,
    Map<String, InstanceCredentials> credentials,
    String caFile) {
  /**
   * The only line that is not about the store: the cache needs a directory that may hold values.
   */
  private static final String LOCAL_CACHE = "holdfast.config.local-cache=true";

  private static final String URL = "holdfast.config.url";
  private static final String COORDINATION = "holdfast.config.coordination-profile";
  private static final String POD_SECRETS = "/var/run/secrets/holdfast/";

  /** The directory of the CA and the passwords on any host, which the application expands. */
  private static final String HOST_SECRETS = "${HOLDFAST_SECRETS_DIR:secrets}/";

  /**
   * Returns whether a request's framework is {@code spring}. An unknown framework adds an error to
   * the findings.
   */
  public static boolean isSpring(String framework, Findings findings) {
    if (!Set.of("", "microprofile", "spring").contains(framework)) {
      findings.invalid("framework", framework, "Use microprofile or spring.");
    }
    return framework.equals("spring");
  }

  /**
   * Returns the Maven dependency and the {@code application.properties} lines with which an
   * application connects to the store; empty if no member advertises a usable URL. The lines use
   * the members' advertised URLs. The endpoint that the caller connected to is not used, because it
   * may be a single member or a proxy.
   */
  Optional<ApplicationSettings> of(List<ClusterMember> members) {
    boolean tls = !hosts(members, "https://").isEmpty();
    return Optional.of(hosts(members, tls ? "https://" : "http://"))
        .filter(hosts -> !hosts.isEmpty())
        .map(
            hosts ->
                ApplicationSettings.newBuilder()
                    .setDependency(
                        "io.holdfast:holdfast-"
                            + (spring ? "spring-boot-starter" : "config-source"))
                    .addAllLines(lines(profile -> url(profile, hosts, tls)))
                    .setTls(tls)
                    .build());
  }

  private static String hosts(List<ClusterMember> members, String scheme) {
    return members.stream()
        .filter(member -> !member.learner())
        .flatMap(
            member -> member.clientUrls().stream().filter(url -> url.startsWith(scheme)).limit(1))
        .map(url -> url.substring(scheme.length()).replaceFirst("/$", ""))
        .sorted()
        .collect(Collectors.joining(","));
  }

  private List<String> lines(UnaryOperator<String> urlOf) {
    List<String> ownUrls =
        layout.profiles().stream().filter(one -> authenticated && !one.isEmpty()).toList();
    List<String> lines = new ArrayList<>();
    for (String profile : ownUrls) {
      if (spring) {
        lines.add("#---");
        lines.add("spring.config.activate.on-profile=" + profile);
      }
      lines.add(under(profile, URL) + "=" + urlOf.apply(profile));
      // With several active profiles, such as prod+mysql, an instance must know which profile's
      // locks and elections to use. It derives that from a user name such as shop-prod, but a pod's
      // service account has no such name, so set it explicitly.
      if (layout.group(profile).size() > 1 && isInPod(profile)) {
        lines.add(under(profile, COORDINATION) + "=" + profile);
      }
    }
    // End with a Spring document without a profile, so that the following lines apply to all
    // profiles.
    if (spring) {
      lines.add("#---");
    }
    if (ownUrls.isEmpty()) {
      lines.add(URL + "=" + urlOf.apply(""));
      if (authenticated) {
        lines.add(COORDINATION + "=" + CoordinationKeys.DEFAULT_PROFILE);
      }
    }
    lines.add("holdfast.config.application=" + layout.keys().application());
    if (!layout.keys().root().equals(Layer.DEFAULT_ROOT)) {
      lines.add("holdfast.config.prefix=" + layout.keys().root());
    }

    lines.add(LOCAL_CACHE);
    return lines;
  }

  /**
   * Returns the {@code application.properties} line that lists an application's shared layers. It
   * is the same for Spring and MicroProfile.
   */
  static String sharedLayers(ApplicationKeys application) {
    return ApplicationKeys.USES_SETTING + "=" + String.join(",", application.uses());
  }

  private String under(String profile, String name) {
    return spring ? name : ProfileNames.under(profile, name);
  }

  private InstanceCredentials credentialsOf(String profile) {
    return credentials.getOrDefault(profile, InstanceCredentials.getDefaultInstance());
  }

  private boolean isInPod(String profile) {
    return credentialsOf(profile).getServiceAccountsCount() > 0;
  }

  private String url(String profile, String hosts, boolean tls) {
    List<String> parameters = new ArrayList<>();
    if (tls) {
      parameters.add("tls=verify-full");
      if (isInPod(profile)) {
        parameters.add("rootcert=" + POD_SECRETS + "ca.crt");
      } else if (!caFile.isEmpty()) {
        parameters.add("rootcert=" + onHost(caFile));
      }
    }
    String user = "";
    if (isInPod(profile)) {
      parameters.add("tokenFile=" + POD_SECRETS + "token");
    } else if (authenticated) {
      user = encoded(layout.user(profile)) + "@";
      String file = credentialsOf(profile).getPasswordFile();
      if (!file.isEmpty()) {
        parameters.add("passwordFile=" + onHost(file));
      }
    }
    return "etcd://"
        + user
        + hosts
        + (parameters.isEmpty() ? "" : "?" + String.join("&", parameters));
  }

  /** Keeps only a file's name, because its directory exists only on the caller's machine. */
  private static String onHost(String file) {
    return HOST_SECRETS + encoded(file.replaceFirst(".*[/\\\\]", ""));
  }

  /** Escapes every character that a URL, a properties file or an expression would interpret. */
  private static String encoded(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
  }
}
