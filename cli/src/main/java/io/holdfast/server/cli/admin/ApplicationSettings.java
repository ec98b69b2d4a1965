package io.holdfast.server.cli.admin;

import io.holdfast.driver.admin.Member;
import io.holdfast.driver.shared.internal.CoordinationKeys;
import io.holdfast.formats.keys.ProfileNames;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.Layer;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.access.ExitCodes;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** The lines for application.properties. ConsoleIT compares them with those of the console. */
final class ApplicationSettings {
  /** The constants are named as on the command line. */
  enum Framework {
    microprofile,
    spring
  }

  private static final List<String> COMMON =
      List.of(
          "holdfast.config.report=true",
          "holdfast.config.publish-schema=true",
          "holdfast.config.local-cache=true",
          "holdfast.config.busy-timeout=2m",
          "holdfast.config.driver.followMembers=true",
          "holdfast.config.in-tests=disabled",
          "holdfast.config.in-dev-mode=read-only",
          "# Where Kubernetes or systemd starts the process again, rollouts can restart it:",
          "# holdfast.config.restart=exit",
          "# After a failed start, a service can use its last good values, which may be outdated:",
          "# holdfast.config.on-failed-start=last-good");

  private static final String COORDINATION = "holdfast.config.coordination-profile";
  private static final String POD_SECRETS = "/var/run/secrets/holdfast/";

  private final NewApplication application;
  private final boolean authenticated;
  private final Optional<Path> caFile;
  private final boolean secure;
  private final String hosts;

  /** Uses the advertised URLs, because the caller's endpoint may be one member or a tunnel. */
  ApplicationSettings(
      NewApplication application,
      boolean authenticated,
      List<Member> members,
      Optional<Path> caFile) {
    this.application = application;
    this.authenticated = authenticated;
    this.caFile = caFile;
    secure = !hosts(members, "https://").isEmpty();
    hosts = hosts(members, secure ? "https://" : "http://");
    if (hosts.isEmpty()) {
      throw new CommandFailure(
          ExitCodes.FAILED,
          "no member advertises an http or https URL",
          "Set --advertise-client-urls to URLs that applications can reach.");
    }
  }

  private static String hosts(List<Member> members, String scheme) {
    return members.stream()
        .filter(member -> !member.learner())
        .flatMap(
            member -> member.clientUrls().stream().filter(url -> url.startsWith(scheme)).limit(1))
        .map(url -> url.substring(scheme.length()).replaceFirst("/$", ""))
        .sorted()
        .collect(Collectors.joining(","));
  }

  List<String> lines(Framework framework) {
    ApplicationKeys keys = application.keys();
    List<String> ownUrls =
        application.profiles().stream().filter(one -> authenticated && !one.isEmpty()).toList();
    List<String> lines = new ArrayList<>();
    for (String profile : ownUrls) {
      if (framework == Framework.spring) {
        lines.add("#---");
        lines.add("spring.config.activate.on-profile=" + profile);
        lines.add("holdfast.config.url=" + url(profile));
      } else {
        lines.add(ProfileNames.under(profile, "holdfast.config.url") + "=" + url(profile));
      }
      // Otherwise, the name of the user tells which profile of the group is the first.
      if (application.group(profile).size() > 1
          && !application.serviceAccountUsers(profile).isEmpty()) {
        lines.add(
            (framework == Framework.spring
                    ? COORDINATION
                    : ProfileNames.under(profile, COORDINATION))
                + "="
                + profile);
      }
    }
    // The last document has no profile, so lines that are added later apply to all of them.
    if (framework == Framework.spring) {
      lines.add("#---");
    }
    if (ownUrls.isEmpty()) {
      lines.add("holdfast.config.url=" + url(""));
      if (authenticated) {
        lines.add(COORDINATION + "=" + CoordinationKeys.DEFAULT_PROFILE);
      }
    }
    lines.add("holdfast.config.application=" + keys.application());
    if (!keys.root().equals(Layer.DEFAULT_ROOT)) {
      lines.add("holdfast.config.prefix=" + keys.root());
    }
    lines.addAll(COMMON);
    return lines;
  }

  private String url(String profile) {
    boolean inPod = !application.serviceAccountUsers(profile).isEmpty();
    List<String> parameters = new ArrayList<>();
    if (secure) {
      parameters.add("tls=verify-full");
      Optional<String> trusted =
          inPod ? Optional.of(POD_SECRETS + "ca.crt") : caFile.map(ApplicationSettings::encoded);
      trusted.ifPresent(file -> parameters.add("rootcert=" + file));
    }
    String user = "";
    if (inPod) {
      parameters.add("tokenFile=" + POD_SECRETS + "token");
    } else if (authenticated) {
      user = application.user(profile) + "@";
      application
          .passwordFile(profile)
          .ifPresent(file -> parameters.add("passwordFile=" + encoded(file)));
    }
    return "etcd://"
        + user
        + hosts
        + (parameters.isEmpty() ? "" : "?" + String.join("&", parameters));
  }

  /** Leaves no character that a URL, a properties file or an expression would interpret. */
  private static String encoded(Path file) {
    return URLEncoder.encode(file.toAbsolutePath().toString(), StandardCharsets.UTF_8)
        .replace("+", "%20")
        .replace("%2F", "/");
  }
}
