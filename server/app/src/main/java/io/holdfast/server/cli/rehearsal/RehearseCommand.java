package io.holdfast.server.cli.rehearsal;

import io.holdfast.server.cli.bench.Rehearsal;
import io.holdfast.server.error.StartupException;
import io.holdfast.server.pem.KeyFiles;
import io.holdfast.server.tls.DevelopmentCa;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.StringJoiner;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * {@code holdfast rehearse}: the launcher's way to prepare a quick start. Runs three members, the
 * first of them with the options of the JVM that make it record, puts them under load with the
 * first member as leader and as follower, and ends them. Hidden: of no use to people.
 */
@Command(
    name = "rehearse",
    hidden = true,
    description = "Run an AOT training run: a small cluster under load.",
    footer = {
      "",
      "Examples:",
      "  holdfast rehearse --directory /tmp/training --record=-XX:AOTCacheOutput=server.aot \\",
      "      -- -XX:+UseSerialGC"
    })
public final class RehearseCommand implements Callable<Integer> {
  private static final int MEMBERS = 3;
  private static final String HOST = "127.0.0.1";

  @Spec private CommandSpec spec;

  @Option(
      names = "--directory",
      required = true,
      description = "Directory for the members' data and logs.")
  private Path directory;

  @Option(
      names = "--record",
      required = true,
      description = "JVM option with which the first member records its AOT cache.")
  private String recordOption;

  @SuppressWarnings("UnusedVariable") // picocli reads it.
  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      description = "Show this help.")
  private boolean help;

  @Parameters(
      arity = "1..*",
      paramLabel = "JVM-OPTION",
      description = "JVM options for all members.")
  private List<String> jvmOptions;

  @Override
  public Integer call() throws IOException, InterruptedException {
    int[] ports = freePorts(3 * MEMBERS);
    List<String> plain = new ArrayList<>();
    List<String> secure = new ArrayList<>();
    List<String> peers = new ArrayList<>();
    StringJoiner cluster = new StringJoiner(",");
    for (int i = 0; i < MEMBERS; i++) {
      plain.add(HOST + ":" + ports[i]);
      secure.add(HOST + ":" + ports[MEMBERS + i]);
      // The recording member has one peer with TLS and one without.
      peers.add((i < MEMBERS - 1 ? "https://" : "http://") + HOST + ":" + ports[2 * MEMBERS + i]);
      cluster.add(name(i) + "=" + peers.get(i));
    }
    DevelopmentCa ca = DevelopmentCa.in(directory.resolve("certs"));
    List<String> tlsFlags = tlsFlags(ca);
    List<RehearsingMember> members = new ArrayList<>();
    Runtime.getRuntime().addShutdownHook(new Thread(() -> endAtOnce(members)));
    for (int i = 0; i < MEMBERS; i++) {
      List<String> options = new ArrayList<>(jvmOptions);
      // The others record nothing, and get the compiler settings that cost the least.
      options.addAll(
          i == 0 ? List.of(recordOption) : List.of("-XX:TieredStopAtLevel=1", "-XX:+Inline"));
      String clientUrls = "http://" + plain.get(i) + ",https://" + secure.get(i);
      List<String> flags = new ArrayList<>(tlsFlags);
      Collections.addAll(
          flags,
          "--name=" + name(i),
          "--data-dir=" + directory.resolve(name(i)),
          "--listen-client-urls=" + clientUrls,
          "--advertise-client-urls=" + clientUrls,
          "--listen-peer-urls=" + peers.get(i),
          "--initial-advertise-peer-urls=" + peers.get(i),
          "--initial-cluster=" + cluster,
          "--bcrypt-cost=4");
      RehearsingMember member =
          RehearsingMember.start(options, flags, directory.resolve(name(i) + ".log"));
      synchronized (members) {
        members.add(member);
      }
    }
    for (RehearsingMember member : members) {
      member.awaitReady();
    }
    PrintWriter out = spec.commandLine().getOut();
    out.println("ready to serve client requests on " + plain.get(0));
    out.flush();
    Rehearsal.run(
        plain,
        secure,
        ca.certificate(),
        ca.issueToClient(Rehearsal.ROOT, 1),
        ca.issueToClient(Rehearsal.USER, 1));
    // The recording member last: writing down what it learnt takes the whole machine.
    for (int i = MEMBERS - 1; i >= 0; i--) {
      members.get(i).end();
    }
    return 0;
  }

  private static void endAtOnce(List<RehearsingMember> members) {
    synchronized (members) {
      members.forEach(RehearsingMember::endAtOnce);
    }
  }

  private static String name(int member) {
    return "rehearsal-" + member;
  }

  /** Mutual TLS for clients and peers, with one certificate for all members. */
  private static List<String> tlsFlags(DevelopmentCa ca) {
    KeyFiles member = ca.issueToMember("member", List.of(HOST), 1);
    List<String> flags = new ArrayList<>();
    for (String side : List.of("--", "--peer-")) {
      flags.add(side + "cert-file=" + member.certificate());
      flags.add(side + "key-file=" + member.key());
      flags.add(side + "trusted-ca-file=" + ca.certificate());
      flags.add(side + "client-cert-auth");
    }
    return flags;
  }

  /** Ports that nobody listens on now; all held at once, so that they differ. */
  private static int[] freePorts(int count) throws IOException {
    List<ServerSocket> held = new ArrayList<>();
    try {
      int[] ports = new int[count];
      for (int i = 0; i < count; i++) {
        ServerSocket socket = new ServerSocket();
        held.add(socket);
        socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        ports[i] = socket.getLocalPort();
      }
      return ports;
    } catch (IOException e) {
      throw new StartupException("no free ports for the AOT training run: " + e.getMessage(), e);
    } finally {
      for (ServerSocket socket : held) {
        socket.close();
      }
    }
  }
}
