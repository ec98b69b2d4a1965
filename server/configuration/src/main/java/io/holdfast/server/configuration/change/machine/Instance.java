package io.holdfast.server.configuration.change.machine;

import io.holdfast.formats.rollout.ErrorRequest;
import io.holdfast.formats.rollout.Evidence;
import io.holdfast.formats.rollout.RestartConsent;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What a running instance reports.
 *
 * @param id empty if it cannot take part in rollouts
 * @param labels each as {@code name=value}
 * @param prefixes the layers that it reads
 * @param starting whether it is starting; one that has joined a rollout counts as starting until it
 *     is ready
 * @param stopping whether it is shutting down in an orderly way
 * @param trials its result for each rollout, by {@link Run#id}
 * @param restart present if it exits when the leader asks it to
 * @param startRevision an upper bound for the store revision whose values it read at startup
 * @param initializing whether the application is still starting, and so does not yet report the
 *     state of each property
 * @param errors empty if its library counts none
 */
public record Instance(
    String id,
    String application,
    String name,
    long revision,
    List<String> labels,
    List<String> prefixes,
    boolean starting,
    boolean stopping,
    Map<String, Trial> trials,
    Optional<RestartConsent.Answer> restart,
    long startRevision,
    boolean initializing,
    Optional<Errors> errors) {

  /** Creates an instance whose start revision is unknown. */
  public Instance(
      String id,
      String application,
      String name,
      long revision,
      List<String> labels,
      List<String> prefixes,
      boolean starting,
      boolean stopping,
      Map<String, Trial> trials,
      Optional<RestartConsent.Answer> restart) {
    this(
        id,
        application,
        name,
        revision,
        labels,
        prefixes,
        starting,
        stopping,
        trials,
        restart,
        Long.MAX_VALUE,
        false,
        Optional.empty());
  }

  /**
   * Returns a copy whose start revision is at most {@code known}, a revision at which the instance
   * was already running. Earlier libraries report no start revision themselves.
   */
  public Instance runningAt(long known) {
    return new Instance(
        id,
        application,
        name,
        revision,
        labels,
        prefixes,
        starting,
        stopping,
        trials,
        restart,
        Math.min(startRevision, known),
        initializing,
        errors);
  }

  /**
   * Returns a copy with only its progress in each rollout, for a user who may not read its report.
   */
  public Instance anonymous() {
    Map<String, Trial> outcomes = new HashMap<>();
    trials.forEach(
        (run, one) ->
            outcomes.put(
                run,
                new Trial(
                    one.check,
                    one.ready,
                    "",
                    one.failure.isEmpty() ? "" : "it has failed",
                    one.unaffected,
                    Optional.empty())));
    return new Instance(
        id,
        "",
        "(of another team)",
        revision,
        List.of(),
        List.of(),
        starting,
        stopping,
        outcomes,
        restart,
        startRevision,
        initializing,
        errors.map(known -> new Errors(known.rising, Map.of())));
  }

  /**
   * Returns an ID shared by the instances with the same application and layers. Only such an
   * instance can replace this one in a restart.
   */
  String group() {
    return application + prefixes;
  }

  /**
   * What an instance reports about running with the changes of one rollout.
   *
   * @param check the sequence number of the last readiness check that it has run
   * @param notReady the name of a health check that is down; empty if its client library names none
   * @param failure why the change has failed on this instance; empty if it has not
   * @param unaffected whether the change leaves all its properties as they are
   * @param evidence the state of each changed property, such as applied or overridden; empty if its
   *     client library does not report that
   */
  public record Trial(
      int check,
      boolean ready,
      String notReady,
      String failure,
      boolean unaffected,
      Optional<Changed> evidence) {}

  /**
   * The properties that a draft changes for an instance, or would change but for an override.
   *
   * @param listed the state of each, such as applied or overridden, by property name
   * @param omitted how many did not fit into the report, for each state that has some
   */
  public record Changed(Map<String, Evidence> listed, Map<Evidence.State, Integer> omitted) {}

  /**
   * What an instance reports about its errors, by {@link Run#id}.
   *
   * @param rising the rollouts in whose current stage they may have risen
   * @param answers its counts at the time of each rollout's latest request
   */
  public record Errors(Set<String> rising, Map<String, ErrorRequest.Answer> answers) {}

  public static int countStaying(List<Instance> instances) {
    return (int) instances.stream().filter(one -> !one.stopping()).count();
  }

  public boolean isEligible() {
    return !id.isEmpty();
  }

  public Optional<Trial> trialOf(Run run) {
    return Optional.ofNullable(trials.get(run.id()));
  }
}
