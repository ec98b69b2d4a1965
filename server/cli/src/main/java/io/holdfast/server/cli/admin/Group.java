package io.holdfast.server.cli.admin;

import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The base class of commands that only group subcommands, which are their methods. */
@Command(mixinStandardHelpOptions = true)
public abstract class Group implements Callable<Integer> {
  @Spec private CommandSpec spec;

  @Override
  public final Integer call() {
    throw new ParameterException(
        spec.commandLine(),
        "missing subcommand; expected one of " + String.join(", ", spec.subcommands().keySet()));
  }
}
