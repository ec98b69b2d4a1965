package io.holdfast.server.cli.coordination;

import io.holdfast.driver.Connection;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.Watch;
import io.holdfast.driver.election.Election;
import io.holdfast.driver.election.Leader;
import io.holdfast.driver.election.LeaderListener;
import io.holdfast.driver.election.Term;
import io.holdfast.server.cli.Output;
import io.holdfast.server.cli.access.Action;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.access.ConnectionOptions;
import io.holdfast.server.cli.access.ExitCodes;
import java.io.PrintWriter;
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
    description = "Stand for election and lead until Ctrl-C, or tell who leads.",
    footer = {
      "",
      "Examples:",
      "  holdfast elect scheduler 10.0.0.7:8080     shows the leader's key and words once it leads",
      "  holdfast elect scheduler --listen          each leader, until Ctrl-C",
      "",
      "The elections are those of etcdctl elect and of the driver."
    })
public final class ElectCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;

  @Option(
      names = {"-l", "--listen"},
      description = "Only tell who leads, now and whenever that changes.")
  private boolean listen;

  @Option(
      names = "--ttl",
      paramLabel = "seconds",
      defaultValue = "10",
      description =
          "How long others wait for a leader whose machine has died (default: ${DEFAULT-VALUE}).")
  private long ttl;

  @Parameters(index = "0", paramLabel = "NAME", description = "The election's name.")
  private String name;

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "PROPOSAL",
      description = "What the leader says of itself, such as its address.")
  private String proposal;

  @Override
  public Integer call() {
    if (name.isEmpty()) {
      throw new ParameterException(spec.commandLine(), "a NAME cannot be empty");
    }
    if (listen == (proposal != null)) {
      throw new ParameterException(
          spec.commandLine(),
          listen
              ? "whoever only listens has no PROPOSAL"
              : "PROPOSAL is missing: what the leader says of itself, such as its address");
    }
    String right = "--prefix " + (listen ? "read " : "readwrite ") + name + "/";
    Action action = new Action(listen ? "follow" : "stand for", "the election " + name, right);
    return connection.access().use(action, listen ? this::follow : this::lead);
  }

  private int lead(Connection store) {
    try (Belongings belongings = new Belongings()) {
      CompletableFuture<Term> won =
          Election.of(store, name).withTtl(Duration.ofSeconds(ttl)).campaignAsync(proposal);
      belongings.add(() -> won.cancel(false));
      Term term = Joined.value(won);
      belongings.add(term::close);
      store.get(term.guard().range().key()).ifPresent(ElectCommand::print);
      String reason =
          switch (Joined.value(term.ended().toCompletableFuture())) {
            case EXPIRED -> "the store could not be reached in time";
            case REMOVED -> "somebody has ended its lease or deleted its key";
            case RESIGNED -> "it was given up";
          };
      throw new CommandFailure(ExitCodes.FAILED, "leads no longer: " + reason, "");
    }
  }

  private int follow(Connection store) {
    CompletableFuture<Void> ended = new CompletableFuture<>();
    PrintWriter err = spec.commandLine().getErr();
    LeaderListener listener =
        new LeaderListener() {
          @Override
          public void onLeader(Optional<Leader> leader) {
            leader.ifPresentOrElse(
                found -> print(found.keyValue()), () -> err.println("holdfast: nobody leads"));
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
      Joined.value(ended);
      return watch.isClosed() ? 0 : ExitCodes.FAILED;
    }
  }

  private static void print(KeyValue leader) {
    Output.print(leader.key().asUtf8() + "\n" + leader.value().asUtf8() + "\n");
  }
}
