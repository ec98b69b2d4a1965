package io.holdfast.server.cli.admin;

import io.holdfast.driver.Connection;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.Erasure;
import io.holdfast.driver.admin.Maintenance;
import io.holdfast.driver.admin.Member;
import io.holdfast.server.cli.access.Action;
import io.holdfast.server.cli.access.ExitCodes;
import io.holdfast.server.cli.text.TerminalText;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * {@code holdfast defrag --erase}: goes through the members one at a time, and erases two things
 * from their data files: values that were removed, and the plaintext of values that are encrypted
 * now. Reports the files that may still contain such data.
 */
final class ClusterErasure {
  private final StoreOptions options;
  private final Connection store;
  private final Maintenance maintenance;
  private final List<String> erased = new ArrayList<>();
  private final List<Map<String, String>> remaining = new ArrayList<>();
  private long compactedRevision;

  private ClusterErasure(StoreOptions options, Connection store) {
    this.options = options;
    this.store = store;
    this.maintenance = Administration.of(store).maintenance();
  }

  static int run(StoreOptions options) {
    return options
        .access()
        .use(
            Action.ofRoot("erase", "the files of the members"),
            store -> new ClusterErasure(options, store).eraseAll());
  }

  private int eraseAll() {
    for (Member member : Administration.of(store).members().list()) {
      String id = Long.toHexString(member.id());
      erase(member, member.name().isEmpty() ? id : member.name());
    }
    StringBuilder text = new StringBuilder();
    if (compactedRevision > 0) {
      text.append("Compacted the history to revision ").append(compactedRevision);
      text.append(", because earlier versions of encrypted keys were not encrypted\n");
    }
    erased.forEach(name -> text.append(TerminalText.line("Erased member " + name)).append('\n'));
    options.print(
        new CommandOutput(
            text.toString(),
            Map.of(
                "erased",
                erased,
                "remaining",
                remaining,
                "compacted_revision",
                compactedRevision)));
    options.explain(
        "Existing backups and WAL archives are unchanged; delete those that have the values.\n"
            + "So are the restore-*.db files of `holdfast cluster restore`: to delete them, run"
            + " `holdfast cluster renew`, and copy the folders.\n");
    return remaining.isEmpty() ? 0 : ExitCodes.FAILED;
  }

  private void erase(Member member, String name) {
    try {
      Set<String> failures = new LinkedHashSet<>();
      Optional<String> endpoint = endpointOf(member, failures);
      if (endpoint.isEmpty()) {
        String cause = failures.isEmpty() ? "" : " (" + String.join("; ", failures) + ")";
        report(
            name,
            "",
            "it is unreachable" + cause + "; start it or add it to --endpoints, and erase again");
        return;
      }
      options.explain(TerminalText.line("Erasing member " + name + " ...") + "\n");
      Erasure result = maintenance.erase(endpoint.get());
      compactedRevision = Math.max(compactedRevision, result.compactedRevision());
      if (result.memberId() != member.id()) {
        report(name, "", endpoint.get() + " leads to several members; name each in --endpoints");
      } else if (result.remaining().isEmpty()) {
        erased.add(name);
      } else {
        result.remaining().forEach(file -> report(name, file.path(), file.reason()));
      }
    } catch (HoldfastException failed) {
      if (failed.errorState() == ErrorState.PERMISSION_DENIED) {
        throw failed;
      }
      report(
          name,
          "",
          failed.errorState() == ErrorState.NOT_SUPPORTED
              ? "it is a learner or an etcd server, which cannot erase; promote a learner"
              : failed.getMessage() + "; erase again when it is healthy");
    }
  }

  /**
   * Returns an endpoint that reaches a member. Its advertised client URLs are tried first, then the
   * command's endpoints, which alone work behind a port forward.
   */
  private Optional<String> endpointOf(Member member, Set<String> failures) {
    return Stream.concat(member.clientUrls().stream(), store.endpoints().stream())
        .filter(endpoint -> reaches(endpoint, member, failures))
        .findFirst();
  }

  private boolean reaches(String endpoint, Member member, Set<String> failures) {
    try {
      return maintenance.status(endpoint).memberId() == member.id();
    } catch (HoldfastException failed) {
      failures.add(failed.getMessage());
      return false;
    }
  }

  private void report(String member, String path, String reason) {
    remaining.add(Map.of("member", member, "path", path, "reason", reason));
    String where = path.isEmpty() ? "its files" : path;
    options.complain("member " + member + " may still have plaintext in " + where + ": " + reason);
  }
}
