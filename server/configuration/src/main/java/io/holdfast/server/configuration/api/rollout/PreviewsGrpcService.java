package io.holdfast.server.configuration.api.rollout;

import static io.holdfast.server.configuration.api.Calls.invalid;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import io.grpc.stub.StreamObserver;
import io.holdfast.api.etcdserverpb.ResponseHeader;
import io.holdfast.api.holdfastpb.MaskedKeysRequest;
import io.holdfast.api.holdfastpb.MaskedKeysResponse;
import io.holdfast.api.holdfastpb.PreviewDraft;
import io.holdfast.api.holdfastpb.PreviewFinding;
import io.holdfast.api.holdfastpb.PreviewPart;
import io.holdfast.api.holdfastpb.PreviewRequest;
import io.holdfast.api.holdfastpb.PreviewResponse;
import io.holdfast.api.holdfastpb.PreviewRevision;
import io.holdfast.api.holdfastpb.PreviewUsage;
import io.holdfast.api.holdfastpb.PreviewWrite;
import io.holdfast.api.holdfastpb.PreviewsGrpc;
import io.holdfast.server.configuration.api.Calls;
import io.holdfast.server.configuration.change.Change;
import io.holdfast.server.configuration.change.Preview;
import io.holdfast.server.configuration.change.usecase.Previews;
import io.holdfast.server.configuration.change.usecase.RolloutUseCases.NewDraft;
import io.holdfast.server.configuration.check.PlanMessages;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.grpc.Answers;
import io.holdfast.server.grpc.Failures;
import io.holdfast.server.grpc.Responses;
import io.holdfast.server.grpc.memory.CallMemory;
import io.holdfast.server.memory.Reservation;
import io.holdfast.server.memory.ResponseMemory;
import io.holdfast.server.service.Exemption;
import io.holdfast.server.service.WriteFinding;
import java.io.IOException;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Implements the gRPC service {@code holdfastpb.Previews}. */
public final class PreviewsGrpcService extends PreviewsGrpc.PreviewsImplBase {
  private static final int BYTES_MAX = 32 << 20;
  private static final int REVISIONS_MAX = 10_000;

  private static final int USAGE_BYTES_MAX = 1 << 20;

  /**
   * The maximum number of changes and other protobuf fields in a streamed preview request. Two
   * bytes can encode a change, so the request's size does not bound the memory that decoding takes.
   */
  private static final int ELEMENTS_MAX = 200_000;

  private static final long ELEMENT_BYTES = 300;

  /** A streamed preview request is in memory twice: as the received bytes, and decoded. */
  private static final long COPIES = 2;

  /**
   * The bytes reserved from the memory budget for each message of a streamed preview request, in
   * addition to its data. This keeps a client from sending unlimited empty messages.
   */
  private static final int PART_OVERHEAD_BYTES = 64;

  private final Previews previews;

  public PreviewsGrpcService(Previews previews) {
    this.previews = previews;
  }

  @Override
  public void preview(PreviewRequest request, StreamObserver<PreviewResponse> observer) {
    Set<Exemption> asked = EnumSet.noneOf(Exemption.class);
    if (request.getOverrideSchema()) {
      asked.add(Exemption.SCHEMA_OVERRIDE);
    }
    if (request.getEmergency()) {
      asked.add(Exemption.EMERGENCY);
    }
    Answers.send(
        observer,
        () ->
            previews.preview(
                Calls.requester().with(asked), request(request), CallMemory.ofResponse()),
        PreviewsGrpcService::response);
  }

  @Override
  public StreamObserver<PreviewPart> previewInParts(StreamObserver<PreviewResponse> observer) {
    return new Parts(observer, CallMemory.ofResponse().map(ResponseMemory::reservation));
  }

  @Override
  public void maskedKeys(MaskedKeysRequest request, StreamObserver<MaskedKeysResponse> observer) {
    Answers.send(
        observer,
        () -> previews.maskedKeys(Calls.caller(), request.getPrefix(), CallMemory.ofResponse()),
        (header, pairs) ->
            MaskedKeysResponse.newBuilder()
                .setHeader(header)
                .addAllKvs(pairs.stream().map(Responses::keyValue).toList())
                .build());
  }

  private static Previews.Request request(PreviewRequest request) {
    int revisions = request.getAssumedCount() + request.getRevisionsCount();
    if (revisions > REVISIONS_MAX) {
      throw invalid("a preview can have up to 10,000 revisions; split it");
    }
    if (!request.getStoredDraft().isEmpty() && (revisions > 0 || request.hasDraft())) {
      throw invalid("specify either a stored draft or changes");
    }
    PreviewDraft draft = request.getDraft();
    return new Previews.Request(
        changes(request.getAssumedList()),
        changes(request.getRevisionsList()),
        Optional.of(
                new NewDraft(
                    draft.getName(), draft.getTarget(), draft.getMessage(), draft.getReplace()))
            .filter(any -> request.hasDraft()),
        request.getStoredDraft(),
        PlanMessages.options(request.getOptions()),
        usage(request.getAfter()),
        request.getSerializedSize());
  }

  private static List<List<Change>> changes(List<PreviewRevision> revisions) {
    return revisions.stream().map(one -> RolloutMessages.changes(one.getChangesList())).toList();
  }

  private static Map<String, Long> usage(ByteString after) {
    String expected = "the field after must be the usage of an earlier preview";
    if (after.size() > USAGE_BYTES_MAX) {
      throw invalid(expected);
    }
    try {
      return PreviewUsage.parseFrom(after).getAmountsMap();
    } catch (InvalidProtocolBufferException malformed) {
      throw invalid(expected);
    }
  }

  private static PreviewResponse response(ResponseHeader header, Preview preview) {
    PreviewResponse.Builder response =
        PreviewResponse.newBuilder()
            .setHeader(header)
            .setPlan(PlanMessages.response(header, preview.plan()))
            .setDraftId(preview.draftId().orElse(""))
            .setUsage(
                PreviewUsage.newBuilder().putAllAmounts(preview.usage()).build().toByteString());
    for (int revision = 0; revision < preview.writes().size(); revision++) {
      for (Preview.Write write : preview.writes().get(revision)) {
        response.addWrites(
            PreviewWrite.newBuilder()
                .setRevision(revision)
                .setKey(ByteString.copyFrom(write.key().bytes()))
                .setAction(PreviewWrite.Action.valueOf(write.action().name()))
                .setSecret(write.secret())
                .setUnexamined(write.unexamined()));
      }
    }
    for (int revision = 0; revision < preview.findings().size(); revision++) {
      for (WriteFinding finding : preview.findings().get(revision)) {
        response.addFindings(
            PreviewFinding.newBuilder()
                .setKind(PreviewFinding.Kind.valueOf(finding.kind().name()))
                .setRefusal(finding.refusal())
                .setRevision(revision)
                .setKey(finding.key())
                .setProperty(finding.property())
                .setMessage(finding.message()));
      }
    }
    return response.build();
  }

  /**
   * Joins the messages of a streamed preview request, reserving memory for each. Its methods are
   * synchronized because the memory budget's timer may end a stalled call from another thread.
   */
  private final class Parts implements StreamObserver<PreviewPart> {
    private final StreamObserver<PreviewResponse> observer;
    private final Optional<Reservation> memory;
    private ByteString encoded = ByteString.EMPTY;
    private boolean ended;

    Parts(StreamObserver<PreviewResponse> observer, Optional<Reservation> memory) {
      this.observer = observer;
      this.memory = memory;
    }

    @Override
    public synchronized void onNext(PreviewPart part) {
      int bytes = part.getData().size();
      if (encoded.size() + bytes > BYTES_MAX) {
        fail(EtcdError.REQUEST_IS_TOO_LARGE);
      } else if (!ended && reserve(PART_OVERHEAD_BYTES + COPIES * bytes)) {
        encoded = encoded.concat(part.getData());
        memory.ifPresent(held -> held.awaitClient(() -> fail(EtcdError.CLIENT_TOO_SLOW)));
      }
    }

    /**
     * Reserves memory, or fails the call if there is not enough. Returns whether the call
     * continues.
     */
    private boolean reserve(long bytes) {
      if (memory.isPresent()) {
        Reservation held = memory.get();
        boolean never = held.bytes() + bytes > held.budget().workBytesMax();
        if (never || !held.tryAdd(bytes)) {
          held.budget().countRefusal();
          fail(never ? EtcdError.TOO_LARGE_TO_PROCESS : EtcdError.TOO_MANY_REQUESTS);
        }
      }
      return !ended;
    }

    private synchronized void fail(EtcdError error) {
      if (!ended) {
        end();
        observer.onError(Failures.of(error));
      }
    }

    @Override
    public void onError(Throwable cancelled) {
      end();
    }

    private synchronized void end() {
      ended = true;
      encoded = ByteString.EMPTY;
    }

    @Override
    public synchronized void onCompleted() {
      if (ended) {
        return;
      }
      memory.ifPresent(Reservation::clientCaughtUp);
      try {
        int elements = countElements(encoded.newCodedInput());
        if (elements > ELEMENTS_MAX) {
          fail(EtcdError.TOO_LARGE_TO_PROCESS);
        } else if (reserve(ELEMENT_BYTES * elements)) {
          preview(
              DiscardUnknownFieldsParser.wrap(PreviewRequest.parser()).parseFrom(encoded),
              observer);
        }
      } catch (IOException malformed) {
        observer.onError(invalid("the parts do not make up a PreviewRequest"));
      }
      end();
    }
  }

  /**
   * Counts the fields of an encoded {@code PreviewRequest}, including those inside its revisions
   * and options, without decoding it.
   */
  private static int countElements(CodedInputStream request) throws IOException {
    int count = 0;
    for (int tag = request.readTag(); tag != 0; tag = request.readTag(), count++) {
      if (WireFormat.getTagFieldNumber(tag) <= PreviewRequest.OPTIONS_FIELD_NUMBER
          && WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_LENGTH_DELIMITED) {
        int outer = request.pushLimit(request.readRawVarint32());
        for (; !request.isAtEnd() && count <= ELEMENTS_MAX; count++) {
          request.skipField(request.readTag());
        }
        request.popLimit(outer);
      } else {
        request.skipField(tag);
      }
      if (count > ELEMENTS_MAX) {
        break;
      }
    }
    return count;
  }
}
