package io.holdfast.server.cli.certificate;

import io.holdfast.api.internal.PlatformFiles;
import io.holdfast.server.cli.access.NewPassword;
import io.holdfast.server.cli.admin.EncryptionCommand;
import io.holdfast.server.pem.GitIgnore;
import io.holdfast.server.pem.KeyFiles;
import io.holdfast.server.tls.DevelopmentCa;
import io.holdfast.server.tls.TlsMaterial;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Writes the folders of a secured cluster. Only their owner can read them. */
final class ClusterFolders {
  private static final String CONFIGURATION =
      """
      # Start this member with: holdfast server --config-file holdfast.yaml
      name: "%s"
      data-dir: ${config-dir}/data
      listen-client-urls: %s
      advertise-client-urls: %s
      listen-peer-urls: %s
      initial-advertise-peer-urls: %s
      # For local probes and "holdfast doctor". The client port also serves /metrics, with TLS.
      listen-metrics-urls: %s

      initial-cluster: %s
      initial-cluster-token: %s
      # "holdfast cluster" maintains the initial-cluster settings.
      initial-cluster-state: new
      # Keep the marker beside this file, so that it cannot be lost alone.
      bootstrap-marker-file: ${config-dir}/bootstrapped

      # Clients need no certificate, so that browsers can open the console.
      cert-file: ${config-dir}/server.pem
      key-file: ${config-dir}/server.key
      peer-cert-file: ${config-dir}/peer.pem
      peer-key-file: ${config-dir}/peer.key
      peer-trusted-ca-file: ${config-dir}/peer-ca.pem
      peer-client-cert-auth: true
      # The peer CA signs only for members, which may connect from any of their addresses.
      peer-skip-client-san-verification: true

      initial-root-password-file: ${config-dir}/initial-root-password
      password-min-length: 12
      encryption-key-file: ${config-dir}/encryption-keys
      initial-encryption: true
      audit-log: ${config-dir}/audit.log

      auto-compaction-retention: 24h
      # Mount another disk here, or copy the backups off this host.
      backup-dir: ${config-dir}/backups
      backup-interval: 1h
      backup-keep: 24
      """;

  private final Path directory;
  private final List<PlannedMember> members;
  private final int days;
  private final String token = UUID.randomUUID().toString();
  private final String encryptionKey = EncryptionCommand.generateKey();
  private final String password = NewPassword.generate();

  ClusterFolders(Path directory, List<PlannedMember> members, int days) {
    this.directory = directory.toAbsolutePath().normalize();
    this.members = members;
    this.days = days;
  }

  /** Creates the directory, which must not exist. */
  void write() throws IOException {
    PlatformFiles.createPrivateDirectories(directory.getParent());
    PlatformFiles.createPrivateDirectory(directory);
    GitIgnore.protect(directory, "*");
    String generation = Generation.list(List.of(Generation.after(List.of())));
    DevelopmentCa servers = DevelopmentCa.in(directory.resolve("ca/server"));
    DevelopmentCa peers = DevelopmentCa.in(directory.resolve("ca/peer"));
    for (PlannedMember member : members) {
      Path folder = directory.resolve(member.name());
      PlatformFiles.createPrivateDirectory(folder);
      issue(servers, member, "server");
      issue(peers, member, "peer");
      create(folder.resolve("peer-ca.pem"), Files.readString(peers.certificate()));
      create(folder.resolve(TlsMaterial.CLIENT_PORT_CA), Files.readString(servers.certificate()));
      create(folder.resolve(Generation.FILE), generation);
      create(folder.resolve("initial-root-password"), password + "\n");
      create(folder.resolve("encryption-keys"), encryptionKey + "\n");
      create(folder.resolve("holdfast.yaml"), configuration(member));
    }
    Path admin = directory.resolve("admin");
    PlatformFiles.createPrivateDirectory(admin);
    create(admin.resolve("ca.pem"), Files.readString(servers.certificate()));
    create(admin.resolve("root-password"), password + "\n");
    create(admin.resolve("encryption-keys"), encryptionKey + "\n");
    create(admin.resolve(Generation.FILE), generation);
    for (Map.Entry<String, String> script :
        AdminScripts.of(admin, list(member -> member.clientUrl().toString())).entrySet()) {
      create(admin.resolve(script.getKey()), script.getValue());
    }
  }

  /**
   * Issues a member's certificate, and moves it and its key from the CA's directory to the member's
   * folder.
   */
  private void issue(DevelopmentCa ca, PlannedMember member, String name) throws IOException {
    KeyFiles files = ca.issueToMember(member.name(), List.of(member.host()), days);
    Path folder = directory.resolve(member.name());
    Files.move(files.certificate(), folder.resolve(name + ".pem"));
    Files.move(files.key(), folder.resolve(name + ".key"));
  }

  private String configuration(PlannedMember member) {
    return CONFIGURATION.formatted(
        member.name(),
        member.listening(member.clientUrl()),
        member.clientUrl(),
        member.listening(member.peerUrl()),
        member.peerUrl(),
        member.metricsUrl(),
        list(one -> one.name() + "=" + one.peerUrl()),
        token);
  }

  private String list(Function<PlannedMember, String> item) {
    return members.stream().map(item).collect(Collectors.joining(","));
  }

  private static void create(Path file, String text) throws IOException {
    PlatformFiles.createPrivateFile(file);
    Files.writeString(file, text);
  }
}
