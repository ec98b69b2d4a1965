package io.holdfast.server.member.opening;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.apply.MemberRecord;
import io.holdfast.server.backupfile.archive.ArchivePlace;
import io.holdfast.server.backupfile.archive.ChainName;
import io.holdfast.server.error.StartupException;
import io.holdfast.server.input.MemberUrl;
import io.holdfast.server.member.config.ArchiveOptions;
import io.holdfast.server.member.config.BootstrapOptions;
import io.holdfast.server.member.config.MachineEnvironment;
import io.holdfast.server.member.config.MemberConfig;
import io.holdfast.server.member.config.StatefulSet;
import io.holdfast.server.transport.Availability;
import io.holdfast.server.transport.MemberInquiry.Answer;
import io.holdfast.server.transport.PeerSecurity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a pod makes of its volume and of scripted responses from the other pods. */
@Tag("unit")
class PodOriginTest {
  private static final long CLUSTER = 77;
  private static final long OLD_ID = 5;
  private static final Duration DAY = Duration.ofDays(1);
  private static final StatefulSet.Scale FORBIDDEN =
      name -> {
        throw new IOException("HTTP status 403");
      };

  @TempDir Path directory;
  @TempDir Path backups;

  private final Map<String, Answer> responses = new HashMap<>();
  private StatefulSet.Scale scale = name -> 3;
  private Set<String> starting = Set.of();
  private int ordinal;
  private int listed = 3;
  private boolean mayBootstrap = true;
  private Optional<Path> marker = Optional.empty();

  private final MachineEnvironment environment =
      new MachineEnvironment(PeerSecurity.plaintext()) {
        @Override
        public Answer inquire(String peerUrl, long millisMax) throws IOException {
          return Optional.ofNullable(responses.get(peerUrl))
              .orElseThrow(() -> new IOException("no response"));
        }

        @Override
        public boolean resolves(String url) {
          return starting.contains(url);
        }

        @Override
        public void pause(long millis) {
          throw new Waits();
        }
      };

  private static final class Waits extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  @Test
  void podZeroBootstrapsWithTheIdsThatTheOthersHaveDrawn() {
    empty(1, 2);
    assertEquals(Set.of(candidate(), 101L, 102L), founders(decide()));
  }

  @Test
  void noOtherPodBootstraps() {
    ordinal = 1;
    empty(0, 2);
    assertWaits();
  }

  @Test
  void aSilentPodPreventsTheBootstrap() {
    empty(1);
    assertWaits();
    empty(2);
    scale = name -> 5;
    assertWaits();
  }

  @Test
  void aPodInTheInitialClusterCountsEvenBeyondTheReplicas() {
    scale = name -> 1;
    assertWaits();
  }

  @Test
  void onePodWithDataPreventsTheBootstrap() {
    empty(1);
    member(2, Availability.UNREADY, Set.of(), List.of());
    assertWaits();
  }

  @Test
  void aPodThatIsBeingScaledAwayPreventsTheBootstrap() {
    empty(1, 2);
    member(4, Availability.UNREADY, Set.of(), List.of());
    assertWaits();
  }

  @Test
  void withTheMarkerFlagAUsedOrUnreadableArchivePreventsTheBootstrap() throws IOException {
    empty(1, 2);
    marker = Optional.of(backups.resolve("marker"));
    assertInstanceOf(MemberOrigin.Founder.class, decide());

    Path archive = Files.createFile(backups.resolve("archive"));
    assertWaits();
    Files.delete(archive);
    Files.createDirectories(
        archive.resolve(ChainName.of(CLUSTER, "db-1", Instant.EPOCH, 1).text()));
    assertWaits();

    marker = Optional.empty();
    assertInstanceOf(MemberOrigin.Founder.class, decide());
  }

  @Test
  void theStateExistingPreventsTheBootstrap() {
    empty(1, 2);
    mayBootstrap = false;
    assertWaits();
  }

  @Test
  void withoutTheApiOnlyAnExplicitInitialClusterIsBootstrapped() {
    scale = FORBIDDEN;
    empty(1);
    assertWaits();
    empty(2);
    listed = 0;
    assertWaits();
    listed = 3;
    assertEquals(3, founders(decide()).size());
  }

  @Test
  void withoutTheApiAPodThatIsStillStartingPreventsTheBootstrap() {
    scale = FORBIDDEN;
    empty(1, 2);
    starting = Set.of(url(3));
    assertWaits();
  }

  @Test
  void aPodDoesNotStartASecondClusterBesideOneThatServes() {
    ordinal = 1;
    member(0, Availability.READY, Set.of(), List.of());
    MemberIdentity old = new MemberIdentity(CLUSTER + 1, OLD_ID);
    String refusal =
        assertThrows(StartupException.class, () -> decide(Optional.of(old))).getMessage();
    assertTrue(refusal.contains(url(0) + " serves cluster 4d"), refusal);

    responses.put(url(2), new Answer(CLUSTER + 1, List.of(), Set.of(), Availability.READY, 0));
    assertEquals(new MemberOrigin.Restart(old), decide(Optional.of(old)));
  }

  @Test
  void aPodJoinsUnderTheIdThatItDrewBeforeARestart() {
    ordinal = 1;
    long id = candidate();
    member(0, Availability.UNREADY, Set.of(), List.of(self(id, List.of())));
    MemberOrigin joiner = assertInstanceOf(MemberOrigin.Joiner.class, decide());
    assertEquals(new MemberIdentity(CLUSTER, id), joiner.identity());
  }

  @Test
  void anEmptyPodNeverTakesAnIdThatHasRun() {
    long id = candidate();
    member(1, Availability.UNREADY, Set.of(), List.of(self(id, List.of("http://db-0:2379"))));
    assertWaits();
    assertNotEquals(id, candidate());
  }

  @Test
  void anEmptyPodNeverTakesTheIdThatHasItsPeerUrl() {
    member(1, Availability.UNREADY, Set.of(), List.of(self(OLD_ID, List.of())));
    assertWaits();
  }

  @Test
  void aPodWithDataRestartsWithoutTheOthersAndWithoutTheApi() {
    scale =
        name -> {
          throw new AssertionError("it asked Kubernetes");
        };
    MemberIdentity kept = new MemberIdentity(CLUSTER, OLD_ID);
    assertEquals(new MemberOrigin.Restart(kept), decide(Optional.of(kept)));
  }

  @Test
  void theDataOfARemovedMemberIsKeptButNotUsed() throws IOException {
    Files.writeString(Files.createDirectory(directory.resolve("member")).resolve("file"), "data");
    member(1, Availability.UNREADY, Set.of(OLD_ID), List.of());
    MemberIdentity foreign = new MemberIdentity(CLUSTER + 1, OLD_ID);
    assertEquals(new MemberOrigin.Restart(foreign), decide(Optional.of(foreign)));

    assertThrows(Waits.class, () -> decide(Optional.of(new MemberIdentity(CLUSTER, OLD_ID))));
    assertFalse(Files.exists(directory.resolve("member/file")));
    assertTrue(Files.exists(directory.resolve("member.removed/file")));
  }

  private void empty(int... pods) {
    for (int pod : pods) {
      responses.put(url(pod), new Answer(0, List.of(), Set.of(), Availability.EMPTY, 100L + pod));
    }
  }

  private void member(int pod, Availability state, Set<Long> removed, List<MemberRecord> members) {
    responses.put(url(pod), new Answer(CLUSTER, members, removed, state, 0));
  }

  private MemberRecord self(long id, List<String> clientUrls) {
    return new MemberRecord(id, "db-" + ordinal, List.of(url(ordinal)), clientUrls, false);
  }

  private static Set<Long> founders(MemberOrigin origin) {
    return assertInstanceOf(MemberOrigin.Founder.class, origin).founding().founders().stream()
        .map(MemberRecord::memberId)
        .collect(Collectors.toSet());
  }

  private long candidate() {
    PodVolume volume = new PodVolume(config(), environment);
    return volume.candidate().orElseGet(volume::newCandidate);
  }

  private void assertWaits() {
    assertThrows(Waits.class, this::decide);
  }

  private MemberOrigin decide() {
    return decide(Optional.empty());
  }

  private MemberOrigin decide(Optional<MemberIdentity> kept) {
    MemberConfig config = config();
    return new PodOrigin(config, environment, config.statefulSet().orElseThrow()).decide(kept);
  }

  private MemberConfig config() {
    SortedMap<String, List<String>> initial = new TreeMap<>();
    for (int pod = 0; pod < listed; pod++) {
      initial.put("db-" + pod, List.of(url(pod)));
    }
    String name = "db-" + ordinal;
    return MemberConfig.builder(name, directory)
        .initialCluster(initial)
        .option(BootstrapOptions.class, new BootstrapOptions(Optional.empty(), false, marker))
        .archive(
            new ArchiveOptions(
                new ArchivePlace.Folder(backups.resolve("archive")), DAY, DAY, DAY, DAY, 1))
        .listenPeerUrls(List.of("http://127.0.0.1:0"))
        .initialAdvertisePeerUrls(List.of(url(ordinal)))
        .statefulSet(
            StatefulSet.ofPod(name, MemberUrl.parse(url(ordinal)), listed, mayBootstrap, scale)
                .orElseThrow())
        .build();
  }

  private static String url(int pod) {
    return "http://db-" + pod + ".peers.invalid:2380";
  }
}
