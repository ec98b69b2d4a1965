package io.holdfast.server.cli.gitops;

import io.holdfast.driver.Connection;
import io.holdfast.server.cli.access.OverrideOption;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The options that control how {@code holdfast apply} writes, such as {@code --draft} and {@code
 * --in-steps}. {@code holdfast plan} takes them too, because they affect whether a change would be
 * refused.
 */
final class WriteOptions {
  @Mixin private OverrideOption override = new OverrideOption();

  @Option(
      names = "--draft",
      paramLabel = "name",
      description =
          "Create a draft of this name for each application that changes, and no keys. Withdraw"
              + " the drafts of this name that the files no longer ask for.")
  private String draft;

  @Option(
      names = "--in-steps",
      description = "Write an application in several revisions if one cannot hold its changes.")
  private boolean inSteps;

  @Option(
      names = "--allow-older-commit",
      description =
          "Write although a newer Git commit has been applied, for a deliberate rollback.")
  private boolean olderCommit;

  boolean allowsOlderCommit() {
    return olderCommit;
  }

  OverrideOption override() {
    return override;
  }

  Optional<String> draft() {
    return Optional.ofNullable(draft);
  }

  Optional<ApplicationDrafts> drafts(Connection store, FolderOptions folder) {
    return draft().map(name -> new ApplicationDrafts(store, folder, name, override.message()));
  }

  /**
   * Returns whether changes may be written in several revisions. A draft is always one revision.
   */
  boolean allowsSteps() {
    return inSteps && draft == null;
  }

  /**
   * Returns the arguments that a saved plan keeps. Options such as {@code --override-schema} and
   * {@code --emergency} are not kept, so that each use of one is deliberate.
   */
  List<String> arguments() {
    return Stream.concat(
            draft().map(name -> "--draft=" + name).stream(),
            inSteps ? Stream.of("--in-steps") : Stream.empty())
        .toList();
  }

  /**
   * Takes over {@code --draft} and {@code --in-steps} from a saved plan. Returns false if the
   * command line names a different draft.
   */
  boolean adopt(WriteOptions saved) {
    inSteps |= saved.inSteps;
    draft = draft == null ? saved.draft : draft;
    return saved.draft == null || saved.draft.equals(draft);
  }
}
