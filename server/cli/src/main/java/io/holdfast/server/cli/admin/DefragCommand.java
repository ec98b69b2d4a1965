package io.holdfast.server.cli.admin;

import io.holdfast.server.cli.access.Action;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code holdfast defrag}: gives unused space back to the file system. */
@Command(
    name = "defrag",
    description = "Defragment members, one at a time, to release unused disk space.",
    footer = {
      "",
      "Examples:",
      "  holdfast defrag --endpoints n1:2379",
      "  holdfast defrag --erase               # after removing or encrypting a secret",
      "",
      "Holdfast releases space automatically, so only etcd members need that. An"
          + " etcd member serves no requests while it is defragmented; do the leader"
          + " last."
    })
public final class DefragCommand implements Callable<Integer> {
  @Mixin private StoreOptions store;

  @Option(names = "--cluster", description = "Defragment every member of the cluster.")
  private boolean cluster;

  @Option(
      names = "--erase",
      description =
          "Erase removed values, and the plaintext of encrypted ones, from the files of every"
              + " member while it serves requests. Compacts the history past unencrypted versions"
              + " of encrypted keys. Exits with 1 and names the member and file if any may remain.")
  private boolean erase;

  @Override
  public Integer call() {
    if (erase) {
      return ClusterErasure.run(store);
    }
    return store.askEach(
        Action.ofRoot("defragment", "the members"),
        cluster,
        (maintenance, endpoint) -> {
          maintenance.defragment(endpoint);
          return endpoint;
        },
        found ->
            CommandOutput.lines(
                found.keySet().stream()
                    .map(one -> "Finished defragmenting etcd member[" + one + "]")
                    .toList(),
                Map.of("endpoints", found.keySet())));
  }
}
