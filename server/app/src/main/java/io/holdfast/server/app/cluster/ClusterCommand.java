package io.holdfast.server.app.cluster;

import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.access.ConnectionOptions;
import io.holdfast.server.cli.access.ExitCodes;
import io.holdfast.server.cli.admin.Group;
import io.holdfast.server.cli.certificate.CertCommand;
import io.holdfast.server.cli.certificate.PlannedMember;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * {@code holdfast cluster}: maintains a cluster, and keeps the directory that {@code holdfast init}
 * created for it (the cluster folder) up to date.
 */
@Command(
    name = "cluster",
    mixinStandardHelpOptions = true,
    description = {
      "Maintain a cluster from `holdfast init` and its folder.",
      "",
      "Each command updates the folder; then copy the members' folders to their hosts. After an"
          + " interruption, run the command again. The endpoints, the CA and root's password come"
          + " from the folder, unless you pass them as options."
    },
    footer = {
      "",
      "Examples:",
      "  holdfast cluster renew",
      "  holdfast cluster replace n3.example n4.example --dry-run"
    })
public final class ClusterCommand extends Group {
  private static final String MEMBER = "[NAME=]HOST[:PORT], as for `holdfast init`.";
  private static final String NAME = "The member's name, which is also that of its folder.";
  private static final String START =
      "Start each new member with an empty data directory; the deb's install-member starts it.\n";

  /** The {@code --days} option: the validity of new certificates. */
  static final class Days {
    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    @Option(
        names = "--days",
        paramLabel = "number",
        defaultValue = "" + FolderCertificates.DAYS,
        description = "Validity of the certificates, in days (default: ${DEFAULT-VALUE}).")
    private int days;

    int checked() {
      CertCommand.checkDays(spec, days);
      return days;
    }
  }

  @Command(
      name = "add",
      description = "Add members, and write their folders.",
      footer = {"", "Examples:", "  holdfast cluster add n4.example n5.example"})
  int add(
      @Mixin FolderOptions options,
      @Mixin ConnectionOptions connection,
      @Parameters(arity = "1..*", paramLabel = "MEMBER", description = MEMBER)
          List<String> members) {
    return options.run(
        folder -> {
          List<PlannedMember> wanted = parse(folder, members);
          change(options, folder, connection, Set.of(), cluster -> cluster.add(wanted));
          return START + options.reloadEndpoints();
        });
  }

  @Command(
      name = "replace",
      description = "Replace a member whose host or data is lost.",
      footer = {
        "",
        "Examples:",
        "  holdfast cluster replace n3.example n4.example",
        "  holdfast cluster replace n3.example    # on the same host"
      })
  int replace(
      @Mixin FolderOptions options,
      @Mixin ConnectionOptions connection,
      @Parameters(index = "0", paramLabel = "NAME", description = NAME) String name,
      @Parameters(
              index = "1",
              arity = "0..1",
              paramLabel = "SUCCESSOR",
              description = MEMBER + " The default is the same name and address.")
          String successor) {
    return options.run(
        folder -> {
          Optional<PlannedMember> wanted =
              Optional.ofNullable(successor).map(text -> parse(folder, text));
          change(
              options, folder, connection, Set.of(name), cluster -> cluster.replace(name, wanted));
          return START + options.reloadEndpoints();
        });
  }

  @Command(
      name = "remove",
      description = "Remove a member permanently.",
      footer = {"", "Examples:", "  holdfast cluster remove n5.example"})
  int remove(
      @Mixin FolderOptions options,
      @Mixin ConnectionOptions connection,
      @Parameters(paramLabel = "NAME", description = NAME) String name) {
    return options.run(
        folder -> {
          change(options, folder, connection, Set.of(name), cluster -> cluster.remove(name));
          return "On the host of "
              + name
              + ", disable the service, and delete its keys and data.\n"
              + options.reloadEndpoints();
        });
  }

  @Command(
      name = "renew",
      description = "Renew the members' certificates, even if they have expired.",
      footer = {"", "Examples:", "  holdfast cluster renew"})
  int renew(
      @Mixin FolderOptions options, @Mixin ConnectionOptions connection, @Mixin Days validity) {
    int days = validity.checked();
    return options.run(
        folder -> {
          options.withClusterIfPossible(folder, connection, RunningCluster::updateFolder);
          new FolderCertificates(folder).renew(days);
          return "The members need no restart.";
        });
  }

  @Command(
      name = "rotate-ca",
      description = {
        "Replace both CAs without downtime, in three steps.",
        "",
        "Copy the folders after each step. The next one checks that all members have them."
      },
      footer = {
        "",
        "Examples:",
        "  holdfast cluster rotate-ca trust     # then give admin/ca.pem to all clients",
        "  holdfast cluster rotate-ca issue     # certificates from the new CAs",
        "  holdfast cluster rotate-ca finish    # stop trusting the old CAs"
      })
  int rotateCa(
      @Mixin FolderOptions options,
      @Mixin ConnectionOptions connection,
      @Mixin Days validity,
      @Parameters(paramLabel = "STEP", description = "In this order: ${COMPLETION-CANDIDATES}.")
          CaRotation.Step step) {
    int days = validity.checked();
    return options.run(
        folder -> {
          options.withCluster(folder, connection, Set.of(), RunningCluster::updateFolder);
          return new CaRotation(folder).run(step, days);
        });
  }

  @Command(
      name = "rotate-key",
      description = "Add a new encryption key to the folder, before the cluster uses it.",
      footer = {
        "",
        "Examples:",
        "  holdfast cluster rotate-key",
        "  holdfast encryption change-key    # after you have copied the folders"
      })
  int rotateKey(@Mixin FolderOptions options, @Mixin ConnectionOptions connection) {
    return options.run(
        folder -> {
          change(
              options,
              folder,
              connection,
              Set.of(),
              cluster -> new FolderKeys(folder).rotate(cluster.usedKeys()));
          return "Then run: holdfast encryption change-key\nEarlier copies of the folder cannot open the backups from then on.";
        });
  }

  @Command(
      name = "restore",
      mixinStandardHelpOptions = true,
      description = {
        "Restore all members from a backup.",
        "",
        "Verifies the backup and its encryption keys, and puts it into the members' folders. Each"
            + " member restores it at its next start. No data is deleted."
      },
      footer = {
        "",
        "Examples:",
        "  holdfast cluster restore backup.db --dry-run    # only verify it",
        "  holdfast cluster restore backup.db",
        "  holdfast cluster restore backup.db m1.example m2.example m3.example",
        "  holdfast cluster restore --cancel"
      })
  int restore(
      @Mixin FolderOptions options,
      @Option(
              names = "--cancel",
              description =
                  "Cancel a prepared restore, so that the members start with the data that they have.")
          boolean cancel,
      @Parameters(
              index = "0",
              arity = "0..1",
              paramLabel = "BACKUP",
              description = "The backup file.")
          Path backup,
      @Parameters(
              index = "1..*",
              arity = "0..*",
              paramLabel = "MEMBER",
              description = MEMBER + " The default is the folder's members.")
          List<String> members) {
    if (cancel == (backup != null)) {
      throw CommandFailure.usage("specify either a BACKUP or --cancel", "");
    }
    return options.run(
        folder -> {
          if (cancel) {
            new FolderRestore(folder).cancel();
            return "Where you have renamed a data directory, rename it back before the copy.\nStart the members; the deb's install-member starts them.\n"
                + options.reloadEndpoints();
          }
          new FolderRestore(folder)
              .prepare(
                  backup, parse(folder, members == null ? List.of() : members), options.isDryRun());
          return "Where a host still has a data directory, rename it before the copy.\nStart all members together; the deb's install-member starts them.\n"
              + "To keep the present data instead, run: holdfast cluster restore --cancel\n"
              + options.reloadEndpoints();
        });
  }

  @Command(
      name = "rebuild",
      description = {
        "Rebuild a lost or outdated folder from the members' hosts.",
        "",
        "First export each member's files into its folder. If the CAs' keys are lost, new CAs"
            + " replace them without downtime, and `rotate-ca` continues with the step \"issue\"."
      },
      footer = {
        "",
        "Examples:",
        "  mkdir -p -m 700 cluster cluster/n1    # this and the next line for each member",
        "  ssh root@n1 /usr/share/holdfast/install-member --export | tar -C cluster/n1 -xf -",
        "  holdfast cluster rebuild"
      })
  int rebuild(
      @Mixin FolderOptions options, @Mixin ConnectionOptions connection, @Mixin Days validity) {
    int days = validity.checked();
    return options.runOnIncomplete(
        folder -> {
          FolderRebuild rebuild = new FolderRebuild(folder);
          rebuild.prepare();
          boolean guessed = !options.hasLogin() && rebuild.guessPassword();
          int outcome =
              options.withClusterIfPossible(
                  folder,
                  connection,
                  cluster -> {
                    rebuild.requireAllRunningMembers();
                    cluster.updateFolder();
                  });
          if (guessed && outcome == ExitCodes.REFUSED) {
            folder.change().discard(ClusterFolder.PASSWORD);
          }
          return rebuild.finish(days);
        });
  }

  /**
   * Runs a task that changes the cluster. All file changes are staged before any membership request
   * is sent, so an error in the cluster folder leaves the cluster unchanged.
   */
  private static void change(
      FolderOptions options,
      ClusterFolder folder,
      ConnectionOptions connection,
      Set<String> leaving,
      FolderOptions.ClusterTask task) {
    options.withCluster(
        folder,
        connection,
        leaving,
        cluster -> {
          task.run(cluster);
          cluster.updateFolder();
          new FolderCertificates(folder).renewExpiring();
        });
  }

  private static List<PlannedMember> parse(ClusterFolder folder, List<String> members) {
    return members.stream().map(text -> parse(folder, text)).toList();
  }

  /**
   * Parses a {@code [NAME=]HOST[:PORT]} argument. If it is the name of an existing member's folder,
   * it refers to that member instead of a host.
   */
  private static PlannedMember parse(ClusterFolder folder, String text) {
    try {
      return folder
          .member(text)
          .map(MemberFolder::address)
          .orElseGet(() -> PlannedMember.parse(text));
    } catch (IllegalArgumentException invalid) {
      throw CommandFailure.usage(text + ": " + invalid.getMessage(), "");
    }
  }
}
