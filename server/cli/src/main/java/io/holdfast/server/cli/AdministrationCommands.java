package io.holdfast.server.cli;

import io.holdfast.server.cli.access.ConnectionOptions;
import io.holdfast.server.cli.admin.AlarmCommand;
import io.holdfast.server.cli.admin.AlertCommand;
import io.holdfast.server.cli.admin.ApprovalCommand;
import io.holdfast.server.cli.admin.AuthCommand;
import io.holdfast.server.cli.admin.CompactionCommand;
import io.holdfast.server.cli.admin.DefragCommand;
import io.holdfast.server.cli.admin.DowngradeCommand;
import io.holdfast.server.cli.admin.DraftCommand;
import io.holdfast.server.cli.admin.EncryptionCommand;
import io.holdfast.server.cli.admin.EndpointCommand;
import io.holdfast.server.cli.admin.LeaseCommand;
import io.holdfast.server.cli.admin.MemberCommand;
import io.holdfast.server.cli.admin.MoveLeaderCommand;
import io.holdfast.server.cli.admin.RoleCommand;
import io.holdfast.server.cli.admin.RolloutCommand;
import io.holdfast.server.cli.admin.SchemaCommand;
import io.holdfast.server.cli.admin.StoreOptions;
import io.holdfast.server.cli.admin.TenantCommand;
import io.holdfast.server.cli.admin.UserCommand;
import io.holdfast.server.cli.admin.WebhookCommand;
import io.holdfast.server.cli.application.ActivityCommand;
import io.holdfast.server.cli.application.ApplicationCommand;
import io.holdfast.server.cli.application.ConfigCommand;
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
   * Returns {@code config show}, {@code member list} or {@code endpoint status} if the words name
   * one of them. Scripts call these often, so they are parsed without picocli.
   */
  public static Optional<Callable<Integer>> plain(
      List<String> words, ConnectionOptions connection, String form, Optional<String> profiles) {
    if (words.size() == 3 && words.subList(0, 2).equals(List.of("config", "show"))) {
      return Optional.of(
          ConfigCommand.plainShow(
              StoreOptions.plain(connection, form), words.get(2), profiles.orElse("")));
    }
    if (profiles.isPresent()) {
      return Optional.empty();
    }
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
