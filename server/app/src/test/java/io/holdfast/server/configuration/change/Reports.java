package io.holdfast.server.configuration.change;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.Connection;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.RangeRequest;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.rollout.Rollout;
import io.holdfast.formats.rollout.Assignment;
import io.holdfast.formats.rollout.ErrorRequest;
import io.holdfast.formats.rollout.RestartRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Writes the reports of an application's instances, as its ConfigSource would. */
public record Reports(Connection store, String application) {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final Pattern START_REVISION = Pattern.compile("\"startRevision\":\\d+,");

  /** An instance that runs with the stored values. */
  public void announce(String id) {
    write(id, "", "");
  }

  /** An instance with holdfast.config.restart=exit that has not been asked anything. */
  public void offerExit(String id) {
    write(id, "'restart':{},", "");
  }

  /** The same, with the revision that it has applied, and further fields that end with a comma. */
  public void offerExit(String id, long revision, String fields) {
    write(id, "'restart':{},'revision':" + revision + "," + fields, "");
  }

  /** An instance that runs with the stored values, with the field errors in single quotes. */
  public void announce(String id, String errors) {
    write(id, "'errors':" + errors + ",", "");
  }

  /** Writes the report of an instance that takes no part in rollouts yet; returns its revision. */
  public long startWithoutId(String id) {
    String report = "{'format':1,'instance':'pod-%s','revision':1,'prefixes':['config/%s/']}";
    return store.put(keyOf(id), report.formatted(id, application).replace('\'', '"')).revision();
  }

  /** Answers that it is ready, with its ID as the consent. It keeps the revision of its start. */
  public void answerCheck(RestartRequest check) {
    Matcher start =
        START_REVISION.matcher(
            store.get(keyOf(check.instance())).map(pair -> pair.value().asUtf8()).orElse(""));
    write(
        check.instance(),
        (start.find() ? start.group() : "")
            + "'restart':{'run':'%s','check':%d,'ready':true,'consent':'%s'},"
                .formatted(check.run(), check.check(), check.instance()),
        "");
  }

  /** Answers an assignment; an empty failure means that the instance is ready. */
  public void answer(Assignment assignment, String failure) {
    write(
        assignment.instance(),
        "",
        "{'run':'%s','check':%d,'ready':%b,'failure':'%s'}"
            .formatted(assignment.run(), assignment.check(), failure.isEmpty(), failure));
  }

  /** Answers that the change leaves all its properties as they are. */
  public void answerUnaffected(Assignment assignment) {
    answerReady(assignment, "", "'unaffected':true");
  }

  /** With further fields of the report, each followed by a comma, and of its result. */
  public void answerReady(Assignment assignment, String reportFields, String resultFields) {
    write(
        assignment.instance(),
        reportFields,
        "{'run':'%s','check':%d,'ready':true,%s}"
            .formatted(assignment.run(), assignment.check(), resultFields));
  }

  public String keyOf(String id) {
    return RolloutKeys.INSTANCES + application + "/" + id;
  }

  private void write(String id, String fields, String trial) {
    String report =
        "{'format':1,'id':'%s','instance':'pod-%s','labels':{'pod':'%s'},%s"
            + "'prefixes':['config/%s/','config/application/'],'rollouts':[%s]}";
    store.put(
        keyOf(id), report.formatted(id, id, id, fields, application, trial).replace('\'', '"'));
  }

  public List<Assignment> assignments() {
    KeyRange range = KeyRange.prefix(Assignment.PREFIX + application + "/");
    return store.range(RangeRequest.of(range)).keyValues().stream()
        .filter(pair -> !pair.key().asUtf8().endsWith(".errors"))
        .map(pair -> Assignment.parse(pair.key().asUtf8(), pair.value().asUtf8()).orElseThrow())
        .toList();
  }

  public List<ErrorRequest> errorRequests() {
    return store.range(KeyRange.prefix(Assignment.PREFIX + application + "/")).keyValues().stream()
        .flatMap(pair -> ErrorRequest.parse(pair.key().asUtf8(), pair.value().asUtf8()).stream())
        .toList();
  }

  public List<RestartRequest> restartRequests() {
    return store.range(KeyRange.prefix(Assignment.PREFIX)).keyValues().stream()
        .flatMap(pair -> RestartRequest.parse(pair.key().asUtf8(), pair.value().asUtf8()).stream())
        .toList();
  }

  /** Answers the readiness checks, and returns the instances that are asked to exit. */
  public List<String> answerChecks() {
    List<RestartRequest> all = restartRequests();
    for (RestartRequest request : all) {
      assertEquals(Optional.empty(), Assignment.parse(request.key(), request.value()));
      if (!request.isExit()
          && !store.range(KeyRange.single(keyOf(request.instance()))).keyValues().isEmpty()) {
        answerCheck(request);
      }
    }
    return all.stream().filter(RestartRequest::isExit).map(RestartRequest::instance).toList();
  }

  /** Waits for a state, while the chosen instances report that they are ready, or stay silent. */
  public Rollout await(String name, boolean answering, Predicate<Rollout> wanted) {
    long deadline = System.nanoTime() + PATIENCE.toNanos();
    while (true) {
      Rollout rollout = Administration.of(store).rollouts().get(name).orElseThrow();
      if (wanted.test(rollout)) {
        return rollout;
      }
      assertTrue(System.nanoTime() - deadline < 0, rollout::toString);
      if (answering) {
        assignments().forEach(one -> answer(one, ""));
      }
      LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
    }
  }
}
