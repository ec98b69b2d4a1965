package io.holdfast.server.configuration.manage;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.holdfast.api.holdfastpb.ApplicationCoordinationResponse;
import io.holdfast.api.holdfastpb.JobClaim;
import io.holdfast.api.holdfastpb.ProfileCoordination;
import io.holdfast.api.holdfastpb.ServiceRegistration;
import io.holdfast.driver.shared.internal.CoordinationKeys;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.rollout.ReportKey;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.auth.AccessKind;
import io.holdfast.server.auth.AuthState;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.configuration.model.KeySearch;
import io.holdfast.server.member.replica.MemberContext;
import io.holdfast.server.member.replica.StoreView;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.KeyValue;
import io.holdfast.server.reserved.CompanionKey;
import java.io.IOException;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Reads the locks, elections, scheduled jobs and service registrations of one application. Use it
 * in a {@code ClientWork} task, which limits its memory and CPU time.
 *
 * <p>The caller needs no permission on the keys that are read. The application's developers have
 * none, because its instances also keep their own data there. The caller must instead be allowed to
 * read both the instances' status reports and the profile's layer, as only the developers' roles
 * are.
 */
public final class CoordinationState {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final int REGISTRATION_BYTES_MAX = 256 << 10;

  /** The estimated memory that one key takes in the response, as messages and as JSON. */
  private static final long ITEM_BYTES = 1000;

  private final StoreView store;
  private final ApplicationKeys application;
  private final CoordinationKeys keys;
  private final AuthState auth;
  private final Instant now;

  public CoordinationState(MemberContext member, StoreView store, ApplicationKeys application) {
    this.store = store;
    this.application = application;
    this.keys = new CoordinationKeys(application.root(), application.application());
    this.auth = member.applier().auth();
    this.now = Instant.ofEpochMilli(member.environment().wallMillis());
  }

  public ApplicationCoordinationResponse.Builder readAs(Caller caller) {
    auth.checkKeys(
        caller, KeyRange.prefix(ReportKey.prefixOf(application.application())), AccessKind.READ);
    Set<String> profiles = new TreeSet<>();
    for (String start : List.of(keys.own(), keys.services())) {
      KeySearch.folders(store, start)
          .forEach(folder -> profiles.add(folder.substring(start.length(), folder.length() - 1)));
    }
    return ApplicationCoordinationResponse.newBuilder()
        .addAllProfiles(
            profiles.stream()
                .filter(profile -> maySee(caller, profile))
                .map(this::of)
                .filter(
                    one ->
                        one.getLocksCount()
                                + one.getElectionsCount()
                                + one.getJobsCount()
                                + one.getRegistrationsCount()
                            > 0)
                .toList());
  }

  private boolean maySee(Caller caller, String profile) {
    String layer =
        application.layer(profile.equals(CoordinationKeys.DEFAULT_PROFILE) ? "" : profile);
    return auth.isUnrestricted(caller)
        || auth.allows(caller, KeyRange.prefix(layer), AccessKind.READ);
  }

  private ProfileCoordination of(String profile) {
    String own = keys.own(profile);
    String locks = own + CoordinationKeys.LOCKS;
    String elections = own + CoordinationKeys.ELECTIONS;
    String services = keys.instances(profile);
    return ProfileCoordination.newBuilder()
        .setProfile(profile)
        .addAllLocks(Queues.ofLocks(locks, keysIn(locks)))
        .addAllElections(Queues.ofElections(elections, keysIn(elections)))
        .addAllJobs(
            Stream.concat(jobs(own + "jobs/", "quarkus"), jobs(own + "shedlock/", "shedlock"))
                .sorted(Comparator.comparing(JobClaim::getName))
                .toList())
        .addAllRegistrations(
            keysIn(services).stream()
                .map(pair -> registration(services, pair))
                .sorted(Comparator.comparing(ServiceRegistration::getInstance))
                .toList())
        .build();
  }

  private List<KeyValue> keysIn(String folder) {
    List<KeyValue> found = new ArrayList<>();
    store.forEach(
        KeyRange.prefix(folder),
        true,
        pair -> {
          if (CompanionKey.owner(pair.key()).isEmpty()) {
            WorkMeter.hold(ITEM_BYTES);
            found.add(pair);
          }
        });
    return found;
  }

  private Stream<JobClaim> jobs(String folder, String scheduler) {
    return keysIn(folder).stream()
        .map(
            pair ->
                claimIn(pair)
                    .setName(StoredText.shortened(StoredText.nameIn(folder, pair)))
                    .setScheduler(scheduler)
                    .build());
  }

  /**
   * Parses the lock of a scheduled job. Its value has the start time, the end time, a token and
   * optional further fields, separated by spaces.
   */
  private JobClaim.Builder claimIn(KeyValue pair) {
    List<String> fields = StoredText.fieldsOf(pair);
    if (fields.size() < 3) {
      return JobClaim.newBuilder();
    }
    try {
      Instant until = Instant.parse(fields.get(1));
      return JobClaim.newBuilder()
          .setInstance(StoredText.instanceIn(pair))
          .setFrom(Instant.parse(fields.get(0)).toString())
          .setUntil(until.toString())
          .setHeld(until.isAfter(now));
    } catch (DateTimeParseException invalid) {
      return JobClaim.newBuilder();
    }
  }

  private static ServiceRegistration registration(String folder, KeyValue pair) {
    JsonNode json = parse(pair.value());
    return ServiceRegistration.newBuilder()
        .setId(StoredText.unescaped(StoredText.nameIn(folder, pair)))
        .setInstance(StoredText.shortened(json.path("instance").asText("")))
        .setAddress(StoredText.shortened(json.path("address").asText("")))
        .setPort(json.path("port").asInt())
        .build();
  }

  /** Parses JSON. Returns a missing node if the value is malformed or too large. */
  private static JsonNode parse(byte[] value) {
    try {
      return value.length > REGISTRATION_BYTES_MAX
          ? MissingNode.getInstance()
          : JSON.readTree(value);
    } catch (IOException malformed) {
      return MissingNode.getInstance();
    }
  }
}
