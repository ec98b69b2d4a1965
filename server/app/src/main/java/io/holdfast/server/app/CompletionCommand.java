package io.holdfast.server.app;

import io.holdfast.server.cli.access.Output;
import java.util.concurrent.Callable;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code holdfast completion}: prints a shell completion script for commands and options. */
@Command(
    name = "completion",
    mixinStandardHelpOptions = true,
    description = "Print a shell completion script.",
    footer = {
      "",
      "Examples:",
      "  holdfast completion bash > ~/.local/share/bash-completion/completions/holdfast",
      "  holdfast completion fish > ~/.config/fish/completions/holdfast.fish",
      "  source <(holdfast completion zsh)             # for the current shell only"
    })
final class CompletionCommand implements Callable<Integer> {
  /** The supported shells. The names are lowercase because they are typed on the command line. */
  enum Shell {
    bash,
    zsh,
    fish
  }

  @Spec private CommandSpec spec;

  @Parameters(paramLabel = "SHELL", description = "The shell: ${COMPLETION-CANDIDATES}.")
  private Shell shell;

  @Override
  public Integer call() {
    CommandLine root = spec.root().commandLine();
    Output.print(
        switch (shell) {
          // The same script works in both bash and zsh.
          case bash, zsh -> AutoComplete.bash(root.getCommandName(), root);
          case fish -> FishCompletion.of(root);
        });
    return 0;
  }
}
