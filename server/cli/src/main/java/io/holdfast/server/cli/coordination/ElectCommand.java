package io.holdfast.server.cli.coordination;

import io.holdfast.driver.Connection;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.Watch;
import io.holdfast.driver.election.Election;
import io.holdfast.driver.election.Leader;
import io.holdfast.driver.election.LeaderListener;
import io.holdfast.driver.election.Term;
import io.holdfast.driver.shared.internal.ManualLeaderListener;
import io.holdfast.server.cli.access.Action;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.access.ConnectionOptions;
import io.holdfast.server.cli.access.ExitCodes;
import io.holdfast.server.cli.access.Output;
import io.holdfast.server.cli.text.Notes;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code holdfast elect}: stands for election, or tells who leads. */
@Command(
    name = "elect",
    description = "Campaign in a leader election, or observe its leader.",
    footer = {
      "",
      "Examples:",
      "  holdfast elect scheduler 10.0.0.7:8080     # prints the key and the"
          + " proposal once elected",
      "  holdfast elect scheduler --listen          # prints each new leader",
      "",
      "Runs until Ctrl-C. Elections are compatible with etcdctl elect and the Java driver."
    })
public final class ElectCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;

  @Option(
      names = {"-l", "--listen"},
      description = "Print the current leader and every change of leader, without campaigning.")
  private boolean listen;

  @Option(
      names = "--ttl",
      paramLabel = "seconds",
      defaultValue = "10",
      description =
          "Lease TTL: how long failover takes if the leader crashes (default:"
              + " ${DEFAULT-VALUE}).")
  private long ttl;

  @Parameters(index = "0", paramLabel = "NAME", description = "The election name.")
  private String name;

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "PROPOSAL",
      description = "The value to publish as leader, such as an address.")
  private String proposal;

  @Override
  public Integer call() {
    if (name.isEmpty()) {
      throw new ParameterException(spec.commandLine(), "NAME cannot be empty");
    }
    if (listen == (proposal != null)) {
      throw new ParameterException(
          spec.commandLine(),
          listen
              ? "--listen does not take a PROPOSAL"
              : "PROPOSAL is missing: the value to publish as leader, such as an address");
    }
    String right = "--prefix " + (listen ? "read " : "readwrite ") + name + "/";
    Action action = new Action(listen ? "observe" : "campaign in", "the election " + name, right);
    return connection.access().use(action, listen ? this::follow : this::lead);
  }

  private int lead(Connection store) {
    try (CleanupStack belongings = new CleanupStack()) {
      CompletableFuture<Term> won =
          Election.of(store, name).withTtl(Duration.ofSeconds(ttl)).campaignAsync(proposal);
      belongings.add(() -> won.cancel(false));
      Term term = BlockingWait.value(won);
      belongings.add(term::close);
      store.get(term.guard().range().key()).ifPresent(ElectCommand::print);
      String reason =
          switch (BlockingWait.value(term.ended().toCompletableFuture())) {
            case EXPIRED -> "the lease could not be renewed in time";
            case REMOVED -> "its lease was revoked or its key was deleted";
            case RESIGNED -> "the leader resigned";
          };
      throw CommandFailure.failed("leadership lost: " + reason, "");
    }
  }

  private interface Observer extends LeaderListener, ManualLeaderListener {}

  private int follow(Connection store) {
    CompletableFuture<Void> ended = new CompletableFuture<>();
    LeaderListener listener =
        new Observer() {
          @Override
          public void onLeader(Optional<Leader> leader) {
            leader.ifPresentOrElse(
                found -> print(found.keyValue()),
                () -> Notes.print(spec, " the election has no leader"));
          }

          @Override
          public void onClosed(Optional<Throwable> cause) {
            cause.ifPresentOrElse(ended::completeExceptionally, () -> ended.complete(null));
          }
        };
    // A watch waits for its store for ever; whoever begins one wants to know that it stands.
    Election election = Election.of(store, name);
    election.leader();
    try (Watch watch = election.observe(listener)) {
      BlockingWait.value(ended);
      return watch.isClosed() ? 0 : ExitCodes.FAILED;
    }
  }

  private static void print(KeyValue leader) {
    Output.print(leader.key().asUtf8() + "\n" + leader.value().asUtf8() + "\n");
  }
}
