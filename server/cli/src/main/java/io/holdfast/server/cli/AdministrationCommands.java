package io.holdfast.server.cli.admin;

import io.holdfast.server.cli.access.ConnectionOptions;
import io.holdfast.server.cli.application.ActivityCommand;
import io.holdfast.server.cli.application.ApplicationCommand;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Supplier;

/** The commands of this package by their names. */
public final class AdministrationCommands {
  private AdministrationCommands() {}

  /**
   * Returns a factory for each command, by name. Commands are created lazily, because each slows
   * down startup.
   */
  public static Map<String, Supplier<Object>> all() {
    Map<String, Supplier<Object>> commands = new LinkedHashMap<>();
    commands.put("member", MemberCommand::new);
    commands.put("endpoint", EndpointCommand::new);
    commands.put("user", UserCommand::new);
    commands.put("role", RoleCommand::new);
    commands.put("tenant", TenantCommand::new);
    commands.put("auth", AuthCommand::new);
    commands.put("encryption", EncryptionCommand::new);
    commands.put("application", ApplicationCommand::new);
    commands.put("schema", SchemaCommand::new);
    commands.put("config", ConfigCommand::new);
    commands.put("activity", ActivityCommand::new);
    commands.put("draft", DraftCommand::new);
    commands.put("rollout", RolloutCommand::new);
    commands.put("approval", ApprovalCommand::new);
    commands.put("alert", AlertCommand::new);
    commands.put("webhook", WebhookCommand::new);
    commands.put("lease", LeaseCommand::new);
    commands.put("compaction", CompactionCommand::new);
    commands.put("alarm", AlarmCommand::new);
    commands.put("defrag", DefragCommand::new);
    commands.put("move-leader", MoveLeaderCommand::new);
    commands.put("downgrade", DowngradeCommand::new);
    return commands;
  }

  /**
   * Returns {@code member list} or {@code endpoint status} if the words name one of them. Scripts
   * call these often, so they are parsed without picocli.
   */
  public static Optional<Callable<Integer>> plain(
      List<String> words, ConnectionOptions connection, String form) {
    if (words.equals(List.of("member", "list"))) {
      return Optional.of(() -> new MemberCommand().list(StoreOptions.plain(connection, form)));
    }
    if (words.equals(List.of("endpoint", "status"))) {
      return Optional.of(
          () -> new EndpointCommand().status(StoreOptions.plain(connection, form), false));
    }
    return Optional.empty();
  }
}
