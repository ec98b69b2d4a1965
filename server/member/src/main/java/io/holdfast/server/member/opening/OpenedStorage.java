package io.holdfast.server.member.opening;

import io.holdfast.server.apply.MemberDirectory;
import io.holdfast.server.member.config.BootstrapOptions;
import io.holdfast.server.member.config.ConfigRules;
import io.holdfast.server.member.config.MemberConfig;
import io.holdfast.server.member.config.MemberEnvironment;
import io.holdfast.server.raft.Restored;
import java.util.List;

/**
 * The first stage of a member: its files are open and belong together, and it is known who it is
 * and from where it goes on.
 *
 * @param recovered from where it goes on
 */
public record OpenedStorage(
    MemberConfig config,
    MemberEnvironment environment,
    MemberIdentity identity,
    MemberFiles files,
    RecoveredState recovered) {

  /** The same without the entries that were read from the WAL, so that they can be freed. */
  public OpenedStorage withoutEntries() {
    Restored all = recovered.restored();
    Restored none =
        new Restored(
            all.hardState(), all.snapshot(), List.of(), all.appliedIndex(), all.repairing());
    StorageOpening.Opened open = files.storage();
    return new OpenedStorage(
        config,
        environment,
        identity,
        new MemberFiles(
            files.directory(),
            files.space(),
            files.snapshots(),
            new StorageOpening.Opened(
                open.votes(), open.wal(), open.storeFile(), open.store(), none, open.rebuilt())),
        new RecoveredState(none, recovered.known()));
  }

  /**
   * Checks the configuration, and opens the files; mends what can be mended.
   *
   * @param resources where what is open is noted, for the caller to close, also after a failure
   * @throws io.holdfast.server.error.StartupException when the member cannot start with this
   *     configuration and these files, with what to do about it
   */
  public static OpenedStorage open(
      MemberConfig config, MemberEnvironment environment, Resources resources) {
    ConfigRules.check(config);
    BootstrapOptions.of(config)
        .backup()
        .ifPresent(backup -> InitialRestore.run(backup, config, environment));
    MemberOrigin origin = MemberOrigin.of(config, environment);
    if (config.forceNewCluster()) {
      ForcedCluster.check(origin, config);
    }
    MemberFiles files = MemberFiles.open(config, origin.identity(), environment, resources);
    RecoveredState recovered =
        RecoveredState.of(
            origin,
            files,
            MemberDirectory.read(
                files.storage().storeFile().backend().bucket(MemberDirectory.BUCKET)),
            config,
            environment);
    // Whatever the flags: Raft never runs while the file says that it has not.
    new PodVolume(config, environment).dropCandidate(origin.identity().memberId());
    BootstrapMarker.write(config, environment.disk());
    return new OpenedStorage(config, environment, origin.identity(), files, recovered);
  }
}
