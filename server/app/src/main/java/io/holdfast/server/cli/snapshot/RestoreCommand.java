package io.holdfast.server.cli.snapshot;

import io.holdfast.server.alarm.Alarm;
import io.holdfast.server.backupfile.SavedState;
import io.holdfast.server.crypto.RequiredKeys;
import io.holdfast.server.disk.Disk;
import io.holdfast.server.disk.RealDisk;
import io.holdfast.server.input.MemberUrl;
import io.holdfast.server.input.NamedUrls;
import io.holdfast.server.member.config.MemberConfig;
import io.holdfast.server.member.opening.Restore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * {@code holdfast snapshot restore}: a backup becomes the data directory of a new cluster's member.
 */
@Command(
    name = "restore",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Restore a backup into the data directory of a member of a new cluster.",
      "The source can be a Holdfast backup, a WAL archive (point-in-time recovery),"
          + " an etcd snapshot, or the member/snap/db of a stopped etcd member. Run the"
          + " command once for each member, with the same backup, --initial-cluster and"
          + " token; then start the members with the same flags."
    },
    footer = {
      "",
      "Examples:",
      "  holdfast snapshot restore backup.db",
      "  holdfast snapshot restore default.etcd",
      "  holdfast snapshot restore --archive /archive --to-time 2026-03-01T14:05:00Z",
      "  holdfast snapshot restore backup.db --name m1 --data-dir m1.holdfast \\",
      "      --initial-cluster m1=http://10.0.0.1:2380,m2=http://10.0.0.2:2380 \\",
      "      --initial-advertise-peer-urls http://10.0.0.1:2380 --initial-cluster-token new"
    })
final class RestoreCommand implements Callable<Integer> {
  private static final String SUFFIX = ".holdfast";

  @Spec private CommandSpec spec;

  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "FILE",
      description = "The backup file. Omit it to restore from --archive.")
  private Path file;

  @Option(
      names = "--name",
      paramLabel = "text",
      defaultValue = "default",
      description = "Name of the restored member.")
  private String name;

  @Option(
      names = "--data-dir",
      paramLabel = "path",
      description =
          "Data directory to create; must be empty or not exist (default: NAME.holdfast).")
  private Path dataDirectory;

  @Option(
      names = "--wal-dir",
      paramLabel = "path",
      description = "Separate directory for the WAL; must be empty or not exist.")
  private Path walDirectory;

  @Option(
      names = "--etcd-wal-dir",
      paramLabel = "path",
      description = "WAL directory of the source etcd member, if it ran with --wal-dir.")
  private Path etcdWalDirectory;

  @Option(
      names = "--initial-cluster",
      paramLabel = "name=url,...",
      description =
          "Names and peer URLs of all members of the new cluster (default: this member alone).")
  private String initialCluster;

  @Option(
      names = "--initial-advertise-peer-urls",
      paramLabel = "url,...",
      defaultValue = "http://localhost:2380",
      description = "Peer URLs of this member (default: ${DEFAULT-VALUE}).")
  private String peerUrls;

  @Option(
      names = "--initial-cluster-token",
      paramLabel = "text",
      defaultValue = "etcd-cluster",
      description = "Token of the new cluster. Use a new one so that old members cannot join.")
  private String token;

  @Option(
      names = "--bump-revision",
      paramLabel = "number",
      description =
          "Increase the revision by at least this amount. It always goes beyond any revision that"
              + " clients have seen, except that 0 keeps the revision and the history.")
  private Long revisionBump;

  @Option(
      names = "--mark-compacted",
      description =
          "Mark all earlier revisions as compacted, as every increase of the revision does.")
  private boolean markCompacted;

  @Option(
      names = "--skip-hash-check",
      description = "Accept a file without a SHA-256 checksum. All other checks still run.")
  private boolean hashSkipped;

  @Mixin private ArchivedState archived;

  @Override
  public Integer call() {
    if (revisionBump != null && revisionBump < 0) {
      throw usage("--bump-revision " + revisionBump + ": must not be negative");
    }
    if (keepsRevision() && markCompacted) {
      throw usage("--bump-revision 0 keeps the history: remove it or --mark-compacted");
    }
    if (archived.isAskedFor() == (file != null)) {
      throw usage(
          file == null
              ? "specify a FILE or --archive to restore from"
              : "a FILE contains a single state: omit it to restore a revision or time from --archive");
    }
    Restore.Result result = file == null ? restoredFromArchive() : restored(file);
    System.out.printf(
        "Restored %d %s at %s into %s: member %x of new cluster %x%n",
        result.keyCount(),
        result.keyCount() == 1 ? "key" : "keys",
        !keepsRevision() && member().initialCluster().size() > 1
            ? "a revision that the members choose at their first start"
            : "revision " + result.revision(),
        directory(),
        result.memberId(),
        result.clusterId());
    if (result.webhooksDisabled()) {
      spec.commandLine()
          .getErr()
          .println(
              "holdfast: the webhooks are disabled, because no member has the name and peer address"
                  + " of one in the backup; to enable each, run holdfast webhook set");
    }
    for (Alarm alarm : result.alarms()) {
      System.out.printf(
          "The %s alarm is still active, as in etcd: fix its cause, then run `holdfast alarm"
              + " disarm`%n",
          alarm.type().wireName());
    }
    return 0;
  }

  private boolean keepsRevision() {
    return revisionBump != null && revisionBump == 0;
  }

  private Restore.Result restoredFromArchive() {
    MemberConfig member = member();
    if (member.initialCluster().size() > 1) {
      // An archive may grow or expire between two runs, and the members would differ for ever.
      throw usage(
          "all members must be restored from the same state: create a file with"
              + " `holdfast snapshot extract FILE --archive ...` once, and restore each"
              + " member from it");
    }
    Restore.checkTarget(new RealDisk(), member);
    try {
      Path extracted = Files.createTempFile(scratchDirectory(), "holdfast-", ".db");
      try {
        archived.extract(extracted);
        return restored(extracted);
      } finally {
        Files.deleteIfExists(extracted);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("nothing was restored: " + SaveCommand.reason(e), e);
    }
  }

  /** Beside the data directory where possible: the system's temporary one may be small. */
  private Path scratchDirectory() {
    Path parent = directory().toAbsolutePath().normalize().getParent();
    return Files.isWritable(parent) ? parent : Path.of(System.getProperty("java.io.tmpdir"));
  }

  private Restore.Result restored(Path backup) {
    Disk disk = new RealDisk();
    try {
      Path saved = SavedFile.meantBy(disk, backup);
      Restore.Plan plan =
          new Restore.Plan(
              saved,
              member(),
              revisionBump == null ? 0 : revisionBump,
              hashSkipped,
              Optional.ofNullable(etcdWalDirectory),
              keepsRevision() ? OptionalLong.empty() : OptionalLong.of(archived.highestRevision()));
      if (file != null && archived.keys().areGiven()) {
        RequiredKeys required = new RequiredKeys();
        SavedState.of(disk, saved, hashSkipped, bytes -> {})
            .read(record -> required.learn(record.bucket(), record.key(), record.value()));
        archived.keys().check(required);
      }
      Restore restore;
      Restore.Result result;
      try (Progress progress = new Progress("restoring", Files.size(saved))) {
        restore = new Restore(disk, plan, progress);
        result = restore.run();
      }
      archived.keys().report(restore.encryptionKeys(), spec.commandLine().getErr());
      return result;
    } catch (IOException e) {
      throw new UncheckedIOException(
          "nothing was restored from " + backup + ": " + SaveCommand.reason(e), e);
    }
  }

  private Path directory() {
    return dataDirectory == null ? Path.of(name + SUFFIX) : dataDirectory;
  }

  private MemberConfig member() {
    MemberConfig.Builder member =
        MemberConfig.builder(name, directory())
            .initialAdvertisePeerUrls(peerUrls())
            .listenPeerUrls(peerUrls())
            .initialClusterToken(token);
    if (initialCluster != null) {
      member.initialCluster(parsedCluster());
    }
    if (walDirectory != null) {
      member.walDirectory(walDirectory);
    }
    return member.build();
  }

  private SortedMap<String, List<String>> parsedCluster() {
    SortedMap<String, List<String>> members = new TreeMap<>();
    try {
      NamedUrls.parse(initialCluster).forEach((name, urls) -> members.put(name, texts(urls)));
    } catch (IllegalArgumentException unusable) {
      throw usage("--initial-cluster=" + initialCluster + ": " + unusable.getMessage());
    }
    return members;
  }

  private List<String> peerUrls() {
    try {
      return texts(MemberUrl.list(peerUrls));
    } catch (IllegalArgumentException unusable) {
      throw usage("--initial-advertise-peer-urls=" + peerUrls + ": " + unusable.getMessage());
    }
  }

  private static List<String> texts(List<MemberUrl> urls) {
    return urls.stream().map(MemberUrl::toString).toList();
  }

  private ParameterException usage(String message) {
    return new ParameterException(spec.commandLine(), message);
  }
}
