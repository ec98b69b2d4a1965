package io.holdfast.server.cli.certificate;

import io.holdfast.server.cli.access.Output;
import io.holdfast.server.cli.text.Notes;
import io.holdfast.server.pem.KeyFiles;
import io.holdfast.server.tls.DevelopmentCa;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code holdfast cert}: generates a CA and TLS certificates. */
@Command(
    name = "cert",
    mixinStandardHelpOptions = true,
    description = {
      "Generate a CA and TLS certificates.",
      "",
      "The CA's private key is stored next to the certificates. Without --member"
          + " and --client, the command issues one certificate of each kind, named"
          + " \"member\" and \"client\". Run it again to issue more certificates from the"
          + " same CA."
    },
    footer = {
      "",
      "Examples:",
      "  holdfast cert",
      "  holdfast cert --member m1 --host m1.example,10.0.0.1",
      "  holdfast cert --client ann             # authenticates as the user ann"
    })
public final class CertCommand implements Callable<Integer> {
  private static final int DAYS_MAX = 3650;

  /** The pattern of a name that is valid both as a file name and as a user name. */
  private static final String NAME = "[\\p{L}\\p{N}_@][\\p{L}\\p{N}._@ -]{0,63}";

  private static final String AUTHORITY = "ca";

  @Spec private CommandSpec spec;

  @Option(
      names = "--directory",
      paramLabel = "directory",
      defaultValue = "certs",
      description = "Directory of the CA and the certificates (default: ${DEFAULT-VALUE}).")
  private Path directory;

  @Option(
      names = "--member",
      paramLabel = "name",
      description = "Issue a certificate for this member.")
  private List<String> members = List.of();

  @Option(
      names = "--host",
      paramLabel = "host,...",
      split = ",",
      description =
          "Host names and addresses of the members, in addition to localhost,"
              + " 127.0.0.1, ::1 and this machine's name.")
  private List<String> hosts = List.of();

  @Option(
      names = "--client",
      paramLabel = "name",
      description = "Issue a certificate for this client.")
  private List<String> clients = List.of();

  @Option(
      names = "--days",
      paramLabel = "number",
      defaultValue = "365",
      description = "Validity of the certificates, in days (default: ${DEFAULT-VALUE}).")
  private int days;

  @Override
  public Integer call() {
    boolean isPlain = members.isEmpty() && clients.isEmpty();
    List<String> wantedMembers = isPlain ? List.of("member") : members;
    List<String> wantedClients = isPlain ? List.of("client") : clients;
    check(wantedMembers, "--member");
    check(wantedClients, "--client");
    checkDays(spec, days);
    DevelopmentCa.hideFromGit(directory);
    boolean newCa = !Files.exists(directory.resolve(AUTHORITY + ".pem"));
    DevelopmentCa authority = DevelopmentCa.in(directory);
    List<String> served = List.copyOf(allHosts());
    StringBuilder told = new StringBuilder();
    if (newCa) {
      Notes.print(
          spec,
          "created a new CA in "
              + directory.toAbsolutePath().normalize()
              + "; no existing member or client trusts it");
      Notes.print(spec, "to renew the certificates from holdfast init, run holdfast cluster renew");
    }
    told.append(authority.certificate()).append("  the CA certificate, which signed:\n");
    List<KeyFiles> serving = new ArrayList<>();
    for (String member : wantedMembers) {
      KeyFiles made = authority.issueToMember(member, served, days);
      serving.add(made);
      told.append(made.certificate()).append("  with ").append(made.key().getFileName());
      told.append(", for a member at ").append(String.join(", ", served)).append('\n');
    }
    List<KeyFiles> asking = new ArrayList<>();
    for (String client : wantedClients) {
      KeyFiles made = authority.issueToClient(client, days);
      asking.add(made);
      told.append(made.certificate()).append("  with ").append(made.key().getFileName());
      told.append(", for the client ").append(client).append('\n');
    }
    if (isPlain) {
      told.append(firstSteps(authority, serving.get(0), asking.get(0)));
    }
    Output.print(told.toString());
    return 0;
  }

  /** Refuses a validity that is out of range. */
  public static void checkDays(CommandSpec spec, int days) {
    if (days < 1 || days > DAYS_MAX) {
      throw new ParameterException(
          spec.commandLine(), "--days " + days + ": must be from 1 to " + DAYS_MAX);
    }
  }

  private void check(List<String> names, String option) {
    for (String name : names) {
      if (!name.matches(NAME) || name.equals(AUTHORITY)) {
        throw new ParameterException(
            spec.commandLine(),
            option + " " + name + ": must be a valid file name other than " + AUTHORITY);
      }
    }
  }

  private Set<String> allHosts() {
    Set<String> all = new LinkedHashSet<>(hosts);
    all.addAll(List.of("localhost", "127.0.0.1", "::1"));
    try {
      all.add(InetAddress.getLocalHost().getHostName());
    } catch (UnknownHostException nameless) {
      // Leave this host's name out of the certificate: it does not resolve, so no client uses it.
      return all;
    }
    return all;
  }

  private static String firstSteps(DevelopmentCa authority, KeyFiles member, KeyFiles client) {
    return """

        To start a member with mutual TLS and connect to it:

          holdfast server --listen-client-urls https://127.0.0.1:2379 \\
              --advertise-client-urls https://127.0.0.1:2379 --cert-file %2$s --key-file %3$s \\
              --trusted-ca-file %1$s --client-cert-auth
          holdfast put greeting hello --endpoints https://127.0.0.1:2379 \\
              --cacert %1$s --cert %4$s --key %5$s
        """
        .formatted(
            authority.certificate(),
            member.certificate(),
            member.key(),
            client.certificate(),
            client.key());
  }
}
