package io.holdfast.server.backupfile;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.holdfast.api.etcdserverpb.MaintenanceGrpc;
import io.holdfast.api.etcdserverpb.StatusRequest;
import io.holdfast.server.port.FreePort;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * An etcd on the loopback interface. Tests that need one are skipped, with a message, where none is
 * installed; {@code -Dholdfast.peer.etcd=} and {@code -Dholdfast.peer.etcdutl=} name others than
 * those on the PATH.
 */
final class RealEtcd implements AutoCloseable {
  private static final Duration READY_WITHIN = Duration.ofMinutes(1);

  private final Process process;
  private final String peerUrl;
  private final ManagedChannel channel;

  private RealEtcd(Process process, String peerUrl, ManagedChannel channel) {
    this.process = process;
    this.peerUrl = peerUrl;
    this.channel = channel;
  }

  static RealEtcd start(Path data) throws IOException, InterruptedException {
    String program = program("holdfast.peer.etcd", "etcd");
    String client = "http://127.0.0.1:" + freePort();
    String peer = "http://127.0.0.1:" + freePort();
    Process process =
        new ProcessBuilder(
                program,
                "--data-dir=" + data,
                "--bcrypt-cost=4",
                "--listen-client-urls=" + client,
                "--advertise-client-urls=" + client,
                "--listen-peer-urls=" + peer,
                "--initial-advertise-peer-urls=" + peer,
                "--initial-cluster=default=" + peer)
            .redirectErrorStream(true)
            .redirectOutput(log(data).toFile())
            .start();
    ManagedChannel channel =
        NettyChannelBuilder.forTarget(client.substring("http://".length())).usePlaintext().build();
    RealEtcd etcd = new RealEtcd(process, peer, channel);
    try {
      MaintenanceGrpc.newBlockingStub(channel)
          .withWaitForReady()
          .withDeadlineAfter(READY_WITHIN)
          .status(StatusRequest.getDefaultInstance());
      return etcd;
    } catch (StatusRuntimeException e) {
      // With users, newer etcds answer nobody who has not signed in.
      if (e.getStatus().getCode() != Status.Code.DEADLINE_EXCEEDED) {
        return etcd;
      }
      etcd.close();
      throw new AssertionError("etcd did not start: " + Files.readString(log(data)), e);
    }
  }

  private static Path log(Path data) {
    return data.resolveSibling(data.getFileName() + ".log");
  }

  /**
   * Runs etcd's own tool for snapshots, which has to succeed.
   *
   * @return what it printed
   */
  static String snapshotTool(String... arguments) throws IOException, InterruptedException {
    List<String> command =
        new ArrayList<>(List.of(program("holdfast.peer.etcdutl", "etcdctl"), "snapshot"));
    command.addAll(List.of(arguments));
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().put("ETCDCTL_API", "3");
    Process tool = builder.start();
    String printed = new String(tool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, tool.waitFor(), printed);
    return printed;
  }

  private static String program(String property, String usual) {
    String program = System.getProperty(property, usual);
    boolean installed =
        Stream.of(System.getenv("PATH").split(File.pathSeparator))
            .anyMatch(folder -> Files.isExecutable(Path.of(folder).resolve(program)));
    if (!installed) {
      System.err.println("SKIPPED: no " + program + " on the PATH to compare with");
    }
    assumeTrue(installed, "no " + program + " on the PATH");
    return program;
  }

  ManagedChannel channel() {
    return channel;
  }

  String peerUrl() {
    return peerUrl;
  }

  static int freePort() {
    return FreePort.next();
  }

  @Override
  public void close() throws InterruptedException {
    channel.shutdownNow();
    process.destroy();
    if (!process.waitFor(20, TimeUnit.SECONDS)) {
      process.destroyForcibly().waitFor();
    }
  }
}
