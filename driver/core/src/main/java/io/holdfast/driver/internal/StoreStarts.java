package io.holdfast.driver.internal;

import io.holdfast.api.holdfastpb.StartKey;
import io.holdfast.api.holdfastpb.StartReportRequest;
import io.holdfast.api.holdfastpb.StartReportRequest.Step;
import io.holdfast.api.holdfastpb.StartReportResponse;
import io.holdfast.api.holdfastpb.StartsGrpc;
import io.holdfast.driver.Bytes;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.shared.internal.StartCalls;
import java.util.ArrayList;
import java.util.List;

/** Implements {@link StartCalls}, which reports an application's startup attempts to the store. */
record StoreStarts(AdministrativeCalls calls, String namespace) implements StartCalls {
  @Override
  public StartCalls.Advice begin(StartCalls.Attempt attempt, long round, boolean waited) {
    StartReportResponse response =
        send(request(attempt, Step.BEGIN).setRound(round).setWaited(waited));
    List<KeyValue> keys = new ArrayList<>();
    for (StartKey key : response.getKeysList()) {
      Bytes name = Bytes.of(key.getKey().toByteArray());
      Bytes value = Bytes.of(key.getValue().toByteArray());
      keys.add(new KeyValue(name, value, key.getModRevision(), key.getModRevision(), 1, 0));
    }
    return new StartCalls.Advice(
        response.getJob() ? "JOB" : response.getVerdict().name(),
        response.getRound(),
        response.getRevision(),
        keys);
  }

  @Override
  public void starting(StartCalls.Attempt attempt) {
    send(request(attempt, Step.STARTING));
  }

  @Override
  public void started(StartCalls.Attempt attempt) {
    send(request(attempt, Step.STARTED));
  }

  @Override
  public void fellBack(StartCalls.Attempt attempt, List<String> properties) {
    send(request(attempt, Step.FELL_BACK).addAllProperties(properties));
  }

  @Override
  public void ended(StartCalls.Attempt attempt) {
    send(request(attempt, Step.ENDED));
  }

  @Override
  public void confirm(StartCalls.Attempt attempt, long revision, boolean allValues) {
    send(request(attempt, allValues ? Step.CONFIRM : Step.SUPERSEDE).setRevision(revision));
  }

  private StartReportRequest.Builder request(StartCalls.Attempt attempt, Step step) {
    return StartReportRequest.newBuilder()
        .setStep(step)
        .setNamespace(namespace)
        .setPrefix(attempt.prefix())
        .setApplication(attempt.application())
        .addAllProfiles(attempt.profiles())
        .addAllSharedLayers(attempt.sharedLayers())
        .setVersion(attempt.version())
        .setProgram(attempt.program())
        .setAttempt(attempt.id());
  }

  private StartReportResponse send(StartReportRequest.Builder request) {
    return calls.read("starts.report", StartsGrpc.getReportMethod(), request.build());
  }
}
