package io.holdfast.server.member.opening;

import io.holdfast.server.error.StartupException;
import java.util.List;
import java.util.Map;

/** Refuses to join or bootstrap a cluster with etcd members. */
final class EtcdPeers {
  /**
   * Substrings of the errors that show that an etcd member listens at a peer URL. Up to 3.5, etcd
   * reports an unknown service. Later versions respond in HTTP/1, and the error contains "HTTP/" in
   * hexadecimal.
   */
  private static final List<String> ANSWERS = List.of("unknown service", "485454502f");

  private EtcdPeers() {}

  /**
   * Checks why members did not respond.
   *
   * @param silent the error for each member that did not respond, by URL
   * @throws StartupException if one of them is an etcd member
   */
  static void refuse(Map<String, String> silent) {
    silent.forEach(
        (url, reason) -> {
          if (reason != null && ANSWERS.stream().anyMatch(reason::contains)) {
            throw new StartupException(
                "--initial-cluster names "
                    + url
                    + ", which appears to be an etcd member. Holdfast and etcd members cannot form one"
                    + " cluster: create a new cluster from etcd's data, see"
                    + " docs/migrate/etcd.md");
          }
        });
  }
}
