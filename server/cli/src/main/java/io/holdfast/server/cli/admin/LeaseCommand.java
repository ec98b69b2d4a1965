package io.holdfast.server.cli.admin;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Lease;
import io.holdfast.driver.admin.LeaseStatus;
import io.holdfast.driver.shared.internal.JsonText;
import io.holdfast.server.cli.access.Action;
import io.holdfast.server.cli.access.CommandFailure;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code holdfast lease}: manages leases, which give keys a shared time to live. */
@Command(
    name = "lease",
    description = "Manage leases.",
    footer = {
      "",
      "Examples:",
      "  holdfast lease list",
      "  holdfast lease timetolive 694d5765fc71500b --keys",
      "",
      "When a lease expires or is revoked, the keys attached to it are deleted."
    })
public final class LeaseCommand extends Group {
  private static final String ID = "ID";
  private static final String ID_HELP = "The lease ID, as printed by `lease list`.";

  @Command(
      name = "list",
      description = "List all leases.",
      footer = {"", "Examples:", "  holdfast lease list"})
  int list(@Mixin StoreOptions store) {
    return store.ask(
        Action.ofUser("list", "the leases"),
        administration -> {
          List<Long> ids = administration.leases().list();
          String lines =
              ids.stream().map(id -> HexId.text(id) + "\n").collect(Collectors.joining());
          return new CommandOutput(
              "found " + ids.size() + " leases\n" + lines,
              Map.of("leases", ids.stream().map(id -> Map.of("id", id)).toList()));
        });
  }

  @Command(
      name = "grant",
      description = "Create a lease. It expires after its TTL unless it is renewed.",
      footer = {
        "",
        "Examples:",
        "  holdfast lease grant 60",
        "  holdfast put --lease 694d5765fc71500b notice gone-in-a-minute"
      })
  int grant(
      @Mixin StoreOptions store,
      @Parameters(paramLabel = "SECONDS", description = "The time to live (TTL), in seconds.")
          long seconds) {
    return store.use(
        Action.ofUser("grant", "a lease"),
        connection -> {
          Lease lease = connection.lease(Duration.ofSeconds(seconds), (reason, deadline) -> {});
          lease.abandon();
          long ttl = lease.ttl().toSeconds();
          return CommandOutput.line(
              "lease " + HexId.text(lease.id()) + " granted with TTL(" + ttl + "s)",
              JsonText.object("id", lease.id(), "ttl", ttl));
        });
  }

  @Command(
      name = "keep-alive",
      description = "Keep a lease alive until Ctrl-C.",
      footer = {
        "",
        "Examples:",
        "  holdfast lease keep-alive 694d5765fc71500b",
        "",
        "Exits with code 1 if the lease does not exist or has expired."
      })
  int keepAlive(
      @Mixin StoreOptions store,
      @Parameters(paramLabel = ID, description = ID_HELP) String given,
      @Option(names = "--once", description = "Renew the lease once and exit.") boolean once) {
    return new LeaseRenewal(store, HexId.of(given)).run(once);
  }

  @Command(
      name = "revoke",
      description = "Revoke a lease and delete its keys.",
      footer = {"", "Examples:", "  holdfast lease revoke 694d5765fc71500b"})
  int revoke(
      @Mixin StoreOptions store, @Parameters(paramLabel = ID, description = ID_HELP) String given) {
    long id = HexId.of(given);
    String lease = "lease " + HexId.text(id);
    return store.ask(
        Action.ofRoot("revoke", lease),
        all -> {
          all.leases().revoke(id);
          return CommandOutput.line(lease + " revoked", Map.of("id", id));
        });
  }

  @Command(
      name = "timetolive",
      description = "Show the remaining TTL of a lease.",
      footer = {
        "",
        "Examples:",
        "  holdfast lease timetolive 694d5765fc71500b --keys",
        "",
        "Exits with code 1 if the lease does not exist or has expired."
      })
  int timeToLive(
      @Mixin StoreOptions store,
      @Parameters(paramLabel = ID, description = ID_HELP) String given,
      @Option(names = "--keys", description = "Also list the attached keys.") boolean keys) {
    long id = HexId.of(given);
    String lease = "lease " + HexId.text(id);
    return store.ask(
        Action.ofRoot("read", lease),
        all ->
            (keys ? all.leases().getWithKeys(id) : all.leases().get(id))
                .map(found -> answer(found, keys))
                .orElseThrow(() -> CommandFailure.failed(lease + " already expired", "")));
  }

  private static CommandOutput answer(LeaseStatus found, boolean keys) {
    String attached =
        found.keys().stream().map(Bytes::asUtf8).collect(Collectors.joining(" ", "[", "]"));
    Map<String, Object> json =
        JsonText.object(
            "id",
            found.id(),
            "ttl",
            found.remaining().toSeconds(),
            "granted-ttl",
            found.granted().toSeconds());
    if (keys) {
      json.put("keys", found.keys());
    }
    return new CommandOutput(
        "lease "
            + HexId.text(found.id())
            + " granted with TTL("
            + found.granted().toSeconds()
            + "s), remaining("
            + found.remaining().toSeconds()
            + "s)"
            + (keys ? ", attached keys(" + attached + ")\n" : "\n"),
        json);
  }
}
